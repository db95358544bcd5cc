package io.quorate.health.findings;

import io.quorate.consensus.statemachine.RecoveryHistory;
import io.quorate.consensus.statemachine.ServerStatuses;
import io.quorate.control.act.recovery.plan.gate.FailoverAllowance;
import io.quorate.control.act.recovery.plan.readiness.ReadinessForecast;
import io.quorate.control.act.recovery.plan.readiness.RewindForecast;
import io.quorate.control.diagnose.analysis.Diagnosis;
import io.quorate.control.diagnose.analysis.DiagnosisCode;
import io.quorate.control.observe.readmodel.ClusterView;
import io.quorate.control.observe.readmodel.LeftBehindServers;
import io.quorate.model.DurabilityPolicy;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.Observation;
import io.quorate.model.RecoveryKind;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.ThreadState;
import io.quorate.model.Topology;
import io.quorate.model.findings.FindingAction;
import io.quorate.model.findings.FindingCode;
import io.quorate.model.gtid.GtidSet;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Everything that the rules know about one cluster.
 *
 * @param activeRecoveries the cluster's recoveries that are running, or are unacknowledged and in their block period
 * @param leftBehind the former primaries and lost replicas that belong to the cluster
 * @param errantTransactions the transactions that exist only on one server, by server
 * @param isPrimaryByHistory whether the server's latest failover or takeover has left it as the primary
 * @param detectedAt when the replicated state says that a server's current failure was detected
 */
record ClusterFacts(
        ClusterView cluster,
        List<RecoveryRecord> activeRecoveries,
        List<LeftBehindServers.Server> leftBehind,
        ServerStatuses statuses,
        Map<InstanceKey, GtidSet> errantTransactions,
        RecoveryHistory history,
        Predicate<InstanceKey> isPrimaryByHistory,
        Function<InstanceKey, Optional<Instant>> detectedAt,
        Forecasts forecasts,
        DurabilityPolicy durability,
        boolean hasQuorum,
        FindingSettings settings,
        Instant now) {

    /** Predictions about recoveries. They plan failovers, so the rules ask only for those that they need. */
    interface Forecasts {
        /** Whether the filters or the cluster's policy select the cluster for automatic failover. */
        boolean isFailoverOn();

        /** Whether automatic failover is on, and includes a primary with a full disk. */
        boolean replacesPrimaryThatCannotWrite();

        Optional<RewindForecast> rewind();

        /** What happens about the server's current diagnosis; empty if the server has none. */
        Optional<ReadinessForecast> ofFailure(InstanceKey server);

        /** Why the failover of the healthy primary would not work; empty if it would. */
        Optional<String> failoverObstacle();
    }

    Topology topology() {
        return cluster.topology();
    }

    boolean isReachable(InstanceKey server) {
        return Stream.concat(
                        cluster.member(server).stream(), leftBehind.stream().map(LeftBehindServers.Server::member))
                .anyMatch(member -> member.key().equals(server) && member.isLastCheckValid());
    }

    boolean isLeftBehind(InstanceKey server) {
        return leftBehind.stream().anyMatch(left -> left.member().key().equals(server));
    }

    /** The running failover or takeover. While it runs, stopped replicas and a read-only primary are expected. */
    Optional<RecoveryRecord> runningPrimaryChange() {
        return activeRecoveries.stream()
                .filter(recovery -> recovery.isRunning() && recovery.kind().replacesPrimary())
                .findFirst();
    }

    /** The ended recovery whose block period prevents this kind of recovery of the server. */
    Optional<RecoveryRecord> blockerOf(RecoveryKind kind, InstanceKey server) {
        return activeRecoveries.stream()
                .filter(recovery -> !recovery.isRunning() && recovery.blocks(kind, server, cluster.name()))
                .filter(recovery -> !hasBlockEnded(recovery, server))
                .findFirst();
    }

    /** Whether the {@link FailoverAllowance} lets this primary fail over within the recovery's block period. */
    boolean hasBlockEnded(RecoveryRecord recovery, InstanceKey primary) {
        return new FailoverAllowance(
                        durability.failoversPerHour(), topology(), history.recoveries(), statuses.all(), now)
                .endsBlockOf(recovery, primary);
    }

    /** A reachable replica of the server whose I/O thread is stopped, without an error and outside planned work. */
    Optional<Member> startableReplicaOf(InstanceKey source, Predicate<Instance> isUseful) {
        return topology().replicasOf(source).stream()
                .filter(replica -> replica.isLastCheckValid()
                        && !replica.annotations().isInMaintenanceAt(now)
                        && replica.annotations().ownDowntimeAt(now).isEmpty()
                        && replica.instance().filter(isUseful).isPresent())
                .filter(replica -> replica.channel()
                        .filter(channel -> channel.ioThread() == ThreadState.STOPPED
                                && !channel.ioError().isPresent()
                                && !channel.sqlError().isPresent())
                        .isPresent())
                .findFirst();
    }

    Optional<Diagnosis> diagnosisOf(InstanceKey server) {
        return cluster.diagnoses().stream()
                .filter(diagnosis -> diagnosis.key().equals(server) && diagnosis.code() != DiagnosisCode.NO_PROBLEM)
                .findFirst();
    }

    /**
     * When the server stopped answering. The stored detection gives an earlier time on a node that started during the
     * outage.
     */
    Optional<Instant> unreachableSince(Member server) {
        Observation observation = server.observation();
        Optional<Instant> detection = detectedAt
                .apply(server.key())
                .filter(at -> observation.lastSeen().filter(at::isBefore).isEmpty());
        return Stream.concat(observation.failingSince().stream(), detection.stream())
                .min(Comparator.naturalOrder());
    }

    DraftFinding finding(FindingCode code, Member server, String message, FindingAction action) {
        return DraftFinding.of(code, server, now, Sentences.withPeriod(message), action);
    }

    /** A finding about the whole cluster, which a downtime of the cluster silences. */
    DraftFinding finding(FindingCode code, String message, FindingAction action) {
        return DraftFinding.of(code, Sentences.withPeriod(message), action)
                .silencedIf(topology().downtimeAt(now).isPresent());
    }
}
