package io.quorate.cli;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.quorate.cli.output.Style;
import io.quorate.cli.output.TerminalText;
import io.quorate.cli.output.TimeText;
import io.quorate.cli.output.TopologyTree;
import io.quorate.cli.top.Top;
import io.quorate.client.Answer;
import io.quorate.client.ApiPath;
import io.quorate.client.Call;
import io.quorate.client.ClientSettings;
import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateException;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/** Runs one command: sends the request, prints the response and returns the exit code. */
final class Runner {

    /**
     * Matches the message of an operation that failed for some of its servers. The message lists them with the reasons.
     */
    private static final Pattern PARTIAL_FAILURE = Pattern.compile("; [1-9]\\d* errors: \\[");

    /** Output formats whose line breaks must be preserved. */
    private static final Set<String> PREFORMATTED_FORMATS = Set.of("document", "json", "json-line", "sql");

    private final Terminal terminal;
    private final CommandTable table;
    private final CommandArguments commandArguments;
    private final boolean isLegacySyntax;
    private final Style style;

    Runner(Terminal terminal, CommandTable table, CommandArguments commandArguments, boolean isLegacySyntax) {
        this.terminal = terminal;
        this.table = table;
        this.commandArguments = commandArguments;
        this.isLegacySyntax = isLegacySyntax;
        this.style = style(commandArguments, terminal);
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

    /**
     * Returns 0 on success, and 1 if a node refused the request or a cluster is not ready to fail over. Other failures
     * cause an exception.
     */
    int run(Command command) {
        requireKnownOutput();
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
            case "status" -> run(command, new StatusCommand(commandArguments, outputMode(), style)::run);
            case "timeline" ->
                run(command, () -> new TimelineCommand(commandArguments, outputMode(), style).run(client()));
            case "apply" -> run(command, () -> declarationCommands().apply(client()));
            case "export" -> run(command, () -> declarationCommands().export(client()));
            case "whoami" -> run(command, () -> new WhoamiCommand(outputMode()).run(client()));
            case "tokens" ->
                run(
                        command,
                        () -> new TokensCommand(commandArguments, outputMode(), style, terminal.err())
                                .run(client().tokens()));
            case "alerts" -> run(command, () -> new AlertsCommand(commandArguments, outputMode(), style).run(client()));
            case "proxies" ->
                run(command, () -> new ProxiesCommand(commandArguments, outputMode(), style).run(client().proxies()));
            case "jobs" -> run(command, jobCommands()::list);
            case "job" -> run(command, jobCommands()::show);
            case "pause-job" -> run(command, jobCommands()::pause);
            case "resume-job" -> run(command, jobCommands()::resume);
            case "cancel-job" -> run(command, jobCommands()::cancel);
            default -> commandArguments.has(Option.WATCH) ? watch(command) : runOnce(command);
        };
    }

    /** Runs a command that has its own class. */
    private int run(Command command, Supplier<CommandResult> implementation) {
        requireSupportedPlanOptions(command);
        if (commandArguments.has(Option.WATCH)) {
            return watch(command, () -> implementation.get().lines());
        }
        CommandResult result = implementation.get();
        print(result.lines());
        return result.exitCode();
    }

    /** With {@code -c}, the help lists every command, as orchestrator-client does. */
    private List<String> help() {
        HelpText help = new HelpText(table, commandArguments.environment().program());
        Optional<String> topic = commandArguments.get(Option.TOPIC);
        boolean listsAll = isLegacySyntax || commandArguments.has(Option.ALL);
        return topic.isEmpty() && !listsAll ? help.everydayCommands() : help.helpFor(topic);
    }

    /**
     * Validates {@code --output} before the request is sent, so that the client never makes a change and then fails to
     * print the result.
     */
    private void requireKnownOutput() {
        if (!List.of("", "text", "table", "json").contains(outputFormat())) {
            throw new UsageError("--output " + outputFormat() + ": expected " + Option.OUTPUT.valuePlaceholder());
        }
    }

