package io.quorate.service.users;

import io.quorate.model.Secret;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.HexFormat;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/** Generates, digests and signs secrets. */
final class Secrets {

    private static final SecureRandom RANDOM = new SecureRandom();

    private Secrets() {}

    static byte[] randomBytes(int count) {
        byte[] bytes = new byte[count];
        RANDOM.nextBytes(bytes);
        return bytes;
    }

    static String randomHex(int byteCount) {
        return HexFormat.of().formatHex(randomBytes(byteCount));
    }

    /** The hexadecimal SHA-256. */
    static String digest(String text) {
        try {
            return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(utf8(text)));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("SHA-256 is unavailable, although every JVM must provide it", e);
        }
    }

    /** The hexadecimal HMAC-SHA256. */
    static String sign(Secret key, String text) {
        try {
            Mac mac = Mac.getInstance("HmacSHA256");
            mac.init(new SecretKeySpec(utf8(key.reveal()), "HmacSHA256"));
            return HexFormat.of().formatHex(mac.doFinal(utf8(text)));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("HMAC-SHA256 is unavailable, although every JVM must provide it", e);
        }
    }

    /** Compares in constant time. */
    static boolean areEqual(String supplied, String expected) {
        return MessageDigest.isEqual(utf8(supplied), utf8(expected));
    }

    static byte[] utf8(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }
}
