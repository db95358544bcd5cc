package io.quorate.health.readiness;

import io.quorate.consensus.statemachine.MetadataChange;
import io.quorate.consensus.statemachine.RecoveryHistory;
import io.quorate.control.act.operations.plan.provision.PendingCopy;
import io.quorate.control.diagnose.analysis.Diagnosis;
import io.quorate.control.diagnose.analysis.DiagnosisCode;
import io.quorate.control.observe.readmodel.ClusterView;
import io.quorate.control.observe.readmodel.FleetView;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.LostTransactions;
import io.quorate.model.Member;
import io.quorate.model.RecoveryKind;
import io.quorate.model.ReplicationGap;
import io.quorate.model.ReservedTags;
import io.quorate.model.ServerStatus;
import io.quorate.model.gtid.GtidSet;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Tags the servers affected when a primary has lost transactions and reused their GTIDs ({@link LostTransactions}).
 * Tags are needed because the evidence does not survive a restart of the Quorate node or of the server.
 */
final class ReusedGtidTags {

    /** What is known about a failed primary's transactions. It is of no use once that server has rejoined. */
    private static final List<String> TAGS_OF_FORMER_PRIMARIES =
            List.of(LostTransactions.INTACT_TAG, ReservedTags.LOSSLESS_UNTIL_TAG);

    private ReusedGtidTags() {}

    static List<MetadataChange> changes(FleetView fleet) {
        List<MetadataChange> changes = new ArrayList<>();
        RecoveryHistory history = fleet.state().recoveries();
        for (ClusterView cluster : fleet.clusters()) {
            for (Diagnosis diagnosis : cluster.diagnoses()) {
                addChanges(diagnosis, changes);
                intactRestartChange(diagnosis, cluster, history).ifPresent(changes::add);
            }
            for (Member member : cluster.topology().members()) {
                if (LostTransactions.isTaggedWithReusedGtids(member) && isObsolete(member, cluster, history)) {
                    changes.add(new MetadataChange.DeleteTag(member.key(), LostTransactions.REUSED_TAG));
                }
                for (String tag : TAGS_OF_FORMER_PRIMARIES) {
                    if (member.annotations().tags().containsKey(tag)
                            && !isBeingReplaced(member.key(), history)
                            && history.serverStatuses()
                                    .of(member.key())
                                    .filter(ServerStatus::isUnresolved)
                                    .isEmpty()) {
                        changes.add(new MetadataChange.DeleteTag(member.key(), tag));
                    }
                }
            }
        }
        for (ServerStatus status : history.serverStatuses().all()) {
            if (status.isFenced()) {
                fleet.member(status.key())
                        .filter(member -> member.isLastCheckValid()
                                && !LostTransactions.isTaggedWithReusedGtids(member)
                                && !PendingCopy.mayResetBinaryLogOf(member))
                        .flatMap(member -> gtidsReusedByFencedServer(member, status, fleet))
                        .ifPresent(reusedGtids -> changes.add(putReusedGtidsTag(status.key(), reusedGtids)));
                divergedReplicas(status.key(), fleet).forEach(replica -> changes.add(putDivergedTag(replica)));
            }
        }
        return changes;
    }

    private static void addChanges(Diagnosis diagnosis, List<MetadataChange> changes) {
        Member member = diagnosis.facts().member();
        if (diagnosis.facts().hasDiverged()) {
            changes.add(putDivergedTag(member));
        }
        if (!LostTransactions.isTaggedWithReusedGtids(member)) {
            diagnosis
                    .facts()
                    .reusedGtids()
                    .ifPresent(reusedGtids -> changes.add(putReusedGtidsTag(member.key(), reusedGtids)));
        }
    }

