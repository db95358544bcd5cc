package io.quorate.cli;

import java.util.List;
import java.util.Map;

/** Runs {@code quorate-client} against a node, with the output for a person, and without asking for consent. */
public record InProcessClient(String uri) {

    /** @param output standard output, followed by standard error */
    public record Result(int exitCode, String output) {}

    public static boolean isCommand(String name) {
        return CommandTable.read().all().stream()
                .anyMatch(command -> command.names().contains(name));
    }

    /** @param commandLine words that need no quotes, with or without the program's name */
    public Result run(String commandLine) {
        return run(List.of(commandLine.replaceFirst("^quorate-client ", "").split(" ")));
    }

    public Result run(List<String> words) {
        return run(RecordedTerminal.interactive(0), words);
    }

    /** Like {@link #run(List)}, but also waits for the end of a job. */
    public Result runToEnd(List<String> words) {
        return run(RecordedTerminal.patient(), words);
    }

    private Result run(RecordedTerminal terminal, List<String> words) {
        int exitCode = terminal.run(Map.of("QUORATE_API", uri + "/api", "NO_COLOR", "1"), words);
        return new Result(exitCode, terminal.stdout() + "\n" + terminal.stderr());
    }
}
