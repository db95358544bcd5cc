package io.quorate.cli;

import java.io.PrintStream;
import java.time.Duration;

/** Where the program says what it has to say. */
interface Terminal {

    PrintStream out();

    PrintStream err();

    /** Whether a person looks at {@link #out}. */
    boolean isInteractive();

    /** Whether it also has a keyboard and can position the cursor. */
    default boolean isFullScreenCapable() {
        return false;
    }

    /** Whether it can show more than ASCII. */
    boolean isUnicode();

    /** Waits; false when that is enough. */
    boolean pause(Duration length);
}
