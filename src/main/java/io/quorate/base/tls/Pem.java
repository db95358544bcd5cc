package io.quorate.base.tls;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.jce.provider.BouncyCastleProvider;
import org.bouncycastle.openssl.PEMEncryptedKeyPair;
import org.bouncycastle.openssl.PEMKeyPair;
import org.bouncycastle.openssl.PEMParser;
import org.bouncycastle.openssl.bc.BcPEMDecryptorProvider;
import org.bouncycastle.openssl.jcajce.JcaPEMKeyConverter;
import org.bouncycastle.pkcs.PKCS8EncryptedPrivateKeyInfo;
import org.bouncycastle.pkcs.PKCSException;
import org.bouncycastle.pkcs.jcajce.JcePKCSPBEInputDecryptorProviderBuilder;

/**
 * Reads PEM files. Every failure is an {@link IllegalArgumentException} that names the file but never includes its
 * content.
 */
public final class Pem {

    private static final Pattern BLOCK =
            Pattern.compile("(-----BEGIN ([A-Z0-9 ]+)-----)(.*?)(-----END \\2-----)", Pattern.DOTALL);

    private Pem() {}

    /** The key is encrypted and no passphrase is available. */
    public static final class PassphraseNeeded extends IllegalArgumentException {
        private PassphraseNeeded(Path file) {
            super(
                    file
                            + " is encrypted; start the node on a terminal to enter the passphrase, or decrypt the key with openssl pkey");
        }
    }

    /** All certificates in file order, at least one. The file may also be DER or a key store ({@link KeyStores}). */
    public static List<X509Certificate> certificates(Path file) {
        byte[] content = read(file);
        List<PEMParser> blocks = findBlocks(content, ".*CERTIFICATE|PKCS7");
        try {
            List<X509Certificate> certificates =
                    new ArrayList<>(blocks.isEmpty() ? readBinaryCertificates(file, content) : List.of());
            for (PEMParser block : blocks) {
                certificates.addAll(decode(block.readPemObject().getContent()));
            }
            if (certificates.isEmpty()) {
                throw new CertificateException("empty file");
            }
            return certificates;
        } catch (IOException | GeneralSecurityException | RuntimeException e) {
            throw new IllegalArgumentException(
                    file + " has a missing or damaged certificate; expected PEM (BEGIN CERTIFICATE)", e);
        }
    }

    private static List<X509Certificate> readBinaryCertificates(Path file, byte[] content)
            throws GeneralSecurityException {
        Optional<KeyStore> store = KeyStores.open(file);
        return store.isPresent() ? KeyStores.certificates(store.get()) : decode(content);
    }

    private static List<X509Certificate> decode(byte[] der) throws CertificateException {
        return CertificateFactory.getInstance("X.509").generateCertificates(new ByteArrayInputStream(der)).stream()
                .map(X509Certificate.class::cast)
                .toList();
    }

    /** The first private key: PKCS #8, PKCS #1 or SEC 1, each plain or encrypted. */
    public static PrivateKey privateKey(Path file, Passphrases passphrases) {
        List<PEMParser> blocks = findBlocks(read(file), "(RSA |EC |ENCRYPTED )?PRIVATE KEY");
        if (blocks.isEmpty()) {
            throw new IllegalArgumentException(
                    file + " has no private key; expected PEM (PKCS #8, PKCS #1 or EC) as ASCII text");
        }
        String problem = " has a damaged or unsupported private key; check it with openssl pkey";
        try {
            Object key = blocks.get(0).readObject();
            if (key instanceof PEMEncryptedKeyPair || key instanceof PKCS8EncryptedPrivateKeyInfo) {
                problem = " cannot be decrypted; check the passphrase";
                key = decrypt(key, passphrases.of(file).orElseThrow(() -> new PassphraseNeeded(file)));
            }
            return new JcaPEMKeyConverter()
                    .getPrivateKey(key instanceof PEMKeyPair pair ? pair.getPrivateKeyInfo() : (PrivateKeyInfo) key);
        } catch (PassphraseNeeded e) {
            throw e;
        } catch (IOException | PKCSException | RuntimeException e) {
            // Bouncy Castle reports malformed input with several unchecked exceptions.
            throw new IllegalArgumentException(file + problem, e);
        }
    }

    private static Object decrypt(Object key, char[] passphrase) throws IOException, PKCSException {
        if (key instanceof PEMEncryptedKeyPair pair) {
            return pair.decryptKeyPair(new BcPEMDecryptorProvider(passphrase));
        }
        return ((PKCS8EncryptedPrivateKeyInfo) key)
                .decryptPrivateKeyInfo(new JcePKCSPBEInputDecryptorProviderBuilder()
                        .setProvider(new BouncyCastleProvider())
                        .build(passphrase));
    }

    /**
     * Returns a parser for each PEM block of the given types. Text that the parser would reject is dropped: other
     * blocks, a byte order mark and indentation.
     */
    private static List<PEMParser> findBlocks(byte[] content, String types) {
        return BLOCK.matcher(new String(content, StandardCharsets.ISO_8859_1))
                .results()
                .filter(block -> block.group(2).matches(types))
                .map(block -> String.join("\n", block.group(1), block.group(3), block.group(4)))
                .map(text -> new PEMParser(new StringReader(text.replaceAll("(?m)^\\h+", ""))))
                .toList();
    }

    private static byte[] read(Path file) {
        try {
            return Files.readAllBytes(file);
        } catch (NoSuchFileException e) {
            throw new IllegalArgumentException(file + " does not exist", e);
        } catch (IOException e) {
            throw new IllegalArgumentException(
                    file + " cannot be read: "
                            + (e instanceof AccessDeniedException ? "permission denied" : e.getMessage()),
                    e);
        }
    }
}
