package io.quorate.sim.server;

/** The model's undo is one statement. A real one can be interrupted between its changes of {@code super_read_only}. */
public final class InterruptedUndo {

    private InterruptedUndo() {}

    public static void leaveSuperReadOnlyOff(SimServer server) {
        server.commits.isSuperReadOnly = false;
    }
}
