package io.quorate.client;

import java.nio.charset.StandardCharsets;

/** Builds API paths. Each element is percent-encoded, so a slash in an element cannot start a new segment. */
public final class ApiPath {

    private static final String HEX = "0123456789ABCDEF";

    /** Characters that need no encoding in a path segment (RFC 3986), including the colon of {@code host:port}. */
    private static final String UNENCODED_IN_PATH = "-._~:@!$'()*,=";

    /**
     * Characters that need no encoding in a query parameter. The set is smaller than for a path, because some
     * characters that are safe in a path have a special meaning in a query.
     */
    private static final String UNENCODED_IN_QUERY = "-._~:";

    private ApiPath() {}

    public static String of(String firstElement, Object... elements) {
        StringBuilder path = new StringBuilder(firstElement);
        for (Object element : elements) {
            if (element instanceof ServerKey key) {
                path.append('/').append(element(key.host())).append('/').append(key.port());
            } else {
                path.append('/').append(element(element.toString()));
            }
        }
        return path.toString();
    }

    /** Encodes one path segment. Also encodes {@code .} and {@code ..}, which would be read as relative segments. */
    public static String element(String text) {
        return text.equals(".") || text.equals("..")
                ? text.replace(".", "%2E")
                : percentEncode(text, UNENCODED_IN_PATH);
    }

    /** Encodes the value of a query parameter. */
    public static String query(String text) {
        return percentEncode(text, UNENCODED_IN_QUERY);
    }

    private static String percentEncode(String text, String unencodedCharacters) {
        StringBuilder encoded = new StringBuilder(text.length() + 8);
        for (byte octet : text.getBytes(StandardCharsets.UTF_8)) {
            char c = (char) (octet & 0xff);
            boolean isAlphanumeric = (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9');
            if (isAlphanumeric || unencodedCharacters.indexOf(c) >= 0) {
                encoded.append(c);
            } else {
                encoded.append('%').append(HEX.charAt(c >> 4)).append(HEX.charAt(c & 15));
            }
        }
        return encoded.toString();
    }
}
