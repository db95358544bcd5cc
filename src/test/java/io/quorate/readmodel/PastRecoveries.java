package io.quorate.readmodel;

import io.quorate.log.ReplicatedLog;
import io.quorate.model.BinlogCoordinates;
import io.quorate.model.FailureSummary;
import io.quorate.model.InstanceKey;
import io.quorate.model.RecoveryKind;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.Topologies;
import io.quorate.statemachine.RecoveryChange;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Writes recoveries into a log as if they had just happened. */
public record PastRecoveries(ReplicatedLog log) {

    private static final Instant NOW = Topologies.NOW;

    /** @param promoted the successor, or an empty string if the recovery failed */
    public String addCompleted(String failed, String promoted, String... lost) {
        return addCompleted(RecoveryKind.PRIMARY, failed, promoted, lost);
    }

    /** Returns the recovery's UID. */
    public String addCompleted(RecoveryKind kind, String failed, String promoted, String... lost) {
        return complete(addRunning(kind, failed), promoted, lost);
    }

    /** Registers a recovery in epoch 1 and leaves it running. */
    public String addRunning(RecoveryKind kind, String failed) {
        String uid = "u" + (log.state().recoveries().recoveries().size() + 1);
        log.propose(new RecoveryChange.RegisterRecovery(
                uid,
                kind,
                new FailureSummary(
                        Topologies.key(failed),
                        "DeadMaster",
                        "",
                        List.of(),
                        failed,
                        "",
                        "",
                        true,
                        false,
                        List.of(),
                        ""),
                "n1",
                1,
                0,
                true,
                NOW,
                Duration.ofHours(1)));
        return uid;
    }

    public String complete(String uid, String promoted, String... lost) {
        Optional<InstanceKey> successor = promoted.isEmpty() ? Optional.empty() : Optional.of(Topologies.key(promoted));
        log.propose(new RecoveryChange.ResolveRecovery(
                uid,
                new RecoveryRecord.Result(
                        successor.isPresent(),
                        successor,
                        "",
                        "",
                        BinlogCoordinates.NONE,
                        List.of(),
                        Stream.of(lost).map(Topologies::key).toList(),
                        List.of()),
                NOW));
        return uid;
    }
}
