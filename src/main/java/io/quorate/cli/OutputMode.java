package io.quorate.cli;

/** How a command prints its result. */
enum OutputMode {
    /** Plain lines, for scripts. */
    TEXT,
    /** Aligned columns with a heading, for people. */
    TABLE,
    JSON
}
