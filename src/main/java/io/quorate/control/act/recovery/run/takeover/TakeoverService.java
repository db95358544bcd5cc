package io.quorate.control.act.recovery.run.takeover;

import io.quorate.base.concurrent.Deadline;
import io.quorate.control.act.operations.executor.PlanPreview;
import io.quorate.control.act.operations.executor.ServerConnections;
import io.quorate.control.act.operations.plan.Cause;
import io.quorate.control.act.operations.plan.PlanningResult.Refusal;
import io.quorate.control.act.operations.plan.Preview;
import io.quorate.control.act.operations.plan.RefusalCode;
import io.quorate.control.act.operations.run.OperationServices;
import io.quorate.control.act.recovery.plan.RecoveryPolicy;
import io.quorate.control.act.recovery.plan.takeover.TakeoverCommand;
import io.quorate.control.act.recovery.plan.takeover.TakeoverPlan;
import io.quorate.control.act.recovery.plan.takeover.TakeoverPolicy;
import io.quorate.control.act.recovery.run.RecoveryOutcome;
import io.quorate.control.act.recovery.run.RecoveryOutcome.NotAttempted;
import io.quorate.control.act.recovery.run.RecoveryOutcome.Previewed;
import io.quorate.control.act.recovery.run.RecoveryOutcome.Refused;
import io.quorate.control.act.recovery.run.RecoveryRequest;
import io.quorate.control.act.recovery.run.RecoveryServices;
import io.quorate.control.act.recovery.run.control.RecoveryRunner;
import io.quorate.model.FailureSummary;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.RecoveryKind;
import io.quorate.model.Topology;
import io.quorate.model.Verdict;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Supplier;

/**
 * Runs an operator's graceful takeovers, forced failovers and dry runs. The methods block until the command has ended,
 * and never return {@link NotAttempted}. Thread-safe: the Raft log admits one recovery per cluster.
 */
public final class TakeoverService {

    /**
     * How long a forced failover waits for a cancelled recovery to end. That normally takes a moment; after this time
     * the command fails, so that the operator learns of the problem.
     */
    private static final Duration CANCELLATION_TIMEOUT = Duration.ofSeconds(30);

    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

    private final RecoveryServices services;
    private final RecoveryRunner runner;
    private final Supplier<TakeoverPolicy> policy;
    private final OperationServices.Refresher refresher;

    /**
     * @param policy the current settings for all clusters; the recovery rules are taken from each cluster's own policy
     * @param refresher probes the changed servers, so that the new topology is soon visible
     */
    public TakeoverService(
            RecoveryServices services,
            RecoveryRunner runner,
            Supplier<TakeoverPolicy> policy,
            OperationServices.Refresher refresher) {
        this.services = services;
        this.runner = runner;
        this.policy = policy;
        this.refresher = refresher;
    }

    public RecoveryOutcome takeOver(TakeoverCommand.Graceful command) {
        TakeoverPolicy clusterPolicy = policyOf(command);
        try (ServerConnections connections = new ServerConnections(services.gateways())) {
            TakeoverPreflight preflight = new TakeoverPreflight(services, clusterPolicy, connections);
            TakeoverPreflight.Findings findings;
            try {
                findings = preflight.plan(command.request(), command.topology(), command.isDryRun());
            } catch (RuntimeException e) {
                return Refused.of(
                        Refusal.of(RefusalCode.UNREACHABLE, "nothing was changed; internal error: " + e.getMessage()));
            }
            return findings.result()
                    .fold(
                            plan -> outcomeFromPreview(command, preview(plan, findings.topology()))
                                    .orElseGet(() -> run(command, plan, findings.topology(), clusterPolicy, preflight)),
                            obstacles -> new Refused(obstacles.refusals()));
        }
    }

    private RecoveryOutcome run(
            TakeoverCommand command,
            TakeoverPlan plan,
            Topology currentTopology,
            TakeoverPolicy clusterPolicy,
            TakeoverPreflight preflight) {
        String description = plan.target() + " takes over from " + plan.primary() + " as planned";
        RecoveryRequest request = RecoveryRequest.forced(
                runner.newUid(),
                command.summary(
                        plan.primary(),
                        currentTopology,
                        description,
                        List.of(
                                plan.pair().oldPrimary().isReadOnly()
                                        ? FailureSummary.PRIMARY_WAS_READ_ONLY
                                        : "the primary was writable before the takeover")),
                RecoveryKind.TAKEOVER,
                currentTopology,
                Optional.of(plan.target()),
                /* skipsHooks= */ false);
        RecoveryOutcome outcome =
                runner.run(request, context -> new PlannedTakeover(context, plan, clusterPolicy, preflight));
        new TreeSet<>(plan.preview().servers()).forEach(refresher::probe);
        return outcome instanceof NotAttempted notAttempted
                ? Refused.of(new Refusal(notAttempted.code(), notAttempted.reason(), ""))
                : outcome;
    }

    private static Preview preview(TakeoverPlan plan, Topology currentTopology) {
        List<String> reasons = plan.pair().reasons();
        List<String> risks =
                plan.notes().stream().filter(note -> !reasons.contains(note)).toList();
        return PlanPreview.of(
                plan.target() + " takes over from " + plan.primary() + " (" + String.join("; ", reasons)
                        + "); writes are unavailable for at most "
                        + plan.maxWriteOutage().toMillis() + " ms",
                plan.preview(),
                currentTopology,
                plan.prediction(),
                risks);
    }

