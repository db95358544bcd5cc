package io.quorate.sim.server;

/** Is notified of each statement that changes a server, just before the statement takes effect. */
public interface StatementListener {

    /** Runs on the caller's task and must not block. If this method throws, the statement has no effect. */
    StatementOutcome beforeStatement(Statement statement);
}
