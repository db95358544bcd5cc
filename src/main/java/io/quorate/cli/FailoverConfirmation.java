package io.quorate.cli;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.cli.output.TerminalText;
import io.quorate.client.Call;
import io.quorate.client.PendingFailover;
import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * Announces the failovers that a command will start by removing their obstacle, or the failovers and alerts that a
 * rename will cut off, and asks whether to continue.
 */
final class FailoverConfirmation {

    /** Maps each command to the obstacle that it removes, as in {@link PendingFailover#blockedBy}. */
    private static final Map<String, String> OBSTACLE_BY_COMMAND = Map.of(
            "ack-all-recoveries", "recovery",
            "ack-cluster-recoveries", "recovery",
            "ack-instance-recoveries", "recovery",
            "ack-recovery", "recovery",
            "enable-global-recoveries", "recoveries_disabled",
            "end-downtime", "downtime",
            "end-cluster-downtime", "downtime");

    private static final String RENAME = "set-cluster-alias";

    private final Terminal terminal;
    private final CommandArguments arguments;
    private final boolean asks;
    private final QuorateClient client;

    FailoverConfirmation(Terminal terminal, CommandArguments arguments) {
        this.terminal = terminal;
        this.arguments = arguments;
        this.asks = terminal.canAsk() && !arguments.isSet(Option.YES);
        // No retries, so that the check cannot use up the time that a script allows for the command.
        this.client =
                QuorateClient.forOneQuestion(ConnectionOptions.of(arguments).withPatience(Duration.ZERO));
    }

    static boolean appliesTo(Command command) {
        return OBSTACLE_BY_COMMAND.containsKey(command.name()) || command.name().equals(RENAME);
    }

    /**
     * Returns if the command may run. Without a terminal, the command always may.
     *
     * @throws CommandFailedException if the user declines
     */
    void require(Command command) {
        List<String> notices;
        try {
            notices = command.name().equals(RENAME)
                    ? entriesLostByRename()
                    : failoversStartedBy(command.name()).stream()
                            .map(FailoverConfirmation::notice)
                            .toList();
        } catch (QuorateException e) {
            // Wrong credentials make the command itself fail.
            boolean isUnauthenticated = e instanceof QuorateException.NotAllowed refusal && refusal.status() != 403;
            notices = !asks || isUnauthenticated
                    ? List.of()
                    : List.of("Cannot check whether this starts a failover: " + e.getMessage());
        }
        notices.forEach(notice -> terminal.err().println(TerminalText.escapeSingleLine(notice)));
        if (asks && !notices.isEmpty()) {
            terminal.requireConsent();
        }
    }

    private List<String> entriesLostByRename() {
        try {
            return read("v2/clusters/{cluster}/rename-effects?alias={name}")
                    .path("items")
                    .findValuesAsText("sentence");
        } catch (QuorateException e) {
            // An alias can be set before its cluster is known, and the command itself reports any other error.
            return List.of();
        }
    }

    private static String notice(PendingFailover pending) {
        return pending.cluster() + ": This fails " + pending.failover().from() + " over"
                + pending.failover().to().map(successor -> " to " + successor).orElse("") + " now.";
    }

    private List<PendingFailover> failoversStartedBy(String command) {
        List<PendingFailover> blocked = QuorateClient.await(client.findings().pendingFailovers()).stream()
                .filter(pending -> pending.blockedBy().equals(OBSTACLE_BY_COMMAND.get(command)))
                .toList();
        return blocked.isEmpty()
                ? blocked
                : blocked.stream().filter(isAffectedBy(command)).toList();
    }

    /** The node resolves the command's argument, because a cluster or a server has several names. */
    private Predicate<PendingFailover> isAffectedBy(String command) {
        return switch (command) {
            case "end-downtime" -> {
                String server = PlainOutput.key(read("instance/{instance}"));
                yield pending -> pending.failover().from().equals(server);
            }
            case "end-cluster-downtime" -> {
                String alias = read("v2/clusters/{cluster}").path("alias").asText();
                yield pending -> pending.cluster().equals(alias);
            }
            case "ack-recovery" -> isBlockedByAny(List.of(read("v2/recoveries/{uid}")));
            case "ack-cluster-recoveries" -> isBlockedByAny(activeRecoveries("cluster={cluster}"));
            case "ack-instance-recoveries" -> isBlockedByAny(activeRecoveries("instance={server}"));
            default -> pending -> true;
        };
    }

    private List<JsonNode> activeRecoveries(String filter) {
        return read("v2/recoveries?state=active&" + filter)
                .path("items")
                .valueStream()
                .toList();
    }

    /** A recovery blocks the failovers of its cluster, and the failover of the server that it promoted. */
    private static Predicate<PendingFailover> isBlockedByAny(List<JsonNode> recoveries) {
        return pending -> recoveries.stream()
                .filter(recovery -> !recovery.hasNonNull("acknowledgement"))
                .anyMatch(recovery ->
                        recovery.at("/failure/clusterAlias").asText().equals(pending.cluster())
                                || recovery.at("/result/successor")
                                        .asText()
                                        .equals(pending.failover().from()));
    }

    private JsonNode read(String pathTemplate) {
        return QuorateClient.await(client.call(Call.read(new PathTemplate(pathTemplate).fill(arguments))))
                .value();
    }
}
