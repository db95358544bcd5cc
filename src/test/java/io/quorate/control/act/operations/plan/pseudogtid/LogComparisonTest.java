package io.quorate.control.act.operations.plan.pseudogtid;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.TestSeed;
import io.quorate.control.act.operations.plan.pseudogtid.LogComparison.State;
import io.quorate.model.BinlogCoordinates;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** In these tests, the replica's log files are named {@code r.N} and the target's are named {@code d.N}. */
class LogComparisonTest {

    private static final String PSEUDO_GTID_ENTRY = "drop view if exists `_pseudo_gtid_`.`_asc:1`";

    private final LogComparison comparison = new LogComparison(new EventMatcher(List.of("heartbeat")));

    /**
     * Builds the events of one file, ten bytes each, from lines of the form {@code Type text}. The prefix {@code @n}
     * sets the server ID, which defaults to 1.
     */
    private static List<LoggedEvent> log(String file, String... lines) {
        List<LoggedEvent> events = new ArrayList<>();
        long position = 100;
        for (String line : lines) {
            boolean hasServerId = line.startsWith("@");
            long serverId = hasServerId ? Long.parseLong(line.substring(1, line.indexOf(' '))) : 1;
            String typeAndText = hasServerId ? line.substring(line.indexOf(' ') + 1) : line;
            String type = typeAndText.substring(0, typeAndText.indexOf(' '));
            events.add(new LoggedEvent(
                    BinlogCoordinates.binary(file, position),
                    type,
                    serverId,
                    typeAndText.substring(type.length() + 1),
                    0));
            position += 10;
        }
        return events;
    }

    private static String[] rowTransaction(int id) {
        return new String[] {
            "Anonymous_Gtid SET @@SESSION.GTID_NEXT= 'ANONYMOUS'",
            "Query BEGIN",
            "Table_map table_id: " + (90 + id) + " (app.entries)",
            "Write_rows table_id: " + (90 + id) + " flags: STMT_END_F",
            "Xid COMMIT /* xid=" + (1000 + id * 7) + " */"
        };
    }

    private static String[] concat(String[]... parts) {
        List<String> allLines = new ArrayList<>();
        for (String[] part : parts) {
            allLines.addAll(List.of(part));
        }
        return allLines.toArray(String[]::new);
    }

    private State compare(List<LoggedEvent> replicaEvents, List<LoggedEvent> targetEvents) {
        comparison.addReplicaEvents(replicaEvents);
        comparison.endReplicaLog();
        comparison.addTargetEvents(targetEvents);
        return comparison.advance();
    }

    private static final String[] LOG_START = {"Query " + PSEUDO_GTID_ENTRY};

    @Test
    void matchesAtTheEventAfterTheLastSharedEvent() {
        assertThat(compare(
                        log("r.1", concat(LOG_START, rowTransaction(1), rowTransaction(2))),
                        log("d.7", concat(LOG_START, rowTransaction(8), rowTransaction(9), rowTransaction(10)))))
                .isEqualTo(State.FOUND);
        assertThat(comparison.coordinates()).contains(BinlogCoordinates.binary("d.7", 100 + 11 * 10));
        assertThat(comparison.matchedCount()).isEqualTo(9);
    }

    @Test
    void matchesAtTheEndOfTheTargetLogWhenBothLogsEnd() {
        assertThat(compare(
                        log("r.1", concat(LOG_START, rowTransaction(1))),
                        log("d.7", concat(LOG_START, rowTransaction(1)))))
                .isEqualTo(State.NEEDS_TARGET_EVENTS);
        comparison.endTargetLog(BinlogCoordinates.binary("d.7", 4711));
        assertThat(comparison.advance()).isEqualTo(State.FOUND);
        assertThat(comparison.coordinates()).contains(BinlogCoordinates.binary("d.7", 4711));
    }

    @Test
    void newTargetEventsInvalidateAnEarlierLogEnd() {
        comparison.endTargetLog(BinlogCoordinates.binary("d.7", 4711));
        assertThat(compare(
                        log("r.1", concat(LOG_START, rowTransaction(1))),
                        log("d.7", concat(LOG_START, rowTransaction(1)))))
                .isEqualTo(State.NEEDS_TARGET_EVENTS);
        comparison.addTargetEvents(log("d.8", "Format_desc Server ver: 8"));
        assertThat(comparison.advance()).isEqualTo(State.FOUND);
        assertThat(comparison.coordinates()).contains(BinlogCoordinates.binary("d.8", 100));
    }

    @Test
    void ignoresRotationAndHeaderEvents() {
        String[] rotationEvents = {"Rotate bin.000002;pos=4", "Format_desc Server ver: 8.0.31", "Previous_gtids "};
        assertThat(compare(
                        log("r.1", concat(LOG_START, rowTransaction(1), rotationEvents, rowTransaction(2))),
                        log(
                                "d.7",
                                concat(LOG_START, rotationEvents, rowTransaction(1), rowTransaction(2), new String[] {
                                    "Stop "
                                }))))
                .isEqualTo(State.FOUND);
    }

    @Test
    void needsMoreTargetEventsWhenTheReplicaIsAhead() {
        assertThat(compare(
                        log("r.1", concat(LOG_START, rowTransaction(1), rowTransaction(2))),
                        log("d.7", concat(LOG_START, rowTransaction(1)))))
                .isEqualTo(State.NEEDS_TARGET_EVENTS);
        assertThat(comparison.pendingReplicaEvent().map(LoggedEvent::text)).contains("BEGIN");
    }

