package io.quorate.control.act.operations.executor;

import io.quorate.adapters.mysql.ReplicationStatus;
import io.quorate.control.act.operations.plan.Position;
import io.quorate.control.act.operations.pseudogtid.CorrelationCache;
import io.quorate.model.BinlogCoordinates;
import io.quorate.model.InstanceKey;
import io.quorate.model.ReplicationChannel;
import io.quorate.model.gtid.GtidSet;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/** The latest values that the steps of one plan have read from each server. Thread-safe. */
class StepResults {

    private final Map<InstanceKey, ReplicationStatus> statuses = new ConcurrentHashMap<>();
    private final Map<InstanceKey, BinlogCoordinates> startCoordinates = new ConcurrentHashMap<>();
    private final Map<InstanceKey, BinlogCoordinates> logEnds;
    private final CorrelationCache correlationCache;

    StepResults() {
        this(new ConcurrentHashMap<>(), new CorrelationCache());
    }

    private StepResults(Map<InstanceKey, BinlogCoordinates> logEnds, CorrelationCache correlationCache) {
        this.logEnds = logEnds;
        this.correlationCache = correlationCache;
    }

    /**
     * Returns the results that the executor's next plan starts with. Binary log end coordinates and Pseudo-GTID matches
     * stay valid and are kept; replication statuses are dropped.
     */
    StepResults forNextPlan() {
        return new StepResults(logEnds, correlationCache);
    }

    CorrelationCache correlationCache() {
        return correlationCache;
    }

    void recordStatus(InstanceKey key, ReplicationStatus status) {
        statuses.put(key, status);
    }

    void recordLogEnd(InstanceKey key, BinlogCoordinates end) {
        logEnds.put(key, end);
    }

    /** Records the coordinates at which the replica starts to read from its new source. */
    void recordStartCoordinates(InstanceKey replica, BinlogCoordinates coordinates) {
        startCoordinates.put(replica, coordinates);
    }

    /**
     * Returns the coordinates at which this plan pointed the replica at its new source. Empty if the plan has not
     * changed the replica's source, or changed it by GTID.
     */
    Optional<BinlogCoordinates> startCoordinatesOf(InstanceKey replica) {
        return Optional.ofNullable(startCoordinates.get(replica));
    }

    /** Returns the server's executed GTID set as last read by this plan. */
    Optional<GtidSet> executed(InstanceKey key) {
        return Optional.ofNullable(statuses.get(key)).flatMap(ReplicationStatus::executed);
    }

    Map<InstanceKey, ReplicationStatus> statuses() {
        return statuses;
    }

    BinlogCoordinates require(Position position) throws StepFailure {
        return resolve(position).orElseThrow(() -> new StepFailure("unknown coordinates: " + position.describe()));
    }

    /** The coordinates of the position; empty if they were not read or the server has none. */
    Optional<BinlogCoordinates> resolve(Position position) {
        Optional<BinlogCoordinates> resolvedCoordinates = Optional.empty();
        if (position instanceof Position.Fixed fixed) {
            resolvedCoordinates = Optional.of(fixed.coordinates());
        } else if (position instanceof Position.ExecutedBy executedBy) {
            resolvedCoordinates = Optional.ofNullable(statuses.get(executedBy.replica()))
                    .flatMap(status -> status.channel(executedBy.channel()))
                    .map(ReplicationChannel::executedCoordinates);
        } else if (position instanceof Position.EndOfLog end) {
            resolvedCoordinates = Optional.ofNullable(logEnds.get(end.server()));
        } else if (position instanceof Position.CorrelatedWith correlated) {
            resolvedCoordinates = correlationCache.matchedCoordinates(correlated.replica(), correlated.source());
        }
        return resolvedCoordinates.filter(c -> !c.isEmpty());
    }
}
