package io.quorate.control.diagnose.analysis;

/** A server's role in its topology. */
public enum ServerRole {
    PRIMARY("primary"),
    CO_PRIMARY("co-primary"),
    INTERMEDIATE_SOURCE("intermediate source"),
    REPLICA("replica"),
    GROUP_MEMBER("group member"),
    /** Not an actual role: marks a diagnosis code that applies to servers of every role. */
    ANY("any server");

    private final String label;

    ServerRole(String label) {
        this.label = label;
    }

    public String label() {
        return label;
    }
}
