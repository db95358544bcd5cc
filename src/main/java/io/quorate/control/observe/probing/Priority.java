package io.quorate.control.observe.probing;

/** The kinds of call to a server, most urgent first. Each has its own share of threads in the {@link ProbeQueue}. */
enum Priority {
    /** Never queued: probes of fenced servers, probes that decide a node's vote on a failure, and operators' probes. */
    IMMEDIATE,
    /** Calls to a source that closed or refused a connection, and probes that an analysis or a recovery asked for. */
    REQUESTED,
    /** Pings and regular probes of healthy sources. */
    SOURCE,
    /** Regular probes of reachable replicas that a large outage has delayed for a poll interval. */
    OVERDUE,
    /**
     * After several consecutive {@code REQUESTED} calls to one server, further calls get this lower priority. They
     * continue for as long as the server's failure lasts, and must not delay the first calls to another failing server.
     */
    REPEATED,
    /** Further attempts to reach a source that has timed out. */
    TIMED_OUT_SOURCE,
    /** Probes of the replicas of a source that has timed out. They are likely to time out too. */
    REPLICA_OF_TIMED_OUT_SOURCE,
    /** Regular probes of replicas, and first probes. */
    ROUTINE,
    /**
     * Requested probes of replicas that have timed out, and repeats of probes that were interrupted to free their
     * thread.
     */
    RETRY,
    /** Regular probes of unreachable servers. */
    DEAD;

    /** Whether the queue starts fewer calls of this priority while the node is short of CPU time. */
    boolean isThrottled() {
        return compareTo(REPEATED) >= 0;
    }

    /** Whether a hung probe of a replica at this priority is interrupted when other calls are waiting for a thread. */
    boolean isPreemptible() {
        return switch (this) {
            case REQUESTED, OVERDUE, REPEATED, REPLICA_OF_TIMED_OUT_SOURCE, ROUTINE -> true;
            case IMMEDIATE, SOURCE, TIMED_OUT_SOURCE, RETRY, DEAD -> false;
        };
    }
}
