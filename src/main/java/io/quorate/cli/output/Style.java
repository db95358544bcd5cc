package io.quorate.cli.output;

/** Colours, or none. Codes are those of every terminal since the VT100 (ECMA-48, SGR). */
public final class Style {

    public enum Tone {
        BOLD("1"),
        FAINT("2"),
        GOOD("32"),
        WARNING("33"),
        BAD("31;1"),
        NOTE("36");

        private final String code;

        Tone(String code) {
            this.code = code;
        }
    }

    private final boolean isColored;

    public Style(boolean isColored) {
        this.isColored = isColored;
    }

    public String paint(String text, Tone tone) {
        return isColored && !text.isEmpty() ? "\u001b[" + tone.code + "m" + text + "\u001b[0m" : text;
    }
}
