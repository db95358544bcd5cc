package io.quorate.control.act.jobs.rolling;

import io.quorate.adapters.mysql.ServerLifecycle;
import io.quorate.adapters.mysql.WriteClaim;
import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.base.concurrent.Deadline;
import io.quorate.control.act.jobs.StepContext;
import io.quorate.control.act.jobs.plan.ClusterSnapshot;
import io.quorate.control.act.operations.executor.ClaimGuard;
import io.quorate.control.act.operations.executor.PlanExecutor;
import io.quorate.control.act.operations.executor.PlanReport;
import io.quorate.control.act.operations.executor.ServerConnections;
import io.quorate.control.act.operations.executor.ServerStepsReport;
import io.quorate.control.act.operations.executor.ServerWriters;
import io.quorate.control.act.operations.executor.StepGuard;
import io.quorate.control.act.operations.executor.StepOutcome;
import io.quorate.control.act.operations.executor.StepReport;
import io.quorate.control.act.operations.plan.OperationPolicy;
import io.quorate.control.act.operations.plan.Plan;
import io.quorate.control.act.operations.plan.ServerSteps;
import io.quorate.control.act.operations.plan.ServerSteps.FailurePolicy;
import io.quorate.control.act.operations.plan.Step;
import io.quorate.control.act.recovery.run.RecoveryServices;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.Observation;
import io.quorate.model.Verdict;
import io.quorate.model.claims.ClaimPriority;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Probes, changes and waits for the servers of a cluster during one step. */
final class Servers implements AutoCloseable {

    private static final Duration POLL_INTERVAL = Duration.ofMillis(250);

    /** Progress is written to the replicated log, so a long wait reports it rarely. */
    private static final Duration REPORT_INTERVAL = Duration.ofSeconds(10);

    interface Condition {
        Wait poll() throws StepFailed, ServerException;
    }

    private final StepContext context;
    private final ServerConnections connections;

    Servers(StepContext context) {
        this.context = context;
        this.connections = new ServerConnections(context.services().gateways());
    }

    ServerLifecycle lifecycleOf(InstanceKey server) {
        return connections.to(server).lifecycle();
    }

    /** Rejects a change that would meet a failure of the primary, or a higher claim on the server. */
    StepGuard guardOf(InstanceKey server) throws StepFailed {
        RecoveryServices services = context.services();
        return new ClaimGuard(
                        services.log(),
                        services.tasks(),
                        ClaimPriority.JOB,
                        cluster().topology(),
                        List.of(server))
                .and(context::checkPrimary);
    }

    /** Runs the steps on one server, and returns the outcome of the last one that ran. */
    StepOutcome change(Step... steps) throws StepFailed {
        return run(WriteClaim.Kind.JOB, guardOf(steps[0].key()), steps);
    }

    private StepOutcome run(WriteClaim.Kind kind, StepGuard guard, Step... steps) throws StepFailed {
        context.checkNotInterrupted();
        Plan plan = Plan.of(context.step().description(), ServerSteps.of(steps[0].key(), FailurePolicy.ABORT, steps));
        RecoveryServices services = context.services();
        PlanReport report;
        try (ServerWriters writers = services.writers(kind, context.step().description(), context.guard(), guard)) {
            report = new PlanExecutor(writers, services.tasks())
                    .run(plan, context.guard().and(guard), step -> {});
        }
        if (report.mayContinue() instanceof Verdict.Objection objection) {
            context.checkNotInterrupted();
            throw new StepFailed(objection.reason());
        }
        return report.abortingFailure()
                .flatMap(ServerStepsReport::failure)
                .map(StepReport::outcome)
                .orElse(StepOutcome.succeeded());
    }

    /** Empty if the server is unreachable. */
    Optional<Instance> probe(InstanceKey server) {
        return context.probe(server).filter(Observation::isLastCheckValid).flatMap(Observation::instance);
    }

    ClusterSnapshot cluster() throws StepFailed {
        return context.cluster()
                .orElseThrow(() -> new StepFailed("the cluster has no primary, or is no longer monitored"));
    }

    Member member(InstanceKey server) throws StepFailed {
        return cluster()
                .topology()
                .member(server)
                .orElseThrow(
                        () -> new StepFailed(server + " has left the cluster; attach it again, or cancel the job"));
    }

    /** According to the published topology. */
    boolean hasErrantTransactions(InstanceKey server) throws StepFailed {
        return member(server)
                .instance()
                .filter(known -> known.gtid().hasErrant())
                .isPresent();
    }

    void requireHealthyPrimary() throws StepFailed {
        StepFailed.unless(context.checkPrimary());
    }

    /**
     * A server whose option file lacks {@code read_only} starts writable. Setting it read-only is a fence, which yields
     * to no claim. A server without a source is left alone, because a failover may have promoted it.
     *
     * @return empty if the server is unreachable, or is still writable
     */
    Optional<Instance> probeKeepingReadOnly(InstanceKey key) throws StepFailed {
        Optional<Instance> server = probe(key);
        if (server.filter(probed -> probed.isReplica() && !probed.isReadOnly()).isPresent()) {
            boolean usesSuperReadOnly = OperationPolicy.of(
                            context.services().policies().of(key.toString()).values())
                    .useSuperReadOnly();
            Step fence = new Step.SetReadOnly(key, /* readOnly= */ true, usesSuperReadOnly, Step.STATEMENT_TIMEOUT);
            if (!run(WriteClaim.Kind.FENCE, StepGuard.ALLOW_ALL, fence).isSuccessful()) {
                return Optional.empty();
            }
            context.record(
                    key + " came back writable, and is read-only again; set read_only in its option file",
                    RestartProgress.STARTED_WRITABLE);
        }
        return server;
    }

    void await(Duration limit, String remedy, Condition condition) throws StepFailed {
        await(context.services().tasks().deadline(limit), remedy, condition);
    }

    /** Polls until the condition holds. A server's error counts as a reason to wait. */
    void await(Deadline deadline, String remedy, Condition condition) throws StepFailed {
        Deadline nextReport = context.services().tasks().deadline(Duration.ofSeconds(1));
        while (true) {
            Wait wait;
            try {
                wait = condition.poll();
            } catch (ServerException e) {
                wait = Wait.afterError(String.valueOf(e.getMessage()));
            }
            if (!(wait instanceof Wait.Pending(String reason))) {
                return;
            }
            if (deadline.isExpired()) {
                throw new StepFailed("after " + deadline.limit().toSeconds() + " s, " + reason + "; " + remedy);
            }
            if (nextReport.isExpired()) {
                if (!reason.equals(context.step().progress().message())) {
                    context.record(reason, Map.of());
                }
                nextReport = context.services().tasks().deadline(REPORT_INTERVAL);
            }
            context.sleep(POLL_INTERVAL);
        }
    }

    @Override
    public void close() {
        connections.close();
    }
}
