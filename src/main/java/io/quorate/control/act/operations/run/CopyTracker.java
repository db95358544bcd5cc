package io.quorate.control.act.operations.run;

import io.quorate.adapters.mysql.ServerGateway;
import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.base.concurrent.Tasks;
import io.quorate.consensus.log.RecordWriter;
import io.quorate.consensus.statemachine.Outcome;
import io.quorate.consensus.statemachine.RecordChange;
import io.quorate.control.act.operations.executor.ServerConnections;
import io.quorate.control.act.operations.executor.StepGuard;
import io.quorate.control.act.operations.executor.StepReport;
import io.quorate.control.act.operations.plan.CloneStep;
import io.quorate.control.act.operations.plan.Operation;
import io.quorate.control.act.operations.plan.PlanningResult.Refusal;
import io.quorate.control.act.operations.plan.RefusalCode;
import io.quorate.control.act.operations.plan.RewindStep;
import io.quorate.control.act.operations.plan.provision.Provisioning;
import io.quorate.control.act.operations.plan.provision.ResumedCopy;
import io.quorate.control.act.operations.plan.provision.ResumedCopy.AttachAfterCopy;
import io.quorate.control.act.operations.plan.provision.ResumedCopy.RepeatCopy;
import io.quorate.model.ChannelSetup;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.ReplicationChannel;
import io.quorate.model.ServerStatus;
import io.quorate.model.Topology;
import io.quorate.model.Verdict;
import io.quorate.model.copy.LastCopy;
import io.quorate.model.copy.PendingCopy;
import io.quorate.model.copy.PendingCopy.Phase;
import java.time.Duration;
import java.util.EnumSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;

/**
 * Keeps the {@link PendingCopy} of one operation's server up to date. The record is changed only while the operation
 * holds the server's lock and its node leads. Whatever is not recorded by then is left to the reconciler. Thread-safe.
 */
final class CopyTracker {

    /** An older request erases nothing, because the server may have been put to another use since. */
    private static final Duration CONFIRMATION_PERIOD = Duration.ofDays(3);

    /** A resumed copy that is refused with another code has failed. */
    private static final Set<RefusalCode> TEMPORARY_REFUSALS = EnumSet.of(
            RefusalCode.UNREACHABLE,
            RefusalCode.UNKNOWN_SERVER,
            RefusalCode.NO_SUITABLE_SERVER,
            RefusalCode.TOPOLOGY_CHANGED,
            RefusalCode.NOT_LEADER);

    private final Operation operation;
    private final OperationServices services;
    private final StepGuard ownership;

    private volatile Optional<PendingCopy> current = Optional.empty();

    /** Whether an earlier copy may have deleted the server's data, or a rewind may have undone rows. */
    private volatile boolean mayHaveChangedData;

    /** Empty if the operation only finishes an earlier attempt. */
    private volatile Optional<RejoinRun> attempt = Optional.empty();

    private volatile Optional<PendingCopy> lastWritten = Optional.empty();

    private boolean isStopped;

    CopyTracker(Operation operation, OperationServices services, StepGuard ownership) {
        this.operation = operation;
        this.services = services;
        this.ownership = ownership;
    }

    /** Empty unless this operation has begun or resumed a copy. */
    Optional<PendingCopy> current() {
        return current;
    }

    private InstanceKey server() {
        return operation.rejoiningServer().orElseThrow();
    }

    private InstanceKey source() {
        return operation.namedServers().get(1);
    }

    /**
     * Ends the operation after its copy if a failover has replaced the source since this call. The reconciler then attaches
     * the server to the new primary.
     */
    StepGuard untilSourceIsReplaced() {
        if (current.isEmpty() || isSourceLeftBehind()) {
            return StepGuard.ALLOW_ALL;
        }
        return new StepGuard() {
            @Override
            public Verdict check() {
                return current.filter(copy -> copy.phase() == Phase.ATTACHING && isSourceLeftBehind())
                        .map(copy -> Verdict.refused(source() + " has been replaced during the " + copy.noun() + "; "
                                + server() + " is attached to the new primary in the background"))
                        .orElseGet(Verdict::allowed);
            }

            @Override
            public Verdict maySetReadOnly() {
                return Verdict.allowed();
            }
        };
    }

    private boolean isSourceLeftBehind() {
        return services.log()
                .state()
                .serverStatuses()
                .of(source())
                .filter(ServerStatus::isLeftBehind)
                .isPresent();
    }

    private Optional<PendingCopy> stored() {
        return services.log().state().recordOf(server()).get(PendingCopy.class);
    }

