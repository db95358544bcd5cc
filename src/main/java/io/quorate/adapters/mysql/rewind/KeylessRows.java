package io.quorate.adapters.mysql.rewind;

import io.quorate.adapters.mysql.binlog.IrreversibleException;
import io.quorate.adapters.mysql.sql.Row;
import io.quorate.adapters.mysql.sql.Session;
import io.quorate.model.rewind.Irreversible.Code;
import io.quorate.model.rewind.Reversal;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** The changed rows of a table without a key. Equal rows are interchangeable, so only their number matters. */
final class KeylessRows implements ChangedRows {

    /** The limit for the table's rows times its changed rows. */
    private static final long MAX_COMPARISONS = 200_000_000;

    /** Keeps a table with very many equal rows out of this node's memory. */
    private static final int MAX_MATCHES = 50_000;

    /**
     * @param sample a row that was removed, if there is one, because such an image can be inserted again
     * @param added negative if more rows were removed than added
     * @param needed how many such rows the table must have had before the errant transactions
     */
    private record Tally(RowValues sample, int added, int needed) {}

    private final TableDefinition table;
    private final Map<List<Optional<String>>, Tally> tallies = new LinkedHashMap<>();

    KeylessRows(TableDefinition table) {
        this.table = table;
    }

    @Override
    public void remove(RowValues row) {
        tallies.merge(
                row.content(),
                new Tally(row, -1, 1),
                (tally, _) -> new Tally(row, tally.added - 1, Math.max(tally.needed, 1 - tally.added)));
    }

    @Override
    public void add(RowValues row) {
        tallies.merge(
                row.content(),
                new Tally(row, 1, 0),
                (tally, _) -> new Tally(tally.sample, tally.added + 1, tally.needed));
    }

    @Override
    public boolean hasUnloggedChange() {
        return false;
    }

    @Override
    public List<History> netChanges() {
        List<History> changes = new ArrayList<>();
        for (Tally tally : tallies.values()) {
            Optional<RowValues> row = Optional.of(tally.sample);
            changes.addAll(Collections.nCopies(
                    Math.abs(tally.added),
                    tally.added > 0
                            ? new History(tally.sample, Optional.empty(), row)
                            : new History(tally.sample, row, Optional.empty())));
        }
        return changes;
    }

    /** Throws if the searches would take too long. */
    void requireSmallEnough(Session session) throws SQLException, IrreversibleException {
        int changed = netChanges().size();
        if (changed == 0) {
            return;
        }
        long limit = Math.min(Reversal.MAX_ROWS_WITHOUT_KEY, MAX_COMPARISONS / changed);
        long count = session.query("SELECT COUNT(*) AS found FROM (SELECT 1 FROM " + table.quotedName() + " LIMIT "
                        + (limit + 1) + ") AS first_rows")
                .get(0)
                .numberOrZero("found");
        if (count > limit) {
            throw new IrreversibleException(
                    Code.TOO_LARGE, table.map().name() + " has no key, and too many rows to find the changed ones");
        }
    }

    @Override
    public RowState read(Session session) throws SQLException, IrreversibleException {
        List<Tally> all =
                tallies.values().stream().filter(tally -> tally.added != 0).toList();
        List<RowState.Copies> copies = new ArrayList<>();
        boolean lacksLaterRow = false;
        boolean lacksEarlierRow = false;
        for (int first = 0; first < all.size(); first += ROWS_PER_ROUND_TRIP) {
            List<Tally> batch = all.subList(first, Math.min(all.size(), first + ROWS_PER_ROUND_TRIP));
            List<Row> rows = select(session, batch);
            for (Tally tally : batch) {
                long found = rows.stream().filter(tally.sample::matches).count();
                lacksLaterRow |= found < tally.needed + tally.added;
                lacksEarlierRow |= found < tally.needed;
                copies.add(new RowState.Copies(found, tally.added));
            }
        }
        Optional<String> lack = Optional.of(table.map().name() + " lacks a row");
        return new RowState(lacksLaterRow ? lack : Optional.empty(), lacksEarlierRow ? lack : Optional.empty(), copies);
    }

    private List<Row> select(Session session, List<Tally> batch) throws SQLException, IrreversibleException {
        List<Row> rows = session.query(RowValues.selectFrom(table)
                + batch.stream().map(tally -> tally.sample.filter()).collect(Collectors.joining(" OR ", " WHERE ", ""))
                + " LIMIT " + (MAX_MATCHES + 1));
        if (rows.size() > MAX_MATCHES) {
            throw new IrreversibleException(
                    Code.TOO_LARGE, table.map().name() + " has no key, and too many equal rows");
        }
        return rows;
    }
}
