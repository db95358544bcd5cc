package io.quorate.sim.server;

/** Stands for a row that passes the checks of a rewind, and that the server then rejects. */
public record RejectedUndo(SimServer server) {

    /** Call just before the undo. */
    public void begin() {
        server.storage.logsStatements = true;
    }

    /** Call before the next checks. */
    public void end() {
        server.storage.logsStatements = false;
    }
}
