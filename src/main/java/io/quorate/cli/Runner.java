package io.quorate.cli;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.quorate.cli.output.Style;
import io.quorate.cli.output.TerminalText;
import io.quorate.cli.output.TopologyTree;
import io.quorate.cli.top.Top;
import io.quorate.client.Answer;
import io.quorate.client.ApiPath;
import io.quorate.client.Call;
import io.quorate.client.ClientSettings;
import io.quorate.client.ClusterTree;
import io.quorate.client.JsonTree;
import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateException;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/** Runs one command: sends the request, prints the response and returns the exit code. */
final class Runner {

    /**
     * Matches the message of an operation that failed for some of its servers. The message lists them with the reasons.
     */
    private static final Pattern PARTIAL_FAILURE = Pattern.compile("; [1-9]\\d* errors: \\[");

    /** Output formats whose line breaks must be preserved. */
    private static final Set<String> PREFORMATTED = Set.of("document", "json", "json-line", "sql");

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
                throw new UsageError("--color "
                        + commandArguments.get(Option.COLOR).orElse("") + ": expected " + Option.COLOR.value());
        };
    }

    /**
     * Returns 0 on success, and 1 if a node refused or a cluster is not ready to fail over. Other failures are thrown.
     */
    int run(Command command) {
        requireKnownOutput();
        return switch (command.name()) {
            case "help" ->
                print(new HelpText(table, commandArguments.environment().program())
                        .about(commandArguments.get(Option.TOPIC)));
            case "completion" ->
                print(List.of(Completion.script(
                        commandArguments.get(Option.SHELL).orElse(""),
                        table,
                        commandArguments.environment().program())));
            case "which-api" ->
                print(List.of(QuorateClient.await(client().endpoint()).toString()));
            case "top" -> top();
            default -> commandArguments.has(Option.WATCH) ? watch(command) : runOnce(command);
        };
    }

    /**
     * Validates {@code --output} before the request is sent, so that the client never makes a change and then fails to
     * print the result.
     */
    private void requireKnownOutput() {
        if (!List.of("", "text", "table", "json").contains(output())) {
            throw new UsageError("--output " + output() + ": expected " + Option.OUTPUT.value());
        }
    }

    private int top() {
        if (output().equals("json")) {
            throw new UsageError("top has no JSON output; use: "
                    + commandArguments.environment().program() + " api v2/fleet");
        }
        Duration interval = interval("1");
        Top top = new Top(ConnectionOptions.of(commandArguments), terminal.isUnicode());
        Optional<String> cluster = commandArguments.namedCluster();
        if (cluster.isPresent() && !top.open(cluster.get())) {
            throw new CommandFailedException(
                    "No cluster has the alias, ID or member '" + cluster.get() + "'; run top without an argument to list all clusters");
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
            Answer answer = execute(command, client);
            print(lines(command, answer));
            if (!isLegacySyntax && PARTIAL_FAILURE.matcher(answer.message()).find()) {
                terminal.err().println(TerminalText.line(answer.message()));
            }
            if (command.format().equals("sql")) {
                return printRemainingPages(command, client, answer);
            }
            return command.format().equals("readiness") && !ReadinessText.isReady(answer.value()) ? 1 : 0;
        } catch (QuorateException.Refused refused) {
            String message = String.valueOf(refused.getMessage());
            terminal.err().println(TerminalText.line(isLegacySyntax ? onOneLine(message) : message));
            if (command.name().equals("api")) {
                terminal.out().println(TerminalText.block(PlainOutput.singleLineJson(refused.document())));
            } else {
                refused.details().flatMap(this::detail).map(TerminalText::block).ifPresent(terminal.out()::println);
            }
            return 1;
        }
    }

    /**
     * Formats the details of a refused request. With {@code -c} or {@code --output json} they are printed as JSON, for
     * scripts. Otherwise the user only gets the command that lists the steps of a failed recovery.
     */
    private Optional<String> detail(JsonNode details) {
        if (isLegacySyntax || output().equals("json")) {
            return Optional.of(PlainOutput.singleLineJson(details));
        }
        return details.path("UID").isTextual()
                ? Optional.of("To list the steps that ran: " + commandArguments.environment().program() + " recovery-steps "
                        + details.path("Id").asText())
                : Optional.empty();
    }

    /**
     * Fetches and prints the remaining pages of exported transactions. Returns the exit code, which is 1 if any
     * transaction could not be exported.
     */
    private int printRemainingPages(Command command, QuorateClient client, Answer first) {
        boolean isComplete = true;
        Answer page = first;
        while (true) {
            for (JsonNode item : page.value().path("items")) {
                isComplete &= item.path("trouble").isNull();
            }
            String next = page.value().path("next").asText("");
            if (next.isEmpty() || page.value().path("next").isNull()) {
                return isComplete ? 0 : 1;
            }
            page = QuorateClient.await(client.call(Call.read(next.substring(next.indexOf("/api/") + 5))));
            print(lines(command, page));
        }
    }

    /** Removes single quotes and collapses whitespace, as orchestrator-client does. */
    private static String onOneLine(String message) {
        return String.join(" ", message.strip().split("\\s+")).replace("'", "");
    }

    /** Repeats the command. A failure is displayed and does not end the loop. */
    private int watch(Command command) {
        if (command.kind() != Command.Kind.READ || !commandArguments.changes().isEmpty()) {
            throw new UsageError("--watch: " + command.name() + " is not a read-only command");
        }
        Duration interval = interval("2");
        QuorateClient client = client();
        do {
            List<String> lines = new ArrayList<>();
            try {
                lines.addAll(lines(command, execute(command, client)));
            } catch (QuorateException failure) {
                lines.add(style.paint(TerminalText.block(String.valueOf(failure.getMessage())), Style.Tone.BAD));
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

    private String output() {
        return commandArguments.get(Option.OUTPUT).orElse(isLegacySyntax ? "text" : "");
    }

    private boolean isTree(Command command) {
        return !isLegacySyntax && command.format().equals("tree") && !output().equals("text");
    }

    private List<String> lines(Command command, Answer answer) {
        String output = output();
        if (output.equals("json")) {
            return List.of(TerminalText.block(JsonTree.indented(answer.value())));
        }
        if (isTree(command)) {
            return new TopologyTree(ClusterTree.of(escaped(answer, "error").value()), style, terminal.isUnicode())
                    .lines();
        }
        if (commandArguments.has(Option.DRY_RUN) && command.supportsDryRun()) {
            return PlanText.lines(
                    escaped(answer, "Tree"),
                    command,
                    style,
                    commandArguments.environment().program());
        }
        String format = isLegacySyntax || command.format().equals("tree") ? command.legacyFormat() : command.format();
        return switch (output) {
            case "table" -> table(command, answer, format);
            case "text" -> text(command, answer, format);
            default -> terminal.isInteractive() ? table(command, answer, format) : text(command, answer, format);
        };
    }

    private static Answer escaped(Answer answer, String... multiLineFields) {
        return new Answer(TerminalText.fields(answer.document(), Set.of(multiLineFields)));
    }

    private List<String> table(Command command, Answer answer, String format) {
        JsonNode value = escaped(answer).value();
        if (format.equals("policy")) {
            return PolicyArguments.lines(value, style);
        }
        if (format.equals("readiness")) {
            return new ReadinessText(style).lines(value);
        }
        if (value.isArray() && value.isEmpty()) {
            return List.of(style.paint("none", Style.Tone.FAINT));
        }
        // Show a single server as a table only for a read-only command. Other commands also return the server,
        // but print only its name.
        JsonNode shown = command.kind() == Command.Kind.READ && format.equals("key")
                ? JsonNodeFactory.instance.arrayNode().add(value)
                : value;
        return Tables.of(shown, style).orElseGet(() -> text(command, answer, format));
    }

    private List<String> text(Command command, Answer raw, String format) {
        if (format.equals("sql") && !terminal.isInteractive()) {
            // Do not escape anything: the exported statements will be replayed, so they must stay exactly as they are.
            return PlainOutput.lines(format, raw, "");
        }
        if (PREFORMATTED.contains(format) || command.name().startsWith("topology")) {
            return PlainOutput.lines(format, raw, "").stream()
                    .map(TerminalText::block)
                    .toList();
        }
        Answer answer = escaped(raw);
        // The format "asked" prints the server that was given on the command line.
        if (format.equals("asked")) {
            return List.of(commandArguments.instance().map(Object::toString).orElse(""));
        }
        if (format.equals("readiness")) {
            return ReadinessText.plain(answer.value());
        }
        if (format.equals("policy")) {
            return PolicyArguments.lines(answer.value(), style);
        }
        if (format.equals("why")) {
            return new WhyText(style).lines(answer.value());
        }
        return PlainOutput.lines(
                format, answer, commandArguments.get(Option.PATTERN).orElse(""));
    }

    private Answer execute(Command command, QuorateClient client) {
        String path =
                (isTree(command) ? new PathTemplate("v2/cluster/{cluster}") : command.path()).fill(commandArguments);
        return switch (command.name()) {
            case "api" -> QuorateClient.await(client.call(rawApiCall()));
            case "raft-leader-hostname" -> leaderHostname(client);
            case "policy" ->
                QuorateClient.await(client.call(
                        PolicyArguments.call(path, commandArguments.changes(), commandArguments.has(Option.DRY_RUN))));
            default -> QuorateClient.await(client.call(call(command, path)));
        };
    }

    private Call call(Command command, String path) {
        boolean isDryRun = commandArguments.has(Option.DRY_RUN);
        Optional<String> plan = commandArguments.get(Option.PLAN);
        if (isDryRun && !command.supportsDryRun()) {
            throw new UsageError(command.name() + " does not support --dry-run; nothing was done");
        }
        if (plan.isPresent() && command.kind() != Command.Kind.PLANNED) {
            throw new UsageError(command.name() + " does not support --plan; nothing was done");
        }
        String query = isDryRun
                ? "dryRun=true"
                : plan.map(id -> "planId=" + ApiPath.query(id)).orElse("");
        String fullPath = query.isEmpty() ? path : path + (path.contains("?") ? "&" : "?") + query;
        return switch (command.kind()) {
            case NOTE -> Call.note(fullPath);
            case OPERATION -> Call.unrepeatable(fullPath);
            case PLANNED, SHOWN -> Call.operation(fullPath);
            case READ, HERE -> Call.read(fullPath);
        };
    }

    /**
     * Builds the request of the {@code api} command. The request is never retried, because in API v1 even a GET to an
     * arbitrary path may change something.
     */
    private Call rawApiCall() {
        String path =
                commandArguments.get(Option.PATH).orElseThrow(() -> new UsageError("path must be provided (-P PATH)"));
        String relative = path.startsWith("/") ? path.substring(1) : path;
        return new Call("GET", relative, Call.Repeat.NEVER, Optional.empty(), Optional.empty());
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
        ClientSettings settings = ConnectionOptions.of(commandArguments);
        ClientSettings leader = new ClientSettings(
                ClientSettings.of(uri).endpoints(),
                settings.credentials(),
                settings.tls(),
                settings.connectTimeout(),
                settings.leaderTimeout(),
                settings.readTimeout(),
                settings.changeTimeout(),
                settings.patience());
        return hostname(
                QuorateClient.await(QuorateClient.forOneQuestion(leader).call(Call.read("status"))), raftLeader);
    }

    private static Answer hostname(Answer status, JsonNode leader) {
        if (leader.asText().isEmpty()) {
            throw new CommandFailedException("Cannot determine the leader: the queried node does not know of any leader");
        }
        return new Answer(status.value().path("Hostname"));
    }
}
