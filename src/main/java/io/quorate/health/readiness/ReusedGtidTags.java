package io.quorate.health.readiness;

import io.quorate.consensus.statemachine.RecordChange;
import io.quorate.consensus.statemachine.RecordChange.PutEntry;
import io.quorate.consensus.statemachine.RecoveryHistory;
import io.quorate.control.diagnose.analysis.Diagnosis;
import io.quorate.control.diagnose.analysis.DiagnosisCode;
import io.quorate.control.observe.readmodel.ClusterView;
import io.quorate.control.observe.readmodel.FleetView;
import io.quorate.model.IncompleteData;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.LostTransactions;
import io.quorate.model.Member;
import io.quorate.model.RecordEntry.IntactRestart;
import io.quorate.model.RecordEntry.ReusedGtids;
import io.quorate.model.RecoveryKind;
import io.quorate.model.ServerStatus;
import io.quorate.model.copy.LastCopy;
import io.quorate.model.copy.PendingCopy;
import io.quorate.model.gtid.GtidSet;
import io.quorate.model.intent.WritesToRestore;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Tags the servers affected when a primary has lost transactions and reused their GTIDs ({@link LostTransactions}).
 * Tags are needed because the evidence does not survive a restart of the Quorate node or of the server.
 */
final class ReusedGtidTags {

    private ReusedGtidTags() {}

    static List<RecordChange> changes(FleetView fleet) {
        List<RecordChange> changes = new ArrayList<>();
        RecoveryHistory history = fleet.state().recoveries();
        for (ClusterView cluster : fleet.clusters()) {
            for (Diagnosis diagnosis : cluster.diagnoses()) {
                addChanges(diagnosis, changes);
                intactRestartChange(diagnosis, cluster, history).ifPresent(changes::add);
            }
            for (Member member : cluster.topology().members()) {
                if (member.record().has(ReusedGtids.class) && isObsolete(member, cluster, history)) {
                    RecordChange.remove(member.key(), member.record(), ReusedGtids.class)
                            .ifPresent(changes::add);
                }
                if (member.record().has(IntactRestart.class)
                        && !isBeingReplaced(member.key(), history)
                        && !member.record().has(WritesToRestore.class)
                        && history.serverStatuses()
                                .of(member.key())
                                .filter(ServerStatus::isUnresolved)
                                .isEmpty()) {
                    RecordChange.remove(member.key(), member.record(), IntactRestart.class)
                            .ifPresent(changes::add);
                }
            }
        }
        for (ServerStatus status : history.serverStatuses().all()) {
            if (status.isFenced()) {
                fleet.member(status.key())
                        .filter(member -> member.isLastCheckValid()
                                && !member.record().has(ReusedGtids.class)
                                && !PendingCopy.mayResetBinaryLogOf(member))
                        .flatMap(member -> gtidsReusedByFencedServer(member, status, fleet))
                        .ifPresent(reusedGtids -> changes.add(putReusedGtidsTag(status.key(), reusedGtids)));
                Optional<GtidSet> reused = fleet.member(status.key()).flatMap(LostTransactions::recordedReusedGtids);
                divergedReplicas(status.key(), fleet).forEach(replica -> changes.add(putDivergedTag(replica, reused)));
            }
        }
        return changes;
    }

    private static void addChanges(Diagnosis diagnosis, List<RecordChange> changes) {
        Member member = diagnosis.facts().member();
        if (diagnosis.facts().history().hasDiverged()) {
            changes.add(putDivergedTag(member, diagnosis.facts().history().heldLostGtids()));
        }
        if (!member.record().has(ReusedGtids.class)) {
            diagnosis
                    .facts()
                    .history()
                    .reusedGtids()
                    .map(gtids -> new ReusedGtids(
                            Optional.of(gtids), diagnosis.facts().history().lostByHolder()))
                    .ifPresent(entry -> changes.add(RecordChange.put(member, entry)));
        }
    }

    /** The replicas may fetch a restarted primary's new commits before its failover freezes them. Those are no reused GTIDs. */
    private static Optional<RecordChange> intactRestartChange(
            Diagnosis diagnosis, ClusterView cluster, RecoveryHistory history) {
        Member server = diagnosis.facts().member();
        InstanceKey key = server.key();
        if (!isBeingReplaced(key, history)
                || LostTransactions.hasIntactRestart(server)
                || !diagnosis
                        .facts()
                        .history()
                        .hasRestartedIntact(cluster.topology().replicasOf(key))) {
            return Optional.empty();
        }
        return server.instance()
                .flatMap(instance -> instance.gtid().binlogStart())
                .map(start -> RecordChange.put(server, new IntactRestart(start.id())));
    }

    private static boolean isBeingReplaced(InstanceKey server, RecoveryHistory history) {
        return history.running().stream()
                .anyMatch(recovery -> recovery.kind() == RecoveryKind.PRIMARY
                        && recovery.failure().key().equals(server));
    }

    /** A replica that returns after the failover connects to the fenced server by itself. */
    private static List<Member> divergedReplicas(InstanceKey fencedServer, FleetView fleet) {
        Instance source = fleet.member(fencedServer)
                .filter(member -> member.record().has(ReusedGtids.class))
                .flatMap(Member::instance)
                .orElse(null);
        if (source == null) {
            return List.of();
        }
        return fleet.clusterOf(fencedServer).stream()
                .flatMap(cluster -> cluster.topology().replicasOf(fencedServer).stream())
                .filter(replica ->
                        replica.isLastCheckValid() && !replica.record().has(IncompleteData.class))
                .filter(replica -> replica.instance()
                        .flatMap(server -> LostTransactions.assignedSinceStart(source, server))
                        .isPresent())
                .toList();
    }

    private static RecordChange putDivergedTag(Member replica, Optional<GtidSet> reused) {
        return RecordChange.put(replica, new IncompleteData(IncompleteData.Cause.DIVERGED, reused, ""));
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

    /** If no replica is, one of them may still hold the lost transactions without a tag. */
    private static boolean isMarkedOrCopied(Member replica) {
        return replica.record().has(IncompleteData.class)
                || replica.record()
                        .get(LastCopy.class)
                        .filter(last -> !last.copy().isRewind())
                        .isPresent();
    }

    private static RecordChange putReusedGtidsTag(InstanceKey server, GtidSet reusedGtids) {
        return new PutEntry(server, Optional.empty(), new ReusedGtids(Optional.of(reusedGtids)));
    }
}
