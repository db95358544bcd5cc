package io.quorate.control.act.operations.executor;

import io.quorate.adapters.mysql.ServerWriter;
import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.control.act.operations.plan.BinlogStep;
import io.quorate.model.BinlogCoordinates;
import io.quorate.model.gtid.MariaDbGtidSet;
import java.util.Optional;

/** Derives MariaDB's {@code gtid_slave_pos} from a channel's applied binlog coordinates. */
final class MariaDbSlavePos {

    private MariaDbSlavePos() {}

    static void setFromCoordinates(
            ServerWriter connection, ServerConnections connections, BinlogStep.SetSlavePosFromCoordinates step)
            throws ServerException, StepFailure {
        BinlogCoordinates appliedCoordinates = connection
                .readStatus()
                .channel(step.channel())
                .orElseThrow(() -> new StepFailure("it no longer has a source"))
                .executedCoordinates();
        if (appliedCoordinates.isEmpty()) {
            // The channel has never had coordinates, so the existing gtid_slave_pos is the only known position.
            return;
        }
        Optional<MariaDbGtidSet> position =
                connections.to(step.source()).history().positionAt(appliedCoordinates);
        if (position.isEmpty()) {
            throw new StepFailure(step.source() + " has no binary log event at " + appliedCoordinates
                    + ", so the GTID position is unknown; let the replica apply its relay logs, then retry");
        }
        connection.history().setReplicaPosition(position.get());
    }
}
