package io.quorate.recovery.plan.gate;

import java.util.Locale;

/**
 * One thing that can keep a recovery from beginning, in the order in which they are asked. {@code docs/troubleshooting.md}
 * has a section for each.
 */
public enum Gate {
    KIND(
            "Is this a failure that is repaired?",
            "Some diagnoses are only announced, since no automatic repair would be safe or of use: above all when the"
                    + " server answers somebody, or when nothing at all answers this node."),
    EVIDENCE(
            "Is it certain?",
            "One missed answer is no death. A recovery waits for witnesses: replicas that lost the server themselves, after"
                    + " the failure began. A replica that somebody stopped, or one that is still connected, is none."),
    IGNORED_HOST(
            "May automation touch this host?",
            "A host that one of these expressions finds is left alone, whatever happens to it."),
    RUNNING_RECOVERY(
            "Is no other recovery at work in the cluster?",
            "Two at a time would undo each other's work. The next one begins by itself when the first has ended, if it is"
                    + " still needed."),
    KIND_SWITCH(
            "Is this kind of repair switched on, and is there anything to turn?",
            "Opening a read-only primary and balancing semi-synchronous replicas are done only where they are wanted, and"
                    + " only if that would change something."),
    GLOBAL_SWITCH(
            "Are automatic recoveries allowed at all?",
            "Somebody switched them off for all clusters. The switch holds on every node and outlives restarts."),
    CLUSTER_FILTER(
            "Does a filter cover the cluster?",
            "Nothing is recovered by itself that no entry names. An empty list names nothing."),
    DOWNTIME(
            "Is it free of downtimes?",
            "Somebody asked for it, or for its whole cluster, to be left alone until then. A server"
                    + " that was lost in a recovery gets a long downtime;"
                    + " end it when the server is back in use."),
    MAINTENANCE("Does nobody work on the server?", "A server in maintenance is neither judged nor repaired."),
    REPLACED(
            "Is it still the primary?",
            "A replaced primary is fenced: it is neither made writable nor failed over a second time."),
    EARLIER_RECOVERY(
            "Is the time after the last recovery over?",
            "After a recovery the cluster is left alone for a while, so that a fault which strikes one server after another"
                    + " does not take them all. Look at what happened, then acknowledge it."),
    LEADER(
            "Does a node lead?",
            "Only the node that leads repairs anything, and none does without the consent of a majority of the nodes."),
    SUCCESSOR(
            "Can anybody take its place?",
            "Each replica is asked whether it may and can take over. The promotion rules, the data-center and region rules,"
                    + " the limits on lag and the hosts that are never promoted belong here; all that speaks against a"
                    + " replica stands beside its name."),
    PRIVILEGES(
            "May the nodes' account do what is needed?",
            "Stopping and moving replicas and opening a server need privileges. Every probe of a replica reads"
                    + " them; those that come by way of a role are taken for sufficient."),
    HOOKS(
            "Can the hooks run?",
            "A hook before a failover that fails vetoes it, and so does one that cannot be started.");

    private final String question;
    private final String meaning;

    Gate(String question, String meaning) {
        this.question = question;
        this.meaning = meaning;
    }

    /** How programs, the command line and the manual name it: {@code cluster_filter}. */
    public String word() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** One question for people; whoever answers yes is let through. */
    public String question() {
        return question;
    }

    /** Some sentences for people. */
    public String meaning() {
        return meaning;
    }
}
