package io.quorate.control.act.operations.plan;

import io.quorate.model.InstanceKey;
import io.quorate.model.ProbeFailure;
import java.util.List;
import java.util.stream.Stream;

/** Identifies the failed precondition of a refused request. More specific than {@link RefusalCode}; internal only. */
public enum Cause {
    UNKNOWN_SERVER,
    /** The server to forget (stop monitoring) is not monitored. */
    NOTHING_TO_FORGET,
    INVALID_KEY,
    TIMED_OUT,
    UNKNOWN_HOST,
    CONNECTION_REFUSED,
    LAST_PROBE_FAILED,
    IN_MAINTENANCE,
    TARGET_IN_MAINTENANCE,
    NOT_A_REPLICA,
    SOURCE_NOT_A_REPLICA,
    NOT_REPLICATING,
    REPLICATION_RUNNING,
    LAG_UNKNOWN,
    LAG_TOO_HIGH,
    GROUP_SECONDARY,
    SAME_GROUP,
    SAME_SERVER,
    TARGET_IS_DESCENDANT,
    NOT_SIBLINGS,
    NO_BINARY_LOG,
    NO_REPLICA_UPDATES,
    OLDER_VERSION,
    BINLOG_FORMAT,
    FILTERED_SOURCE,
    SAME_SERVER_ID,
    SAME_SERVER_UUID,
    DELAYED_SOURCE,
    GTID_INCOMPATIBLE,
    PURGED_GTIDS,
    NO_EQUIVALENT_COORDINATES,
    NO_MOVE_METHOD,
    BINLOG_SERVER_BEHIND,
    NO_MOVABLE_REPLICA,
    NO_REPLICAS,
    NO_CANDIDATE,
    ALREADY_CO_PRIMARY,
    NOT_READ_ONLY,
    WRITABLE_CO_PRIMARY,
    NOT_A_PRIMARY,
    SOURCE_IS_CO_PRIMARY,
    SOURCE_REACHABLE,
    SOURCE_IS_REPLICA,
    SIBLING_AHEAD,
    ALREADY_DETACHED,
    NOT_DETACHED,
    GTID_ALREADY_ON,
    GTID_ALREADY_OFF,
    CANNOT_ENABLE_GTID,
    CANNOT_DISABLE_GTID,
    NO_ERRANT_GTIDS,
    NO_MYSQL_GTID,
    ERRANT_GTIDS_PURGED,
    HAS_REPLICAS,
    NO_WRITABLE_PRIMARY,
    NO_PSEUDO_GTID_PATTERN,
    NO_PSEUDO_GTID_ENTRY,
    /** The target of a move by Pseudo-GTID is a binlog server. */
    MATCH_WITH_BINLOG_SERVER,
    BINARY_LOGS_NEEDED,
    /** The file up to which binary logs should be flushed is older than the current binary log. */
    EARLIER_BINARY_LOG,
    NEGATIVE_DELAY,
    SQL_THREAD_RUNNING,
    NO_SQL_ERROR,
    NO_SINGLE_PRIMARY,
    PRIMARY_WITHOUT_REPLICAS,
    NO_TAKEOVER_CANDIDATE,
    TARGET_NOT_DIRECT_REPLICA,
    FORCED_TARGET_NOT_DIRECT_REPLICA,
    TARGET_BANNED,
    TARGET_LAGS,
    SIBLING_NOT_MOVABLE,
    RECOVERY_NOT_ATTEMPTED,
    UNKNOWN_CLUSTER,
    NO_CLUSTER_DOMAIN,
    AMBIGUOUS_DOMAIN_PRIMARY,
    INVALID_PROMOTION_RULE,
    UNSUPPORTED_PROMOTION_RULE,
    EMPTY_TAG,
    NEGATED_TAG;

    /**
     * A cause with its arguments.
     *
     * @param values the servers or request arguments involved; the first value is the offending server or argument
     */
    public record Detail(Cause cause, List<String> values) {}

    public Detail of(Comparable<?>... values) {
        return new Detail(this, Stream.of(values).map(String::valueOf).toList());
    }

    /**
     * Returns the cause for a probe that failed at the network level. The list is empty if the server responded,
     * because the server's own error then identifies the failure.
     */
    public static List<Detail> ofNetworkFailure(InstanceKey key, ProbeFailure.Kind failure) {
        return switch (failure) {
            case TIMEOUT -> List.of(TIMED_OUT.of(key));
            case UNKNOWN_HOST -> List.of(UNKNOWN_HOST.of(key));
            case REFUSED -> List.of(CONNECTION_REFUSED.of(key));
            case ACCESS_DENIED, TOO_MANY_CONNECTIONS, TLS, SERVER_ERROR -> List.of();
        };
    }
}
