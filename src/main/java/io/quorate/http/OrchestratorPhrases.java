package io.quorate.http;

import io.quorate.control.act.operations.plan.Cause;
import io.quorate.control.act.operations.plan.PlanningResult.Refusal;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The phrases that identify orchestrator's errors. API v1 has no error codes, so clients match on these phrases. They
 * must therefore stay exactly as they are, including their misspellings.
 */
public final class OrchestratorPhrases {

    private OrchestratorPhrases() {}

    public static String message(Refusal refusal) {
        return message(refusal.causes(), "", refusal.message());
    }

    /**
     * Puts orchestrator's phrases before the explanation, except those that the explanation already contains.
     *
     * @param operation the operation's name in the audit log; empty if the request is not a topology operation
     */
    public static String message(List<Cause.Detail> causes, String operation, String explanation) {
        Stream<String> phrases = causes.stream()
                .map(detail -> template(detail.cause(), operation)
                        .formatted(detail.values().toArray()))
                .distinct()
                .filter(phrase -> !explanation.contains(phrase));
        return Stream.concat(phrases, Stream.of(explanation)).collect(Collectors.joining("; "));
    }

    private static String template(Cause cause, String operation) {
        return switch (cause) {
            case UNKNOWN_SERVER -> operation.startsWith("relocate") ? "Error reading %s" : "Cannot read instance: %s";
            case NOTHING_TO_FORGET -> "ForgetInstance(): instance %s not found";
            case INVALID_KEY -> "will not act on invalid instance key: %s";
            case TIMED_OUT -> "dial tcp %s: i/o timeout";
            case UNKNOWN_HOST -> "dial tcp %s: no such host";
            case CONNECTION_REFUSED -> "dial tcp %s: connect: connection refused";
            case LAST_PROBE_FAILED -> "%s: last check invalid";
            case IN_MAINTENANCE -> "Cannot begin maintenance on %s";
            case TARGET_IN_MAINTENANCE -> "Cannot match below %s; it is in maintenance";
            case NOT_A_REPLICA -> "instance is not a replica: %s";
            case SOURCE_NOT_A_REPLICA -> "master is not a replica itself: %s";
            case NOT_REPLICATING -> "%s: instance is not replicating";
            case REPLICATION_RUNNING -> "Cannot change master on: %s because replication is running";
            case LAG_UNKNOWN -> "%s: cannot determine replication lag";
            case LAG_TOO_HIGH -> "%s: lags too much";
            case GROUP_SECONDARY -> "%s is a secondary replication group member";
            case SAME_GROUP -> "another member of its group is disallowed";
            case SAME_SERVER ->
                switch (operation) {
                    case "match-below" -> "attempt to match an instance below itself %s";
                    case "move-equivalent" -> "attempt to move an instance below itself %s";
                    default -> "instance cannot replicate from itself: %s";
                };
            case TARGET_IS_DESCENDANT -> "%s is a descendant of %s";
            case NOT_SIBLINGS -> "instances are not siblings: %s, %s";
            case NO_BINARY_LOG -> "instance does not have binary logs enabled: %s";
            case NO_REPLICA_UPDATES -> "instance does not have log_slave_updates enabled: %s";
            case OLDER_VERSION -> "instance %s has version %s, which is lower than %s on %s";
            case BINLOG_FORMAT -> "Cannot replicate from %s binlog format on %s";
            case FILTERED_SOURCE -> "%s has replication filters";
            case SAME_SERVER_ID -> "Identical server id: %s, %s";
            case SAME_SERVER_UUID -> "Identical server UUID: %s, %s";
            case DELAYED_SOURCE -> "%s has higher SQL_Delay";
            case GTID_INCOMPATIBLE -> "Instances %s, %s not GTID compatible or not using GTID";
            case PURGED_GTIDS -> "Instance %s has purged GTID entries not found on %s";
            case NO_EQUIVALENT_COORDINATES -> "No equivalent coordinates found for %s";
            case NO_MOVE_METHOD -> "Relocating %s below %s turns to be too complex";
            case BINLOG_SERVER_BEHIND -> "binlog server %s is not sufficiently up to date";
            case NO_MOVABLE_REPLICA -> "Error on all %s operations";
            case NO_REPLICAS -> "No replicas found for %s";
            case NO_CANDIDATE -> "no candidate replica found";
            case ALREADY_CO_PRIMARY -> "instance %s is already co master of %s";
            case NOT_READ_ONLY -> "instance %s is not read-only";
            case WRITABLE_CO_PRIMARY -> "master %s is already co-master with %s";
            case NOT_A_PRIMARY -> "%s is not a real master";
            case SOURCE_IS_CO_PRIMARY -> "%s is co-master. Cannot take it";
            case SOURCE_REACHABLE -> "master %s seems to be accessible";
            case SOURCE_IS_REPLICA -> "master %s seems to be replicating";
            case SIBLING_AHEAD -> "instance %s has more advanced sibling: %s";
            case ALREADY_DETACHED -> "instance already detached: %s";
            case NOT_DETACHED -> "instance does not seem to be detached: %s";
            case GTID_ALREADY_ON -> "%s already uses GTID";
            case GTID_ALREADY_OFF -> "%s is not using GTID";
            case CANNOT_ENABLE_GTID -> "Cannot enable GTID on %s";
            case CANNOT_DISABLE_GTID -> "Cannot disable GTID on %s";
            case NO_ERRANT_GTIDS ->
                operation.startsWith("gtid-errant-")
                        ? operation + " will not operate on %s because no errant GTID is found"
                        : "locate-errant-gtid: no errant-gtid on %s";
            case NO_MYSQL_GTID ->
                operation.equals("gtid-errant-reset-master")
                        ? "gtid-errant-reset-master requested for %s but it is not using oracle-gtid"
                        : "does not support oracle-gtid";
            case ERRANT_GTIDS_PURGED -> "is already purged on %s";
            case HAS_REPLICAS -> "gtid-errant-reset-master will not operate on %s because it has %s replicas";
            case NO_WRITABLE_PRIMARY -> "gtid-errant-inject-empty found no writabel master";
            case NO_PSEUDO_GTID_PATTERN -> "PseudoGTIDPattern not configured";
            case NO_PSEUDO_GTID_ENTRY -> "Cannot find pseudo GTID entry";
            case MATCH_WITH_BINLOG_SERVER -> "Cannot use PseudoGTID with Binlog Server %s";
            case BINARY_LOGS_NEEDED -> "Unsafe to purge binary logs on %s";
            case EARLIER_BINARY_LOG -> "target log file %s is smaller than current log file";
            case NEGATIVE_DELAY -> "invalid seconds: %s";
            case SQL_THREAD_RUNNING -> "Replication SQL thread is running on %s";
            case NO_SQL_ERROR -> "No SQL error on %s";
            case NO_SINGLE_PRIMARY -> "Cannot deduce cluster master for %s";
            case PRIMARY_WITHOUT_REPLICAS -> "Master %s doesn't seem to have replicas";
            case NO_TAKEOVER_CANDIDATE -> "failed to auto-detect candidate replica for master %s";
            case TARGET_NOT_DIRECT_REPLICA -> "%s must be directly replicating from the master";
            case FORCED_TARGET_NOT_DIRECT_REPLICA -> "You may only promote a direct child of the master %s";
            case TARGET_BANNED -> "designated instance %s cannot be promoted due to promotion rule";
            case TARGET_LAGS -> "Desginated instance %s seems to be lagging too much";
            case SIBLING_NOT_MOVABLE -> "Desginated instance %s cannot take over all of its siblings";
            case RECOVERY_NOT_ATTEMPTED -> "recovery not attempted";
            case UNKNOWN_CLUSTER -> "Unable to determine cluster name. clusterHint=%s";
            case NO_CLUSTER_DOMAIN -> "Cannot find domain name for cluster %s";
            case AMBIGUOUS_DOMAIN_PRIMARY -> "Found %s potential master for cluster %s";
            case INVALID_PROMOTION_RULE -> "Invalid CandidatePromotionRule: %s";
            case UNSUPPORTED_PROMOTION_RULE -> "CandidatePromotionRule: %s not supported yet";
            case EMPTY_TAG -> "NewTag: empty tag name";
            case NEGATED_TAG -> "Untag: does not support negation";
        };
    }
}
