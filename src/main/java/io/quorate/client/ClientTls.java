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
     * @param trustFile a PEM file with one or more certificates, or a key store
     * @param password the key store's password; empty for PEM
     */
    public static SSLContext trusting(Path trustFile, String password) {
        return context(Optional.of(trustFile), password, Optional.empty(), Optional.empty());
    }

    /**
     * Presents a client certificate to nodes that require one ({@code UseMutualTLS}).
     *
     * @param trustFile a PEM file or key store with the trusted certificates; empty for the JDK's trust store
     * @param password the key stores' password; empty for PEM
     * @param certificate a PEM file with the certificate and its intermediates, or a key store that also holds the key
     * @param key an unencrypted PKCS#8 key in PEM; empty if the certificate is in a key store
     */
    public static SSLContext context(
            Optional<Path> trustFile, String password, Optional<Path> certificate, Optional<Path> key) {
        try {
            SSLContext context = SSLContext.getInstance("TLS");
            KeyManagerFactory keyManagerFactory =
                    KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
            TrustManagerFactory trustManagerFactory =
                    TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            char[] passwordChars = password.toCharArray();
            if (certificate.isPresent()) {
                keyManagerFactory.init(
                        key.isPresent()
                                ? keyStoreFromPem(certificate.get(), key.get(), passwordChars)
                                : loadKeyStore(certificate.get(), passwordChars),
                        passwordChars);
            }
            if (trustFile.isPresent()) {
                trustManagerFactory.init(
                        isPem(trustFile.get())
                                ? trustStoreFromPem(trustFile.get())
                                : loadKeyStore(trustFile.get(), passwordChars));
            }
            context.init(
                    certificate.isPresent() ? keyManagerFactory.getKeyManagers() : null,
                    trustFile.isPresent() ? trustManagerFactory.getTrustManagers() : null,
                    null);
            return context;
        } catch (GeneralSecurityException | IOException e) {
            throw new IllegalArgumentException(
                    "TLS: "
                            + Stream.of(trustFile, certificate, key)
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
        byte[] firstBytes;
        try (InputStream in = Files.newInputStream(file)) {
            firstBytes = in.readNBytes(4096);
        }
        return new String(firstBytes, StandardCharsets.ISO_8859_1).contains("-----BEGIN ");
    }

    private static KeyStore loadKeyStore(Path file, char[] password) throws GeneralSecurityException, IOException {
        return KeyStore.getInstance(file.toFile(), password);
    }

    private static KeyStore emptyKeyStore() throws GeneralSecurityException, IOException {
        KeyStore store = KeyStore.getInstance("PKCS12");
        store.load(null, null);
        return store;
    }

    private static KeyStore trustStoreFromPem(Path file) throws GeneralSecurityException, IOException {
        KeyStore store = emptyKeyStore();
        int number = 0;
        for (Certificate certificate : readCertificates(file)) {
            store.setCertificateEntry(ENTRY_ALIAS + number++, certificate);
        }
        return store;
    }

    private static List<Certificate> readCertificates(Path file) throws GeneralSecurityException, IOException {
        try (InputStream in = Files.newInputStream(file)) {
            return new ArrayList<>(CertificateFactory.getInstance("X.509").generateCertificates(in));
        }
    }

    private static KeyStore keyStoreFromPem(Path certificate, Path key, char[] password)
            throws GeneralSecurityException, IOException {
        KeyStore store = emptyKeyStore();
        store.setKeyEntry(
                ENTRY_ALIAS,
                readPrivateKey(key),
                password,
                readCertificates(certificate).toArray(new Certificate[0]));
        return store;
    }

    private static PrivateKey readPrivateKey(Path file) throws GeneralSecurityException, IOException {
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
            } catch (InvalidKeySpecException wrongAlgorithm) {
                // Try the next algorithm.
            }
        }
        throw new IOException(file + " does not contain an RSA, EC or Ed25519 key");
    }
}
