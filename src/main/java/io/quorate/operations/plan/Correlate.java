package io.quorate.operations.plan;

import io.quorate.model.BinlogCoordinates.Kind;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.operations.plan.pseudogtid.PseudoGtid;
import java.time.Duration;
import java.util.List;

/**
 * Finds a replica's place in the binary log of a server that it never replicated from: from the last marker that both
 * logs hold, both are read side by side until the replica's end. The place is what {@link Position.CorrelatedWith} stands
 * for afterwards. Where the other server replicates too and is behind, it is waited for.
 *
 * @param logs which of the replica's own logs to go by, the preferred ones first
 * @param rule what a marker is, and what is not compared
 * @param isRehearsal the replica runs still: the logs are compared as far as both go, so that the place is found soon once
 *     it stands still, or a difference before anything was changed
 */
public record Correlate(
        InstanceKey key,
        String channel,
        InstanceKey with,
        List<Kind> logs,
        PseudoGtid rule,
        Duration limit,
        boolean isRehearsal)
        implements Step.OfMatching {

    public Correlate {
        logs = List.copyOf(logs);
    }

    /** Of a replica and a server that could be its source, by the operator's rules. */
    public static Correlate of(
            Replica replica, Instance with, OperationPolicy policy, Duration limit, boolean isRehearsal) {
        return new Correlate(
                replica.key(),
                replica.channel().name(),
                with.key(),
                logs(replica.instance(), with),
                policy.pseudoGtid(),
                limit,
                isRehearsal);
    }

    /** Its own binary log, if it holds what it replicates, in the form the other one has it; else what it received. */
    private static List<Kind> logs(Instance own, Instance other) {
        boolean isAlike = own.binaryLog().canFeedReplicas()
                && own.binaryLog().formatRank() == other.binaryLog().formatRank()
                && own.channels().size() == 1;
        return isAlike ? List.of(Kind.BINARY_LOG, Kind.RELAY_LOG) : List.of(Kind.RELAY_LOG);
    }

    @Override
    public String describe() {
        return isRehearsal
                ? "compare its log with that of " + with + " from the last Pseudo-GTID entry"
                : "find its position in the binary log of " + with + " (at most " + limit.toSeconds() + " s)";
    }

    @Override
    public boolean changes() {
        return false;
    }

    @Override
    public <T> T match(Step.Cases<T> cases) {
        return cases.correlate(this);
    }
}