    @Test
    void reportsBothEventsWhenTheReplicaHasAnErrantTransaction() {
        String[] errantEvents = {"@9 Query BEGIN", "@9 Table_map table_id: 5 (app.entries)"};
        assertThat(compare(
                        log("r.1", concat(LOG_START, rowTransaction(1), errantEvents)),
                        log("d.7", concat(LOG_START, rowTransaction(1), rowTransaction(2)))))
                .isEqualTo(State.DIFFERENT);
        assertThat(comparison.difference().orElseThrow())
                .isEqualTo("after 5 matching events: the replica has r.1:160 Query of server 9, the target"
                        + " has d.7:170 Query of server 1");
    }

    @Test
    void differentEventTypesDoNotMatch() {
        assertThat(compare(
                        log(
                                "r.1",
                                "Query " + PSEUDO_GTID_ENTRY,
                                "Query BEGIN",
                                "Write_rows table_id: 5 flags: STMT_END_F"),
                        log(
                                "d.1",
                                "Query " + PSEUDO_GTID_ENTRY,
                                "Query BEGIN",
                                "Delete_rows table_id: 5 flags: STMT_END_F")))
                .isEqualTo(State.DIFFERENT);
    }

    @Test
    void refusesALogThatEndsInsideATransaction() {
        assertThat(compare(
                        log("r.1", "Query " + PSEUDO_GTID_ENTRY, "Query BEGIN"),
                        log("d.1", concat(LOG_START, rowTransaction(1)))))
                .isEqualTo(State.DIFFERENT);
        assertThat(comparison.difference()).contains("because the replica's log ends inside a transaction");
    }

    @Test
    void findsTheExactPositionAmongIdenticalStatements() {
        long seed = TestSeed.get();
        Random random = new Random(seed);
        for (int i = 0; i < 50; i++) {
            int executedRows = random.nextInt(40);
            int extraTargetRows = random.nextInt(5);
            LogComparison repeatedComparison = new LogComparison(new EventMatcher(List.of()));
            List<LoggedEvent> targetEvents = log("d.1", identicalTransactions(executedRows + extraTargetRows));
            compareInRandomBatches(
                    repeatedComparison, log("r.1", identicalTransactions(executedRows)), targetEvents, random);
            BinlogCoordinates targetLogEnd = BinlogCoordinates.binary("d.1", 100 + targetEvents.size() * 10L);
            BinlogCoordinates expected = extraTargetRows == 0
                    ? targetLogEnd
                    : targetEvents.get(1 + executedRows * 5).coordinates();
            assertThat(repeatedComparison.coordinates())
                    .as(
                            "seed %d, round %d, %d rows executed and %d more on the target",
                            seed, i, executedRows, extraTargetRows)
                    .contains(expected);
        }
    }

    private static String[] identicalTransactions(int count) {
        String[][] parts = new String[count + 1][];
        parts[0] = LOG_START;
        for (int i = 1; i <= count; i++) {
            parts[i] = rowTransaction(1);
        }
        return concat(parts);
    }

    private static void compareInRandomBatches(
            LogComparison comparison, List<LoggedEvent> replicaEvents, List<LoggedEvent> targetEvents, Random random) {
        int replicaOffset = 0;
        int targetOffset = 0;
        State state = comparison.advance();
        while (state == State.NEEDS_REPLICA_EVENTS || state == State.NEEDS_TARGET_EVENTS) {
            if (state == State.NEEDS_REPLICA_EVENTS && replicaOffset == replicaEvents.size()) {
                comparison.endReplicaLog();
            } else if (state == State.NEEDS_REPLICA_EVENTS) {
                int endOffset = Math.min(replicaEvents.size(), replicaOffset + 1 + random.nextInt(7));
                comparison.addReplicaEvents(replicaEvents.subList(replicaOffset, endOffset));
                replicaOffset = endOffset;
            } else if (targetOffset == targetEvents.size()) {
                comparison.endTargetLog(BinlogCoordinates.binary("d.1", 100 + targetEvents.size() * 10L));
            } else {
                int endOffset = Math.min(targetEvents.size(), targetOffset + 1 + random.nextInt(7));
                comparison.addTargetEvents(targetEvents.subList(targetOffset, endOffset));
                targetOffset = endOffset;
            }
            state = comparison.advance();
        }
    }

    @Test
    void skipsIgnoredEventsInBothLogs() {
        String[] heartbeat = {"Query update heartbeat"};
        assertThat(compare(
                        log("r.1", concat(LOG_START, heartbeat, rowTransaction(1), heartbeat)),
                        log("d.7", concat(LOG_START, rowTransaction(1), heartbeat, heartbeat, rowTransaction(2)))))
                .isEqualTo(State.FOUND);
        // The replica has already executed the target's first heartbeat, so it resumes at the second.
        assertThat(comparison.coordinates()).contains(BinlogCoordinates.binary("d.7", 100 + 7 * 10));
    }

    @Test
    void ddlMatchesWithOrWithoutAnXidComment() {
        assertThat(compare(
                        log(
                                "r.1",
                                "Query " + PSEUDO_GTID_ENTRY,
                                "Query use `app`; CREATE TABLE t (id INT) /* xid=17 */"),
                        log("d.1", "Query " + PSEUDO_GTID_ENTRY, "Query use `app`; CREATE TABLE t (id INT)", "Stop ")))
                .isEqualTo(State.FOUND);
    }
}
