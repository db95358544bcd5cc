package io.quorate.adapters.mysql.rewind;

import io.quorate.adapters.mysql.binlog.IrreversibleException;
import io.quorate.adapters.mysql.sql.Session;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;

/** The rows of one table that the errant transactions have changed. An update removes one row and adds another. Not thread-safe. */
interface ChangedRows {

    int ROWS_PER_ROUND_TRIP = 100;

    /**
     * The states of one row. A state is empty if there is no such row.
     *
     * @param sample any of the states
     */
    record History(RowValues sample, Optional<RowValues> before, Optional<RowValues> after) {}

    void remove(RowValues row);

    void add(RowValues row);

    /** Whether one change does not start from the result of the previous one. */
    boolean hasUnloggedChange();

    /** The rows that the rewind changes. */
    List<History> netChanges();

    /** The session's time zone must be UTC. */
    RowState read(Session session) throws SQLException, IrreversibleException;
}
