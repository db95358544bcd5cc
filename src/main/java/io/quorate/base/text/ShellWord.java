package io.quorate.base.text;

import java.util.regex.Pattern;

/**
 * Shell-quotes a name for use in a command that a message suggests, so that pasting the command cannot run anything
 * else.
 */
public final class ShellWord {

    private static final Pattern PLAIN = Pattern.compile("[\\p{L}\\p{N}_:][\\p{L}\\p{N}_.:/@%+,=-]*");

    private ShellWord() {}

    /** Whether a POSIX shell passes the text on unchanged, and a command cannot mistake it for an option. */
    public static boolean isPlain(String text) {
        return PLAIN.matcher(text).matches();
    }

    public static String of(Object name) {
        String text = name.toString();
        return isPlain(text) ? text : "'" + text.replace("'", "'\\''") + "'";
    }
}
