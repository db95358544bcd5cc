package io.quorate.setup;

import io.quorate.base.tls.Pem;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.PublicKey;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.bouncycastle.asn1.x509.GeneralName;

/** Puts certificates into the nodes' folders. */
record NodeCertificates(SetupFolder folder, CertificateAuthority authority, Instant now) {

    /** Commands and health checks on a node's own host connect to these. */
    private static final List<String> LOOPBACK = List.of("localhost", "127.0.0.1");

    /** Reads the folder's authority, and renews it if it would expire before a new certificate. */
    static NodeCertificates read(SetupFolder folder, Instant now, FileChanges files)
            throws IOException, GeneralSecurityException {
        if (!Files.exists(folder.authorityKey())) {
            throw new IllegalArgumentException(
                    folder.authorityKey() + " is missing; put the authority's key back to issue a certificate");
        }
        CertificateAuthority authority =
                CertificateAuthority.read(folder.authorityCertificate(), folder.authorityKey());
        if (authority.needsRenewal(now)) {
            authority = authority.renewed(now);
            files.put(folder.authorityCertificate(), CertificateAuthority.pem(authority.certificate()));
        }
        return new NodeCertificates(folder, authority, now);
    }

    void create(String node, List<String> extraNames, FileChanges files) throws IOException, GeneralSecurityException {
        KeyPair keys = CertificateAuthority.newKeys();
        files.put(folder.nodeFiles(node).resolve(SetupFolder.NODE_KEY), CertificateAuthority.pem(keys.getPrivate()));
        issue(node, extraNames, keys.getPublic(), files);
    }

    /** Keeps the key, so that a running node never sees a certificate with the wrong key. */
    void renew(String node, List<String> addedNames, FileChanges files) throws IOException, GeneralSecurityException {
        List<String> names = extraNames(node);
        names.addAll(addedNames);
        issue(node, names, current(node).getPublicKey(), files);
    }

    /** The names in the node's certificate, other than the node's own. */
    List<String> extraNames(String node) throws GeneralSecurityException {
        List<String> names = new ArrayList<>();
        for (List<?> name :
                Objects.requireNonNullElse(current(node).getSubjectAlternativeNames(), List.<List<?>>of())) {
            if (name.get(0).equals(GeneralName.dNSName) || name.get(0).equals(GeneralName.iPAddress)) {
                names.add((String) name.get(1));
            }
        }
        // The node's own name comes first. It is dropped by position, because an IPv6 address has several spellings.
        return new ArrayList<>(names.stream().skip(1).toList());
    }

    /** @throws IllegalArgumentException if another authority has issued the certificate */
    X509Certificate current(String node) {
        Path file = folder.nodeFiles(node).resolve(SetupFolder.NODE_CERTIFICATE);
        X509Certificate certificate = Pem.certificates(file).get(0);
        if (!authority.hasIssued(certificate)) {
            throw new IllegalArgumentException(file + " was not issued by " + folder.authorityCertificate()
                    + "; get the new certificate from the authority that issued it");
        }
        return certificate;
    }

    private void issue(String node, List<String> extraNames, PublicKey key, FileChanges files)
            throws IOException, GeneralSecurityException {
        List<String> names = new ArrayList<>(List.of(node));
        names.addAll(extraNames);
        names.addAll(LOOPBACK);
        Path nodeFiles = folder.nodeFiles(node);
        files.put(
                nodeFiles.resolve(SetupFolder.NODE_CERTIFICATE),
                CertificateAuthority.pem(authority.issue(names, key, now)));
        files.put(
                nodeFiles.resolve(SetupFolder.AUTHORITY_CERTIFICATE),
                CertificateAuthority.pem(authority.certificate()));
    }
}
