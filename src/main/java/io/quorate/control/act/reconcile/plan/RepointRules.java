package io.quorate.control.act.reconcile.plan;

import io.quorate.consensus.statemachine.Claims;
import io.quorate.consensus.statemachine.ReplicatedState;
import io.quorate.consensus.statemachine.ServerStatuses;
import io.quorate.model.InstanceKey;
import io.quorate.model.ServerStatus;
import java.time.Instant;
import java.util.Optional;

/** Retries repointing each replica in state {@link ServerStatus.State#REPOINT_PENDING}, even after a leader change. */
public final class RepointRules {

    private RepointRules() {}

    public static boolean isPending(ServerStatus status) {
        return status.state() == ServerStatus.State.REPOINT_PENDING;
    }

    static Optional<ServerRepair> nextRepair(ServerFacts facts) {
        return facts.status()
                .filter(RepointRules::isPending)
                .flatMap(status -> facts.state()
                        .recoveries()
                        .recovery(status.recoveryUid())
                        .map(recovery -> new ServerRepair.Repoint(status, recovery)))
                .filter(repair -> reasonNotToRepoint(
                                repair, facts.state(), facts.activity().isBeingMoved(facts.key()), facts.now())
                        .isEmpty())
                .map(repair -> repair);
    }

    /** The replica's new source; empty if the recovery chose none. */
    public static Optional<InstanceKey> target(ServerRepair.Repoint repair) {
        ServerStatus status = repair.status();
        // The old primary of a takeover stays in the cluster, and may have been promoted again.
        boolean isCompletedTakeover =
                repair.recovery().isPlanned() && repair.recovery().successor().isPresent();
        boolean hasNewPrimary = repair.recovery().kind().replacesPrimary()
                && (!status.primary().equals(status.failed()) || isCompletedTakeover);
        return hasNewPrimary ? Optional.of(status.primary()) : repair.recovery().successor();
    }

    /**
     * Why the replica must not be changed now. Checked again before each step.
     *
     * @param isBeingMoved whether a recovery is still running steps on the replica
     */
    public static Optional<String> reasonNotToRepoint(
            ServerRepair.Repoint repair, ReplicatedState state, boolean isBeingMoved, Instant now) {
        InstanceKey key = repair.status().key();
        Optional<InstanceKey> target = target(repair);
        ServerStatuses statuses = state.recoveries().serverStatuses();
        if (!statuses.of(key).equals(Optional.of(repair.status()))) {
            return Optional.of("its status has changed");
        }
        if (!state.fleet().known().contains(key) || ServerFacts.isInMaintenance(state, key, now)) {
            return Optional.of("it is in maintenance or no longer monitored");
        }
        if (target.filter(statuses::isFenced).isPresent()) {
            return Optional.of("its new source is fenced");
        }
        boolean isInvolvedInRecovery = repair.recovery().isRunning()
                || Claims.recoveryOn(state, key).isPresent()
                || target.flatMap(source -> Claims.recoveryOn(state, source)).isPresent();
        return isInvolvedInRecovery || isBeingMoved ? Optional.of("a recovery is running") : Optional.empty();
    }
}
