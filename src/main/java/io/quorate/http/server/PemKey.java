package io.quorate.http.server;

import java.io.Console;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.KeySpec;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.crypto.Cipher;
import javax.crypto.EncryptedPrivateKeyInfo;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;

/** The private key of a PEM file (PKCS #8), with or without a pass phrase. */
final class PemKey {

    private static final Pattern BLOCK =
            Pattern.compile("-----BEGIN ((?:ENCRYPTED )?PRIVATE KEY)-----([^-]+)-----END \\1-----", Pattern.DOTALL);
    private static final List<String> KINDS = List.of("EC", "RSA", "Ed25519");

    private PemKey() {}

    /** @param passPhrase asked, with a question for a person, when the key is encrypted; empty when nobody is there */
    static PrivateKey read(Path file, Function<String, Optional<char[]>> passPhrase)
            throws IOException, GeneralSecurityException {
        Matcher block = BLOCK.matcher(Files.readString(file, StandardCharsets.ISO_8859_1));
        if (!block.find()) {
            throw new InvalidKeySpecException("SSLPrivateKeyFile " + file + " holds no key in PKCS #8 form."
                    + " Convert it: openssl pkcs8 -topk8 -in key.pem -out key8.pem");
        }
        byte[] der = Base64.getMimeDecoder().decode(block.group(2));
        KeySpec spec = block.group(1).startsWith("ENCRYPTED")
                ? decrypted(der, file, passPhrase)
                : new PKCS8EncodedKeySpec(der);
        for (String kind : KINDS) {
            try {
                return KeyFactory.getInstance(kind).generatePrivate(spec);
            } catch (InvalidKeySpecException e) {
                // The next kind, then.
            }
        }
        throw new InvalidKeySpecException("SSLPrivateKeyFile " + file + " is no key of one of the kinds " + KINDS);
    }

    /** As an operator at the terminal gives it; empty when there is none. */
    @SuppressWarnings("SystemConsoleNull") // newer Java reads standard input then, which is at its end: no phrase
    static Optional<char[]> fromTerminal(String question) {
        Console console = System.console();
        return Optional.ofNullable(console == null ? null : console.readPassword("%s", question));
    }

    private static KeySpec decrypted(byte[] der, Path file, Function<String, Optional<char[]>> passPhrase)
            throws IOException, GeneralSecurityException {
        char[] given = passPhrase
                .apply("Pass phrase of " + file + ": ")
                .orElseThrow(() -> new InvalidKeySpecException("SSLPrivateKeyFile " + file
                        + " is encrypted, and there is no terminal to ask for its pass phrase; start the node at one,"
                        + " or store the key without: openssl pkcs8 -topk8 -nocrypt"));
        try {
            EncryptedPrivateKeyInfo encrypted = new EncryptedPrivateKeyInfo(der);
            // Newer schemes are named by their parameters, older ones by their name.
            String scheme = encrypted.getAlgParameters() == null
                    ? encrypted.getAlgName()
                    : Optional.of(encrypted.getAlgParameters().toString())
                            .filter(name -> name.startsWith("PBE"))
                            .orElse(encrypted.getAlgName());
            Cipher cipher = Cipher.getInstance(scheme);
            cipher.init(
                    Cipher.DECRYPT_MODE,
                    SecretKeyFactory.getInstance(scheme).generateSecret(new PBEKeySpec(given)),
                    encrypted.getAlgParameters());
            return encrypted.getKeySpec(cipher);
        } catch (GeneralSecurityException e) {
            throw new InvalidKeySpecException(
                    "SSLPrivateKeyFile " + file + " cannot be decrypted: wrong pass phrase?", e);
        } finally {
            Arrays.fill(given, ' ');
        }
    }
}
