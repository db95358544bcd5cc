package io.quorate.sim.server;

/** Whether a statement that has reached its server takes effect, and what its caller sees. */
public enum StatementOutcome {
    EXECUTE,
    /** The statement takes effect, and the caller times out. */
    LOSE_REPLY,
    /** The statement has no effect, and the caller times out. */
    LOSE_REQUEST,
    /** The network holds the statement for a while, and delivers it even if its caller has given up or died. */
    DELAY,
    /** The statement has no effect, and the caller gets error 1105. */
    FAIL
}
