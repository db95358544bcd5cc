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

/** Carries out one command: asks, prints, and says how it went. */
final class Runner {

    /** Of many servers that were meant; the node's sentence then names each that stayed, with the reason. */
    private static final Pattern SOME_STAYED = Pattern.compile("; [1-9]\\d* errors: \\[");

    /** Forms whose line breaks are layout. */
    private static final Set<String> PREFORMATTED = Set.of("document", "json", "json-line", "sql");

    private final Terminal terminal;
    private final CommandTable table;
    private final Values values;
    private final boolean isCompatible;
    private final Style style;

    Runner(Terminal terminal, CommandTable table, Values values, boolean isCompatible) {
        this.terminal = terminal;
        this.table = table;
        this.values = values;
        this.isCompatible = isCompatible;
        this.style = style(values, terminal);
    }

    /** By {@code --color}, else by {@code NO_COLOR} and whether a person looks. */
    private static Style style(Values values, Terminal terminal) {
        return switch (values.get(Option.COLOR).orElse("auto")) {
            case "always" -> new Style(true);
            case "never" -> new Style(false);
            case "auto" ->
                new Style(terminal.isInteractive()
                        && values.environment().get("NO_COLOR").isEmpty()
                        && !values.environment().get("TERM").orElse("").equals("dumb"));
            default ->
                throw new UsageError(
                        "--color " + values.get(Option.COLOR).orElse("") + ": expected " + Option.COLOR.value());
        };
    }

    /** 0, or 1 when a node refused or a cluster would not be recovered; other failures are thrown. */
    int run(Command command) {
        requireKnownOutput();
        return switch (command.name()) {
            case "help" -> print(new HelpText(table, values.environment().program()).about(values.get(Option.TOPIC)));
            case "completion" ->
                print(List.of(Completion.script(
                        values.get(Option.SHELL).orElse(""),
                        table,
                        values.environment().program())));
            case "which-api" ->
                print(List.of(QuorateClient.await(client().endpoint()).toString()));
            case "top" -> top();
            default -> values.has(Option.WATCH) ? watch(command) : once(command);
        };
    }

    /** Before anything is done whose outcome could then not be told. */
    private void requireKnownOutput() {
        if (!List.of("", "text", "table", "json").contains(output())) {
            throw new UsageError("--output " + output() + ": expected " + Option.OUTPUT.value());
        }
    }

    private int top() {
        if (output().equals("json")) {
            throw new UsageError(
                    "top has no JSON output; use: " + values.environment().program() + " api v2/fleet");
        }
        Duration interval = interval("1");
        Top top = new Top(Settings.of(values), terminal.isUnicode());
        Optional<String> cluster = values.namedCluster();
        if (cluster.isPresent() && !top.open(cluster.get())) {
            throw new NoAnswer(
                    "No cluster has the alias, ID or member '" + cluster.get() + "'; top without a name lists all");
        }
        if (values.has(Option.ONCE) || !terminal.isFullScreenCapable()) {
            return print(top.plainFrame());
        }
        try {
            top.run(style, interval);
            return 0;
        } catch (IOException e) {
            throw new NoAnswer("Cannot control the terminal (" + e.getMessage() + "); use top --once");
        }
    }

    private QuorateClient client() {
        return QuorateClient.forOneQuestion(Settings.of(values));
    }

    private int print(List<String> lines) {
        lines.forEach(terminal.out()::println);
        return 0;
    }

    private int once(Command command) {
        QuorateClient client = client();
        try {
            Answer answer = answer(command, client);
            print(lines(command, answer));
            if (!isCompatible && SOME_STAYED.matcher(answer.message()).find()) {
                terminal.err().println(TerminalText.line(answer.message()));
            }
            if (command.print().equals("sql")) {
                return printOn(command, client, answer);
            }
            return command.print().equals("readiness") && !ReadinessText.isReady(answer.value()) ? 1 : 0;
        } catch (QuorateException.Refused refused) {
            String message = String.valueOf(refused.getMessage());
            terminal.err().println(TerminalText.line(isCompatible ? onOneLine(message) : message));
            if (command.name().equals("api")) {
                terminal.out().println(TerminalText.block(Printing.spaced(refused.document())));
            } else {
                refused.details().flatMap(this::detail).map(TerminalText::block).ifPresent(terminal.out()::println);
            }
            return 1;
        }
    }

