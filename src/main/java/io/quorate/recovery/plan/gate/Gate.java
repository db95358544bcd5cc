package io.quorate.recovery.plan.gate;

import java.util.Locale;

/**
 * The conditions that can block a recovery, in the order in which they are checked. {@code docs/troubleshooting.md} has
 * a section for each.
 */
public enum Gate {
    KIND(
            "Does this diagnosis have a recovery?",
            "Some diagnoses are only reported, because no automatic recovery would be safe or useful: for"
                    + " example, when replicas still reach the server, or when this node reaches no server at all."),
    EVIDENCE(
            "Is the failure confirmed?",
            "A failed probe is not enough. Replicas must have lost their own connection to the server since"
                    + " the failure began. A replica that is stopped or still connected does not count."),
    IGNORED_HOST(
            "Is the host eligible for automatic recovery?",
            "A host that matches an ignore filter is never recovered automatically."),
    RUNNING_RECOVERY(
            "Is the cluster free of running recoveries?",
            "Concurrent recoveries would conflict. The next one starts automatically when the first has"
                    + " ended, if it is still needed."),
    KIND_SWITCH(
            "Is this recovery type enabled, and would it change a setting?",
            "Making a read-only primary writable and adjusting semi-sync replicas must be enabled"
                    + " explicitly, and run only if a setting would change."),
    GLOBAL_SWITCH(
            "Are automatic recoveries allowed at all?",
            "An operator can disable recoveries for all clusters. The setting applies to every node and"
                    + " survives restarts."),
    CLUSTER_FILTER(
            "Does a filter cover the cluster?",
            "Automatic recovery needs a matching filter entry or a cluster policy that enables it. An empty"
                    + " list matches nothing."),
    DOWNTIME(
            "Are the server and its cluster out of downtime?",
            "A downtime suppresses automatic recovery. A server that was lost in a recovery gets a long"
                    + " downtime; end it if it remains after the server is back in use."),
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
            "With quorum agreement, a majority of all voting nodes must fail to reach the server. A node that is"
                    + " down has no vote. Manual recoveries need no vote."),
    SUCCESSOR(
            "Is there an eligible successor?",
            "Each replica is checked against the promotion rules, the data center and region constraints,"
                    + " the lag limits, the ignored hosts and its replication filters. The message lists why each replica was"
                    + " excluded."),
    PRIVILEGES(
            "Does the topology account have the required privileges?",
            "Stopping and repointing replicas and making a server writable need privileges. Every probe of"
                    + " a replica reads the grants; privileges granted through a role are assumed to be sufficient."),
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
