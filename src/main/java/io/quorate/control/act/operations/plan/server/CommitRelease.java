package io.quorate.control.act.operations.plan.server;

import io.quorate.control.act.operations.plan.ClientStep;
import io.quorate.control.act.operations.plan.Step;
import io.quorate.model.BinlogCoordinates;
import io.quorate.model.Instance;
import io.quorate.model.Member;
import io.quorate.model.ReplicationChannel;
import io.quorate.model.health.SemiSyncCluster;
import java.util.List;
import java.util.Optional;

/**
 * Releases waiting commits that a replica has received but will never acknowledge, because it received them before it
 * connected with semi-sync.
 */
public final class CommitRelease {

    private CommitRelease() {}

    /**
     * Empty unless commits wait, and enough acknowledging replicas have received the whole binary log.
     *
     * @param replicas the primary's direct replicas
     */
    public static Optional<Step> plan(Instance primary, List<Member> replicas) {
        if (primary.semiSync().waitingCommits() == 0 || primary.semiSync().hasTooFewReplicas()) {
            return Optional.empty();
        }
        List<ReplicationChannel> channels = replicas.stream()
                .filter(SemiSyncCluster::isAcknowledging)
                .flatMap(replica -> replica.channel().stream())
                .toList();
        BinlogCoordinates end = primary.binaryLog().coordinates();
        if (end.isEmpty()) {
            // The probe could not read the position, because the binary log is locked.
            return primary.executedGtids()
                    .filter(logged -> primary.version().isMariaDb())
                    .flatMap(logged -> channels.stream()
                            .flatMap(channel -> channel.retrievedGtids().stream())
                            .filter(received -> received.contains(logged))
                            .findFirst())
                    .map(received -> new ClientStep.EndSemiSyncWait(primary.key(), received));
        }
        long replicasAtEnd = channels.stream()
                .filter(channel -> channel.readCoordinates().equals(end))
                .count();
        return replicasAtEnd >= primary.semiSync().waitForReplicas()
                ? Optional.of(new ClientStep.ReleaseCommits(primary.key()))
                : Optional.empty();
    }
}
