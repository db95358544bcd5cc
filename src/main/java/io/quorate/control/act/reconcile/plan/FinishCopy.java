package io.quorate.control.act.reconcile.plan;

import io.quorate.control.act.operations.plan.Operation;
import io.quorate.control.act.operations.plan.provision.ResumedCopy.AttachAfterCopy;
import io.quorate.control.act.operations.plan.provision.ResumedCopy.RepeatCopy;
import io.quorate.control.act.recovery.plan.RecoveryPolicy.RejoinMode;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.ServerStatus;
import io.quorate.model.Topology;
import io.quorate.model.copy.CopyOptions;
import io.quorate.model.copy.PendingCopy;
import java.time.Duration;
import java.util.Optional;

/** Finishes an {@code add-replica}, a {@code rebuild} or a rewind that a change of leader or a recovery has interrupted. */
final class FinishCopy {

    private static final Duration RETRY_DELAY = Duration.ofSeconds(5);

    private FinishCopy() {}

    /** The operation that began the copy holds the server's lock for as long as that operation runs. */
    static Optional<ServerRepair> nextRepair(ServerFacts facts, PendingCopy copy) {
        if (facts.isInMaintenance() || facts.latestValidObservation().isEmpty()) {
            return Optional.empty();
        }
        InstanceKey key = facts.key();
        return source(facts, copy.request())
                .flatMap(source -> nextOperation(facts, copy, source))
                .map(operation -> new ServerRepair.RunOperation(
                        operation,
                        "interrupted copy",
                        RETRY_DELAY,
                        new ServerRepair.LogMessages(
                                copy.subject(key) + " is finished, and the server replicates",
                                /* logsSuccessAsWarning= */ false,
                                copy.subject(key) + " is not finished",
                                copy.subject(key) + " could not be finished"),
                        Optional.empty()));
    }

    private static Optional<Operation> nextOperation(ServerFacts facts, PendingCopy copy, InstanceKey source) {
        return switch (copy.phase()) {
            case CLONING, RESTARTING, ATTACHING -> Optional.of(new AttachAfterCopy(facts.key(), source, copy));
            case HOOKS, RETRYING, REWINDING, RESETTING ->
                mayEraseAgain(facts, copy, source)
                        ? Optional.of(new RepeatCopy(facts.key(), source, copy))
                        : Optional.empty();
            case FAILED, DONE -> Optional.empty();
        };
    }

    private static boolean mayEraseAgain(ServerFacts facts, PendingCopy copy, InstanceKey source) {
        CopyOptions options = copy.request().options();
        return !facts.areRecoveriesDisabled()
                && (!options.isAutomatic()
                        || facts.clusters()
                                .topologyOf(source)
                                .map(cluster ->
                                        facts.policy(cluster).lostServers().rejoinMode())
                                .filter(mode -> copy.isRewind()
                                        ? mode == RejoinMode.REWIND
                                        : (mode == RejoinMode.REWIND && options.replacesRewind())
                                                || (mode == RejoinMode.REBUILD && !options.isExportOptional()))
                                .isPresent());
    }

    /** The intended source, or the primary that has replaced it. Empty while that server cannot serve a replica. */
    private static Optional<InstanceKey> source(ServerFacts facts, PendingCopy.Request request) {
        InstanceKey inCluster = facts.statuses()
                .of(request.below())
                .filter(ServerStatus::isLeftBehind)
                .map(ServerStatus::primary)
                .orElse(request.below());
        Optional<InstanceKey> source = request.followsPrimary()
                ? facts.clusters()
                        .topologyOf(inCluster)
                        .flatMap(Topology::primary)
                        .map(Member::key)
                : Optional.of(inCluster);
        return source.filter(key -> !key.equals(facts.key()))
                .flatMap(facts::reachableInstance)
                .filter(server -> !server.isReadOnly() || server.isReplicating())
                .map(Instance::key);
    }
}
