package io.quorate.cli;

import io.quorate.cli.output.Style;

/**
 * How the user wants a command's result printed.
 *
 * @param format the value of {@code --output}, or "" if the terminal decides
 * @param isLegacySyntax whether the command was given with {@code -c}
 */
record OutputOptions(String format, OutputMode mode, Style style, boolean isLegacySyntax) {

    /**
     * Validates {@code --output} before the request is sent, so that the client never makes a change and then fails to
     * print the result.
     */
    static OutputOptions of(CommandArguments commandArguments, Terminal terminal, boolean isLegacySyntax) {
        Style style = style(commandArguments, terminal);
        String format = commandArguments.get(Option.OUTPUT).orElse(isLegacySyntax ? "text" : "");
        OutputMode mode = switch (format) {
            case "json" -> OutputMode.JSON;
            case "table" -> OutputMode.TABLE;
            case "text" -> OutputMode.TEXT;
            case "" -> terminal.isInteractive() ? OutputMode.TABLE : OutputMode.TEXT;
            default -> throw new UsageError("--output " + format + ": expected " + Option.OUTPUT.valuePlaceholder());
        };
        return new OutputOptions(format, mode, style, isLegacySyntax);
    }

    /** {@code --color} takes precedence. Otherwise colours are used on a terminal, unless {@code NO_COLOR} is set. */
    private static Style style(CommandArguments commandArguments, Terminal terminal) {
        return switch (commandArguments.get(Option.COLOR).orElse("auto")) {
            case "always" -> new Style(true);
            case "never" -> new Style(false);
            case "auto" ->
                new Style(terminal.isInteractive()
                        && commandArguments.environment().get("NO_COLOR").isEmpty()
                        && !commandArguments
                                .environment()
                                .get("TERM")
                                .orElse("")
                                .equals("dumb"));
            default ->
                throw new UsageError(
                        "--color " + commandArguments.get(Option.COLOR).orElse("") + ": expected "
                                + Option.COLOR.valuePlaceholder());
        };
    }

    boolean printsTree(Command command) {
        return !isLegacySyntax && command.format().equals("tree") && !format.equals("text");
    }
}
