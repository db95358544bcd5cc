package io.quorate.model.gtid;

/** Thrown for text that is not a GTID set. The message gives the position, the expected token and the text found. */
public final class GtidSyntaxException extends IllegalArgumentException {

    private static final int EXCERPT_LENGTH = 40;

    private final int position;

    GtidSyntaxException(String text, int position, String expected) {
        super("invalid GTID set at character %d: expected %s, found %s"
                .formatted(position + 1, expected, excerptAt(text, position)));
        this.position = position;
    }

    /** The zero-based index of the error; the length of the text if the text ended too early. */
    public int position() {
        return position;
    }

    private static String excerptAt(String text, int position) {
        if (position >= text.length()) {
            return "the end of the text";
        }
        int end = Math.min(text.length(), position + EXCERPT_LENGTH);
        String excerpt = text.substring(position, end).replaceAll("\\p{Cntrl}", " ");
        return "'" + excerpt + (end < text.length() ? "…'" : "'");
    }
}
