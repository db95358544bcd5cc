package io.quorate.health.readiness;

import io.quorate.consensus.log.ReplicatedLog;
import io.quorate.consensus.statemachine.LosslessEndChange;
import io.quorate.consensus.statemachine.RecoveryHistory;
import io.quorate.control.observe.readmodel.FleetView;
import io.quorate.model.InstanceKey;
import io.quorate.model.LosslessEnd;
import io.quorate.model.LosslessEnd.Survival;
import io.quorate.model.Member;
import io.quorate.model.Observation;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.ServerStatus;
import io.quorate.model.health.ReleasedCommits;
import java.time.Instant;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Adds what this node's fences and probes have found to the {@link LosslessEnd} of each failed primary. Runs on every node, because
 * a restart of that server erases the evidence.
 *
 * @param probeNow a probe makes the reconciler look at the server, whose rewind may be waiting for the evidence
 */
public record LosslessEndRecorder(ReleasedCommits releases, Consumer<Set<InstanceKey>> probeNow) {

    void record(FleetView fleet, ReplicatedLog log) {
        fleet.state()
                .metadata()
                .losslessEnds()
                .forEach((server, end) -> nextChange(server, end, fleet)
                        .ifPresent(change -> log.propose(change).thenRun(() -> probeNow.accept(Set.of(server)))));
    }

    private Optional<LosslessEndChange> nextChange(InstanceKey server, LosslessEnd end, FleetView fleet) {
        if (isObsolete(server, end, fleet.state().recoveries())) {
            return Optional.of(new LosslessEndChange.DropLosslessEnd(server, end.recoveryUid()));
        }
        Observation probe = fleet.member(server).map(Member::observation).orElseGet(() -> Observation.unprobed(server));
        for (ReleasedCommits.Release release : releases.of(server)) {
            if (end.successorsGtids().isEmpty()
                    || !release.at().isAfter(end.failure().probedAt())) {
                continue;
            }
            if (!end.withRelease(release.committedBefore(), release.after()).equals(end)) {
                return Optional.of(new LosslessEndChange.RecordRelease(
                        server, end.recoveryUid(), release.committedBefore(), release.after()));
            }
            // A fence of a restarted server finds the commits of the crashed process completed.
            if (!end.isAccountedFor(release.committedBefore()) && end.wasRunningAfter(release.at(), probe)) {
                return survival(server, end, Survival.COMMITTED);
            }
        }
        Optional<Instant> diedAt = end.failure().diedAt();
        return diedAt.isPresent() && end.wasRunningAfter(diedAt.get(), probe)
                ? survival(server, end, Survival.RUNNING)
                : Optional.empty();
    }

    private static Optional<LosslessEndChange> survival(InstanceKey server, LosslessEnd end, Survival seen) {
        return end.withSurvival(seen).equals(end)
                ? Optional.empty()
                : Optional.of(new LosslessEndChange.RecordSurvival(server, end.recoveryUid(), seen));
    }

    private static boolean isObsolete(InstanceKey server, LosslessEnd end, RecoveryHistory history) {
        return history.recovery(end.recoveryUid())
                        .filter(RecoveryRecord::isRunning)
                        .isEmpty()
                && history.serverStatuses()
                        .of(server)
                        .filter(ServerStatus::isUnresolved)
                        .isEmpty();
    }
}
