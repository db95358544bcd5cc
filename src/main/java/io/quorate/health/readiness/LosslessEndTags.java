package io.quorate.health.readiness;

import io.quorate.consensus.log.ReplicatedLog;
import io.quorate.consensus.statemachine.MetadataChange;
import io.quorate.control.observe.readmodel.FleetView;
import io.quorate.control.observe.readmodel.ReadModel;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.ServerStatus;
import io.quorate.model.health.LosslessEnd;
import io.quorate.model.health.ReleasedCommits;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Keeps the {@link LosslessEnd} of a fenced primary true. A restart of that server erases the evidence against it.
 *
 * @param probeNow a probe makes the reconciler look at the server, whose rewind may be waiting for the tag
 */
public record LosslessEndTags(ReleasedCommits releases, Consumer<Set<InstanceKey>> probeNow) {

    /** The time in which another node must have recorded its own fence, as after the isolation of its data center. */
    private static final Duration RECORDING_TIME = Duration.ofSeconds(10);

    /** For every node. */
    void recordReleases(ReadModel readModel, ReplicatedLog log) {
        for (InstanceKey server : releases.servers()) {
            readModel
                    .view()
                    .member(server)
                    .flatMap(LosslessEnd::of)
                    .flatMap(end -> withReleases(server, end))
                    .ifPresent(end -> log.propose(new MetadataChange.PutTag(server, LosslessEnd.TAG, end.toTag()))
                            .thenRun(() -> probeNow.accept(Set.of(server))));
        }
    }

    /** Empty if there is none to add. */
    private Optional<LosslessEnd> withReleases(InstanceKey server, LosslessEnd end) {
        LosslessEnd updated = end;
        for (ReleasedCommits.Release release : releases.of(server)) {
            if (release.at().isAfter(end.probedAt())) {
                updated = updated.withRelease(release.committedBefore(), release.after());
            }
        }
        return updated.equals(end) ? Optional.empty() : Optional.of(updated);
    }

    /** For the leader. */
    List<MetadataChange> changes(FleetView fleet) {
        return fleet.state().recoveries().serverStatuses().all().stream()
                .filter(status -> status.state() == ServerStatus.State.FENCED)
                .flatMap(status -> fleet.member(status.key()).flatMap(member -> change(member, status)).stream())
                .toList();
    }

    /** The fence itself suspends semi-sync for a moment, so only a later probe refutes the tag. */
    private Optional<MetadataChange> change(Member server, ServerStatus status) {
        LosslessEnd stored = LosslessEnd.of(server).orElse(null);
        if (stored == null) {
            return Optional.empty();
        }
        LosslessEnd end = withReleases(server.key(), stored).orElse(stored);
        Instant probedAt = server.observation().lastSeen().orElse(Instant.MIN);
        boolean isUnexplained = end.hasUnexplainedCommits(server.observation());
        if ((probedAt.isAfter(status.since()) && end.isRefutedBy(server.observation()))
                || (probedAt.isAfter(status.since().plus(RECORDING_TIME)) && isUnexplained)) {
            return Optional.of(new MetadataChange.DeleteTag(server.key(), LosslessEnd.TAG));
        }
        return isUnexplained && !end.needsRelease()
                ? Optional.of(new MetadataChange.PutTag(
                        server.key(), LosslessEnd.TAG, end.needingRelease().toTag()))
                : Optional.empty();
    }
}
