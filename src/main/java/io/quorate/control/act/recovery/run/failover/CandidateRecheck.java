package io.quorate.control.act.recovery.run.failover;

import io.quorate.adapters.mysql.ServerGateway;
import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.base.concurrent.Deadline;
import io.quorate.control.act.operations.plan.Plan;
import io.quorate.control.act.operations.plan.ServerSteps;
import io.quorate.control.act.operations.plan.SettingStep;
import io.quorate.control.act.operations.plan.Step;
import io.quorate.control.act.recovery.plan.adjustment.WritabilityAdjustment;
import io.quorate.control.act.recovery.run.RecoveryContext;
import io.quorate.control.act.recovery.run.TimedQuery;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.SemiSync;
import io.quorate.model.SemiSyncSettings;
import io.quorate.model.Topology;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;

/**
 * Reads a candidate again after a step that should make it writable has ended with an unknown effect,
 * or was refused. The candidate may
 * be writable, unchanged, or a new process that has lost its semi-sync settings and some transactions.
 *
 * @param topology the cluster before the promotion
 * @param isWorthAwaiting whether to wait for a candidate that does not answer, and may be restarting
 */
record CandidateRecheck(
        RecoveryContext context, Topology topology, ChosenCandidate candidate, BooleanSupplier isWorthAwaiting) {

    /** Short, because the cluster may have no writable server meanwhile. */
    private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(1);

    private static final Duration RESTART_TIMEOUT = Duration.ofSeconds(30);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(200);

    /** The server subtracts two times in whole seconds. */
    private static final Duration UPTIME_ERROR = Duration.ofSeconds(1);

    /** The steps that finish the promotion; empty if the candidate must be given up. */
    Optional<Plan> remainingSteps() {
        try {
            return plan(probe());
        } catch (ServerException | TimeoutException e) {
            context.record("cannot tell whether " + candidate.key() + " is writable: " + e.getMessage());
            return Optional.empty();
        }
    }

    /** Uses the connection of the steps, which then notices any further restart. */
    private Instance probe() throws ServerException, TimeoutException {
        Deadline deadline = context.tasks().deadline(RESTART_TIMEOUT);
        boolean isWaiting = false;
        while (true) {
            try {
                return TimedQuery.run(context, candidate.key(), PROBE_TIMEOUT, ServerGateway::probe);
            } catch (ServerException | TimeoutException e) {
                if (deadline.isExpired() || context.mustStop() || !isWorthAwaiting.getAsBoolean()) {
                    throw e;
                }
            }
            if (!isWaiting) {
                context.record("no other replica may be promoted; waiting up to " + RESTART_TIMEOUT.toSeconds()
                        + " s for " + candidate.key() + " to answer");
                isWaiting = true;
            }
            context.tasks().sleep(POLL_INTERVAL);
        }
    }

    private Optional<Plan> plan(Instance server) {
        InstanceKey key = candidate.key();
        boolean hasRestarted = server.uptime()
                        .minus(UPTIME_ERROR)
                        .compareTo(Duration.between(
                                context.startedAt(), context.tasks().instant()))
                < 0;
        if (hasRestarted && !hasAllTransactions(server)) {
            context.record(key + " has restarted, and may have lost transactions");
            return Optional.empty();
        }
        context.record(key + (hasRestarted ? " has restarted with all its transactions" : " is still running")
                + ", and is " + (server.isReadOnly() ? "read-only" : "writable"));
        List<Step> steps = new ArrayList<>(hasRestarted ? unmanagedSemiSyncSteps() : List.of());
        steps.addAll(candidate.plan.makeWritable().steps());
        if (!server.isReadOnly()) {
            steps.removeIf(Step.SetReadOnly.class::isInstance);
            if (!server.semiSync().sourceEnabled() && steps.contains(enableSemiSync())) {
                candidate.unprotectedWrites = Optional.of(
                        key
                                + " restarted writable, and may have acknowledged commits without semi-sync. Put read_only = ON in its option file");
            }
        }
        return Optional.of(
                steps.isEmpty()
                        ? Plan.EMPTY
                        : Plan.of(
                                "Finish the promotion of " + key,
                                new ServerSteps(key, ServerSteps.FailurePolicy.ABORT, steps)));
    }

    /** The candidate may have taken writes before its restart, which only its own replicas can show. */
    private boolean hasAllTransactions(Instance server) {
        if (!candidate
                .executedGtids
                .flatMap(checked -> server.executedGtids().map(executed -> executed.contains(checked)))
                .orElse(false)) {
            return false;
        }
        List<InstanceKey> replicas = topology.replicasOf(candidate.key()).stream()
                .map(Member::key)
                .filter(key -> !key.equals(context.failedServer()))
                .toList();
        Collection<Instance> probes =
                context.probes().probeAll(replicas, PROBE_TIMEOUT).values();
        return probes.size() == replicas.size()
                && probes.stream()
                        .allMatch(replica -> WritabilityAdjustment.checkNoLoss(
                                        server, replica, replica.channels().size() > 1)
                                .isAllowed());
    }

    /** The promotion's steps hold only what differed from the candidate's own settings, so those settings come first. */
    private List<Step> unmanagedSemiSyncSteps() {
        List<Step> steps = new ArrayList<>();
        if (candidate.plan.semiSyncRoles().isEmpty()) {
            topology.instance(candidate.key())
                    .map(Instance::semiSync)
                    .filter(SemiSync::isAvailable)
                    .ifPresent(before -> {
                        steps.add(new SettingStep.ConfigureSemiSync(candidate.key(), SemiSyncSettings.of(before)));
                        if (before.sourceEnabled()) {
                            steps.add(enableSemiSync());
                        }
                    });
            candidate.plan.promotion().steps().stream()
                    .filter(step -> step instanceof SettingStep.ConfigureSemiSync || step instanceof Step.SetSemiSync)
                    .forEach(steps::add);
        }
        return steps;
    }

    private Step enableSemiSync() {
        return new Step.SetSemiSync(candidate.key(), Step.SetSemiSync.Side.SOURCE, true);
    }
}
