package io.quorate.health.findings;

import io.quorate.consensus.statemachine.Discards;
import io.quorate.control.observe.readmodel.LeftBehindServers;
import io.quorate.model.Discard;
import io.quorate.model.Instance;
import io.quorate.model.Member;
import io.quorate.model.findings.FindingAction;
import io.quorate.model.findings.FindingCode;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Names the transactions that have been discarded, for those who run CDC readers and archives. */
final class DiscardFindings {

    /** Long enough for an alert to be sent. */
    static final Duration PERIOD = Duration.ofMinutes(10);

    private DiscardFindings() {}

    static List<DraftFinding> evaluate(ClusterFacts facts, Discards discards) {
        return Stream.concat(
                        facts.topology().members().stream().filter(server -> !facts.isLeftBehind(server.key())),
                        facts.leftBehind().stream().map(LeftBehindServers.Server::member))
                .flatMap(server -> discards.of(server.key()).stream()
                        .filter(discard -> isCurrent(discard, facts.now()))
                        .map(discard -> finding(facts, server, discard)))
                .toList();
    }

    private static boolean isCurrent(Discard discard, Instant now) {
        return switch (discard.state()) {
            case PLANNED -> false;
            case DISCARDED -> true;
            case RETIRED -> now.isBefore(discard.updatedAt().plus(PERIOD));
        };
    }

    private static DraftFinding finding(ClusterFacts facts, Member server, Discard discard) {
        String transactions = discard.gtids()
                .fold(
                        set -> set.isEmpty()
                                ? "transactions whose GTIDs had been reused"
                                : "the transactions " + discard.gtids().toLine(),
                        last -> "the transactions after " + discard.keptGtids().toLine() + " up to "
                                + discard.gtids().toLine());
        String message = server.key() + " has discarded " + transactions
                + discard.export()
                        .map(export -> ". Their export is " + export.describe())
                        .orElse(", without an export")
                + (discard.barsPromotion() ? ". It is not promoted until their GTIDs are retired" : "");
        return facts.finding(FindingCode.TRANSACTIONS_DISCARDED, server, message, action(facts, discard))
                .withSubject(server.key() + ":" + discard.id())
                .withSince(Optional.of(discard.startedAt()));
    }

    private static FindingAction action(ClusterFacts facts, Discard discard) {
        boolean isTooLarge = discard.barsPromotion()
                && facts.topology()
                        .primary()
                        .flatMap(Member::instance)
                        .flatMap(Instance::executedGtids)
                        .filter(executed -> discard.commitsToRetire(executed) > Discard.MAX_GTIDS_TO_RETIRE)
                        .isPresent();
        return isTooLarge
                ? Actions.showServer("These are too many GTIDs to retire. Give the server a new "
                        + (discard.serverUuid().isEmpty() ? "server_id." : "server_uuid."))
                : Actions.command(
                        FindingAction.Kind.SHOW_SERVER,
                        "Check whether a CDC reader has passed these transactions on, and leave them out of a point-in-time recovery.",
                        "discarded");
    }
}
