package io.quorate.control.act.jobs.drill;

import io.quorate.adapters.mysql.CanaryConnection;
import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.base.concurrent.Deadline;
import io.quorate.base.concurrent.Tasks;
import io.quorate.control.act.jobs.StepContext;
import io.quorate.control.act.jobs.StepResult;
import io.quorate.control.act.jobs.plan.drill.DrillPlanner;
import io.quorate.control.act.jobs.plan.drill.DrillResult;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Observation;
import io.quorate.model.Verdict;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/**
 * One takeover under the canary. The measurement exists only in this node's memory, so the step stores the verdict
 * "incomplete" before the takeover, and replaces it afterwards. A step is measured at most once: a later attempt only
 * finishes the takeover, and cannot improve the verdict.
 */
final class MeasuredTakeover {

    /** The number of writes that must succeed before the takeover, and again on the new primary. */
    private static final int PROOF_WRITES = 20;

    private static final Duration PROOF_TIMEOUT = Duration.ofSeconds(30);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(20);

    private final StepContext context;
    private final CanaryAccess access;
    private final Tasks tasks;
    private final InstanceKey from;
    private final InstanceKey to;

    MeasuredTakeover(StepContext context, CanaryAccess access) {
        this.context = context;
        this.access = access;
        this.tasks = context.services().tasks();
        this.from = context.work().expectedPrimary();
        this.to = context.step().server();
    }

    StepResult run() {
        Optional<DrillResult> earlier = DrillResult.ofStep(context.step());
        if (earlier.isPresent()) {
            StepResult takeover = context.takeOver();
            return takeover.isDone() ? StepResult.done(earlier.get().describe()) : takeover;
        }
        Optional<Instance> oldPrimary = probe(from);
        Optional<Instance> target = probe(to);
        if (oldPrimary.isEmpty() || target.isEmpty()) {
            return StepResult.stop((oldPrimary.isEmpty() ? from : to) + " does not answer");
        }
        if (DrillPlanner.checkCanary(oldPrimary.get(), target.get()) instanceof Verdict.Objection objection) {
            return StepResult.stop(objection.reason());
        }
        try (CanaryConnection connection = access.connect(from)) {
            if (CanaryAccess.checkTable(connection) instanceof Verdict.Objection objection) {
                return StepResult.stop(objection.reason());
            }
            context.checkNotInterrupted();
            connection.prepare();
        } catch (ServerException e) {
            return StepResult.stop("cannot prepare the canary's table " + access.table() + ": " + e.getMessage());
        }

        Canary canary = new Canary(tasks, oldPrimary.get(), target.get(), access.proxy());
        try {
            return measure(canary, canary.start(access::connect, this::mayWrite));
        } finally {
            canary.stop();
        }
    }

    private StepResult measure(Canary canary, CompletableFuture<Boolean> writer) {
        if (!await(() -> canary.writes() >= PROOF_WRITES, writer)) {
            return StepResult.stop(
                    writer.isDone() && !tasks.await(writer)
                            ? "the canary was interrupted before the takeover; resume the job to try again"
                            : "the canary cannot write to " + from + " (route: " + access.route()
                                    + "), so the primary was not moved: " + canary.lastError());
        }
        context.record(
                "the canary is writing", DrillResult.interrupted(access.route()).toResults());
        canary.expectTakeover();
        StepResult takeover = context.takeOver();
        boolean hasResumed = takeover.isDone() && await(() -> canary.writesOnTarget() >= PROOF_WRITES, writer);
        canary.stop();
        boolean wasUninterrupted = tasks.await(writer);
        if (takeover.isDone() && !wasUninterrupted) {
            return StepResult.done(DrillResult.interrupted(access.route()).describe());
        }
        Optional<String> failure = Optional.empty();
        if (!takeover.isDone()) {
            failure = Optional.of("the takeover to " + to + " failed: " + takeover.message());
        } else if (!hasResumed) {
            failure = Optional.of("writes did not resume on " + to + " within " + PROOF_TIMEOUT.toSeconds() + " s: "
                    + canary.lastError());
        }
        Optional<InstanceKey> primary = takeover.isDone() ? Optional.of(to) : currentPrimary();
        DrillResult result = DrillResult.judge(
                access.route(), canary.figures(primary.flatMap(server -> storedRows(server, canary.run()))), failure);
        context.record(result.describe(), result.toResults());
        return result.verdict() == DrillResult.Verdict.FAILED
                ? StepResult.stop(result.details())
                : StepResult.done(result.describe());
    }

    /** Needs the leader's lease, and one of the two servers as the primary. Either can be missing for a moment. */
    private Verdict mayWrite() {
        return context.guard()
                .check()
                .and(() -> currentPrimary()
                                .filter(primary -> primary.equals(from) || primary.equals(to))
                                .isPresent()
                        ? Verdict.allowed()
                        : Verdict.unknown("neither server of the takeover is known as the primary"));
    }

    private Optional<InstanceKey> currentPrimary() {
        return context.cluster().map(cluster -> cluster.primary().key());
    }

    private boolean await(BooleanSupplier condition, CompletableFuture<Boolean> writer) {
        Deadline deadline = tasks.deadline(PROOF_TIMEOUT);
        do {
            context.sleep(POLL_INTERVAL);
        } while (!condition.getAsBoolean() && !writer.isDone() && !deadline.isExpired());
        return condition.getAsBoolean() && !writer.isDone();
    }

    private Optional<Instance> probe(InstanceKey server) {
        return context.probe(server).filter(Observation::isLastCheckValid).flatMap(Observation::instance);
    }

    private Optional<Set<Long>> storedRows(InstanceKey server, long run) {
        try (CanaryConnection connection = access.connect(server)) {
            return Optional.of(connection.sequences(run));
        } catch (ServerException e) {
            return Optional.empty();
        }
    }
}
