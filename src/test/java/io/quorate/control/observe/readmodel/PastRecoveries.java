package io.quorate.control.observe.readmodel;

import io.quorate.consensus.log.ReplicatedLog;
import io.quorate.consensus.statemachine.RecoveryChange;
import io.quorate.model.BinlogCoordinates;
import io.quorate.model.FailureSummary;
import io.quorate.model.InstanceKey;
import io.quorate.model.RecoveryKind;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.Topologies;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Writes recoveries into a log as if they had just happened. */
public record PastRecoveries(ReplicatedLog log) {

    private static final Instant NOW = Topologies.NOW;

    /** @param promotedServer the successor, or an empty string if the recovery failed */
    public String addCompleted(String failedServer, String promotedServer, String... lostReplicas) {
        return addCompleted(RecoveryKind.PRIMARY, failedServer, promotedServer, lostReplicas);
    }

    /** Returns the recovery's UID. */
    public String addCompleted(RecoveryKind kind, String failedServer, String promotedServer, String... lostReplicas) {
        return complete(addRunning(kind, failedServer), promotedServer, lostReplicas);
    }

    /** Registers a recovery in epoch 1 and leaves it running. */
    public String addRunning(RecoveryKind kind, String failedServer) {
        String uid = "u" + (log.state().recoveries().recoveries().size() + 1);
        log.propose(new RecoveryChange.RegisterRecovery(
                uid,
                kind,
                new FailureSummary(
                        Topologies.key(failedServer),
                        "DeadMaster",
                        "",
                        List.of(),
                        failedServer,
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

    public String complete(String uid, String promotedServer, String... lostReplicas) {
        Optional<InstanceKey> successor =
                promotedServer.isEmpty() ? Optional.empty() : Optional.of(Topologies.key(promotedServer));
        log.propose(new RecoveryChange.ResolveRecovery(
                uid,
                new RecoveryRecord.Result(
                        successor.isPresent(),
                        successor,
                        "",
                        "",
                        BinlogCoordinates.NONE,
                        List.of(),
                        Stream.of(lostReplicas).map(Topologies::key).toList(),
                        List.of()),
                NOW));
        return uid;
    }
}