    /** The sentence is enough for a person, but for a recovery: there its steps tell more. */
    private Optional<String> detail(JsonNode details) {
        if (isCompatible || output().equals("json")) {
            return Optional.of(Printing.spaced(details));
        }
        return details.path("UID").isTextual()
                ? Optional.of("What was done: " + values.environment().program() + " recovery-steps "
                        + details.path("Id").asText())
                : Optional.empty();
    }

    /** Part after part; 1 when something could not be shown. */
    private int printOn(Command command, QuorateClient client, Answer first) {
        boolean isWhole = true;
        Answer part = first;
        while (true) {
            for (JsonNode item : part.value().path("items")) {
                isWhole &= item.path("trouble").isNull();
            }
            String next = part.value().path("next").asText("");
            if (next.isEmpty() || part.value().path("next").isNull()) {
                return isWhole ? 0 : 1;
            }
            part = QuorateClient.await(client.call(Call.read(next.substring(next.indexOf("/api/") + 5))));
            print(lines(command, part));
        }
    }

    /** As the old clients print it: without single quotes, and blanks collapsed. */
    private static String onOneLine(String message) {
        return String.join(" ", message.strip().split("\\s+")).replace("'", "");
    }

    /** Asks again and again; a failure is shown and may pass. */
    private int watch(Command command) {
        if (command.kind() != Command.Kind.READ || !values.changes().isEmpty()) {
            throw new UsageError("--watch: " + command.name() + " is not a read-only command");
        }
        Duration interval = interval("2");
        QuorateClient client = client();
        do {
            List<String> lines = new ArrayList<>();
            try {
                lines.addAll(lines(command, answer(command, client)));
            } catch (QuorateException failure) {
                lines.add(style.paint(TerminalText.block(String.valueOf(failure.getMessage())), Style.Tone.BAD));
            }
            if (terminal.isInteractive()) {
                // Home, then whatever is below the new lines goes: no flicker.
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
        String text = values.get(Option.WATCH).orElse(defaultSeconds);
        try {
            return Duration.ofMillis(Math.max(100, (long) (Double.parseDouble(text) * 1_000)));
        } catch (NumberFormatException e) {
            throw new UsageError("--watch=" + text + ": not a number of seconds");
        }
    }

    private String output() {
        return values.get(Option.OUTPUT).orElse(isCompatible ? "text" : "");
    }

    private boolean isTree(Command command) {
        return !isCompatible && command.print().equals("tree") && !output().equals("text");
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
        if (values.has(Option.DRY_RUN) && command.canBeShown()) {
            return PlanText.lines(
                    escaped(answer, "Tree"),
                    command,
                    style,
                    values.environment().program());
        }
        String print = isCompatible || command.print().equals("tree") ? command.oldPrint() : command.print();
        return switch (output) {
            case "table" -> table(command, answer, print);
            case "text" -> text(command, answer, print);
            default -> terminal.isInteractive() ? table(command, answer, print) : text(command, answer, print);
        };
    }

    private static Answer escaped(Answer answer, String... multiLineFields) {
        return new Answer(TerminalText.fields(answer.document(), Set.of(multiLineFields)));
    }

    private List<String> table(Command command, Answer answer, String print) {
        JsonNode value = escaped(answer).value();
        if (print.equals("policy")) {
            return PolicyWords.lines(value, style);
        }
        if (print.equals("readiness")) {
            return new ReadinessText(style).lines(value);
        }
        if (value.isArray() && value.isEmpty()) {
            return List.of(style.paint("none", Style.Tone.FAINT));
        }
        // A change answers with the server, too: there its name is enough.
        JsonNode shown = command.kind() == Command.Kind.READ && print.equals("key")
                ? JsonNodeFactory.instance.arrayNode().add(value)
                : value;
        return Tables.of(shown, style).orElseGet(() -> text(command, answer, print));
    }

    private List<String> text(Command command, Answer raw, String print) {
        if (print.equals("sql") && !terminal.isInteractive()) {
            // Exported statements are replayed, so every character counts.
            return Printing.lines(print, raw, "");
        }
        if (PREFORMATTED.contains(print) || command.name().startsWith("topology")) {
            return Printing.lines(print, raw, "").stream()
                    .map(TerminalText::block)
                    .toList();
        }
        Answer answer = escaped(raw);
        if (print.equals("asked")) {
            return List.of(values.instance().map(Object::toString).orElse(""));
        }
        if (print.equals("readiness")) {
            return ReadinessText.plain(answer.value());
        }
        if (print.equals("policy")) {
            return PolicyWords.lines(answer.value(), style);
        }
        if (print.equals("why")) {
            return new WhyText(style).lines(answer.value());
        }
        return Printing.lines(print, answer, values.get(Option.PATTERN).orElse(""));
    }

    private Answer answer(Command command, QuorateClient client) {
        String path = (isTree(command) ? new PathTemplate("v2/cluster/{cluster}") : command.path()).fill(values);
        return switch (command.name()) {
            case "api" -> QuorateClient.await(client.call(anyPath()));
            case "raft-leader-hostname" -> leaderHostname(client);
            case "policy" ->
                QuorateClient.await(client.call(PolicyWords.call(path, values.changes(), values.has(Option.DRY_RUN))));
            default -> QuorateClient.await(client.call(call(command, path)));
        };
    }

    private Call call(Command command, String path) {
        boolean isDryRun = values.has(Option.DRY_RUN);
        Optional<String> plan = values.get(Option.PLAN);
        if (isDryRun && !command.canBeShown()) {
            throw new UsageError(command.name() + " does not support --dry-run; nothing was done");
        }
        if (plan.isPresent() && command.kind() != Command.Kind.PLANNED) {
            throw new UsageError(command.name() + " does not support --plan; nothing was done");
        }
        String query = isDryRun
                ? "dryRun=true"
                : plan.map(id -> "planId=" + ApiPath.query(id)).orElse("");
        String whole = query.isEmpty() ? path : path + (path.contains("?") ? "&" : "?") + query;
        return switch (command.kind()) {
            case NOTE -> Call.note(whole);
            case OPERATION -> Call.unrepeatable(whole);
            case PLANNED, SHOWN -> Call.operation(whole);
            case READ, HERE -> Call.read(whole);
        };
    }

    /** As typed; nobody knows whether it changes something, so it is asked once. */
    private Call anyPath() {
        String path = values.get(Option.PATH).orElseThrow(() -> new UsageError("path must be provided (-P PATH)"));
        String relative = path.startsWith("/") ? path.substring(1) : path;
        return new Call("GET", relative, Call.Repeat.NEVER, Optional.empty(), Optional.empty());
    }

    /** A node only knows its own name: the one that leads is asked, wherever it is. */
    private Answer leaderHostname(QuorateClient client) {
        JsonNode asked =
                QuorateClient.await(client.call(Call.read("raft-leader"))).value();
        Answer status = QuorateClient.await(client.call(Call.read("status")));
        String uri = status.value().path("RaftLeaderURI").asText();
        if (status.value().path("IsRaftLeader").asBoolean() || uri.isEmpty()) {
            return hostname(status, asked);
        }
        ClientSettings settings = Settings.of(values);
        ClientSettings leader = new ClientSettings(
                ClientSettings.of(uri).endpoints(),
                settings.credentials(),
                settings.tls(),
                settings.connectTimeout(),
                settings.leaderTimeout(),
                settings.readTimeout(),
                settings.changeTimeout(),
                settings.patience());
        return hostname(QuorateClient.await(QuorateClient.forOneQuestion(leader).call(Call.read("status"))), asked);
    }

    private static Answer hostname(Answer status, JsonNode leader) {
        if (leader.asText().isEmpty()) {
            throw new NoAnswer("Cannot determine the leader: the node that was asked knows none");
        }
        return new Answer(status.value().path("Hostname"));
    }
}
