package io.quorate.control.act.jobs.rejoin;

import io.quorate.base.concurrent.Deadline;
import io.quorate.control.act.jobs.StepContext;
import io.quorate.control.act.jobs.StepResult;
import io.quorate.control.act.operations.plan.Cause;
import io.quorate.control.act.operations.plan.Operation;
import io.quorate.control.act.operations.plan.PlanningResult.Refusal;
import io.quorate.control.act.operations.plan.RefusalCode;
import io.quorate.control.act.operations.plan.server.StopReplica;
import io.quorate.control.act.operations.plan.server.StopReplicaNicely;
import io.quorate.control.act.operations.run.OperationReport;
import io.quorate.control.act.operations.run.OperationRequest;
import io.quorate.control.act.reconcile.plan.ReplicaRepair;
import io.quorate.model.IncompleteData;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.RecordEntry.DataError;
import io.quorate.model.ReplicationChannel;
import io.quorate.model.ServerRecord;
import io.quorate.model.ThreadState;
import io.quorate.model.Verdict;
import io.quorate.model.copy.DataAtStake;
import io.quorate.model.copy.LastCopy;
import io.quorate.model.copy.PendingCopy;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;

/** Makes one server a replica of the primary. Each attempt starts from the server's state, so the next leader can repeat it. */
final class RejoinStep {

    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);
    private static final Duration RETRY_DELAY = Duration.ofSeconds(1);

    /** Longer than the lock of a leader that has died lasts, and than a source lists a replica that has left. */
    private static final Duration RETRY_PERIOD = Duration.ofSeconds(75);

    private static final String NEW_PLAN = "; cancel the job, and start a new one";

    private final RejoinJob job;
    private final StepContext context;
    private final RejoinMethod method;
    private final InstanceKey server;
    private final InstanceKey primary;
    private boolean hasStoppedReplica;
    private Optional<PendingCopy> recorded = Optional.empty();

    RejoinStep(RejoinJob job, StepContext context, RejoinMethod method) {
        this.job = job;
        this.context = context;
        this.method = method;
        this.server = context.step().server();
        this.primary = context.work().expectedPrimary();
    }

    StepResult run() {
        Deadline deadline = job.services().tasks().deadline(RETRY_PERIOD);
        while (true) {
            context.probe(server);
            if (isCopyRecorded()) {
                awaitCopy();
                // The reconciler has made all the attempts that a copy gets.
                Optional<PendingCopy> failed = record();
                if (failed.isPresent()) {
                    return stop(failed.get().describe(server));
                }
                continue;
            }
            if (hasReturned() || finishedCopy().isPresent()) {
                return done();
            }
            if (checkCluster() instanceof Verdict.Objection objection) {
                return stop(objection.reason());
            }
            switch (attempt()) {
                case OperationReport.RunResult result
                when result.isDone() -> {
                    // A move leaves a stopped replica stopped.
                    return method == RejoinMethod.MOVE && !hasReturned() && !isDone(start())
                            ? stop(server + " does not start")
                            : done();
                }
                case OperationReport.RunResult result
                when !isCopyRecorded() -> {
                    return stop(String.join("; ", result.errors()));
                }
                case OperationReport.Refused refused
                when deadline.isExpired() || !mayPass(refused.refusal()) -> {
                    return stop(refused.refusal().message());
                }
                case OperationReport.InterruptedRun interrupted -> {
                    context.checkNotInterrupted();
                    return stop(interrupted.reason());
                }
                default -> context.sleep(RETRY_DELAY);
            }
            if (deadline.isExpired() && !isCopyRecorded()) {
                return stop(server + " could not be attached in time");
            }
        }
    }

    private Verdict checkCluster() {
        return context.checkPrimary()
                .and(() -> job.straysOf(context.work().clusterId())
                        .map(strays -> strays.checkPrimary()
                                .and(() -> method.erases()
                                        ? strays.checkSharedHistory(server)
                                                .withReason(reason ->
                                                        reason + "; " + StrayServers.remedyForUnsharedHistory(server))
                                        : Verdict.allowed()))
                        .orElse(Verdict.unknown("Quorate no longer knows the cluster")));
    }

    /** The reconciler finishes a copy that was interrupted. It may also have begun one for the cluster's policy. */
    private void awaitCopy() {
        while (isCopyRecorded()) {
            recordProgress();
            context.sleep(RETRY_DELAY);
        }
    }

    private void recordProgress() {
        Optional<PendingCopy> latest = record().filter(copy -> copy.phase() != PendingCopy.Phase.FAILED);
        if (!latest.equals(recorded)) {
            latest.ifPresent(copy -> context.record(copy.describe(server), Map.of()));
            recorded = latest;
        }
    }

    private boolean isCopyRecorded() {
        return record().filter(copy -> copy.phase() != PendingCopy.Phase.FAILED).isPresent();
    }

    private Optional<PendingCopy> record() {
        return serverRecord().get(PendingCopy.class);
    }

    private ServerRecord serverRecord() {
        return context.services().log().state().recordOf(server);
    }

    private boolean hasReturned() {
        return member().filter(found -> found.isLastCheckValid()
                        && found.isReplicating()
                        && (method == RejoinMethod.START
                                || found.observation().upstream().equals(Optional.of(primary))))
                .flatMap(found -> job.straysOf(context.work().clusterId()).filter(strays -> !strays.needsRejoin(found)))
                .isPresent();
    }

    /** Runs the plan of a dry run, and only if that takes no more from the server than the job's plan has shown. */
    private OperationReport attempt() {
        Operation operation = method.operation(
                server, primary, RejoinJob.isExportOptional(context.job().request()));
        if (method != RejoinMethod.START && method != RejoinMethod.MOVE && isRunning()) {
            // A server is not stopped for an operation that would be refused.
            OperationReport forecast = checked(run(OperationRequest.dryRunAfter(Set.of(server), operation)));
            if (!(forecast instanceof OperationReport.Previewed)) {
                return forecast;
            }
            OperationReport stop = stopReplication();
            if (!isDone(stop)) {
                return stop;
            }
        }
        OperationReport dryRun = checked(run(request(operation, /* isDryRun= */ true, Optional.empty())));
        return dryRun instanceof OperationReport.Previewed previewed
                ? run(request(
                        operation,
                        /* isDryRun= */ false,
                        Optional.of(previewed.preview().planId())))
                : dryRun;
    }

    private OperationReport checked(OperationReport dryRun) {
        Optional<DataAtStake> reviewed = RejoinMethod.reviewedData(context.step());
        return dryRun instanceof OperationReport.Previewed previewed
                        && previewed
                                .dataAtStake()
                                .filter(data -> reviewed.filter(shown -> shown.includes(data))
                                        .isEmpty())
                                .isPresent()
                ? new OperationReport.Refused(
                        dryRun.operation(),
                        Refusal.of(RefusalCode.WRONG_STATE, server + " would lose more than the plan has shown"))
                : dryRun;
    }

    private boolean isRunning() {
        return member().flatMap(Member::channel)
                .filter(channel ->
                        channel.ioThread() != ThreadState.STOPPED || channel.sqlThread() != ThreadState.STOPPED)
                .isPresent();
    }

    /** Neither an export nor a rewind covers what is still in the relay logs. */
    private OperationReport stopReplication() {
        hasStoppedReplica |= member().flatMap(Member::channel)
                .filter(ReplicationChannel::isReplicating)
                .isPresent();
        OperationReport report = run(new StopReplicaNicely(server, StopReplicaNicely.DEFAULT_TIMEOUT));
        return isDone(report) ? report : run(new StopReplica(server));
    }

    private static boolean isDone(OperationReport report) {
        return report instanceof OperationReport.RunResult result && result.isDone();
    }

    private static boolean mayPass(Refusal refusal) {
        return ReplicaRepair.isTemporary(refusal)
                || refusal.code() == RefusalCode.NO_SUITABLE_SERVER
                || refusal.causes().stream().anyMatch(detail -> detail.cause() == Cause.HAS_REPLICAS);
    }

    /** A copy or rewind that has ended with the server attached, since the job was created. */
    private Optional<PendingCopy> finishedCopy() {
        return serverRecord()
                .get(LastCopy.class)
                .map(LastCopy::copy)
                .filter(copy -> method.erases() && record().isEmpty())
                .filter(copy ->
                        !copy.request().startedAt().isBefore(context.job().createdAt()));
    }

    private StepResult done() {
        if (serverRecord().has(DataError.class)
                || serverRecord()
                        .get(IncompleteData.class)
                        .flatMap(IncompleteData::gap)
                        .isPresent()) {
            return stop(server + " replicates, but a tag still marks its data as incomplete or wrong; rebuild it, or"
                    + " compare it with " + primary + " and remove the tag, and then resume the job");
        }
        String export = finishedCopy()
                .filter(copy -> !copy.export().isEmpty())
                .map(copy -> "; its errant transactions are in " + copy.export())
                .orElse("");
        return StepResult.done(server + " replicates" + export);
    }

    /** A replica that served reads before the step does so again, unless its data has been changed. */
    private StepResult stop(String reason) {
        boolean isInCluster = context.cluster()
                .flatMap(cluster -> cluster.topology().member(server))
                .isPresent();
        if (hasStoppedReplica && isInCluster && record().isEmpty()) {
            start();
        }
        return StepResult.stop(reason + NEW_PLAN);
    }

    private OperationReport start() {
        return run(RejoinMethod.START.operation(server, primary, /* isExportOptional= */ false));
    }

    private OperationReport run(Operation operation) {
        return run(request(operation, /* isDryRun= */ false, Optional.empty()));
    }

    private OperationRequest request(Operation operation, boolean isDryRun, Optional<String> planId) {
        return new OperationRequest(
                operation,
                context.job().label(),
                isDryRun,
                planId,
                Optional.empty(),
                context.job().principal());
    }

    private OperationReport run(OperationRequest request) {
        context.checkNotInterrupted();
        CompletionStage<OperationReport> report = job.operations().run(request);
        while (true) {
            Optional<OperationReport> result = job.services().tasks().await(report, POLL_INTERVAL);
            if (result.isPresent()) {
                return result.get();
            }
            context.checkNotInterrupted();
            recordProgress();
        }
    }

    private Optional<Member> member() {
        return job.readModel().view().member(server);
    }
}
