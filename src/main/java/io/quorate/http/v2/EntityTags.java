package io.quorate.http.v2;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.HexFormat;

/**
 * An ETag is a digest of the rendered document, so all nodes return the same ETag for the same content. Comparison is
 * weak, because a compressed response has a weak ETag for the same content.
 */
public final class EntityTags {

    private static final int DIGEST_PREFIX_BYTES = 12;

    private EntityTags() {}

    public static String of(byte[] document) {
        try {
            byte[] digest = MessageDigest.getInstance("SHA-256").digest(document);
            return '"' + HexFormat.of().formatHex(digest, 0, DIGEST_PREFIX_BYTES) + '"';
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("SHA-256 is not available in this JVM", e);
        }
    }

    /** Whether the header's list contains the ETag or {@code *}. */
    public static boolean matches(String headerValue, String tag) {
        return Arrays.stream(headerValue.split(",", -1))
                .map(EntityTags::withoutWeakPrefix)
                .anyMatch(candidate -> candidate.equals("*") || candidate.equals(tag));
    }

    private static String withoutWeakPrefix(String etag) {
        String text = etag.strip();
        return text.startsWith("W/") ? text.substring(2) : text;
    }
}
