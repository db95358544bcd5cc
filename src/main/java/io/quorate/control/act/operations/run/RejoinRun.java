package io.quorate.control.act.operations.run;

import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.control.act.operations.executor.StepFailure;
import io.quorate.control.act.operations.executor.StepReport;
import io.quorate.control.act.operations.plan.Checked;
import io.quorate.control.act.operations.plan.DestructiveStep;
import io.quorate.control.act.operations.plan.PlanningResult.Refusal;
import io.quorate.control.act.operations.plan.RefusalCode;
import io.quorate.control.act.operations.plan.provision.Provisioning;
import io.quorate.model.Discard;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.copy.PendingCopy;
import io.quorate.model.copy.PendingCopy.Baseline;
import io.quorate.model.copy.PendingCopy.Phase;
import io.quorate.model.rewind.RewindTarget;
import java.util.Optional;
import java.util.UUID;
import java.util.random.RandomGenerator;

/** One attempt to give a server the cluster's data. Each way to do that is a subclass. Methods block. */
abstract sealed class RejoinRun extends ErasureRun permits CloneRun, CopyHookRun, RewindRun {

    final Provisioning operation;
    final CopyTracker tracker;
    final InstanceKey donor;
    private final String principal;
    private final Phase firstPhase;
    private final Discard.Method method;

    /** Present once the gate's last check has refused this attempt. */
    private volatile Optional<Refusal> erasureRefusal = Optional.empty();

    RejoinRun(Parts parts, Phase firstPhase, Discard.Method method) {
        super(parts);
        this.operation = gate.erasure().copy().orElseThrow();
        this.tracker = parts.tracker();
        this.donor = gate.erasure().donor().orElse(operation.below());
        this.principal = parts.principal();
        this.firstPhase = firstPhase;
        this.method = method;
    }

    /** Prepares the server, and returns what tells a finished attempt from the server's present state. */
    abstract Baseline baseline() throws ServerException, StepFailure;

    Optional<RewindTarget> rewindTarget() {
        return Optional.empty();
    }

    /** Also records the attempt. */
    @Override
    Optional<Refusal> prepare() {
        Baseline baseline;
        try {
            baseline = baseline();
        } catch (ServerException | StepFailure e) {
            // Only the refusal for an unreachable server is retried automatically.
            boolean isUnreachable =
                    e instanceof ServerException error && error.failure().isUnreachable();
            return Optional.of(new Refusal(
                    isUnreachable ? RefusalCode.UNREACHABLE : RefusalCode.WRONG_STATE,
                    operation.server() + " cannot be prepared: " + e.getMessage(),
                    "nothing was deleted; check that server and the privileges of the topology account, then retry"));
        }
        // Once an earlier attempt has replaced the data, only that attempt's export is of any use.
        if (gate.permit()
                .filter(permit -> permit.hasGtidsOf(gate.planned().server()))
                .isEmpty()) {
            return tracker.begin(record(baseline, Optional.empty()), this);
        }
        return export().check(saved -> {
                    PendingCopy copy = record(baseline, saved);
                    return recordDiscard(copy.request().id(), method, saved).or(() -> tracker.begin(copy, this));
                })
                .refusal();
    }

    private PendingCopy record(Baseline baseline, Optional<Discard.Export> saved) {
        Optional<PendingCopy> earlier = gate.erasure().earlierAttempt();
        return new PendingCopy(
                earlier.map(PendingCopy::request).orElseGet(this::newRequest),
                donor,
                earlier.map(copy -> copy.attempt() + 1).orElse(1),
                baseline,
                saved.map(Discard.Export::describe)
                        .or(() -> earlier.map(PendingCopy::export))
                        .orElse(""),
                firstPhase,
                0,
                "");
    }

    private PendingCopy.Request newRequest() {
        RandomGenerator random = services.tasks().random();
        return new PendingCopy.Request(
                new UUID(random.nextLong(), random.nextLong()).toString(),
                services.tasks().instant(),
                operation.below(),
                gate.planned().context().topology().sourceOf(operation.below()).isEmpty(),
                operation.options(),
                gate.permit(),
                gate.source(),
                principal,
                gate.planned().context().ownChannel(),
                rewindTarget());
    }

    @Override
    public Checked<Instance> admit() {
        gate.planned()
                .server()
                .upstream()
                .ifPresent(source -> new AcknowledgerExit(operation.server(), source, services).await());
        Checked<Instance> admitted = super.admit();
        erasureRefusal = admitted.refusal();
        return admitted;
    }

    /** Records that the plan has failed before the server had its data. */
    void recordFailure(PendingCopy copy, StepReport failure) {
        if (erasureRefusal.isPresent()) {
            tracker.recordRefusedErasure(copy, erasureRefusal.get());
        } else if (failure.step() instanceof DestructiveStep) {
            recordFailedErasure(copy, failure.describe());
        } else {
            tracker.recordFailure(copy, failure.describe());
        }
    }

    /** The gate has admitted the destructive step, so the server's data may be incomplete. */
    void recordFailedErasure(PendingCopy copy, String reason) {
        tracker.finish(copy.afterFailure(reason));
    }
}
