package io.quorate.cli;

import io.quorate.cli.top.Top;
import io.quorate.client.QuorateClient;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** Hands a command to the class that implements it, and returns the exit code. */
final class Runner {

    private final Terminal terminal;
    private final CommandTable table;
    private final CommandArguments commandArguments;
    private final OutputOptions output;

    Runner(Terminal terminal, CommandTable table, CommandArguments commandArguments, boolean isLegacySyntax) {
        this.terminal = terminal;
        this.table = table;
        this.commandArguments = commandArguments;
        this.output = OutputOptions.of(commandArguments, terminal, isLegacySyntax);
    }

    /**
     * Returns 0 on success, and 1 if a node refused the request or a cluster is not ready to fail over. Other failures
     * cause an exception.
     */
    int run(Command command) {
        JobArguments.requireSupportedOptions(command, commandArguments);
        if (JobArguments.startsJob(command, commandArguments)) {
            return run(command, () -> jobCommands().start(command));
        }
        return switch (command.name()) {
            case "help" -> print(help());
            case "completion" ->
                print(List.of(Completion.script(
                        commandArguments.get(Option.SHELL).orElse(""),
                        table,
                        commandArguments.environment().program())));
            case "which-api" ->
                print(List.of(QuorateClient.await(client().endpoint()).toString()));
            case "top" -> runTop();
            case "status" -> run(command, new StatusCommand(commandArguments, output.mode(), output.style())::run);
            case "timeline" ->
                run(command, () -> new TimelineCommand(commandArguments, output.mode(), output.style()).run(client()));
            case "apply" -> run(command, () -> declarationCommands().apply(client()));
            case "export" -> run(command, () -> declarationCommands().export(client()));
            case "whoami" -> run(command, () -> new WhoamiCommand(output.mode()).run(client()));
            case "tokens" ->
                run(
                        command,
                        () -> new TokensCommand(commandArguments, output.mode(), output.style(), terminal.err())
                                .run(client().tokens()));
            case "alerts" ->
                run(command, () -> new AlertsCommand(commandArguments, output.mode(), output.style()).run(client()));
            case "proxies" ->
                run(
                        command,
                        () -> new ProxiesCommand(commandArguments, output.mode(), output.style())
                                .run(client().proxies()));
            case "jobs" -> run(command, jobCommands()::list);
            case "job" -> run(command, jobCommands()::show);
            case "pause-job" -> run(command, jobCommands()::pause);
            case "resume-job" -> run(command, jobCommands()::resume);
            case "cancel-job" -> run(command, jobCommands()::cancel);
            default -> new ApiCommand(terminal, commandArguments, output).run(command, client());
        };
    }

    /** Runs a command that has its own class. */
    private int run(Command command, Supplier<CommandResult> implementation) {
        new CommandRequests(terminal, commandArguments, output).requireSupportedPlanOptions(command);
        if (commandArguments.has(Option.WATCH)) {
            return new Watch(terminal, commandArguments, output)
                    .run(command, () -> implementation.get().lines());
        }
        CommandResult result = implementation.get();
        print(result.lines());
        return result.exitCode();
    }

    /** With {@code -c}, the help lists every command, as orchestrator-client does. */
    private List<String> help() {
        HelpText help = new HelpText(table, commandArguments.environment().program());
        Optional<String> topic = commandArguments.get(Option.TOPIC);
        boolean listsAll = output.isLegacySyntax() || commandArguments.has(Option.ALL);
        return topic.isEmpty() && !listsAll ? help.everydayCommands() : help.helpFor(topic);
    }

    private int runTop() {
        if (output.format().equals("json")) {
            throw new UsageError("top has no JSON output; use: "
                    + commandArguments.environment().program() + " api v2/fleet");
        }
        Duration interval = Watch.interval(commandArguments, "1");
        Top top = new Top(ConnectionOptions.of(commandArguments), terminal.isUnicode());
        Optional<String> cluster = commandArguments.namedCluster();
        if (cluster.isPresent() && !top.open(cluster.get())) {
            throw new CommandFailedException("No cluster has the alias, ID or member '" + cluster.get()
                    + "'; run top without an argument to list all clusters");
        }
        if (commandArguments.has(Option.ONCE) || !terminal.isFullScreenCapable()) {
            return print(top.plainFrame());
        }
        try {
            top.run(output.style(), interval);
            return 0;
        } catch (IOException e) {
            throw new CommandFailedException("Cannot control the terminal (" + e.getMessage() + "); use top --once");
        }
    }

    private DeclarationCommands declarationCommands() {
        return new DeclarationCommands(commandArguments, output.mode(), output.style(), terminal);
    }

    private JobCommands jobCommands() {
        return new JobCommands(terminal, commandArguments, output.mode(), output.style(), client().jobs());
    }

    private QuorateClient client() {
        return QuorateClient.forOneQuestion(ConnectionOptions.of(commandArguments));
    }

    private int print(List<String> lines) {
        lines.forEach(terminal.out()::println);
        return 0;
    }
}
