package io.quorate.control.act.recovery.plan.converge;

import io.quorate.control.act.recovery.plan.RecoveryPolicy;
import io.quorate.model.Acknowledgers;
import io.quorate.model.Blockage;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.PromotionRule;
import io.quorate.model.ReplicationChannel;
import io.quorate.model.gtid.GtidSet;
import io.quorate.model.gtid.UnreplicatedTransactions;
import io.quorate.model.intent.ClusterIntent;
import io.quorate.model.intent.ServerIntent;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A server, its cluster's intent, and what else {@link Convergence} may ask about.
 *
 * @param server freshly probed; must have an entry in the intent
 * @param isInRecovery whether the recovery that owns the entry is asking, and so has decided which server is the primary
 * @param wasStarted whether the caller has tried to start the server. Before that, its I/O error may be its former source's
 */
public record ConvergenceInput(
        ClusterIntent intent,
        Instance server,
        Optional<Blockage> blockage,
        OtherServers others,
        RecoveryPolicy policy,
        boolean isInRecovery,
        boolean wasStarted) {

    /** Asked only where the answer matters, because probing a dead server takes seconds. */
    public interface OtherServers {
        /** A probe that is newer than that of the converging server; empty if the server does not answer. */
        Optional<Instance> probe(InstanceKey key);

        /** The server's stored settings and location, without positions. */
        Optional<Instance> lastKnown(InstanceKey key);

        boolean isFenced(InstanceKey key);

        /** Whether a server that has just been probed may have started after the recovery began. */
        boolean hasRestartedSinceRecovery(Instance server);

        /** Whether the server is recorded as demoted, without a fence. */
        boolean isFormerPrimary(InstanceKey key);

        Optional<PromotionRule> registeredRule(InstanceKey key);

        Optional<Acknowledgers> acknowledgersOf(InstanceKey primary);

        /** The replicas that the failed server had when the recovery began. */
        List<InstanceKey> formerReplicas();

        /** Whether the recovery, or an attempt that it has resumed, chose this server to be promoted. */
        boolean wasCandidate(InstanceKey key);

        /** Empty with GTIDs, and on a node that did not run the recovery. */
        Optional<PromotionPoint> promotionPoint();

        /** The transactions that the replica had and its primary did not, before the recovery; empty if unknown. */
        Optional<GtidSet> errantGtids(InstanceKey replica);
    }

    InstanceKey key() {
        return server.key();
    }

    ServerIntent entry() {
        return intent.server(key()).orElseThrow();
    }

    InstanceKey wantedSource() {
        return entry().wantedSource().orElseThrow();
    }

    ReplicationChannel channel() {
        return server.channel().orElseThrow();
    }

    boolean isWritable(InstanceKey other) {
        return others.probe(other).filter(instance -> !instance.isReadOnly()).isPresent();
    }

    /** Whether the relay logs are applied, or one of the server's sources can send their transactions again. */
    boolean mayDiscardRelayLogs() {
        return channel().isSqlThreadUpToDate()
                || hasRelayLogContents(server)
                || Stream.of(channel().source(), wantedSource())
                        .anyMatch(source -> others.probe(source)
                                .filter(this::hasRelayLogContents)
                                .isPresent());
    }

    private boolean hasRelayLogContents(Instance holder) {
        return channel()
                .retrievedGtids()
                .flatMap(retrieved -> missingOn(holder, retrieved))
                .filter(GtidSet::isEmpty)
                .isPresent();
    }

    /** A commit that waits for semi-sync reaches the replicas before it is in its primary's executed GTIDs. */
    static Optional<GtidSet> missingOn(Instance holder, GtidSet transactions) {
        return holder.executedGtids()
                .map(transactions::subtract)
                .map(missing -> holder.semiSync().waitingCommits() == 0
                        ? missing
                        : missing.subtract(
                                UnreplicatedTransactions.writtenBy(missing, holder.serverUuid(), holder.serverId())));
    }

    /** With a managed durability, a server may acknowledge only if its source's record lists it. */
    boolean isRecordedAcknowledger() {
        return others.acknowledgersOf(wantedSource())
                .filter(record -> record.servers().contains(key()))
                .isPresent();
    }
}
