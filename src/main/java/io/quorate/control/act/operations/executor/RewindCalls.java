package io.quorate.control.act.operations.executor;

import io.quorate.adapters.mysql.Rewinding;
import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.model.rewind.RewindTarget;
import java.util.Optional;

/** The part of a rewind that needs no erasure gate. */
public final class RewindCalls {

    private RewindCalls() {}

    /** Returns the reason for a failure. Blocks. */
    public static Optional<String> restoreGtids(Rewinding.Writer server, RewindTarget target) throws ServerException {
        return server.restoreGtids(target)
                ? Optional.empty()
                : Optional.of("its binary logs and GTID set are not those that the rewind has left; rebuild it");
    }
}
