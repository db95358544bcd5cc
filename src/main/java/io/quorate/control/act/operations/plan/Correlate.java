package io.quorate.control.act.operations.plan;

import io.quorate.control.act.operations.plan.pseudogtid.PseudoGtidSettings;
import io.quorate.model.BinlogCoordinates.Kind;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import java.time.Duration;
import java.util.List;

/**
 * Finds the binlog coordinates on a target server that correspond to a replica's executed position. Both logs are
 * compared event by event, from their last common Pseudo-GTID entry to the end of the replica's log. Later steps refer
 * to the result as {@link Position.CorrelatedWith}. If the target is a replica that is behind, the step waits for it.
 *
 * @param logKinds which of the replica's logs to compare, in order of preference
 * @param isPrecheck whether this is a preliminary comparison, made while the replica is still running. It compares the
 *     events that both logs already contain, which shortens the final comparison and reveals a mismatch before any
 *     server is changed.
 */
public record Correlate(
        InstanceKey key,
        String channel,
        InstanceKey target,
        List<Kind> logKinds,
        PseudoGtidSettings settings,
        Duration timeout,
        boolean isPrecheck)
        implements Step.PseudoGtidStep {

    public Correlate {
        logKinds = List.copyOf(logKinds);
    }

    public static Correlate of(
            Replica replica, Instance target, OperationPolicy policy, Duration timeout, boolean isPrecheck) {
        return new Correlate(
                replica.key(),
                replica.channel().name(),
                target.key(),
                logKinds(replica.instance(), target),
                policy.pseudoGtidSettings(),
                timeout,
                isPrecheck);
    }

    /**
     * Prefers the replica's binary log if it contains the replicated events in the target's format. The relay log is
     * the fallback.
     */
    private static List<Kind> logKinds(Instance replica, Instance target) {
        boolean canUseBinaryLog = replica.binaryLog().canBeIntermediateSource()
                && replica.binaryLog().formatRank() == target.binaryLog().formatRank()
                && replica.channels().size() == 1;
        return canUseBinaryLog ? List.of(Kind.BINARY_LOG, Kind.RELAY_LOG) : List.of(Kind.RELAY_LOG);
    }

    @Override
    public String describe() {
        return isPrecheck
                ? "compare its log with that of " + target + " from the last Pseudo-GTID entry"
                : "find its position in the binary log of " + target + " (at most " + timeout.toSeconds() + " s)";
    }

    @Override
    public boolean changesServer() {
        return false;
    }
}
