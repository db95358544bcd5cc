package io.quorate.setup;

import io.quorate.base.tls.Pem;
import io.quorate.config.keys.HostPattern;
import java.io.IOException;
import java.io.StringWriter;
import java.math.BigInteger;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.security.spec.ECGenParameterSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import java.util.List;
import java.util.Optional;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x500.X500NameBuilder;
import org.bouncycastle.asn1.x500.style.BCStyle;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509ExtensionUtils;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.openssl.jcajce.JcaPEMWriter;
import org.bouncycastle.openssl.jcajce.JcaPKCS8Generator;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;

/** Issues the certificates of the nodes, and of the servers that the nodes connect to. */
record CertificateAuthority(X509Certificate certificate, PrivateKey key) {

    /** The longest lifetime that macOS and iOS accept for a server's certificate. */
    private static final Duration NODE_LIFETIME = Duration.ofDays(825);

    private static final Duration AUTHORITY_LIFETIME = Duration.ofDays(3650);

    /** Certificates are backdated, so that a host with a slow clock accepts them. */
    private static final Duration CLOCK_TOLERANCE = Duration.ofDays(1);

    private static final String NODE_UNIT = "quorate";

    /** Differs from the nodes', so that a list of valid organizational units admits only nodes. */
    private static final String SERVER_UNIT = "server";

    private static final int MAX_COMMON_NAME_LENGTH = 64;
    private static final SecureRandom RANDOM = new SecureRandom();

    static CertificateAuthority create(Instant now) throws IOException, GeneralSecurityException {
        KeyPair keys = newKeys();
        // Browsers confuse two authorities that have the same name.
        X500Name name = name(NODE_UNIT, "Quorate CA " + new BigInteger(32, RANDOM).toString(16));
        return selfSigned(name, keys, now);
    }

    static CertificateAuthority read(Path certificateFile, Path keyFile) {
        return new CertificateAuthority(
                Pem.certificates(certificateFile).get(0), Pem.privateKey(keyFile, file -> Optional.empty()));
    }

    static KeyPair newKeys() throws GeneralSecurityException {
        KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
        generator.initialize(new ECGenParameterSpec("secp256r1"), RANDOM);
        return generator.generateKeyPair();
    }

    /** Whether this authority would expire before a certificate that it issues now. */
    boolean needsRenewal(Instant now) {
        return certificate.getNotAfter().toInstant().isBefore(now.plus(NODE_LIFETIME));
    }

    /** Keeps the name and the key, so that the old and the new authority accept each other's certificates. */
    CertificateAuthority renewed(Instant now) throws IOException, GeneralSecurityException {
        return selfSigned(subject(), new KeyPair(certificate.getPublicKey(), key), now);
    }

    /** @param hosts the node's host names and addresses, its own name first */
    X509Certificate issue(List<String> hosts, PublicKey nodeKey, Instant now)
            throws IOException, GeneralSecurityException {
        // A node is also the client of the other nodes.
        return issue(
                builder(subject(), name(NODE_UNIT, hosts.get(0)), nodeKey, now, NODE_LIFETIME),
                hosts,
                KeyPurposeId.id_kp_serverAuth,
                KeyPurposeId.id_kp_clientAuth);
    }

    /**
     * A certificate for a proxy or a MySQL server, which cannot log in as a node. It lasts as long as the authority,
     * because no node warns before it expires.
     */
    X509Certificate issueForServer(List<String> hosts, PublicKey serverKey, Instant now)
            throws IOException, GeneralSecurityException {
        Duration lifetime =
                Duration.between(now, certificate.getNotAfter().toInstant()).plus(CLOCK_TOLERANCE);
        return issue(
                builder(subject(), name(SERVER_UNIT, hosts.get(0)), serverKey, now, lifetime),
                hosts,
                KeyPurposeId.id_kp_serverAuth);
    }

