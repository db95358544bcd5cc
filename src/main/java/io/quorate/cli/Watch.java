package io.quorate.cli;

import io.quorate.cli.output.Style;
import io.quorate.cli.output.TerminalText;
import io.quorate.client.QuorateException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/** Implements {@code --watch}. */
final class Watch {

    private final Terminal terminal;
    private final CommandArguments commandArguments;
    private final OutputOptions output;

    Watch(Terminal terminal, CommandArguments commandArguments, OutputOptions output) {
        this.terminal = terminal;
        this.commandArguments = commandArguments;
        this.output = output;
    }

    /** Repeats the command. A failure is displayed and does not end the loop. */
    int run(Command command, Supplier<List<String>> frame) {
        if (command.kind() != Command.Kind.READ
                || !commandArguments.remainingArguments().isEmpty()) {
            throw new UsageError("--watch: " + command.name() + " is not a read-only command");
        }
        Duration interval = interval(commandArguments, "2");
        do {
            List<String> lines = new ArrayList<>();
            try {
                lines.addAll(frame.get());
            } catch (QuorateException failure) {
                lines.add(output.style()
                        .paint(TerminalText.escapeMultiLine(String.valueOf(failure.getMessage())), Style.Tone.BAD));
            }
            if (terminal.isInteractive()) {
                // Overwrite from the top and erase the rest, because clearing the screen first would flicker.
                terminal.out().print("\u001b[H");
                lines.forEach(line -> terminal.out().println(line + "\u001b[K"));
                terminal.out().print("\u001b[J");
            } else {
                lines.forEach(terminal.out()::println);
            }
            terminal.out().flush();
        } while (terminal.pause(interval));
        return 0;
    }

    static Duration interval(CommandArguments commandArguments, String defaultSeconds) {
        String text = commandArguments.get(Option.WATCH).orElse(defaultSeconds);
        try {
            return Duration.ofMillis(Math.max(100, (long) (Double.parseDouble(text) * 1_000)));
        } catch (NumberFormatException e) {
            throw new UsageError("--watch=" + text + ": not a number of seconds");
        }
    }
}
