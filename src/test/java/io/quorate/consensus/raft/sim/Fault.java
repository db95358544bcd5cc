package io.quorate.consensus.raft.sim;

/** The kinds of fault. Each seed enables a random subset. */
enum Fault {
    MESSAGE_LOSS("messages are lost"),
    DUPLICATION("messages arrive twice"),
    REORDERING("delays vary widely, so messages overtake each other"),
    SLOW_LINK("some links take 200 ms for a while"),
    PARTITION("the network is partitioned: into halves, a ring, a bridge, or one isolated node"),
    ONE_WAY_PARTITION("a link is cut in one direction"),
    DELAYED_BACKLOG("messages sent during a partition are buffered and delivered in order long after it ends"),
    CRASH("nodes crash, lose unsynced writes, and restart"),
    CRASH_ALL("all nodes crash at once"),
    SLOW_DISK("disk syncs can take several seconds"),
    FAILING_DISK("a sync fails: the node stops, and its last writes may be lost"),
    PAUSE("processes pause for 0.1 to 10 s, then receive all queued events"),
    CLOCK_DRIFT("monotonic clocks run up to 1 % fast or slow"),
    WALL_CLOCK_SKEW("wall clocks are hours off and jump"),
    SLOW_APPLIER("entries are applied late"),
    MEMBERSHIP("learners are added and promoted, members are removed, and priorities change"),
    WIPE("a node comes back with an empty disk under a new incarnation"),
    LEADERSHIP_TRANSFER("leadership is transferred"),
    ABSTAIN("nodes decline leadership for a while"),
    UNREACHABLE_HINTS("the transport reports nodes as unreachable, even if they are reachable"),
    ROLLBACK("a node comes back with an older copy of its disk; nodes exchange log reports");

    private final String description;

    Fault(String description) {
        this.description = description;
    }

    String description() {
        return description;
    }
}
