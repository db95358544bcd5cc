package io.quorate.story;

import static io.quorate.story.Scene.require;

import io.quorate.sandbox.SandboxServer;
import io.quorate.sandbox.SandboxTopology;
import io.quorate.story.Application.Acknowledgement;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/** Checks of table contents and of what the application was told. */
final class DataChecks {

    private static final int SHOWN = 10;

    private DataChecks() {}

    /** Once they have caught up, the replicas have exactly the primary's rows, with the same values. */
    static void requireEqualTables(Scene scene, SandboxServer primary, List<SandboxServer> replicas) {
        long last = scene.awaitWrite(primary).row();
        // Once a further row is written, the rows before the last one have had their updates.
        scene.awaitWrite(primary);
        Map<Long, Integer> expected = Application.rows(primary).headMap(last);
        for (SandboxServer replica : replicas) {
            SandboxTopology.awaitCaughtUp(replica, primary, Scene.PATIENCE.dividedBy(2));
            Map<Long, Integer> found = Application.rows(replica).headMap(last);
            require(
                    found.equals(expected),
                    "tables differ (row=revision): only %s has %s, only %s has %s"
                            .formatted(primary, difference(expected, found), replica, difference(found, expected)));
        }
    }

    private static List<Map.Entry<Long, Integer>> difference(Map<Long, Integer> some, Map<Long, Integer> others) {
        return some.entrySet().stream()
                .filter(row -> !row.getValue().equals(others.get(row.getKey())))
                .limit(SHOWN)
                .toList();
    }

    /**
     * Rows that were sent to a server, and acknowledged by it, after a later primary had acknowledged its first.
     *
     * @param rows in the order of their acknowledgement
     * @param primaries the servers that may have held the role, in order; every row of any other server is returned
     */
    static List<Acknowledgement> byReplacedPrimaries(List<Acknowledgement> rows, List<SandboxServer> primaries) {
        NavigableMap<Integer, Long> firstAt = new TreeMap<>();
        List<Acknowledgement> found = new ArrayList<>();
        for (Acknowledgement row : rows) {
            int turn = primaries.indexOf(row.by());
            firstAt.putIfAbsent(turn, row.at());
            if (turn < 0
                    || firstAt.tailMap(turn, false).values().stream().anyMatch(later -> row.sentAt() - later > 0)) {
                found.add(row);
            }
        }
        return found;
    }

    static void requireNone(List<Acknowledgement> rows, String what) {
        require(
                rows.isEmpty(),
                rows.size() + " " + what + ": "
                        + rows.stream()
                                .limit(SHOWN)
                                .map(row -> row.row() + " by " + row.by().key())
                                .toList());
    }
}
