package io.quorate.control.act.recovery.plan.gate;

import io.quorate.base.text.ShellWord;
import io.quorate.model.FailureSummary;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.Observation;
import io.quorate.model.RecoveryKind;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.ServerStatus;
import io.quorate.model.Topology;
import io.quorate.model.intent.ClusterIntent;
import io.quorate.model.intent.ServerIntent;
import io.quorate.model.intent.WritesToRestore;
import java.util.Comparator;
import java.util.Optional;

/** Fails if the failed server is fenced or has been replaced. A recovery of such a server would create a second primary. */
record ReplacedServerCheck(
        FailureSummary failure, RecoveryKind kind, Topology topology, RecoveryGate.GateState gateState) {
    Check run() {
        Optional<ServerStatus> status =
                Optional.ofNullable(gateState.serverStatuses().get(failure.key()));
        if (status.filter(ServerStatus::isFenced).isPresent()) {
            return Check.fail(
                    Gate.REPLACED,
                    failure.key() + " is fenced; the primary is " + status.get().primary(),
                    "",
                    "quorate-client rejoin " + ShellWord.of(failure.key()) + ", or quorate-client release-fence "
                            + ShellWord.of(failure.key()));
        }
        Optional<ServerStatus> fencedRoot = topology.primary()
                .filter(root -> kind == RecoveryKind.INTERMEDIATE_SOURCE)
                .map(root -> gateState.serverStatuses().get(root.key()))
                .filter(root -> root.isFenced() && root.isLeftBehind());
        if (fencedRoot.isPresent()) {
            return Check.fail(
                    Gate.REPLACED,
                    "the replicas of " + failure.key() + " would move below the fenced "
                            + fencedRoot.get().key(),
                    "",
                    "relocate them below " + fencedRoot.get().primary());
        }
        if (status.filter(this::isDemotedButNotAttached).isPresent()) {
            return Check.fail(
                    Gate.REPLACED,
                    failure.key() + " was demoted; the primary is "
                            + status.get().primary(),
                    "",
                    "make it a replica: quorate-client rejoin " + ShellWord.of(failure.key()));
        }
        boolean isPrimaryAgain = status.filter(
                        serverStatus -> serverStatus.primary().equals(serverStatus.key()))
                .isPresent();
        Optional<RecoveryRecord> lastFailover = gateState.recoveries().stream()
                .filter(r -> kind == RecoveryKind.WRITABILITY && !isPrimaryAgain)
                .filter(r -> r.kind().replacesPrimary() && r.successor().isPresent())
                .filter(r -> r.failure().key().equals(failure.key()) || wasFailedServerPromotedBy(r))
                .max(Comparator.comparingLong(RecoveryRecord::id))
                .filter(r -> !wasFailedServerPromotedBy(r));
        return lastFailover
                .map(r -> Check.fail(
                        Gate.REPLACED,
                        failure.key() + " was replaced by " + r.successor().orElseThrow() + " in "
                                + RecoveryGate.describe(r),
                        "",
                        "make it a replica: quorate-client rejoin " + ShellWord.of(failure.key())))
                .or(this::checkRealCoPrimary)
                .or(this::checkNoUnfinishedTakeover)
                .or(this::checkNotMeantAsReplica)
                .or(this::checkIntendedPrimary)
                .orElseGet(() -> Check.pass(Gate.REPLACED, "it has not been replaced", ""));
    }

    /** Until a takeover's target has lost its source, the old primary looks like a co-primary. The target needs no promotion. */
    private Optional<Check> checkRealCoPrimary() {
        return topology.replicasOf(failure.key()).stream()
                .filter(target -> kind == RecoveryKind.CO_PRIMARY
                        && gateState
                                .intentOf()
                                .apply(target.key())
                                .flatMap(intent -> intent.server(target.key()))
                                .filter(ServerIntent::mayKeepReplacedSource)
                                .isPresent())
                .findFirst()
                .map(target -> Check.fail(
                        Gate.REPLACED,
                        failure.key() + " was demoted; the primary is " + target.key(),
                        "",
                        "wait until Quorate has reset the replication of " + target.key()));
    }

    /** The target of an unfinished takeover has no fence, and can take writes while it is still a replica. */
    private Optional<Check> checkNoUnfinishedTakeover() {
        if (kind != RecoveryKind.WRITABILITY) {
            return Optional.empty();
        }
        long firstUndecidedId = failedMember()
                .flatMap(primary -> primary.record().get(WritesToRestore.class))
                .map(WritesToRestore::recoveryId)
                .orElse(Long.MAX_VALUE);
        return gateState.recoveries().stream()
                .filter(r -> r.isPlanned()
                        && r.successor().isEmpty()
                        && r.failure().key().equals(failure.key()))
                .flatMap(r -> r
                        .intent()
                        .flatMap(RecoveryRecord.RecoveryIntent::successor)
                        .filter(target -> r.id() >= firstUndecidedId || isWritable(target))
                        .map(target -> Check.fail(
                                Gate.REPLACED,
                                "takeover " + r.id() + " did not complete, and its target " + target
                                        + " may be writable",
                                "",
                                "make sure that " + target
                                        + " is read-only or stopped, then run: quorate-client set-writeable "
                                        + ShellWord.of(failure.key())))
                        .stream())
                .findFirst();
    }

    /** A candidate that has failed after its reset looks like the primary of its own replicas. The real primary has no fence. */
    private Optional<Check> checkNotMeantAsReplica() {
        InstanceKey key = failure.key();
        return gateState
                .intentOf()
                .apply(key)
                .filter(intent -> kind == RecoveryKind.PRIMARY && intent.wantsAsReplica(key))
                .map(intent -> Check.fail(
                        Gate.REPLACED,
                        key + " was not promoted; the primary is " + intent.primary(),
                        "",
                        "bring it back, or relocate its replicas below " + intent.primary()
                                + ". If both servers are lost, make sure that they stay down, then run: quorate-client recover "
                                + ShellWord.of(key)));
    }

    /** A read-only server without a source may be a reset candidate, or a new primary that has lost transactions. */
    private Optional<Check> checkIntendedPrimary() {
        InstanceKey key = failure.key();
        ClusterIntent intent = kind == RecoveryKind.WRITABILITY
                ? gateState.intentOf().apply(key).orElse(null)
                : null;
        if (intent == null) {
            return Optional.empty();
        }
        String command = "quorate-client set-writeable " + ShellWord.of(key);
        if (intent.wantsAsReplica(key)) {
            return Optional.of(Check.fail(
                    Gate.REPLACED,
                    key + " was not promoted; the primary is " + intent.primary(),
                    "",
                    "wait until Quorate has attached it, or promote it yourself: " + command));
        }
        return intent.required()
                .flatMap(required -> failedMember().flatMap(Member::instance).flatMap(required::missingOn))
                .map(missing -> Check.fail(
                        Gate.REPLACED,
                        key + " has lost transactions that the cluster had: " + missing.toLine(),
                        "",
                        "replace it with force-master-failover, or accept the loss: " + command));
    }

    private boolean isWritable(InstanceKey server) {
        return topology.instance(server)
                .filter(instance -> !instance.isReadOnly())
                .isPresent();
    }

    /**
     * Whether a takeover demoted the failed server but could not attach it to the new primary. Such a server looks like
     * the primary of the replicas that stayed below it. Returns false if a probe has found the server writable since
     * the takeover, because an operator has then put it back into service.
     */
    private boolean isDemotedButNotAttached(ServerStatus status) {
        boolean wasWritableSince = failedMember()
                .map(Member::observation)
                .filter(observation ->
                        observation.lastSeen().filter(status.since()::isBefore).isPresent())
                .flatMap(Observation::instance)
                .filter(server -> !server.isReadOnly())
                .isPresent();
        return kind == RecoveryKind.PRIMARY
                && status.state() == ServerStatus.State.LOST
                && status.role() == ServerStatus.Role.PRIMARY
                && status.isLeftBehind()
                && !isSuccessorReplicaAgain(status)
                && !wasWritableSince;
    }

    /** A probe from during the takeover also shows the successor below the failed server. */
    private boolean isSuccessorReplicaAgain(ServerStatus status) {
        return topology.member(status.primary())
                .filter(successor -> successor
                        .observation()
                        .lastSeen()
                        .filter(status.since()::isBefore)
                        .isPresent())
                .flatMap(Member::instance)
                .filter(Instance::isReadOnly)
                .isPresent();
    }

    private boolean wasFailedServerPromotedBy(RecoveryRecord recovery) {
        return recovery.successor().map(failure.key()::equals).orElse(false);
    }

    private Optional<Member> failedMember() {
        return topology.member(failure.key());
    }
}
