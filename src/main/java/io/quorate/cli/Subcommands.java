package io.quorate.cli;

import java.util.List;

/** The syntax of the commands that have several forms, such as {@code tokens create} and {@code tokens list}. */
final class Subcommands {

    private Subcommands() {}

    /** Returns one line for each form, or an empty list if the command has only one. */
    static List<String> syntax(String command) {
        return switch (command) {
            case "tokens" -> List.of("create NAME", "list", "revoke ID");
            case "alerts" -> List.of("test");
            case "rolling-restart", "drill", "rejoin-all" -> List.of("CLUSTER...", "--tag TAG");
            case "rolling-upgrade" -> List.of("CLUSTER... --to-version VERSION", "--tag TAG --to-version VERSION");
            case "evacuate" ->
                List.of("--host HOST [CLUSTER...]", "--data-center NAME [CLUSTER...]", "--back JOB [CLUSTER...]");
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
