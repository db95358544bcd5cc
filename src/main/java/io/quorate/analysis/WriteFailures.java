package io.quorate.analysis;

import io.quorate.model.InstanceKey;
import io.quorate.model.WallTime;
import io.quorate.model.WriteCheckResult;
import java.time.Instant;

/**
 * Consecutive write probes that a reachable server did not commit.
 *
 * @param since the start of the first probe
 * @param latestProbeAt the start of the latest probe
 * @param isServerFault whether the latest probe failed because of the server itself, and not because a session holds a
 *     lock
 * @param reason why the latest probe failed
 */
record WriteFailures(Instant since, int attempts, Instant latestProbeAt, boolean isServerFault, String reason) {

    static WriteFailures first(WriteCheckResult writeCheck) {
        return new WriteFailures(
                writeCheck.startedAt(), 1, writeCheck.startedAt(), isServerFault(writeCheck), writeCheck.message());
    }

    Evidence evidence(InstanceKey server) {
        return new Evidence(
                server,
                latestProbeAt,
                "has committed none of the last " + attempts + " writes since " + WallTime.text(since) + ": " + reason);
    }

    WriteFailures plus(WriteCheckResult writeCheck) {
        return new WriteFailures(
                since, attempts + 1, writeCheck.startedAt(), isServerFault(writeCheck), writeCheck.message());
    }

    private static boolean isServerFault(WriteCheckResult writeCheck) {
        return writeCheck.result() == WriteCheckResult.Result.CANNOT_WRITE;
    }
}
