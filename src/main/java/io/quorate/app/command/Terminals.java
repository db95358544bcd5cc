package io.quorate.app.command;

import java.io.Console;
import java.util.Optional;

/** Finds the terminal on which a command can ask questions. */
final class Terminals {

    private Terminals() {}

    /** Empty if the input or the output is redirected. From JDK 22 on, a console can exist in that case too. */
    static Optional<Console> console() {
        return Optional.ofNullable(System.console()).filter(console -> {
            try {
                return (Boolean) Console.class.getMethod("isTerminal").invoke(console);
            } catch (ReflectiveOperationException beforeJdk22) {
                return true;
            }
        });
    }
}
