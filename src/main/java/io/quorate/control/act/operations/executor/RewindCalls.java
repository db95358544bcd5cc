package io.quorate.control.act.operations.executor;

import io.quorate.adapters.mysql.ServerWriter;
import io.quorate.adapters.mysql.SuperReadOnlyPermit;
import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.control.act.operations.plan.Checked;
import io.quorate.model.Instance;
import io.quorate.model.rewind.Irreversible;
import io.quorate.model.rewind.Reversal;
import io.quorate.model.rewind.RewindTarget;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The calls of a rewind. Until the rows are undone, the server's binary log shows what is left to do. That log is deleted only
 * once the rewind's record shows it instead.
 */
public record RewindCalls(ServerWriter server) {

    /** What a rewind is to do, and the record of how far it has come. Methods block. */
    public interface Journal {
        Reversal reversal();

        String explain(Irreversible obstacle);

        void onRowsMayHaveChanged();

        /** Returns when it is committed that the binary logs are about to be reset. */
        void recordUndo() throws StepFailure;
    }

    void undoErrant(Journal journal, Supplier<Checked<Instance>> gate, SuperReadOnlyPermit permit)
            throws ServerException, StepFailure {
        Reversal reversal = journal.reversal();
        StepFailure.require(gate.get());
        Optional<Irreversible> obstacle = Optional.empty();
        try {
            obstacle = server.rewinding().undo(reversal, permit);
        } finally {
            if (obstacle.isEmpty()) {
                journal.onRowsMayHaveChanged();
            }
        }
        if (obstacle.isPresent()) {
            throw new StepFailure(journal.explain(obstacle.get()));
        }
        journal.recordUndo();
        StepFailure.require(gate.get());
        server.rewinding().resetBinaryLogs(reversal);
        restoreGtids(reversal.target());
    }

    void resume(RewindTarget target) throws ServerException, StepFailure {
        // On MariaDB, setting the GTIDs resets the binary log again.
        server.binaryLogs().disconnectReaders();
        restoreGtids(target);
    }

    private void restoreGtids(RewindTarget target) throws ServerException, StepFailure {
        if (!server.rewinding().restoreGtids(target)) {
            throw new StepFailure("its binary logs and GTID set are not those that the rewind has left; rebuild it");
        }
    }
}