    /**
     * The channel that the operation's server must have afterwards. Once a copy has begun, only its record knows that,
     * because the server may have the donor's channel. Blocks.
     */
    Optional<ChannelSetup> readOwnChannel(Topology topology, ServerConnections connections) throws ServerException {
        if (operation.rejoiningServer().isEmpty()) {
            return Optional.empty();
        }
        Optional<PendingCopy> earlier = stored();
        if (earlier.isPresent() || !(operation instanceof Provisioning copy && !copy.isRewind())) {
            return earlier.flatMap(record -> record.request().ownChannel());
        }
        Optional<ReplicationChannel> channel =
                topology.reachableInstance(server()).flatMap(Instance::channel);
        return channel.isEmpty()
                ? Optional.empty()
                : connections
                        .to(server())
                        .channelSettings()
                        .readSetup(channel.get().name());
    }

    /** Blocks until the record is committed. Returns why it is not, in which case no data may be deleted. */
    Optional<Refusal> begin(PendingCopy copy, RejoinRun run) {
        mayHaveChangedData = stored().isPresent();
        if (ownership.check().objection().map(Outcome::refused).orElseGet(() -> await(put(copy)))
                instanceof Outcome.Refused(String reason)) {
            return Optional.of(
                    Refusal.of(RefusalCode.NOT_LEADER, "the " + copy.noun() + " cannot be recorded: " + reason));
        }
        current = Optional.of(copy);
        attempt = Optional.of(run);
        return Optional.empty();
    }

    /** Refuses to resume a copy whose record has changed, or to attach a server whose copy is not complete. Blocks. */
    Optional<Refusal> checkResumption() {
        if (!(operation instanceof ResumedCopy resumed)) {
            return Optional.empty();
        }
        PendingCopy copy = resumed.copy();
        if (!stored().equals(Optional.of(copy))) {
            return Optional.of(
                    Refusal.of(RefusalCode.TOPOLOGY_CHANGED, "the state of the " + copy.noun() + " has just changed"));
        }
        mayHaveChangedData = true;
        current = Optional.of(copy);
        if (operation instanceof RepeatCopy && mayRepeat(copy) instanceof Verdict.Objection objection) {
            finish(copy.withError(Phase.FAILED, objection.reason()));
            return Optional.of(Refusal.of(RefusalCode.WRONG_STATE, objection.reason()));
        }
        if (!(operation instanceof AttachAfterCopy)) {
            return Optional.empty();
        }
        PendingCopy observed = copy.phase() == Phase.ATTACHING
                ? observeRecipient(copy)
                : CloneRun.observe(copy, server(), services.gateways());
        if (observed.phase() == Phase.ATTACHING) {
            update(observed);
            return Optional.empty();
        }
        finish(observed);
        return Optional.of(Refusal.of(RefusalCode.WRONG_STATE, observed.describe(server())));
    }

    private Verdict mayRepeat(PendingCopy copy) {
        if (copy.attempt() >= PendingCopy.MAX_ATTEMPTS) {
            return Verdict.refused("the " + copy.noun() + " was interrupted or failed " + copy.attempt() + " times");
        }
        if (services.rights().mayOperateOnClusterOf(copy.request().principal(), source())
                instanceof Verdict.Objection denial) {
            return Verdict.refused("the " + copy.noun() + " is not started again, because " + denial.reason());
        }
        return services.tasks().instant().isAfter(copy.request().startedAt().plus(CONFIRMATION_PERIOD))
                ? Verdict.refused(
                        "the " + copy.noun() + " was requested more than " + CONFIRMATION_PERIOD.toDays() + " days ago")
                : Verdict.allowed();
    }

    /** The record of a complete copy, unless another server has taken the recipient's address. Blocks. */
    private PendingCopy observeRecipient(PendingCopy copy) {
        try (ServerGateway gateway = services.gateways().forOperations(server())) {
            return copy.isRecipient(gateway.probe()) ? copy : copy.withReplacedRecipient();
        } catch (ServerException e) {
            // The planner refuses an unreachable server.
            return copy;
        }
    }

    /** Returns whether the record still waits for a clone. */
    synchronized boolean recordProgress(PendingCopy observed) {
        boolean isCloning = !isStopped && current.orElseThrow().isCloning();
        if (isCloning && observed.isCloning()) {
            update(observed);
        }
        return isCloning;
    }

    void onDataMayHaveChanged() {
        mayHaveChangedData = true;
    }

    /** Blocks until the commit. Like a step, it waits for a lease that is unconfirmed. */
    Outcome recordPhase(Phase phase) {
        PendingCopy copy = current.orElseThrow().with(phase, 100);
        current = Optional.of(copy);
        return ownership.awaitDecision(services.tasks()).isAllowed() && mayWrite(copy)
                ? await(put(copy))
                : Outcome.refused("its tag " + PendingCopy.TAG + " can no longer be written");
    }

    /** Waits for the commit: the next leader could not repeat the step once the server replicates. */
    void onStep(StepReport step) {
        if ((step.step() instanceof CloneStep.ReplaceData || step.step() instanceof RewindStep)
                && step.outcome().isSuccessful()) {
            current.flatMap(copy -> update(copy.with(Phase.ATTACHING, 100))).ifPresent(this::await);
        }
    }

