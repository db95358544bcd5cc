package io.quorate.analysis;

import io.quorate.model.InstanceKey;
import io.quorate.model.WallTime;
import io.quorate.model.WriteCheckResult;
import java.time.Instant;

/**
 * Consecutive write probes that a reachable server did not commit.
 *
 * @param since the start of the first probe
 * @param latest the start of the latest probe
 * @param isServerFault whether the latest probe failed because of the server itself, and not because a session holds a lock
 * @param reason why the latest probe failed
 */
record WriteFailures(Instant since, int attempts, Instant latest, boolean isServerFault, String reason) {

    static WriteFailures first(WriteCheckResult trial) {
        return new WriteFailures(trial.began(), 1, trial.began(), isServerFault(trial), trial.message());
    }

    Evidence evidence(InstanceKey server) {
        return new Evidence(
                server,
                latest,
                "has committed none of the last " + attempts + " writes since " + WallTime.text(since) + ": " + reason);
    }

    WriteFailures plus(WriteCheckResult next) {
        return new WriteFailures(since, attempts + 1, next.began(), isServerFault(next), next.message());
    }

    private static boolean isServerFault(WriteCheckResult trial) {
        return trial.result() == WriteCheckResult.Result.UNABLE;
    }
}
