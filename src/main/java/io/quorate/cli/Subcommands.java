package io.quorate.cli;

import java.util.List;

/** The syntax of the commands that consist of two words, such as {@code tokens create}. */
final class Subcommands {

    private Subcommands() {}

    /** Returns one line for each subcommand, or an empty list if the command has no subcommands. */
    static List<String> syntax(String command) {
        return switch (command) {
            case "tokens" -> List.of("create NAME", "list", "revoke ID");
            case "alerts" -> List.of("test");
            default -> List.of();
        };
    }

    /**
     * Returns the subcommand that the first argument names.
     *
     * @throws UsageError if there is no such subcommand, or the number of arguments is wrong
     */
    static String select(String command, List<String> arguments) {
        for (String line : syntax(command)) {
            List<String> words = List.of(line.split(" "));
            if (words.size() == arguments.size() && words.get(0).equals(arguments.get(0))) {
                return words.get(0);
            }
        }
        throw new UsageError("Usage: " + command + " " + String.join(" | ", syntax(command)) + "; see help " + command);
    }
}
