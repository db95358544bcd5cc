package io.quorate.control.act.gate.erase;

import io.quorate.control.act.operations.plan.PlanContext;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.LastKnownServer;
import io.quorate.model.Member;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.rewind.Reversal;
import io.quorate.model.rewind.Reversibility;
import java.util.List;
import java.util.Optional;

/**
 * One reading of everything that the {@link ErasureGate} judges.
 *
 * @param context has new probes of the server, its source and its donor
 * @param source the server's future source; for a reset of binary logs, its present source; empty for a purge
 * @param databases the server's own databases; empty if they cannot be listed, or if only binary logs are deleted
 * @param binlogReaders the host of each connection that reads the server's binary logs
 * @param recipients the servers that are receiving a copy of this one
 * @param failure present if an automatic copy is about to start and a recovery has left the server behind
 * @param holdsLostBinlogTail whether the server has received transactions that the source has lost in a restart
 * @param canExport whether this node can write in {@code ErrantTransactionsDirectory}
 * @param rewind present in the first reading for a rewind, if the errant transactions are known by GTID
 */
public record ErasureFacts(
        PlanContext context,
        Instance server,
        Optional<Instance> source,
        Optional<List<String>> databases,
        List<String> binlogReaders,
        List<InstanceKey> recipients,
        Optional<Failure> failure,
        boolean holdsLostBinlogTail,
        boolean canExport,
        Optional<RewindFacts> rewind) {

    /**
     * @param failedServer the server that had this address when the recovery began; empty if that is not recorded
     * @param sharesHistory whether the server and the source provably have a transaction in common
     */
    public record Failure(RecoveryRecord recovery, Optional<LastKnownServer> failedServer, boolean sharesHistory) {}

    /**
     * @param replicasLeftBehind the server's former replicas, which may have received its errant transactions
     */
    public record RewindFacts(Reversibility reversibility, List<InstanceKey> replicasLeftBehind) {}

    public Optional<Reversal> reversal() {
        return rewind.map(RewindFacts::reversibility)
                .filter(Reversal.class::isInstance)
                .map(Reversal.class::cast);
    }

    public ErasureFacts with(RewindFacts assessment) {
        return new ErasureFacts(
                context,
                server,
                source,
                databases,
                binlogReaders,
                recipients,
                failure,
                holdsLostBinlogTail,
                canExport,
                Optional.of(assessment));
    }

    /** The server whose record can prove that no client saw the errant transactions succeed. */
    Member failedPrimary() {
        return failure.flatMap(
                        found -> context.member(found.recovery().failure().key()))
                .orElseGet(this::member);
    }

    Member member() {
        return context.member(server.key()).orElseThrow();
    }
}
