package io.quorate.cli;

import java.io.PrintStream;
import java.time.Duration;

/** The client's output streams and their capabilities. */
interface Terminal {

    PrintStream out();

    PrintStream err();

    /** Whether {@link #out} is a terminal. */
    boolean isInteractive();

    /** Whether the terminal also has a keyboard and can position the cursor. */
    default boolean isFullScreenCapable() {
        return false;
    }

    /** Whether a person can answer a question, which needs a terminal for both input and output. */
    default boolean canAsk() {
        return false;
    }

    /** Reads one line that the user types. Returns an empty string at the end of the input. */
    default String readLine() {
        return "";
    }

    /** Whether the terminal can display characters beyond ASCII. */
    boolean isUnicode();

    /** Waits between two runs of a repeating command. Returns false if the command should not run again. */
    boolean pause(Duration duration);
}
