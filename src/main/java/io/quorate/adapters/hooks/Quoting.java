package io.quorate.adapters.hooks;

/**
 * The shell's quoting context at a placeholder. It determines how to reference a variable there, so that the value
 * stays one word and is never interpreted as code.
 */
enum Quoting {
    UNQUOTED,
    /**
     * After a backslash. The reference starts with a line break, which turns the backslash into a harmless line
     * continuation.
     */
    UNQUOTED_ESCAPED,
    DOUBLE_QUOTED,
    DOUBLE_QUOTED_ESCAPED,
    SINGLE_QUOTED,
    /** Within {@code $'...'}. */
    ANSI_C_QUOTED,
    ANSI_C_QUOTED_ESCAPED,
    /** Within a here-document with a quoted delimiter, where nothing is expanded. */
    VERBATIM;

    /** Returns the text that expands to the variable's value. Not valid for {@link #VERBATIM}. */
    String reference(String variable) {
        String expansion = "${" + variable + "}";
        return switch (this) {
            case UNQUOTED -> '"' + expansion + '"';
            case UNQUOTED_ESCAPED -> "\n\"" + expansion + '"';
            case DOUBLE_QUOTED -> expansion;
            case DOUBLE_QUOTED_ESCAPED -> "\n" + expansion;
            case SINGLE_QUOTED -> "'\"" + expansion + "\"'";
            case ANSI_C_QUOTED -> "'\"" + expansion + "\"$'";
            case ANSI_C_QUOTED_ESCAPED -> "\\'\"" + expansion + "\"$'";
            case VERBATIM -> throw new IllegalStateException("nothing is expanded in a verbatim here-document");
        };
    }
}
