package io.quorate.control.diagnose.supervision;

import io.quorate.base.concurrent.Mailbox;
import io.quorate.control.act.recovery.run.RecoveryRequest;
import io.quorate.control.act.recovery.run.RecoveryServices;
import io.quorate.control.act.recovery.run.control.RecoveryRunner;
import io.quorate.control.diagnose.analysis.Diagnosis;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.RecoveryKind;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.Topology;
import io.quorate.model.Verdict;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Starts the recoveries of one cluster that an operator requests, and resumes those that were interrupted. Use it only
 * on the thread of the cluster's supervisor.
 */
final class RequestedRecoveries {

    private static final Duration RETRY_INTERVAL = Duration.ofMillis(100);

    /**
     * How long an operator's command waits for an obstacle, such as a cancelled recovery, to go away. An obstacle
     * normally ends quickly. If it lasts longer than this, the command is refused.
     */
    private static final Duration OBSTACLE_TIMEOUT = Duration.ofSeconds(30);

    private final RecoveryServices services;
    private final RecoveryRunner runner;
    private final RecoveryScheduler scheduler;
    private final Mailbox mailbox;
    private final Supplier<Topology> currentTopology;
    private final Function<Member, Diagnosis> diagnose;

    private Instant commandsPendingUntil = Instant.MIN;

    RequestedRecoveries(
            SupervisionServices services,
            RecoveryScheduler scheduler,
            Mailbox mailbox,
            Supplier<Topology> currentTopology,
            Function<Member, Diagnosis> diagnose) {
        this.services = services.recovery();
        this.runner = services.runner();
        this.scheduler = scheduler;
        this.mailbox = mailbox;
        this.currentTopology = currentTopology;
        this.diagnose = diagnose;
    }

    /** Whether no command can still be waiting for an obstacle. */
    boolean isIdle() {
        return now().isAfter(commandsPendingUntil);
    }

    void recover(RecoverCommand command) {
        recover(command, now());
    }

    private void recover(RecoverCommand command, Instant requestedAt) {
        Topology topology = currentTopology.get();
        Optional<Member> failedMember = topology.member(command.failedServer());
        if (failedMember.isEmpty()) {
            command.refuseUnknownServer();
            return;
        }
        Diagnosis diagnosis = diagnose.apply(failedMember.get());
        if (!(clearTheWay(command, diagnosis, topology) instanceof Verdict.Objection obstacle)) {
            startOrRefuse(command, diagnosis, topology, requestedAt);
            return;
        }
        Instant now = now();
        if (now.isBefore(requestedAt.plus(OBSTACLE_TIMEOUT))) {
            commandsPendingUntil = now.plus(OBSTACLE_TIMEOUT);
            mailbox.schedule(command, RETRY_INTERVAL, () -> recover(command, requestedAt));
        } else {
            command.refuse(
                    "",
                    command.failedServer() + " is not recovered yet: " + obstacle.reason()
                            + ". Quorate gave up waiting after " + OBSTACLE_TIMEOUT.toSeconds() + " s; retry later");
        }
    }

    /** Cancels the work that yields to the recovery. An objection is temporary. */
    private Verdict clearTheWay(RecoverCommand command, Diagnosis diagnosis, Topology topology) {
        InstanceKey key = diagnosis.key();
        Optional<RecoveryKind> kind = diagnosis.code().recovery();
        if (kind.isPresent()
                && runner.cancelAndCheckIdle(key, topology.name(), kind.get()) instanceof Verdict.Objection obstacle) {
            return obstacle;
        }
        // Automatic attempts that are refused can follow each other closely, and only a named successor ends them.
        if (command.candidate().isPresent() && kind.isPresent() && runner.isBusy(key, kind)) {
            return Verdict.refused("a recovery of " + key + " is running");
        }
        return Verdict.allowed();
    }

    private void startOrRefuse(RecoverCommand command, Diagnosis diagnosis, Topology topology, Instant requestedAt) {
        InstanceKey key = diagnosis.key();
        Optional<RecoveryKind> kind = diagnosis.code().recovery();
        String uid = runner.newUid();
        Optional<InstanceKey> successor = services.log().state().recoveries().successorSince(key, requestedAt);
        if (successor.isPresent()) {
            command.refuse(uid, successor.get() + " has replaced " + key + " meanwhile");
        } else if (kind.isEmpty()) {
            command.refuse(uid, key + ": " + diagnosis.description());
        } else if (runner.isBusy(key, kind)) {
            command.refuse(uid, "a recovery of " + key + " is running");
        } else {
            RecoveryRequest request = RecoveryRequest.forced(
                    uid,
                    scheduler.summary(diagnosis, topology),
                    kind.get(),
                    scheduler.topologyFor(kind, key, topology),
                    command.candidate(),
                    command.skipsHooks());
            scheduler.start(request).thenAccept(command.outcome()::complete);
        }
    }

    /**
     * Resumes an interrupted recovery. Ignores the retry delay, because that recovery may have left I/O threads
     * stopped.
     */
    void resume(RecoveryRecord interruptedRecovery) {
        Topology topology = currentTopology.get();
        InstanceKey key = interruptedRecovery.failure().key();
        Optional<RecoveryKind> kind = Optional.of(interruptedRecovery.kind());
        if (!runner.isBusy(key, kind) && topology.member(key).isPresent()) {
            scheduler.start(RecoveryRequest.resuming(
                    runner.newUid(), interruptedRecovery, scheduler.topologyFor(kind, key, topology)));
        }
    }

    private Instant now() {
        return services.clock().instant();
    }
}
