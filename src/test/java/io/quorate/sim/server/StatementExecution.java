package io.quorate.sim.server;

import io.quorate.adapters.mysql.sql.ServerException;
import org.jspecify.annotations.Nullable;

/** A statement running on a simulated server. Like a real statement, it keeps running after its caller has given up. */
final class StatementExecution {

    private boolean isDone;
    private @Nullable ServerException error;

    /** An action that may fail with a server error. */
    interface Effect {
        void apply() throws ServerException;
    }

    /** Applies the effect and ends the statement with the effect's result. */
    void complete(Effect effect) {
        try {
            effect.apply();
        } catch (ServerException e) {
            error = e;
        }
        isDone = true;
    }

    void succeed() {
        isDone = true;
    }

    void fail(ServerException cause) {
        error = cause;
        isDone = true;
    }

    boolean isDone() {
        return isDone;
    }

    void throwIfFailed() throws ServerException {
        if (error != null) {
            throw error;
        }
    }
}
