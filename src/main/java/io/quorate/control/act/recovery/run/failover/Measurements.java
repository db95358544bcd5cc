package io.quorate.control.act.recovery.run.failover;

import io.quorate.adapters.mysql.ReplicationStatus;
import io.quorate.control.act.operations.executor.PlanReport;
import io.quorate.control.act.operations.executor.ServerStepsReport;
import io.quorate.control.act.operations.plan.Step;
import io.quorate.control.act.recovery.plan.Measurement;
import io.quorate.control.act.recovery.plan.ReplicaPosition;
import io.quorate.model.InstanceKey;
import io.quorate.model.ReplicationChannel;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Derives the planner's {@link Measurement} from the reports of steps on replicas. */
final class Measurements {

    private Measurements() {}

    /** Collects the replica positions from the report, and the reason for each replica that could not be read. */
    static Measurement of(PlanReport report) {
        Map<InstanceKey, ReplicaPosition> positions = new TreeMap<>();
        report.statuses()
                .forEach((key, status) ->
                        positions.put(key, new ReplicaPosition(key, channels(key, status, report), status.executed())));
        Map<InstanceKey, String> failures = new TreeMap<>();
        Set<InstanceKey> connectingReplicas = new TreeSet<>();
        for (ServerStepsReport failedSteps : report.failures()) {
            if (isConnecting(failedSteps)) {
                connectingReplicas.add(failedSteps.key());
            } else if (!isApplying(failedSteps)) {
                failures.put(
                        failedSteps.key(),
                        failedSteps
                                .failure()
                                .map(step -> step.outcome().reason())
                                .orElse("its position was not read"));
            }
        }
        // A replica that was read but not stopped may still receive events, so its position is not final.
        positions.keySet().removeAll(failures.keySet());
        return new Measurement(positions, failures, Map.of(), connectingReplicas);
    }

    /**
     * The replica's channels. If the wait for a channel's relay logs succeeded, the channel is marked as fully
     * executed. Its read and executed coordinates may still differ, if the relay log ends in an incomplete transaction.
     */
    private static List<ReplicationChannel> channels(InstanceKey key, ReplicationStatus status, PlanReport report) {
        Set<String> appliedChannels = report.servers().stream()
                .filter(server -> server.key().equals(key))
                .flatMap(server -> server.steps().stream())
                .filter(step -> step.outcome().isSuccessful())
                .flatMap(step -> step.step() instanceof Step.AwaitRelayLogsApplied await
                        ? Stream.of(await.channel())
                        : Stream.empty())
                .collect(Collectors.toSet());
        return status.channels().stream()
                .map(channel -> appliedChannels.contains(channel.name()) ? channel.withRelayLogFullyApplied() : channel)
                .toList();
    }

    /** Whether the replica's position was read, but the replica did not finish applying its relay logs in time. */
    private static boolean isApplying(ServerStepsReport failedSteps) {
        return failedSteps.isRolledBack()
                && failedSteps
                        .failure()
                        .filter(step -> step.step() instanceof Step.AwaitRelayLogsApplied)
                        .isPresent();
    }

    /** Whether the replica's position was read, but its I/O thread is still connecting and could not be stopped. */
    private static boolean isConnecting(ServerStepsReport failedSteps) {
        return failedSteps.isRolledBack()
                && failedSteps
                        .failure()
                        .filter(step -> step.step().changesServer())
                        .isPresent();
    }

    /**
     * The measurement without a candidate whose promotion failed.
     *
     * @param promotionReport every step that was run to promote it
     */
    static Measurement withoutCandidate(
            Measurement measurement, ServerStepsReport failedSteps, PlanReport promotionReport) {
        String reason = failedSteps.describeState();
        boolean isReset = promotionReport.servers().stream()
                .anyMatch(server -> server.key().equals(failedSteps.key())
                        && server.steps().stream()
                                .anyMatch(step -> step.outcome().isSuccessful() && removesSource(step.step())));
        // A candidate that only hung in STOP REPLICA still has its transactions, so it is excluded from promotion but
        // not counted as unreachable. The failover finds out whether it answers when it reads the replicas again.
        boolean isLost = isReset
                || failedSteps
                        .failure()
                        .filter(step ->
                                step.outcome().isEffectUnknown() && !(step.step() instanceof Step.StopReplication))
                        .isPresent();
        return isLost
                ? measurement.withFailure(failedSteps.key(), reason)
                : measurement.withExcludedCandidate(failedSteps.key(), reason);
    }

    private static boolean removesSource(Step step) {
        return step instanceof Step.ResetReplication
                || (step instanceof Step.ChangeSource change && change.source().equals(InstanceKey.NO_SOURCE));
    }
}