    /**
     * Runs a forced failover. Like {@code recover}, it first cancels the takeovers and recoveries that it pre-empts.
     */
    public RecoveryOutcome force(TakeoverCommand.Forced command) {
        RecoveryPolicy recoveryPolicy =
                services.policies().of(command.topology().name()).recovery();
        ForcedFailover failover = new ForcedFailover(command, command.topology(), recoveryPolicy);
        Optional<RecoveryOutcome> earlyOutcome = outcomeWithoutRunning(command, failover);
        if (earlyOutcome.isPresent()) {
            return earlyOutcome.get();
        }
        InstanceKey primary = failover.primary();
        Instant requestedAt = services.now();
        Supplier<Verdict> cancelBlockingRecoveries =
                () -> runner.preempt(primary, command.topology().name(), RecoveryKind.PRIMARY);
        boolean isPrimaryReachable = command.topology()
                .member(primary)
                .filter(Member::isLastCheckValid)
                .isPresent();
        Supplier<Optional<Duration>> rollbackTime =
                () -> OutageRollback.remainingTimeOfFormerLeaders(services, primary, policy.get())
                        .filter(time -> isPrimaryReachable);
        if (!cancelBlockingRecoveries.get().isAllowed() || rollbackTime.get().isPresent()) {
            if (awaitCancellation(cancelBlockingRecoveries) instanceof Verdict.Objection obstacle) {
                return notAttempted(primary + " is not recovered yet: " + obstacle.reason() + ", for more than "
                        + CANCELLATION_TIMEOUT.toSeconds() + " s; retry when that recovery has finished");
            }
            rollbackTime.get().ifPresent(services.tasks()::sleep);
            Optional<InstanceKey> successor = services.state().recoveries().successorSince(primary, requestedAt);
            if (successor.isPresent()) {
                return notAttempted(successor.get() + " has replaced " + primary + " meanwhile");
            }
            // The cancelled recovery may have moved replicas, and an operator may have promoted one meanwhile.
            failover = new ForcedFailover(command, probeReplicas(command, primary), recoveryPolicy);
            earlyOutcome = outcomeWithoutRunning(command, failover);
            if (earlyOutcome.isPresent()) {
                return earlyOutcome.get();
            }
            if (!failover.primary().equals(primary)) {
                return notAttempted(failover.primary() + " has replaced " + primary + " meanwhile");
            }
        }
        RecoveryOutcome outcome = runner.run(failover.request(runner.newUid()));
        command.topology().members().stream().map(Member::key).sorted().forEach(refresher::probe);
        return outcome instanceof NotAttempted notAttempted ? notAttempted(notAttempted.reason()) : outcome;
    }

    /** A refusal or the result of a dry run; empty if the failover should run. */
    private Optional<RecoveryOutcome> outcomeWithoutRunning(TakeoverCommand command, ForcedFailover failover) {
        Optional<Refusal> refusal = failover.refusal();
        if (refusal.isPresent()) {
            return Optional.of(Refused.of(refusal.get()));
        }
        if (!command.isDryRun() && command.planId().isEmpty()) {
            return Optional.empty();
        }
        if (failover.checkGates(services.state().recoveries(), services.now()) instanceof Verdict.Objection objection) {
            return Optional.of(notAttempted(objection.reason()));
        }
        RecoveryOutcome dryRun = failover.dryRun(services.state());
        return dryRun instanceof Previewed previewed
                ? outcomeFromPreview(command, previewed.preview())
                : Optional.of(dryRun);
    }

    /** The preview for a dry run, or a refusal if the command's plan ID is outdated; otherwise empty. */
    private static Optional<RecoveryOutcome> outcomeFromPreview(TakeoverCommand command, Preview preview) {
        if (command.isDryRun()) {
            return Optional.of(new Previewed(preview));
        }
        return command.planId()
                .filter(requestedPlanId -> !requestedPlanId.equals(preview.planId()))
                .map(outdatedPlanId -> Refused.of(new Refusal(
                        RefusalCode.TOPOLOGY_CHANGED,
                        "the cluster has changed since that plan was shown; the current plan ID is " + preview.planId(),
                        "repeat the dry run")));
    }

    /**
     * Repeats the cancellation until no recovery blocks the failover. Returns the remaining obstacle if the time limit
     * passes first.
     */
    private Verdict awaitCancellation(Supplier<Verdict> cancelBlockingRecoveries) {
        Deadline deadline = services.tasks().deadline(CANCELLATION_TIMEOUT);
        Verdict verdict;
        do {
            services.tasks().sleep(POLL_INTERVAL);
            verdict = cancelBlockingRecoveries.get();
        } while (!verdict.isAllowed() && !deadline.isExpired());
        return verdict;
    }

    /**
     * Probes the cluster again, except for the primary and the unreachable servers, whose probes are likely to hang.
     */
    private Topology probeReplicas(TakeoverCommand command, InstanceKey primary) {
        List<InstanceKey> reachableServers = command.topology().members().stream()
                .filter(Member::isLastCheckValid)
                .map(Member::key)
                .filter(key -> !key.equals(primary))
                .toList();
        try (ServerConnections connections = new ServerConnections(services.gateways())) {
            return new TakeoverPreflight(services, policyOf(command), connections)
                    .probe(command.topology(), reachableServers);
        }
    }

    private static Refused notAttempted(String reason) {
        return Refused.of(Refusal.of(RefusalCode.WRONG_STATE, reason).because(Cause.RECOVERY_NOT_ATTEMPTED.of()));
    }

    private TakeoverPolicy policyOf(TakeoverCommand command) {
        return policy.get()
                .withRecoveryPolicy(
                        services.policies().of(command.topology().name()).recovery());
    }
}