    private int runTop() {
        if (outputFormat().equals("json")) {
            throw new UsageError("top has no JSON output; use: "
                    + commandArguments.environment().program() + " api v2/fleet");
        }
        Duration interval = interval("1");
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
            top.run(style, interval);
            return 0;
        } catch (IOException e) {
            throw new CommandFailedException("Cannot control the terminal (" + e.getMessage() + "); use top --once");
        }
    }

    private DeclarationCommands declarationCommands() {
        return new DeclarationCommands(commandArguments, outputMode(), style, terminal);
    }

    private JobCommands jobCommands() {
        return new JobCommands(terminal, commandArguments, outputMode(), style, client().jobs());
    }

    private QuorateClient client() {
        return QuorateClient.forOneQuestion(ConnectionOptions.of(commandArguments));
    }

    private int print(List<String> lines) {
        lines.forEach(terminal.out()::println);
        return 0;
    }

    private int runOnce(Command command) {
        QuorateClient client = client();
        try {
            Answer response = execute(command, client);
            print(lines(command, response));
            if (!isLegacySyntax && PARTIAL_FAILURE.matcher(response.message()).find()) {
                terminal.err().println(TerminalText.escapeSingleLine(response.message()));
            }
            for (JsonNode warning : response.document().path("Warnings")) {
                terminal.err().println("Warning: " + TerminalText.escapeSingleLine(warning.asText()));
            }
            if (command.format().equals("successor") && !isLegacySyntax && outputMode() != OutputMode.JSON) {
                writeOutage(response).map(TerminalText::escapeSingleLine).ifPresent(terminal.err()::println);
            }
            if (command.format().equals("sql")) {
                return printRemainingPages(command, client, response);
            }
            return command.format().equals("readiness") && !ReadinessText.isReady(response.value()) ? 1 : 0;
        } catch (QuorateException.Refused refused) {
            String message = String.valueOf(refused.getMessage());
            terminal.err().println(TerminalText.escapeSingleLine(isLegacySyntax ? onOneLine(message) : message));
            if (command.name().equals("api")) {
                terminal.out().println(TerminalText.escapeMultiLine(PlainOutput.singleLineJson(refused.document())));
            } else {
                refused.details()
                        .flatMap(this::formatDetails)
                        .map(TerminalText::escapeMultiLine)
                        .ifPresent(terminal.out()::println);
            }
            return 1;
        }
    }

    /** Says how long a change of primary stopped the writes. Only API v2 has that time; a dry run has none. */
    private Optional<String> writeOutage(Answer recovery) {
        String uid = recovery.value().path("UID").asText();
        if (uid.isEmpty()) {
            return Optional.empty();
        }
        QuorateClient client = QuorateClient.forOneQuestion(
                ConnectionOptions.of(commandArguments).withPatience(Duration.ZERO));
        try {
            JsonNode millis = QuorateClient.await(client.call(Call.read(ApiPath.of("v2/recoveries", uid))))
                    .value()
                    .path("writeOutageMillis");
            return millis.isNumber()
                    ? Optional.of(PlainOutput.lines("successor", recovery, "").get(0)
                            + " is writable; writes were unavailable for " + TimeText.outage(millis.asLong()))
                    : Optional.empty();
        } catch (QuorateException unavailable) {
            // The primary has changed, so the command must not fail now.
            return Optional.empty();
        }
    }

    /**
     * Formats the details of a refused request. With {@code -c} or {@code --output json} they are printed as JSON, for
     * scripts. Otherwise the user only gets the command that lists the steps of a failed recovery.
     */
    private Optional<String> formatDetails(JsonNode details) {
        if (isLegacySyntax || outputFormat().equals("json")) {
            return Optional.of(PlainOutput.singleLineJson(details));
        }
        return details.path("UID").isTextual()
                ? Optional.of("To list the steps that ran: "
                        + commandArguments.environment().program() + " recovery-steps "
                        + details.path("Id").asText())
                : Optional.empty();
    }

    /**
     * Fetches and prints the remaining pages of exported transactions. Returns the exit code, which is 1 if any
     * transaction could not be exported.
     */
    private int printRemainingPages(Command command, QuorateClient client, Answer firstPage) {
        boolean isComplete = true;
        // Purged transactions are in the total, but on no page.
        long unseen = firstPage.value().path("total").asLong();
        Answer page = firstPage;
        while (true) {
            // The field "trouble" says why a transaction could not be exported.
            for (JsonNode item : page.value().path("items")) {
                isComplete &= item.path("trouble").isNull();
                unseen--;
            }
            String nextPageUrl = page.value().path("next").asText("");
            if (nextPageUrl.isEmpty() || page.value().path("next").isNull()) {
                if (unseen > 0 && !outputFormat().equals("json")) {
                    print(List.of("-- NOT EXPORTED: the binary logs lack " + unseen + " of the errant transactions"));
                }
                return isComplete && unseen <= 0 ? 0 : 1;
            }
            page = QuorateClient.await(client.call(Call.read(nextPageUrl.substring(nextPageUrl.indexOf("/api/") + 5))));
            print(lines(command, page));
        }
    }

    /** Removes single quotes and collapses whitespace, as orchestrator-client does. */
    private static String onOneLine(String message) {
        return String.join(" ", message.strip().split("\\s+")).replace("'", "");
    }

    private int watch(Command command) {
        QuorateClient client = client();
        return watch(command, () -> lines(command, execute(command, client)));
    }

    /** Repeats the command. A failure is displayed and does not end the loop. */
    private int watch(Command command, Supplier<List<String>> output) {
        if (command.kind() != Command.Kind.READ
                || !commandArguments.remainingArguments().isEmpty()) {
            throw new UsageError("--watch: " + command.name() + " is not a read-only command");
        }
        Duration interval = interval("2");
        do {
            List<String> lines = new ArrayList<>();
            try {
                lines.addAll(output.get());
            } catch (QuorateException failure) {
                lines.add(style.paint(
                        TerminalText.escapeMultiLine(String.valueOf(failure.getMessage())), Style.Tone.BAD));
            }
            if (terminal.isInteractive()) {
                // Overwrite from the top and erase the rest, because clearing the screen first would flicker.
                terminal.out().print("\u001b[H");
                lines.forEach(line -> terminal.out().println(line + "\u001b[K"));
                terminal.out().print("\u001b[J");
            } else {
                print(lines);
            }
            terminal.out().flush();
        } while (terminal.pause(interval));
        return 0;
    }

    private Duration interval(String defaultSeconds) {
        String text = commandArguments.get(Option.WATCH).orElse(defaultSeconds);
        try {
            return Duration.ofMillis(Math.max(100, (long) (Double.parseDouble(text) * 1_000)));
        } catch (NumberFormatException e) {
            throw new UsageError("--watch=" + text + ": not a number of seconds");
        }
    }

    private String outputFormat() {
        return commandArguments.get(Option.OUTPUT).orElse(isLegacySyntax ? "text" : "");
    }

    private OutputMode outputMode() {
        return switch (outputFormat()) {
            case "json" -> OutputMode.JSON;
            case "table" -> OutputMode.TABLE;
            case "text" -> OutputMode.TEXT;
            default -> terminal.isInteractive() ? OutputMode.TABLE : OutputMode.TEXT;
        };
    }

    private boolean printsTree(Command command) {
        return !isLegacySyntax
                && command.format().equals("tree")
                && !outputFormat().equals("text");
    }

    private List<String> lines(Command command, Answer response) {
        if (outputMode() == OutputMode.JSON) {
            return CommandResult.jsonLines(response.value());
        }
        if (printsTree(command)) {
            return new TopologyTree(escaped(response, "error").value(), style, terminal.isUnicode())
                    .linesWithFindings(Instant.now());
        }
        if (commandArguments.has(Option.DRY_RUN) && command.supportsDryRun()) {
            return PlanText.lines(
                    escaped(response, "Tree"),
                    command,
                    style,
                    commandArguments.environment().program());
        }
        String format = isLegacySyntax || command.format().equals("tree") ? command.legacyFormat() : command.format();
        return outputMode() == OutputMode.TABLE ? table(command, response, format) : text(command, response, format);
    }

    private static Answer escaped(Answer response, String... multiLineFields) {
        return new Answer(TerminalText.escapeJson(response.document(), Set.of(multiLineFields)));
    }

    private List<String> table(Command command, Answer response, String format) {
        JsonNode value = escaped(response).value();
        if (format.equals("policy")) {
            return PolicyArguments.lines(value, style);
        }
        if (format.equals("readiness")) {
            return new ReadinessText(style).lines(value);
        }
        if (value.isArray() && value.isEmpty()) {
            return List.of(style.paint("none", Style.Tone.FAINT));
        }
        // Show a single server as a table only for a read-only command. The response to other commands also contains
        // the server, but the client prints only its name.
        JsonNode rows = command.kind() == Command.Kind.READ && format.equals("key")
                ? JsonNodeFactory.instance.arrayNode().add(value)
                : value;
        return Tables.of(rows, style).orElseGet(() -> text(command, response, format));
    }

    private List<String> text(Command command, Answer rawResponse, String format) {
        if (format.equals("sql") && !terminal.isInteractive()) {
            // Do not escape anything: the exported statements will be replayed, so they must stay exactly as they are.
            return PlainOutput.lines(format, rawResponse, "");
        }
        if (PREFORMATTED_FORMATS.contains(format) || command.name().startsWith("topology")) {
            return PlainOutput.lines(format, rawResponse, "").stream()
                    .map(TerminalText::escapeMultiLine)
                    .toList();
        }
        Answer response = escaped(rawResponse);
        // The format "asked" prints the server that was given on the command line.
        if (format.equals("asked")) {
            return List.of(commandArguments.instance().map(Object::toString).orElse(""));
        }
        if (format.equals("readiness")) {
            return ReadinessText.plainLines(response.value());
        }
        if (format.equals("policy")) {
            return PolicyArguments.lines(response.value(), style);
        }
        if (format.equals("why")) {
            return new RecoveryExplanationText(style, Instant.now()).lines(response.value());
        }
        return PlainOutput.lines(
                format, response, commandArguments.get(Option.PATTERN).orElse(""));
    }

    private Answer execute(Command command, QuorateClient client) {
        String path = (printsTree(command) ? new PathTemplate("v2/cluster/{cluster}") : command.path())
                .fill(commandArguments);
        if (command.kind() == Command.Kind.READ && !command.name().equals("policy")) {
            requireSupportedPlanOptions(command);
            return read(command, path, client);
        }
        return switch (command.name()) {
            case "api" -> QuorateClient.await(client.call(rawApiCall()));
            case "raft-leader-hostname" -> leaderHostname(client);
            case "discover" -> withClusterAlias(change(command, path, client), client);
            case "policy" ->
                QuorateClient.await(client.call(PolicyArguments.call(
                        path, commandArguments.remainingArguments(), commandArguments.has(Option.DRY_RUN))));
            default -> change(command, path, client);
        };
    }

    /** With {@code --name}, gives the cluster of the discovered server that alias. */
    private Answer withClusterAlias(Answer discovery, QuorateClient client) {
        commandArguments
                .get(Option.NAME)
                .ifPresent(alias -> QuorateClient.await(client.clusters()
                        .setAlias(discovery.value().path("ClusterName").asText(), alias)));
        return discovery;
    }

    private Answer read(Command command, String path, QuorateClient client) {
        boolean isTable = outputMode() == OutputMode.TABLE;
        if (command.name().equals("recoveries")) {
            RecoveryList recoveries = new RecoveryList(client, commandArguments.namedCluster());
            return isTable ? recoveries.forTable() : recoveries.forScripts();
        }
        if (isTable && path.equals("clusters-info")) {
            return ClusterList.forTable(client);
        }
        return QuorateClient.await(
                command.name().equals("why") ? client.readFromAnyNode(path) : client.call(Call.read(path)));
    }

    private Answer change(Command command, String path, QuorateClient client) {
        requireSupportedPlanOptions(command);
        ErasureConfirmation erasure = new ErasureConfirmation(terminal, commandArguments, style);
        if (CopyCommand.appliesTo(command, commandArguments, terminal)) {
            return new CopyCommand(terminal, commandArguments, erasure).run(command, path);
        }
        if (erasure.asks(command)) {
            return QuorateClient.await(
                    client.call(call(command, path, Optional.of(erasure.showPlan(command, client, path)))));
        }
        // A script that uses -c sends exactly the requests that orchestrator-client sends.
        if (FailoverConfirmation.appliesTo(command) && (terminal.canAsk() || !isLegacySyntax)) {
            new FailoverConfirmation(terminal, commandArguments).require(command);
        }
        return QuorateClient.await(client.call(call(command, path, commandArguments.get(Option.PLAN))));
    }

    private void requireSupportedPlanOptions(Command command) {
        if (commandArguments.has(Option.DRY_RUN) && !command.supportsDryRun()) {
            throw new UsageError(command.name() + " does not support --dry-run; nothing was done");
        }
        if (commandArguments.get(Option.PLAN).isPresent() && !command.supportsPlanId()) {
            throw new UsageError(command.name() + " does not support --plan; nothing was done");
        }
    }

    private Call call(Command command, String path, Optional<String> planId) {
        String query = commandArguments.has(Option.DRY_RUN)
                ? "dryRun=true"
                : planId.map(id -> "planId=" + ApiPath.query(id)).orElse("");
        String fullPath = query.isEmpty() ? path : path + (path.contains("?") ? "&" : "?") + query;
        return switch (command.kind()) {
            // A "note" is the client API's term for a request that changes only metadata.
            case METADATA -> Call.note(fullPath);
            case OPERATION -> Call.unrepeatable(fullPath);
            case PLANNED, PREVIEWABLE, JOB -> Call.operation(fullPath);
            case READ, LOCAL -> Call.read(fullPath);
        };
    }

    /**
     * Builds the request of the {@code api} command. The request is never retried, because in API v1 even a GET to an
     * arbitrary path may change something.
     */
    private Call rawApiCall() {
        String path =
                commandArguments.get(Option.PATH).orElseThrow(() -> new UsageError("path must be provided (-P PATH)"));
        String relativePath = path.startsWith("/") ? path.substring(1) : path;
        return new Call("GET", relativePath, Call.Repeat.NEVER, Optional.empty(), Optional.empty());
    }

    /**
     * Returns the leader's host name. A node knows only its own host name, so the request goes to the leader directly.
     */
    private Answer leaderHostname(QuorateClient client) {
        JsonNode raftLeader =
                QuorateClient.await(client.call(Call.read("raft-leader"))).value();
        Answer status = QuorateClient.await(client.call(Call.read("status")));
        String uri = status.value().path("RaftLeaderURI").asText();
        if (status.value().path("IsRaftLeader").asBoolean() || uri.isEmpty()) {
            return hostname(status, raftLeader);
        }
        ClientSettings leaderSettings = ConnectionOptions.of(commandArguments)
                .forNode(ClientSettings.of(uri).endpoints().get(0));
        return hostname(
                QuorateClient.await(QuorateClient.forOneQuestion(leaderSettings).call(Call.read("status"))),
                raftLeader);
    }

    private static Answer hostname(Answer status, JsonNode leader) {
        if (leader.asText().isEmpty()) {
            throw new CommandFailedException(
                    "Cannot determine the leader: the queried node does not know of any leader");
        }
        return new Answer(status.value().path("Hostname"));
    }
}
