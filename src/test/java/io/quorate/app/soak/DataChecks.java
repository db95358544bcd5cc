package io.quorate.app.soak;

import static io.quorate.app.soak.SoakEnvironment.require;

import io.quorate.app.soak.Application.Acknowledgement;
import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.SandboxTopology;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/** Checks of table contents and of the rows acknowledged to the application. */
final class DataChecks {

    private static final int MAX_ROWS_SHOWN = 10;

    private DataChecks() {}

    /** Requires that the replicas, once caught up, have exactly the primary's rows with the same values. */
    static void requireEqualTables(SoakEnvironment environment, SandboxServer primary, List<SandboxServer> replicas) {
        long lastRow = environment.awaitWrite(primary).row();
        // After one more row is written, all rows before lastRow have received their final update.
        environment.awaitWrite(primary);
        Map<Long, Integer> expected = Application.revisionByRowId(primary).headMap(lastRow);
        for (SandboxServer replica : replicas) {
            SandboxTopology.awaitCaughtUp(replica, primary, SoakEnvironment.TIMEOUT.dividedBy(2));
            Map<Long, Integer> actual = Application.revisionByRowId(replica).headMap(lastRow);
            require(
                    actual.equals(expected),
                    "tables differ (row=revision): only %s has %s, only %s has %s"
                            .formatted(primary, difference(expected, actual), replica, difference(actual, expected)));
        }
    }

    private static List<Map.Entry<Long, Integer>> difference(Map<Long, Integer> rows, Map<Long, Integer> otherRows) {
        return rows.entrySet().stream()
                .filter(row -> !row.getValue().equals(otherRows.get(row.getKey())))
                .limit(MAX_ROWS_SHOWN)
                .toList();
    }

    /**
     * Returns the rows that a former primary acknowledged, although they were sent after a newer primary had
     * acknowledged its first row.
     *
     * @param rows in the order of their acknowledgement
     * @param primaries the servers that may have been the primary, oldest first. All rows acknowledged by other
     *     servers are returned too
     */
    static List<Acknowledgement> acknowledgedByReplacedPrimaries(
            List<Acknowledgement> rows, List<SandboxServer> primaries) {
        NavigableMap<Integer, Long> firstAcknowledgedAt = new TreeMap<>();
        List<Acknowledgement> lateRows = new ArrayList<>();
        for (Acknowledgement row : rows) {
            int primaryIndex = primaries.indexOf(row.server());
            firstAcknowledgedAt.putIfAbsent(primaryIndex, row.acknowledgedAt());
            if (primaryIndex < 0
                    || firstAcknowledgedAt.tailMap(primaryIndex, false).values().stream()
                            .anyMatch(laterAcknowledgedAt -> row.sentAt() - laterAcknowledgedAt > 0)) {
                lateRows.add(row);
            }
        }
        return lateRows;
    }

    static void requireNone(List<Acknowledgement> rows, String description) {
        require(
                rows.isEmpty(),
                rows.size() + " " + description + ": "
                        + rows.stream()
                                .limit(MAX_ROWS_SHOWN)
                                .map(row -> row.row() + " by " + row.server().key())
                                .toList());
    }
}
