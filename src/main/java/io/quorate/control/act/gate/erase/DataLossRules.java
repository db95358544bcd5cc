package io.quorate.control.act.gate.erase;

import io.quorate.control.act.operations.plan.PlanningResult.Refusal;
import io.quorate.control.act.operations.plan.RefusalCode;
import io.quorate.control.act.operations.plan.move.RelayLogLossCheck;
import io.quorate.control.act.operations.plan.provision.DonorRules;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.ReplicationChannel;
import io.quorate.model.Verdict;
import io.quorate.model.gtid.UnreplicatedTransactions;
import java.util.Optional;

/** The checks of the {@link ErasureGate} that everything on the server is in the export or on the donor. */
public record DataLossRules(Erasure erasure, ErasureFacts planned, ErasureFacts facts) {

    /** An export reads only binary logs, so it cannot save transactions that are only in the relay logs. */
    Optional<Refusal> checkRelayLogs() {
        Instance server = facts.server();
        Instance source = facts.source().orElse(null);
        ReplicationChannel channel = server.channel().orElse(null);
        if (erasure.copy().isEmpty() || !erasure.needsExport() || source == null || channel == null) {
            return Optional.empty();
        }
        // The source may have lost transactions from any binary log that it wrote before its restart.
        boolean mayHoldLostTransactions = UniqueTransactions.of(facts)
                        .filter(UniqueTransactions::hasDiverged)
                        .isPresent()
                && !channel.executedCoordinates()
                        .file()
                        .equals(source.binaryLog().coordinates().file());
        // A source lists a transaction as executed only some time after it has sent that transaction.
        boolean isReceiving = channel.ioThread().isRunning() && channel.source().equals(source.key());
        if (isReceiving && !mayHoldLostTransactions) {
            return Optional.empty();
        }
        String remedy = "save them with mysqlbinlog, then repeat the command with --discard-errant";
        if (channel.retrievedGtids().isEmpty()
                && RelayLogLossCheck.hasUnappliedEvents(channel)
                && (mayHoldLostTransactions || !channel.source().equals(source.key()))) {
            return Optional.of(new Refusal(
                    RefusalCode.ERRANT_TRANSACTIONS,
                    "the relay logs of " + server.key()
                            + " hold unapplied events whose GTIDs are unknown, and relay logs cannot be exported",
                    remedy));
        }
        return channel.retrievedGtids()
                .flatMap(received -> server.executedGtids().map(received::subtract))
                .flatMap(unapplied -> mayHoldLostTransactions
                        ? Optional.of(unapplied)
                        : source.executedGtids().map(all -> UnreplicatedTransactions.of(unapplied, all)))
                .filter(missing -> !missing.isEmpty())
                .map(missing -> new Refusal(
                        RefusalCode.ERRANT_TRANSACTIONS,
                        "the relay logs of " + server.key() + " hold transactions that " + source.key()
                                + (mayHoldLostTransactions ? " may have lost" : " lacks")
                                + ", and relay logs cannot be exported: " + missing.toLine(),
                        remedy));
    }

    /** The export covers the first reading. More transactions become unique if the source loses them in a restart. */
    Optional<Refusal> checkExported() {
        if (erasure.needsEmptyServer()) {
            return Optional.empty();
        }
        UniqueTransactions covered = UniqueTransactions.of(planned).orElse(null);
        UniqueTransactions unique = UniqueTransactions.of(facts).orElse(null);
        if (covered == null || unique == null) {
            return requireExport(Verdict.unknown("the executed GTID sets are unknown"));
        }
        if (erasure.copy().isPresent() && !covered.includes(unique)) {
            return Optional.of(new Refusal(
                    RefusalCode.ERRANT_TRANSACTIONS,
                    erasure.server() + " now has " + unique.describe() + ", which the request did not cover",
                    "check its source, then repeat the command"));
        }
        return requireExport(canExport(unique));
    }

    private Optional<Refusal> requireExport(Verdict canExport) {
        return canExport.objection().filter(_ -> erasure.needsExport()).map(reason -> exportRefusal(erasure, reason));
    }

    private Verdict canExport(UniqueTransactions unique) {
        if (unique.isEmpty()) {
            return Verdict.allowed();
        }
        if (!facts.canExport()) {
            return Verdict.refused("the leader cannot write in ErrantTransactionsDirectory");
        }
        if (unique.hasDiverged() && erasure.needsProofOfFailure()) {
            return Verdict.unknown(
                    "GTIDs have been reused, so an operator must check that the binary logs are complete");
        }
        return unique.hasDiverged()
                        && facts.server().isReplica()
                        && !facts.server().binaryLog().canBeIntermediateSource()
                ? Verdict.refused(
                        "GTIDs have been reused, and it does not write replicated transactions to a binary log")
                : Verdict.allowed();
    }

    public static Refusal exportRefusal(Erasure erasure, String reason) {
        String command = erasure.copy().isPresent() ? "rebuild --erase" : "gtid-errant-reset-master";
        return new Refusal(
                RefusalCode.ERRANT_TRANSACTIONS,
                "the errant transactions of " + erasure.server() + " cannot be exported: " + reason,
                "fix the cause, or accept their loss with " + command + " --discard-errant");
    }

    /** The planner chose the donor by the same rules, but an export can take long. */
    Optional<Refusal> checkDonor() {
        return erasure.donor()
                .flatMap(donor -> mayCopy(donor)
                        .objection()
                        .map(objection -> new Refusal(
                                RefusalCode.NO_SUITABLE_SERVER,
                                donor + " can no longer be the donor: " + objection,
                                "repeat the command")));
    }

    private Verdict mayCopy(InstanceKey key) {
        DonorRules rules = new DonorRules(facts.server(), facts.source().orElseThrow(), facts.context());
        return facts.context()
                .member(key)
                .map(rules::mayCopy)
                .orElse(Verdict.unknown("it is no longer in the cluster"));
    }
}
