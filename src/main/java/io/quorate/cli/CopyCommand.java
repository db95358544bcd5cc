package io.quorate.cli;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.quorate.cli.output.TerminalText;
import io.quorate.client.Answer;
import io.quorate.client.ApiPath;
import io.quorate.client.Call;
import io.quorate.client.ClientSettings;
import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateException;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Runs a command that fills a server with a copy. The plan and the progress go to the error stream. If the request is
 * interrupted, the client follows the copy until the next leader has finished it.
 */
final class CopyCommand {

    private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

    /** Longer than the node's limit for a copy. */
    private static final Duration REQUEST_TIMEOUT = Duration.ofDays(3);

    /** Allows for an election, or for the restart of a single node. */
    private static final Duration LEADER_TIMEOUT = Duration.ofMinutes(2);

    private final Terminal terminal;
    private final CommandArguments arguments;
    private final ErasureConfirmation confirmation;
    private final ClientSettings settings;
    private final QuorateClient client;
    private final Set<String> printedDetails = new HashSet<>();
    private int printedSteps;
    private String printedSummary = "";
    private String earlierCopyId = "";

    CopyCommand(Terminal terminal, CommandArguments arguments, ErasureConfirmation confirmation) {
        this.terminal = terminal;
        this.arguments = arguments;
        this.confirmation = confirmation;
        this.settings = ConnectionOptions.of(arguments).withChangeTimeout(REQUEST_TIMEOUT);
        this.client = QuorateClient.forOneQuestion(settings);
    }

    /** A script's rewind without {@code --yes} is a single request, because a plan's ID would confirm it. */
    static boolean appliesTo(Command command, CommandArguments arguments, Terminal terminal) {
        boolean showsCopy = switch (command.name()) {
            case "add-replica", "rebuild" -> true;
            case "rejoin" ->
                arguments.isSet(Option.CLONE)
                        || (arguments.isSet(Option.REWIND)
                                && (terminal.canAskOnErrorStream() || arguments.isSet(Option.YES)));
            default -> false;
        };
        return showsCopy && !arguments.has(Option.DRY_RUN);
    }

    Answer run(Command command, String path) {
        boolean asks = confirmation.asks(command);
        if (command.name().equals("add-replica")) {
            discoverIfUnknown();
        }
        String planId = arguments.get(Option.PLAN).filter(id -> !asks).orElseGet(() -> showPlan(command, path));
        earlierCopyId = readCopy(client).path("id").asText();
        Call call = Call.operation(PathTemplate.withParameter(path, "planId=" + ApiPath.query(planId)));
        CompletableFuture<Answer> response = client.call(call);
        do {
            response.handle((answer, failure) -> true)
                    .completeOnTimeout(false, POLL_INTERVAL.toMillis(), TimeUnit.MILLISECONDS)
                    .join();
            if (!response.isDone()) {
                showProgress(call);
            }
        } while (!response.isDone());
        showProgress(call);
        try {
            return QuorateClient.await(response);
        } catch (QuorateException failure) {
            return follow(failure);
        }
    }

    private void discoverIfUnknown() {
        try {
            readServer(client);
        } catch (QuorateException.Refused unknown) {
            QuorateClient.await(client.call(Call.note(fill("discover/{instance}?exact=true"))));
        }
    }

    private String showPlan(Command command, String path) {
        String planId = confirmation.showPlan(command, client, path);
        print("Starting. The operation continues if you stop this client.");
        return planId;
    }

    private void showProgress(Call call) {
        try {
            String path = "v2/operations/" + ApiPath.element(call.id().orElseThrow()) + "/progress?consistency=leader";
            JsonNode steps =
                    QuorateClient.await(client.call(Call.read(path))).value().path("steps");
            for (; printedSteps < steps.size(); printedSteps++) {
                JsonNode step = steps.get(printedSteps);
                print((step.hasNonNull("error") ? "Failed: " : "Done: ")
                        + step.path("what").asText());
            }
            show(readCopy(client));
        } catch (QuorateException e) {
            printOnce("Cannot read the progress: " + e.getMessage());
        }
    }

    /** Reports success only if the stored record of this copy does. */
    private Answer follow(QuorateException failure) {
        QuorateClient patientClient = QuorateClient.forOneQuestion(settings.withPatience(LEADER_TIMEOUT));
        try {
            do {
                JsonNode copy = readCopy(patientClient);
                String phase = copy.path("phase").asText();
                if (!isNew(copy) || (phase.equals("failed") && failure instanceof QuorateException.Refused)) {
                    break;
                }
                printOnce(
                        "The request has ended, but the leader continues the " + noun() + ": " + failure.getMessage());
                show(copy);
                if (phase.equals("failed")) {
                    throw new CommandFailedException("The " + noun() + " failed: "
                            + TerminalText.escapeSingleLine(copy.path("error").asText()));
                }
                if (phase.equals("done")) {
                    return readServer(patientClient);
                }
            } while (terminal.pause(POLL_INTERVAL));
        } catch (QuorateException e) {
            if (!printedSummary.isEmpty() || !failure.isCertainlyNotDone()) {
                throw new CommandFailedException(TerminalText.escapeSingleLine(failure.getMessage() + "; the " + noun()
                        + " may still be running, but its state cannot be read: " + e.getMessage()));
            }
        }
        throw failure;
    }

    private String noun() {
        return arguments.isSet(Option.REWIND) ? "rewind" : "copy";
    }

    private boolean isNew(JsonNode copy) {
        return copy.hasNonNull("id") && !copy.path("id").asText().equals(earlierCopyId);
    }

    private void show(JsonNode copy) {
        if (!isNew(copy)) {
            return;
        }
        if (copy.hasNonNull("export")) {
            printOnce("Errant transactions were exported to "
                    + copy.path("export").asText());
        }
        if (!copy.path("summary").asText().equals(printedSummary)) {
            printedSummary = copy.path("summary").asText();
            print(printedSummary);
        }
    }

    private JsonNode readCopy(QuorateClient reader) {
        String server = ApiPath.element(arguments.instance().orElseThrow().toString());
        JsonNode copy = QuorateClient.await(
                        reader.call(Call.read("v2/instances/" + server + "/copy?consistency=leader")))
                .value()
                .path("copy");
        return copy.isObject() ? copy : MissingNode.getInstance();
    }

    private Answer readServer(QuorateClient reader) {
        return QuorateClient.await(reader.call(Call.read(fill("instance/{instance}?exact=true"))));
    }

    private String fill(String template) {
        return new PathTemplate(template).fill(arguments);
    }

    private void printOnce(String line) {
        if (printedDetails.add(line)) {
            print(line);
        }
    }

    private void print(String line) {
        terminal.err().println(TerminalText.escapeSingleLine(line));
    }
}
