package io.quorate.app.command;

import java.io.Console;
import java.util.Optional;

/** Finds the terminal on which a command can ask questions. */
final class Terminals {

    private Terminals() {}

    /** Empty if the input or the output is redirected. A console can exist in that case too. */
    static Optional<Console> console() {
        return Optional.ofNullable(System.console()).filter(Console::isTerminal);
    }
}
