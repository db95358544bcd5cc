package io.quorate.model.gtid;

import java.util.UUID;

/** A cursor over the text of a GTID set. Like the server, it ignores whitespace between tokens. */
final class GtidScanner {

    private static final int UUID_LENGTH = 36;

    private final String text;
    private int position;

    GtidScanner(String text) {
        this.text = text;
        skipWhitespace();
    }

    boolean isAtEnd() {
        return position >= text.length();
    }

    /** If the next character is {@code c}, consumes it and any following whitespace, and returns true. */
    boolean skip(char c) {
        if (isAtEnd() || text.charAt(position) != c) {
            return false;
        }
        position++;
        skipWhitespace();
        return true;
    }

    void require(char c) {
        if (!skip(c)) {
            throw error("'" + c + "'");
        }
    }

    boolean isAtDigit() {
        return !isAtEnd() && isDigit(text.charAt(position));
    }

    boolean isAtTag() {
        return !isAtEnd() && isTagStart(text.charAt(position));
    }

    /** Reads a number between {@code min} and {@code max}, inclusive. */
    long readNumber(long min, long max, String description) {
        int start = position;
        long value = 0;
        while (isAtDigit()) {
            int digit = text.charAt(position) - '0';
            if (value > (max - digit) / 10) {
                throw new GtidSyntaxException(text, start, description + " of at most " + max);
            }
            value = value * 10 + digit;
            position++;
        }
        if (position == start || value < min) {
            throw new GtidSyntaxException(text, start, description + " of at least " + min);
        }
        skipWhitespace();
        return value;
    }

    /** Reads a 36-character UUID in upper or lower case. */
    UUID readUuid() {
        if (position + UUID_LENGTH > text.length()) {
            throw error("a UUID of 36 characters");
        }
        long high = readHex(0, 8) << 32 | readHex(9, 13) << 16 | readHex(14, 18);
        long low = readHex(19, 23) << 48 | readHex(24, 36);
        for (int dash : new int[] {8, 13, 18, 23}) {
            if (text.charAt(position + dash) != '-') {
                throw new GtidSyntaxException(text, position + dash, "'-' within a UUID");
            }
        }
        position += UUID_LENGTH;
        skipWhitespace();
        return new UUID(high, low);
    }

    /** Reads a tag and converts it to lower case. */
    String readTag() {
        int start = position;
        while (!isAtEnd() && (isTagStart(text.charAt(position)) || isDigit(text.charAt(position)))) {
            position++;
        }
        if (position - start > GtidSource.MAX_TAG_LENGTH) {
            throw new GtidSyntaxException(text, start, "a tag of at most 32 characters");
        }
        String tag = text.substring(start, position);
        skipWhitespace();
        return GtidSource.lowerCase(tag);
    }

    GtidSyntaxException error(String expected) {
        return new GtidSyntaxException(text, position, expected);
    }

    private long readHex(int from, int to) {
        long value = 0;
        for (int i = position + from; i < position + to; i++) {
            char c = text.charAt(i);
            int digit = c < 128 ? Character.digit(c, 16) : -1;
            if (digit < 0) {
                throw new GtidSyntaxException(text, i, "a hexadecimal digit of a UUID");
            }
            value = value << 4 | digit;
        }
        return value;
    }

    private void skipWhitespace() {
        while (!isAtEnd() && text.charAt(position) <= ' ') {
            position++;
        }
    }

    static boolean isDigit(char c) {
        return c >= '0' && c <= '9';
    }

    static boolean isTagStart(char c) {
        return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || c == '_';
    }
}
