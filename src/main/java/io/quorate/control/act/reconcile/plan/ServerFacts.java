package io.quorate.control.act.reconcile.plan;

import io.quorate.consensus.statemachine.Claims;
import io.quorate.consensus.statemachine.RecordChange;
import io.quorate.consensus.statemachine.ReplicatedState;
import io.quorate.consensus.statemachine.ServerStatuses;
import io.quorate.control.act.recovery.plan.RecoveryPolicy;
import io.quorate.control.diagnose.policy.Policies;
import io.quorate.model.Annotations;
import io.quorate.model.ClusterDowntime;
import io.quorate.model.Downtime;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.LosslessEnd;
import io.quorate.model.Observation;
import io.quorate.model.RecordEntry;
import io.quorate.model.ServerRecord;
import io.quorate.model.ServerStatus;
import io.quorate.model.Topology;
import io.quorate.model.claims.Claim;
import io.quorate.model.claims.ClaimPriority;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The input of the repair rules for one server.
 *
 * @param statuses the server statuses of {@code state}; passed separately because they can be expensive to derive
 * @param observations the latest observation of each server
 * @param failedPrimaryWaitPeriod {@code AwaitFailedPrimaryHours}
 * @param startTimeWhenLastReadOnly for a former primary or lost replica, the start time of mysqld at the last probe
 *     that showed the server read-only; used to detect a restart since that probe
 * @param firstSeenTimes when this leader first saw each entry of {@link RepairRules#UNFINISHED_WORK} on the server
 */
public record ServerFacts(
        InstanceKey key,
        ReplicatedState state,
        ServerStatuses statuses,
        Map<InstanceKey, Observation> observations,
        ClusterLookup clusters,
        Policies policies,
        Duration failedPrimaryWaitPeriod,
        Activity activity,
        Optional<Instant> startTimeWhenLastReadOnly,
        Map<Class<?>, Instant> firstSeenTimes,
        Instant now) {

    /** Reports the other work that this node is running on a replica. */
    public interface Activity {
        /** Whether a forced reconnect is running or waits for its next attempt. */
        boolean isReconnecting(InstanceKey replica);

        /** Whether a recovery is running steps on the replica. */
        boolean isBeingMoved(InstanceKey replica);

        /** Whether this node has made a replica reconnect to the server in the last minute. */
        boolean hasReconnectedReplicaOf(InstanceKey source);
    }

    /** The server's latest observation, if that probe succeeded. */
    Optional<Observation> latestValidObservation() {
        return latestValidObservationOf(key);
    }

    /** The server's state at its latest probe; empty if that probe failed, or the server was not probed yet. */
    Optional<Instance> reachableInstance(InstanceKey server) {
        return latestValidObservationOf(server).flatMap(Observation::instance);
    }

    /** As {@link #reachableInstance}, but empty unless that probe began after the given time. */
    Optional<Instance> probedSince(InstanceKey server, Instant time) {
        return latestValidObservationOf(server)
                .filter(probe -> probe.lastSeen().filter(time::isBefore).isPresent())
                .flatMap(Observation::instance);
    }

    private Optional<Observation> latestValidObservationOf(InstanceKey server) {
        return Optional.ofNullable(observations.get(server)).filter(Observation::isLastCheckValid);
    }

    Optional<ServerStatus> status() {
        return statuses.of(key);
    }

    Optional<LosslessEnd> losslessEnd() {
        return state.metadata().losslessEndOf(key);
    }

    ServerRecord record() {
        return state.recordOf(key);
    }

    /** The repair that removes this entry, which the record must have. */
    ServerRepair removal(Class<? extends RecordEntry> type) {
        return new ServerRepair.Commit(RecordChange.remove(key, record(), type).orElseThrow());
    }

    Instant firstSeenAt(Class<? extends RecordEntry> type) {
        return firstSeenTimes.getOrDefault(type, now);
    }

    Optional<Topology> topology() {
        return clusters.topologyOf(key);
    }

    RecoveryPolicy policy(Topology cluster) {
        return policies.of(cluster.name()).recovery();
    }

    /** The policy of the server's cluster. A cluster is named after its current primary, which the status records. */
    RecoveryPolicy policy(ServerStatus status) {
        return policies.of(status.primary().toString()).recovery();
    }

    boolean areRecoveriesDisabled() {
        return state.recoveries().areRecoveriesDisabled();
    }

    /** Whether the server is a member of the cluster, and neither downtimed nor in maintenance. */
    boolean isInService(Topology cluster) {
        return cluster.member(key)
                .filter(member ->
                        !member.isDowntimedAt(now) && !member.annotations().isInMaintenanceAt(now))
                .isPresent();
    }

    /** Whether the server has its own downtime, other than the one that a recovery sets on a lost server. */
    boolean isDowntimedByOperator() {
        Downtime downtime = state.metadata().downtimes().get(key);
        return downtime != null && downtime.isActiveAt(now) && !downtime.isLostInRecovery();
    }

    /** Whether an operator has begun a downtime of the server or its cluster since the given time, and so has stepped in. */
    boolean hasDowntimeSince(InstanceKey server, Instant time) {
        Annotations annotations = state.annotationsIn(server.toString()).apply(server);
        return Stream.concat(
                        annotations
                                .ownDowntimeAt(now)
                                .filter(downtime -> !downtime.isLostInRecovery())
                                .map(Downtime::begins)
                                .stream(),
                        annotations.clusterDowntimeAt(now).map(ClusterDowntime::begins).stream())
                .anyMatch(time::isBefore);
    }

    /** The claim that keeps a repair from changing the server now. */
    Optional<Claim> obstacle(Topology cluster) {
        return Claims.obstacle(state, ClaimPriority.REPAIR, cluster, key, now);
    }

    /** Whether an operator's maintenance or an operation's lock covers the server. */
    boolean isInMaintenance() {
        return isInMaintenance(state, key, now);
    }

    static boolean isInMaintenance(ReplicatedState state, InstanceKey server, Instant now) {
        return Claims.onServer(state, server, now)
                .anyMatch(claim ->
                        claim.priority() == ClaimPriority.MAINTENANCE || claim.priority() == ClaimPriority.OPERATION);
    }
}
