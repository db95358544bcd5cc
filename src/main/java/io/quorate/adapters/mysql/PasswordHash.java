package io.quorate.adapters.mysql;

import io.quorate.model.Secret;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A password as a server stores it. Comparing with it replaces a login, whose failure could lock the account.
 *
 * @param text the authentication string, with one character for each byte; empty for an empty password
 */
public record PasswordHash(Secret text) {

    private static final Pattern NATIVE = Pattern.compile("\\*[0-9A-F]{40}");

    /** The format of {@code caching_sha2_password}: thousands of rounds, salt and digest. */
    private static final Pattern SHA2 = Pattern.compile("(?s)\\$A\\$([0-9A-F]{3})\\$(.{20})(.{43})");

    private static final String ALPHABET = "./0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz";

    static PasswordHash ofHex(String hex) {
        return new PasswordHash(Secret.of(new String(HexFormat.of().parseHex(hex), StandardCharsets.ISO_8859_1)));
    }

    /** The hash of {@code mysql_native_password}. */
    public static PasswordHash nativeOf(Secret password) {
        MessageDigest sha1 = digest("SHA-1");
        byte[] hash = sha1.digest(sha1.digest(password.reveal().getBytes(StandardCharsets.UTF_8)));
        return new PasswordHash(Secret.of("*" + HexFormat.of().withUpperCase().formatHex(hash)));
    }

    boolean hasKnownFormat() {
        return text.isEmpty()
                || NATIVE.matcher(text.reveal()).matches()
                || SHA2.matcher(text.reveal()).matches();
    }

    public boolean matches(Secret password) {
        Matcher sha2 = SHA2.matcher(text.reveal());
        if (!sha2.matches()) {
            return text.isEmpty() ? password.isEmpty() : equals(nativeOf(password));
        }
        return sha2.group(3)
                .equals(shaCrypt(
                        password.reveal().getBytes(StandardCharsets.UTF_8),
                        sha2.group(2).getBytes(StandardCharsets.ISO_8859_1),
                        Integer.parseInt(sha2.group(1), 16) * 1000));
    }

    /** Ulrich Drepper's "Unix crypt using SHA-256". Libraries cut the salt to 16 bytes, but MySQL uses 20. */
    private static String shaCrypt(byte[] password, byte[] salt, int rounds) {
        MessageDigest sha = digest("SHA-256");
        sha.update(password);
        sha.update(salt);
        byte[] alternate = sha.digest(password);
        sha.update(password);
        sha.update(salt);
        sha.update(repeated(alternate, password.length));
        for (int bits = password.length; bits > 0; bits >>= 1) {
            sha.update((bits & 1) == 1 ? alternate : password);
        }
        byte[] result = sha.digest();
        byte[] passwordSequence =
                repeated(sha.digest(repeated(password, password.length * password.length)), password.length);
        byte[] saltSequence =
                Arrays.copyOf(sha.digest(repeated(salt, salt.length * (16 + (result[0] & 0xff)))), salt.length);
        for (int round = 0; round < rounds; round++) {
            sha.update(round % 2 == 1 ? passwordSequence : result);
            if (round % 3 != 0) {
                sha.update(saltSequence);
            }
            if (round % 7 != 0) {
                sha.update(passwordSequence);
            }
            result = sha.digest(round % 2 == 1 ? result : passwordSequence);
        }
        StringBuilder encoded = new StringBuilder();
        for (int group = 0; group < 10; group++) {
            int first = group * 21;
            append(
                    encoded,
                    (result[first % 30] & 0xff) << 16
                            | (result[(first + 10) % 30] & 0xff) << 8
                            | (result[(first + 20) % 30] & 0xff),
                    4);
        }
        append(encoded, (result[31] & 0xff) << 8 | (result[30] & 0xff), 3);
        return encoded.toString();
    }

    private static void append(StringBuilder encoded, int bits, int characters) {
        for (int i = 0; i < characters; i++) {
            encoded.append(ALPHABET.charAt((bits >> (6 * i)) & 63));
        }
    }

    private static byte[] repeated(byte[] bytes, int length) {
        byte[] result = new byte[length];
        for (int i = 0; i < length; i++) {
            result[i] = bytes[i % bytes.length];
        }
        return result;
    }

    private static MessageDigest digest(String algorithm) {
        try {
            return MessageDigest.getInstance(algorithm);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e);
        }
    }
}
