package io.quorate.http;

import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * Splits a path at its slashes before decoding it, so that an encoded slash stays inside its element. Empty elements
 * are kept and match no parameter. One trailing slash is ignored.
 */
public final class PathElements {

    private PathElements() {}

    /** @param encodedPath the path as sent, with a leading slash */
    public static List<String> of(String encodedPath) {
        List<String> elements = new ArrayList<>();
        int start = 1;
        while (start < encodedPath.length()) {
            int slash = encodedPath.indexOf('/', start);
            int end = slash < 0 ? encodedPath.length() : slash;
            elements.add(decode(encodedPath.substring(start, end)));
            start = end + 1;
        }
        return elements;
    }

    /** Unlike in a query, a plus sign in a path does not stand for a space. */
    public static String decode(String element) {
        return element.indexOf('%') < 0
                ? element
                : URLDecoder.decode(element.replace("+", "%2B"), StandardCharsets.UTF_8);
    }
}