    /** The replicas may fetch a restarted primary's new commits before its failover freezes them. Those are no reused GTIDs. */
    private static Optional<MetadataChange> intactRestartChange(
            Diagnosis diagnosis, ClusterView cluster, RecoveryHistory history) {
        Member server = diagnosis.facts().member();
        InstanceKey key = server.key();
        if (!isBeingReplaced(key, history)
                || LostTransactions.isTaggedAsIntact(server)
                || !diagnosis.facts().hasRestartedIntact(cluster.topology().replicasOf(key))) {
            return Optional.empty();
        }
        return server.instance()
                .flatMap(instance -> instance.gtid().binlogStart())
                .map(start -> new MetadataChange.PutTag(key, LostTransactions.INTACT_TAG, start.id()));
    }

    private static boolean isBeingReplaced(InstanceKey server, RecoveryHistory history) {
        return history.running().stream()
                .anyMatch(recovery -> recovery.kind() == RecoveryKind.PRIMARY
                        && recovery.failure().key().equals(server));
    }

    /** A replica that returns after the failover connects to the fenced server by itself. */
    private static List<Member> divergedReplicas(InstanceKey fencedServer, FleetView fleet) {
        Instance source = fleet.member(fencedServer)
                .filter(LostTransactions::isTaggedWithReusedGtids)
                .flatMap(Member::instance)
                .orElse(null);
        if (source == null) {
            return List.of();
        }
        return fleet.clusterOf(fencedServer).stream()
                .flatMap(cluster -> cluster.topology().replicasOf(fencedServer).stream())
                .filter(replica -> replica.isLastCheckValid()
                        && !replica.annotations().tags().containsKey(ReplicationGap.TAG))
                .filter(replica -> replica.instance()
                        .flatMap(server -> LostTransactions.assignedSinceStart(source, server))
                        .isPresent())
                .toList();
    }

    private static MetadataChange putDivergedTag(Member replica) {
        return new MetadataChange.PutTag(
                replica.key(), ReplicationGap.TAG, ReplicationGap.diverged().tagValue());
    }

    private static Optional<GtidSet> gtidsReusedByFencedServer(
            Member fencedServer, ServerStatus status, FleetView fleet) {
        return fleet.member(status.primary())
                .flatMap(Member::instance)
                .flatMap(successor -> LostTransactions.gtidsReusedByFormerPrimary(
                        fencedServer, successor, fleet.state().recoveries().failoverStart(status)));
    }

    /**
     * Whether the tag no longer applies: the server has been rebuilt as a replica, or has stayed the primary and its
     * replicas replicate from it again.
     */
    private static boolean isObsolete(Member server, ClusterView cluster, RecoveryHistory history) {
        boolean hasReplicatingReplicas = cluster.topology().replicasOf(server.key()).stream()
                        .anyMatch(Member::isReplicating)
                && cluster.topology().serversBelow(server.key()).stream().anyMatch(ReusedGtidTags::isMarkedOrCopied)
                && cluster.diagnoses().stream()
                        .noneMatch(diagnosis -> diagnosis.code() == DiagnosisCode.PRIMARY_IDENTITY_CHANGED);
        return server.isLastCheckValid()
                && !history.serverStatuses().isFenced(server.key())
                && history.running().isEmpty()
                && (hasReplicatingReplicas || (server.isReplicating() && !server.isCoPrimary()));
    }

    /** If no replica is, a change of leader has lost the knowledge of which one holds the lost transactions. */
    private static boolean isMarkedOrCopied(Member replica) {
        Map<String, String> tags = replica.annotations().tags();
        return tags.containsKey(ReplicationGap.TAG)
                || Optional.ofNullable(tags.get(PendingCopy.FINISHED_TAG))
                        .filter(tag -> PendingCopy.parse(tag)
                                .filter(PendingCopy::isRewind)
                                .isEmpty())
                        .isPresent();
    }

    private static MetadataChange putReusedGtidsTag(InstanceKey server, GtidSet reusedGtids) {
        return new MetadataChange.PutTag(server, LostTransactions.REUSED_TAG, reusedGtids.toLine());
    }
}
