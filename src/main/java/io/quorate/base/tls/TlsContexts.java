package io.quorate.base.tls;

import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.X509Certificate;
import java.security.interfaces.RSAKey;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;

/** Builds TLS contexts from {@link Pem} files. An unusable file causes an {@link IllegalArgumentException}. */
public final class TlsContexts {

    private TlsContexts() {}

    /** A context for a client that has no certificate of its own and trusts the CAs in this file. */
    public static SSLContext trusting(Path caFile) {
        return reloading(Optional.empty(), Optional.empty(), Optional.of(caFile), /* skipVerify= */ false);
    }

    /**
     * A context whose new connections use the files' latest usable content, as {@link Reloading} defines it.
     *
     * @param certificate presented only if there is a private key too
     * @param caFile empty for the JDK's trust store
     */
    public static SSLContext reloading(
            Optional<Path> certificate, Optional<Path> privateKey, Optional<Path> caFile, boolean skipVerify) {
        return CurrentContext.of(new Reloading<>(
                Stream.of(certificate, privateKey, caFile)
                        .flatMap(Optional::stream)
                        .toList(),
                () -> of(
                        certificate.flatMap(file ->
                                privateKey.map(key -> keyManager(file, key, PassphrasePrompt::cachedPassphrase))),
                        trustManager(caFile, skipVerify))));
    }

    public static SSLContext of(Optional<KeyManager> keyManager, TrustManager trustManager) {
        try {
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(keyManager.stream().toArray(KeyManager[]::new), new TrustManager[] {trustManager}, null);
            return context;
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("TLS is unavailable in this JVM", e);
        }
    }

    /** @param caFile empty for the JDK's trust store */
    public static X509ExtendedTrustManager trustManager(Optional<Path> caFile, boolean skipVerify) {
        if (skipVerify) {
            return new TrustAllManager();
        }
        try {
            KeyStore store = emptyStore();
            for (X509Certificate caCertificate : caFile.map(Pem::certificates).orElse(List.of())) {
                store.setCertificateEntry("ca" + store.size(), caCertificate);
            }
            TrustManagerFactory factory = TrustManagerFactory.getInstance("PKIX");
            factory.init(caFile.isPresent() ? store : null);
            return (X509ExtendedTrustManager) factory.getTrustManagers()[0];
        } catch (GeneralSecurityException | IOException e) {
            throw new IllegalArgumentException("cannot load the CA certificates: " + e.getMessage(), e);
        }
    }

    /** A certificate chain, leaf first, with its private key. */
    public static KeyManager keyManager(Path certificate, Path privateKey, Passphrases passphrases) {
        try {
            Optional<KeyStore> existingStore =
                    certificate.equals(privateKey) ? KeyStores.open(certificate) : Optional.empty();
            KeyStore store =
                    existingStore.isPresent() ? existingStore.get() : pemStore(certificate, privateKey, passphrases);
            KeyManagerFactory factory = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
            factory.init(store, new char[0]);
            return factory.getKeyManagers()[0];
        } catch (GeneralSecurityException | IOException e) {
            throw new IllegalArgumentException(
                    certificate + " cannot be used with " + privateKey + ": " + e.getMessage(), e);
        }
    }

    private static KeyStore pemStore(Path certificate, Path privateKey, Passphrases passphrases)
            throws GeneralSecurityException, IOException {
        List<X509Certificate> chain = Pem.certificates(certificate);
        PrivateKey key = Pem.privateKey(privateKey, passphrases);
        if (!isKeyPair(key, chain.get(0).getPublicKey())) {
            throw new IllegalArgumentException(
                    privateKey + " is not the key of the first certificate in " + certificate);
        }
        KeyStore store = emptyStore();
        store.setKeyEntry("own", key, new char[0], chain.toArray(X509Certificate[]::new));
        return store;
    }

    private static boolean isKeyPair(PrivateKey key, PublicKey publicKey) throws GeneralSecurityException {
        if (key instanceof RSAKey rsa) {
            return publicKey instanceof RSAKey other && rsa.getModulus().equals(other.getModulus());
        }
        Signature signature =
                Signature.getInstance(key.getAlgorithm().equals("EC") ? "SHA256withECDSA" : key.getAlgorithm());
        signature.initSign(key);
        signature.update((byte) 0);
        byte[] signatureBytes = signature.sign();
        signature.initVerify(publicKey);
        signature.update((byte) 0);
        return signature.verify(signatureBytes);
    }

    private static KeyStore emptyStore() throws GeneralSecurityException, IOException {
        KeyStore store = KeyStore.getInstance("PKCS12");
        store.load(null, null);
        return store;
    }
}