    private X509Certificate issue(X509v3CertificateBuilder builder, List<String> hosts, KeyPurposeId... purposes)
            throws IOException, GeneralSecurityException {
        GeneralName[] names = hosts.stream()
                .distinct()
                .map(host -> new GeneralName(
                        HostPattern.isAddress(host) ? GeneralName.iPAddress : GeneralName.dNSName, host))
                .toArray(GeneralName[]::new);
        X509Certificate issued = sign(
                builder.addExtension(Extension.basicConstraints, true, new BasicConstraints(false))
                        .addExtension(Extension.keyUsage, true, new KeyUsage(KeyUsage.digitalSignature))
                        .addExtension(Extension.extendedKeyUsage, false, new ExtendedKeyUsage(purposes))
                        .addExtension(Extension.subjectAlternativeName, false, new GeneralNames(names))
                        .addExtension(
                                Extension.authorityKeyIdentifier,
                                false,
                                new JcaX509ExtensionUtils().createAuthorityKeyIdentifier(certificate.getPublicKey())),
                key);
        if (!hasIssued(issued)) {
            throw new IllegalArgumentException("ca.key does not belong to ca.crt; restore the original pair");
        }
        return issued;
    }

    boolean hasIssued(X509Certificate other) {
        try {
            other.verify(certificate.getPublicKey());
            return true;
        } catch (GeneralSecurityException otherSigner) {
            return false;
        }
    }

    static String pem(X509Certificate certificate) throws IOException {
        return encode(certificate);
    }

    static String pem(PrivateKey key) throws IOException {
        return encode(new JcaPKCS8Generator(key, null));
    }

    private static String encode(Object object) throws IOException {
        StringWriter text = new StringWriter();
        try (JcaPEMWriter writer = new JcaPEMWriter(text)) {
            writer.writeObject(object);
        }
        return text.toString();
    }

    private X500Name subject() {
        return X500Name.getInstance(certificate.getSubjectX500Principal().getEncoded());
    }

    private static X500Name name(String unit, String commonName) {
        return new X500NameBuilder()
                .addRDN(BCStyle.OU, unit)
                .addRDN(BCStyle.CN, commonName.substring(0, Math.min(commonName.length(), MAX_COMMON_NAME_LENGTH)))
                .build();
    }

    private static CertificateAuthority selfSigned(X500Name name, KeyPair keys, Instant now)
            throws IOException, GeneralSecurityException {
        X509v3CertificateBuilder builder = builder(name, name, keys.getPublic(), now, AUTHORITY_LIFETIME)
                .addExtension(Extension.basicConstraints, true, new BasicConstraints(0))
                .addExtension(Extension.keyUsage, true, new KeyUsage(KeyUsage.keyCertSign | KeyUsage.cRLSign));
        return new CertificateAuthority(sign(builder, keys.getPrivate()), keys.getPrivate());
    }

    private static X509v3CertificateBuilder builder(
            X500Name issuer, X500Name subject, PublicKey subjectKey, Instant now, Duration lifetime)
            throws IOException, GeneralSecurityException {
        Instant start = now.minus(CLOCK_TOLERANCE);
        BigInteger serial = new BigInteger(127, RANDOM).add(BigInteger.ONE);
        return new JcaX509v3CertificateBuilder(
                        issuer, serial, Date.from(start), Date.from(start.plus(lifetime)), subject, subjectKey)
                .addExtension(
                        Extension.subjectKeyIdentifier,
                        false,
                        new JcaX509ExtensionUtils().createSubjectKeyIdentifier(subjectKey));
    }

    private static X509Certificate sign(X509v3CertificateBuilder builder, PrivateKey key)
            throws GeneralSecurityException {
        String algorithm = key.getAlgorithm().equals("RSA") ? "SHA256withRSA" : "SHA256withECDSA";
        try {
            return new JcaX509CertificateConverter()
                    .getCertificate(builder.build(new JcaContentSignerBuilder(algorithm).build(key)));
        } catch (OperatorCreationException e) {
            throw new GeneralSecurityException("ca.key cannot sign; it must be an EC or RSA key", e);
        }
    }
}
