package io.quorate.cli;

import java.io.PrintStream;
import java.time.Duration;
import java.util.List;
import java.util.Locale;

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

    /** Like {@link #canAsk}, but needs a terminal for {@link #err} instead, so that the result can go to a pipe. */
    default boolean canAskOnErrorStream() {
        return canAsk();
    }

    /** Reads one line that the user types. Returns an empty string at the end of the input. */
    default String readLine() {
        return "";
    }

    /**
     * Asks whether to continue. Call only if {@link #canAsk} or {@link #canAskOnErrorStream}.
     *
     * @throws CommandFailedException if the user declines
     */
    default void requireConsent() {
        err().print("Continue? [y/N] ");
        err().flush();
        if (!List.of("y", "yes").contains(readLine().strip().toLowerCase(Locale.ROOT))) {
            throw new CommandFailedException("Cancelled; nothing was changed");
        }
    }

    /** Sets the message that the user gets if a signal, such as Ctrl-C, ends the client. */
    default void printOnInterrupt(String message) {}

    /** Whether the terminal can display characters beyond ASCII. */
    boolean isUnicode();

    /** Waits between two runs of a repeating command. Returns false if the command should not run again. */
    boolean pause(Duration duration);
}
