package io.quorate.client;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/** Builds an {@link SSLContext} from PEM files or key stores (PKCS#12, JKS). */
public final class ClientTls {

    private static final String KEY_BEGIN = "-----BEGIN PRIVATE KEY-----";
    private static final String KEY_END = "-----END PRIVATE KEY-----";
    private static final String ENTRY_ALIAS = "entry";

    private ClientTls() {}

    /**
     * Trusts only these certificates, and presents no client certificate.
     *
     * @param trusted a PEM file with one or more certificates, or a key store
     * @param password the key store's password; empty for PEM
     */
    public static SSLContext trusting(Path trusted, String password) {
        return context(Optional.of(trusted), password, Optional.empty(), Optional.empty());
    }

    /**
     * Presents a client certificate to nodes that require one ({@code UseMutualTLS}).
     *
     * @param trusted a PEM file or key store with the trusted certificates; empty for the JDK's trust store
     * @param password the key stores' password; empty for PEM
     * @param certificate a PEM file with the certificate and its intermediates, or a key store that also holds the key
     * @param key an unencrypted PKCS#8 key in PEM; empty if the certificate is in a key store
     */
    public static SSLContext context(
            Optional<Path> trusted, String password, Optional<Path> certificate, Optional<Path> key) {
        try {
            SSLContext context = SSLContext.getInstance("TLS");
            KeyManagerFactory keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
            TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            char[] secret = password.toCharArray();
            if (certificate.isPresent()) {
                keys.init(
                        key.isPresent() ? pair(certificate.get(), key.get(), secret) : store(certificate.get(), secret),
                        secret);
            }
            if (trusted.isPresent()) {
                trust.init(isPem(trusted.get()) ? certificates(trusted.get()) : store(trusted.get(), secret));
            }
            context.init(
                    certificate.isPresent() ? keys.getKeyManagers() : null,
                    trusted.isPresent() ? trust.getTrustManagers() : null,
                    null);
            return context;
        } catch (GeneralSecurityException | IOException e) {
            throw new IllegalArgumentException(
                    "TLS: "
                            + Stream.of(trusted, certificate, key)
                                    .flatMap(Optional::stream)
                                    .map(Path::toString)
                                    .collect(Collectors.joining(", "))
                            + " cannot be used: "
                            + (e instanceof NoSuchFileException missing
                                    ? "there is no file " + missing.getFile()
                                    : e.getMessage()),
                    e);
        }
    }

    private static boolean isPem(Path file) throws IOException {
        byte[] beginning;
        try (InputStream in = Files.newInputStream(file)) {
            beginning = in.readNBytes(4096);
        }
        return new String(beginning, StandardCharsets.ISO_8859_1).contains("-----BEGIN ");
    }

    private static KeyStore store(Path file, char[] password) throws GeneralSecurityException, IOException {
        return KeyStore.getInstance(file.toFile(), password);
    }

    private static KeyStore empty() throws GeneralSecurityException, IOException {
        KeyStore store = KeyStore.getInstance("PKCS12");
        store.load(null, null);
        return store;
    }

    private static KeyStore certificates(Path file) throws GeneralSecurityException, IOException {
        KeyStore store = empty();
        int number = 0;
        for (Certificate certificate : chain(file)) {
            store.setCertificateEntry(ENTRY_ALIAS + number++, certificate);
        }
        return store;
    }

    private static List<Certificate> chain(Path file) throws GeneralSecurityException, IOException {
        try (InputStream in = Files.newInputStream(file)) {
            return new ArrayList<>(CertificateFactory.getInstance("X.509").generateCertificates(in));
        }
    }

    private static KeyStore pair(Path certificate, Path key, char[] password)
            throws GeneralSecurityException, IOException {
        KeyStore store = empty();
        store.setKeyEntry(
                ENTRY_ALIAS, privateKey(key), password, chain(certificate).toArray(new Certificate[0]));
        return store;
    }

    private static PrivateKey privateKey(Path file) throws GeneralSecurityException, IOException {
        String text = Files.readString(file, StandardCharsets.ISO_8859_1);
        int begin = text.indexOf(KEY_BEGIN);
        int end = text.indexOf(KEY_END);
        if (begin < 0 || end < begin) {
            throw new IOException(
                    file + " contains no PKCS#8 key; convert the key with: openssl pkcs8 -topk8 -nocrypt -in " + file);
        }
        byte[] encoded = Base64.getMimeDecoder().decode(text.substring(begin + KEY_BEGIN.length(), end));
        for (String algorithm : List.of("RSA", "EC", "Ed25519")) {
            try {
                return KeyFactory.getInstance(algorithm).generatePrivate(new PKCS8EncodedKeySpec(encoded));
            } catch (InvalidKeySpecException anotherAlgorithm) {
                // Try the next algorithm.
            }
        }
        throw new IOException(file + " does not contain an RSA, EC or Ed25519 key");
    }
}
