package io.quorate.control.act.recovery.run.takeover;

/** Ends a planned takeover before the point of no return. */
final class TakeoverAborted extends Exception {

    enum Kind {
        /** Everything is undone. */
        FAILED,
        /** Everything is undone, but the statement that sets the primary read-only may still take effect. */
        PRIMARY_STATEMENT_PENDING,

        /** Nothing is undone, because that could leave two writable primaries. */
        TARGET_MAY_BE_WRITABLE,
        /** This node lost its lease before it stopped writes. The next leader undoes the preparation. */
        INTERRUPTED
    }

    private static final long serialVersionUID = 1L;

    private final Kind kind;
    private final String reason;

    TakeoverAborted(String reason) {
        this(Kind.FAILED, reason);
    }

    TakeoverAborted(Kind kind, String reason) {
        super(reason, null, false, false);
        this.kind = kind;
        this.reason = reason;
    }

    Kind kind() {
        return kind;
    }

    String reason() {
        return reason;
    }
}
