package io.quorate.cli;

import io.quorate.cli.output.TerminalText;
import io.quorate.client.QuorateException;
import java.util.Arrays;
import java.util.List;

/** The program {@code bin/quorate-client}. */
public final class ClientMain {

    private static final int EXIT_FAILURE = 1;
    private static final int EXIT_USAGE = 2;

    private ClientMain() {}

    /**
     * Exits with 0 on success and 1 on failure. For an invalid command line the exit code is 2, or 1 if the command was
     * given with {@code -c}. The {@code status} command has the exit codes of a Nagios plugin instead.
     */
    public static void main(String[] arguments) {
        SystemTerminal terminal = new SystemTerminal();
        int exitCode = run(List.of(arguments), Environment.ofProcess(), terminal);
        terminal.out().flush();
        terminal.err().flush();
        // Halt instead of exit: the output is already flushed, so an orderly JVM shutdown would have nothing to do.
        Runtime.getRuntime().halt(exitCode);
    }

    /** The text for {@code --version}. The version is {@code dev} if the classes do not come from a jar. */
    private static String version() {
        String version = ClientMain.class.getPackage().getImplementationVersion();
        return "quorate-client " + (version == null ? "dev" : version) + " (Java "
                + Runtime.version().feature() + ")";
    }

    private static boolean isCommandOption(String argument) {
        return argument.startsWith("-c") || argument.startsWith("--command");
    }

    /**
     * Describes an internal error in one line that the user can put in a bug report. A full stack trace would not help
     * the user.
     */
    private static String internalErrorMessage(Throwable error) {
        String location = Arrays.stream(error.getStackTrace())
                .filter(element -> element.getClassName().startsWith("io.quorate."))
                .findFirst()
                .map(element -> " at " + element)
                .orElse("");
        String message = String.valueOf(error.getMessage()).lines().findFirst().orElse("");
        return "internal error; please report it: " + error.getClass().getSimpleName() + location + ": " + message;
    }

    static int run(List<String> arguments, Environment environment, Terminal terminal) {
        try {
            return run(arguments, environment, terminal, CommandTable.read());
        } catch (RuntimeException | Error e) {
            terminal.err().println(environment.program() + ": " + internalErrorMessage(e));
            return isStatusCommand(arguments) ? StatusCommand.EXIT_UNKNOWN : EXIT_FAILURE;
        }
    }

    /** Whether a failure must exit with the Nagios code for "unknown", because 1 and 2 would report a finding. */
    private static boolean isStatusCommand(List<String> arguments) {
        try {
            return CommandLine.parse(arguments).command().orElse("").equals("status");
        } catch (RuntimeException invalidCommandLine) {
            return arguments.contains("status");
        }
    }

    /** Adds the remedy to the errors for which only the command line knows it. */
    static String errorMessage(RuntimeException error) {
        boolean needsCredentials = error instanceof QuorateException.NotAllowed refusal && refusal.status() == 401;
        return error.getMessage() + (needsCredentials ? "\n" + ConnectionOptions.CREDENTIALS_HINT : "");
    }

    static int run(List<String> arguments, Environment environment, Terminal terminal, CommandTable table) {
        if (arguments.equals(List.of("--version"))) {
            terminal.out().println(version());
            return 0;
        }
        boolean isLegacySyntax = arguments.stream().anyMatch(ClientMain::isCommandOption);
        try {
            CommandLine commandLine = CommandLine.parse(arguments);
            isLegacySyntax = commandLine.isLegacySyntax()
                    || (commandLine.command().isEmpty() && environment.isLegacyProgramName());
            if (commandLine.command().isEmpty()) {
                throw new UsageError("No command given; see " + environment.program() + " help");
            }
            String name = commandLine.command().get();
            Command command = table.find(name).orElseThrow(() -> new UsageError(table.unknownCommandMessage(name)));
            return new Runner(
                            terminal,
                            table,
                            CommandArguments.of(commandLine, command, environment),
                            commandLine.isLegacySyntax())
                    .run(command);
        } catch (UsageError | CommandFailedException | QuorateException e) {
            String pid = isLegacySyntax ? "[" + ProcessHandle.current().pid() + "]" : "";
            terminal.err().println(environment.program() + pid + ": " + TerminalText.escapeMultiLine(errorMessage(e)));
            if (isStatusCommand(arguments)) {
                return StatusCommand.EXIT_UNKNOWN;
            }
            return e instanceof UsageError && !isLegacySyntax ? EXIT_USAGE : EXIT_FAILURE;
        }
    }
}