    /** Does not wait for the commit. */
    private synchronized Optional<CompletionStage<Outcome>> update(PendingCopy copy) {
        if (isStopped || current.equals(Optional.of(copy))) {
            return Optional.empty();
        }
        current = Optional.of(copy);
        return current.filter(this::mayWrite).map(this::put);
    }

    /** An operator may have removed the tag to give the copy up. */
    private boolean mayWrite(PendingCopy copy) {
        return ownership.allows()
                && stored().filter(stored -> stored.request().equals(copy.request()))
                        .isPresent();
    }

    synchronized void stop() {
        isStopped = true;
    }

    /** Must be called before the lock is released. Blocks. */
    void recordOutcome(OperationReport report) {
        stop();
        if (current.isEmpty()) {
            // A successful rejoin is the operator's decision that the server's data is complete.
            if (report instanceof OperationReport.FinishedRun run
                    && run.isDone()
                    && operation.rejoiningServer().isPresent()
                    && stored().isPresent()) {
                removeRecord();
            }
        } else if (report instanceof OperationReport.FinishedRun run) {
            recordRun(current.get(), run);
        } else if (report instanceof OperationReport.Refused refused
                && !TEMPORARY_REFUSALS.contains(refused.refusal().code())) {
            finish(current.get().withError(Phase.FAILED, refused.refusal().message()));
        }
    }

    private void recordRun(PendingCopy copy, OperationReport.FinishedRun run) {
        Optional<StepReport> failure = run.report().failures().stream()
                .flatMap(server -> server.failure().stream())
                .findFirst();
        String reason = failure.map(StepReport::describe).orElse("");
        if (run.isDone()) {
            if (mayWrite(copy)
                    && inheritDoubts(copy)
                    && await(records().put(server(), new LastCopy(copy.with(Phase.DONE, 100))))
                            .isDone()) {
                removeRecord();
            }
        } else if (!run.report().mayContinue().isAllowed()) {
            finish(copy);
        } else if (copy.phase() == Phase.ATTACHING) {
            finish(afterFailedAttachment(copy, reason));
        } else if (attempt.isPresent() && failure.isPresent()) {
            attempt.get().recordFailure(copy, failure.get());
        } else {
            // A plan without a destructive step has not been counted yet.
            recordFailure(attempt.isPresent() ? copy : copy.nextAttempt(), reason);
        }
    }

    /** Returns false if there is a doubt that could not be recorded. A rewind has taken nothing from a donor. */
    private boolean inheritDoubts(PendingCopy copy) {
        CopyDoubts doubts = new CopyDoubts(services);
        return copy.isRewind()
                || (doubts.of(copy, source())
                                .map(doubt ->
                                        await(records().put(server(), doubt)).isDone())
                                .orElseGet(() -> commit(doubts.endOfGap(copy, server())))
                        && commit(doubts.dataErrorChange(copy.donor(), server())));
    }

    private boolean commit(Optional<RecordChange> change) {
        return change.stream()
                .allMatch(found -> await(services.log().propose(found)).isDone());
    }

    /** A permit that has lapsed is never used again. */
    void recordRefusedErasure(PendingCopy copy, Refusal refusal) {
        if (mayHaveChangedData && !TEMPORARY_REFUSALS.contains(refusal.code())) {
            finish(copy.withError(Phase.FAILED, refusal.message()));
        } else {
            recordFailure(copy, refusal.message());
        }
    }

    /** The source may just have failed, so the reconciler tries again. */
    private PendingCopy afterFailedAttachment(PendingCopy copy, String reason) {
        PendingCopy next = operation instanceof AttachAfterCopy ? copy.nextAttempt() : copy;
        return next.withError(next.attempt() < PendingCopy.MAX_ATTEMPTS ? Phase.ATTACHING : Phase.FAILED, reason);
    }

    /** Removes the record if the server still has all its data. */
    void recordFailure(PendingCopy copy, String reason) {
        if (mayHaveChangedData) {
            finish(copy.afterFailure(reason));
        } else if (mayWrite(copy)) {
            removeRecord();
        }
    }

    /** Stores this operation's last word on the copy. Blocks. */
    void finish(PendingCopy copy) {
        stop();
        if (mayWrite(copy)) {
            await(put(copy));
        }
    }

    private void removeRecord() {
        await(records().remove(server(), PendingCopy.class));
    }

    /** Progress is written without waiting, so a write can meet the one before it. Only the latest is repeated. */
    private CompletionStage<Outcome> put(PendingCopy copy) {
        lastWritten = Optional.of(copy);
        return records().put(server(), copy, _ -> lastWritten.equals(Optional.of(copy)) && mayWrite(copy));
    }

    private RecordWriter records() {
        return new RecordWriter(services.log());
    }

    Outcome await(CompletionStage<Outcome> proposal) {
        return Commits.await(services.tasks(), proposal, Tasks.NO_LIMIT);
    }
}
