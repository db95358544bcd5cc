package io.quorate.control.act.recovery.plan.gate;

import java.util.Locale;

/**
 * The conditions that a recovery must meet, in the order in which they are checked.
 * {@code docs/reference/recovery/gates.md} has a section for each.
 */
public enum Gate {
    /** Whether a kind of recovery exists for the diagnosis. */
    KIND(
            "Does this diagnosis have a recovery?",
            "Some diagnoses are only reported, because no automatic recovery would be safe or useful."
                    + " For example, the replicas may still reach the server, or this node may be unable to reach"
                    + " any server."),
    EVIDENCE(
            "Is the failure confirmed?",
            "A failed probe is not enough. Replicas must have lost their own connection to the server since"
                    + " the failure began. A replica that is stopped or still connected does not count."),
    IGNORED_HOST(
            "Is the host eligible for automatic recovery?",
            "A host that matches an ignore filter is never recovered automatically."),
    RUNNING_RECOVERY(
            "Is the cluster free of running recoveries?",
            "Concurrent recoveries would conflict. When the running recovery ends, the next recovery"
                    + " starts automatically if it is still needed."),
    /** Whether this kind of recovery is enabled and would change a setting. */
    KIND_SWITCH(
            "Is this recovery type enabled, and would it change a setting?",
            "Two types of recovery must be enabled explicitly: making a read-only primary writable, and"
                    + " adjusting the semi-sync replicas. These recoveries run only if they would change a"
                    + " setting on a server."),
    GLOBAL_SWITCH(
            "Are automatic recoveries allowed at all?",
            "An operator can disable recoveries for all clusters. The setting applies to every node and"
                    + " survives restarts."),
    CLUSTER_FILTER(
            "Does a filter cover the cluster?",
            "Automatic recovery must be enabled for the cluster, either by a matching entry in the list"
                    + " of cluster filters or by the cluster's policy. An empty list of filters matches no"
                    + " cluster."),
    DOWNTIME(
            "Are the server and its cluster out of downtime?",
            "A downtime suppresses automatic recovery. If a recovery cannot reattach a server, it puts"
                    + " that server in a long downtime. When the server is back in use, end any downtime that"
                    + " remains."),
    MAINTENANCE("Is the server out of maintenance?", "A server in maintenance is neither diagnosed nor recovered."),
    REPLACED(
            "Is the server still the primary?",
            "A replaced primary is fenced: no recovery makes it writable or fails it over again."),
    EARLIER_RECOVERY(
            "Has the last recovery's block period ended?",
            "The block period keeps a recurring fault from causing one failover after another. Review the"
                    + " last recovery, then acknowledge it."),
    LEADER("Is there a Raft leader?", "Only the leader runs recoveries, and it needs a majority of the nodes."),
    AGREEMENT(
            "Do enough nodes see the failure?",
            "If FailureAgreement is \"quorum\", the nodes vote on the failure. A majority of all voting"
                    + " nodes must be unable to reach the server. A node that is down casts no vote. A recovery"
                    + " that an operator starts skips this check."),
    SUCCESSOR(
            "Is there an eligible successor?",
            "A replica can be excluded by its promotion rule, a data center or region constraint, a lag"
                    + " limit, the list of ignored hosts, or its replication filters. The message lists why each"
                    + " replica was excluded."),
    PRIVILEGES(
            "Does the topology account have the required privileges?",
            "Quorate needs privileges to stop and repoint replicas and to make a server writable. Every"
                    + " probe of a replica reads the account's grants, including those of its active roles."),
    HOOKS("Can the hooks run?", "A pre-failover hook that fails or cannot be started vetoes the failover.");

    private final String question;
    private final String explanation;

    Gate(String question, String explanation) {
        this.question = question;
        this.explanation = explanation;
    }

    /** The name in the API, the command line and the manual, such as {@code cluster_filter}. */
    public String apiName() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** A question for operators. The gate passes if the answer is yes. */
    public String question() {
        return question;
    }

    /** An explanation for operators. */
    public String explanation() {
        return explanation;
    }
}
