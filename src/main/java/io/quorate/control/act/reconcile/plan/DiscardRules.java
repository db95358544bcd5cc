package io.quorate.control.act.reconcile.plan;

import io.quorate.consensus.statemachine.DiscardChange;
import io.quorate.consensus.statemachine.Discards;
import io.quorate.model.Discard;
import io.quorate.model.Instance;
import io.quorate.model.LostTransactions;
import io.quorate.model.RecordEntry.RetainedGtids;
import io.quorate.model.Topology;
import io.quorate.model.copy.LastCopy;
import io.quorate.model.copy.PendingCopy;
import io.quorate.model.gtid.GtidSet;
import io.quorate.model.gtid.OracleGtidSet;
import io.quorate.model.gtid.UnreplicatedTransactions;
import java.time.Duration;
import java.util.Optional;

/** Takes each {@link Discard} through its states, whatever has become of the operation that stored it. */
final class DiscardRules {

    private static final Duration RETRY_DELAY = Duration.ofMillis(500);

    /** Rules out a probe from before the erasure, and a reset that the network has delayed. */
    private static final Duration WITHDRAWAL_DELAY = Duration.ofSeconds(60);

    private DiscardRules() {}

    static Optional<ServerRepair> nextRepair(ServerFacts facts) {
        return facts.state().metadata().discardRecords().of(facts.key()).stream()
                .filter(discard -> discard.state() != Discard.State.RETIRED)
                .flatMap(discard -> facts
                        .probedSince(facts.key(), discard.updatedAt())
                        .flatMap(server -> discard.state() == Discard.State.PLANNED
                                ? confirm(facts, discard, server)
                                : retire(facts, discard, server))
                        .stream())
                .findFirst();
    }

    private static Optional<ServerRepair> confirm(ServerFacts facts, Discard discard, Instance server) {
        GtidSet executed = server.executedGtids().orElse(null);
        if (executed == null) {
            return Optional.empty();
        }
        boolean isCopied = facts.record()
                .get(LastCopy.class)
                .filter(last -> last.copy().request().id().equals(discard.id()))
                .isPresent();
        if (isCopied || !UnreplicatedTransactions.of(discard.gtids(), executed).isEmpty()) {
            return advance(facts, discard, Discard.State.DISCARDED);
        }
        return isBeingErased(facts) || facts.isInMaintenance()
                ? Optional.empty()
                : Optional.of(new ServerRepair.AfterGracePeriod(
                        discard.id(),
                        WITHDRAWAL_DELAY,
                        new ServerRepair.Commit(new DiscardChange.WithdrawDiscard(discard))));
    }

    /** The server itself must have the GTIDs, because the primary may fail before any replica has received them. */
    private static Optional<ServerRepair> retire(ServerFacts facts, Discard discard, Instance server) {
        GtidSet executed = server.executedGtids().orElse(null);
        if (executed == null || isBeingErased(facts)) {
            return Optional.empty();
        }
        if (discard.freeIn(executed).isEmpty()) {
            return advance(facts, discard, Discard.State.RETIRED);
        }
        Instance primary = facts.topology()
                .flatMap(Topology::primary)
                .flatMap(member -> facts.reachableInstance(member.key()))
                .orElse(null);
        if (primary == null) {
            return Optional.empty();
        }
        long commits = primary.executedGtids().map(discard::commitsToRetire).orElse(0L);
        if (commits > Discard.MAX_GTIDS_TO_RETIRE) {
            return discard.isIssuer(server) ? Optional.empty() : advance(facts, discard, Discard.State.RETIRED);
        }
        return commits > 0 && RetireGtids.canCommit(primary) && !awaitsHolder(facts, discard)
                ? Optional.of(operation(new RetireGtids(primary.key(), discard)))
                : Optional.empty();
    }

    /** A server that replicates the empty transactions before it is checked would seem to have the original ones. */
    private static boolean awaitsHolder(ServerFacts facts, Discard discard) {
        Discards discards = facts.state().metadata().discardRecords();
        return discard.possibleHolders().stream()
                .anyMatch(holder -> discards.possibleHolders().containsKey(holder)
                        && facts.reachableInstance(holder).isPresent());
    }

    /** Marks a server that has discarded transactions as diverged, before it can rejoin. */
    static Optional<ServerRepair> settleHolder(ServerFacts facts) {
        OracleGtidSet gtids = facts.state().metadata().discardRecords().possiblyHeldBy(facts.key());
        if (gtids.isEmpty()) {
            return Optional.empty();
        }
        return facts.reachableInstance(facts.key())
                .map(server -> LostTransactions.receivedGtids(server)
                        .filter(received -> !gtids.subtract(received).equals(gtids))
                        .isPresent())
                .filter(holds -> !holds || !isBeingErased(facts))
                .map(holds -> new ServerRepair.Commit(new DiscardChange.SettleHolder(facts.key(), holds)));
    }

    private static boolean isBeingErased(ServerFacts facts) {
        return facts.record().has(PendingCopy.class) || facts.record().has(RetainedGtids.class);
    }

    private static Optional<ServerRepair> advance(ServerFacts facts, Discard discard, Discard.State next) {
        return Optional.of(new ServerRepair.Commit(
                new DiscardChange.AdvanceDiscard(facts.key(), discard.id(), next, facts.now())));
    }

    private static ServerRepair operation(RetireGtids operation) {
        String subject = "The discarded GTIDs of " + operation.discard().server();
        return new ServerRepair.RunOperation(
                operation,
                "discarded GTIDs",
                RETRY_DELAY,
                new ServerRepair.LogMessages(
                        subject + " are being retired on " + operation.key(),
                        /* logsSuccessAsWarning= */ false,
                        subject + " are not retired yet",
                        subject + " could not be retired on " + operation.key() + "; retrying"),
                Optional.empty());
    }
}
