package io.quorate.control.act.recovery.plan.converge;

import io.quorate.control.act.operations.plan.PlanContext;
import io.quorate.model.Acknowledgers;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.LostTransactions;
import io.quorate.model.Member;
import io.quorate.model.Restarts;
import io.quorate.model.SemiSync;
import io.quorate.model.gtid.GtidSet;
import io.quorate.model.gtid.UnreplicatedTransactions;
import io.quorate.model.health.SemiSyncVerdict;
import java.time.Instant;
import java.util.Set;
import java.util.TreeSet;

/**
 * Proves that a read-only server's last commits have reached no client. Both the old primary and the candidate of a lossless failover
 * can hold such commits, because their fences release what semi-sync has kept waiting.
 *
 * @param since a time before the failover
 */
record UnacknowledgedCommits(PlanContext planContext, Instant since) {

    /** Whether the survivor has every commit that the server has acknowledged. */
    boolean isSafeToLeave(Instance server, Instance survivor) {
        Member member = planContext.member(server.key()).orElseThrow();
        Acknowledgers record =
                Acknowledgers.of(member).filter(Acknowledgers::isGuaranteed).orElse(null);
        GtidSet kept = survivor.executedGtids().orElse(null);
        GtidSet executed = server.executedGtids().orElse(null);
        if (record == null || kept == null || executed == null) {
            return false;
        }
        Set<InstanceKey> replicas = new TreeSet<>(record.servers());
        planContext.replicasOf(server.key()).stream()
                .filter(replica -> !isAsynchronous(replica))
                .forEach(replica -> replicas.add(replica.key()));
        GtidSet missing = UnreplicatedTransactions.of(executed, kept);
        return UnreplicatedTransactions.writtenBy(missing, server.serverUuid(), server.serverId())
                        .equals(missing)
                && hasWaitedForEachCommit(member, replicas.size())
                && replicas.stream().allMatch(key -> hasReceivedOnly(kept, key, server, survivor));
    }

    /** A failover turns semi-sync off only on a replica that it has stopped, and restores it before it starts that replica. */
    private boolean isAsynchronous(Member replica) {
        return replica.isLastCheckValid()
                && replica.isReplicating()
                && !replica.instance().orElseThrow().semiSync().mayAcknowledge()
                && !Restarts.mayHaveStartedAfter(replica.observation(), since);
    }

    /** A restart discards the settings, and a further semi-sync client would be a server that Quorate cannot read. */
    private boolean hasWaitedForEachCommit(Member member, int knownReplicas) {
        SemiSync semiSync = member.instance().orElseThrow().semiSync();
        return !Restarts.mayHaveStartedAfter(member.observation(), since)
                && SemiSyncVerdict.of(semiSync).guaranteedCount() > 0
                && semiSync.sourceClients() <= knownReplicas;
    }

    /** A restart, or a move to a third server, can discard what a replica has acknowledged. */
    private boolean hasReceivedOnly(GtidSet kept, InstanceKey key, Instance server, Instance survivor) {
        Instance replica = planContext.requireReachable(key).value().orElse(null);
        if (replica == null
                || Restarts.mayHaveStartedAfter(
                        planContext.member(key).orElseThrow().observation(), since)) {
            return false;
        }
        if (key.equals(survivor.key())) {
            return true;
        }
        return replica.channel()
                        .filter(channel -> channel.source().equals(survivor.key())
                                || (channel.source().equals(server.key())
                                        && !channel.ioThread().isRunning()))
                        .isPresent()
                && LostTransactions.receivedGtids(replica)
                        .filter(received ->
                                UnreplicatedTransactions.of(received, kept).isEmpty())
                        .isPresent();
    }
}
