package io.quorate.control.act.operations.pseudogtid;

import static io.quorate.control.act.operations.executor.StepFailures.failureOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.control.act.operations.executor.ManualTasks;
import io.quorate.control.act.operations.plan.Correlate;
import io.quorate.control.act.operations.plan.pseudogtid.PseudoGtidPattern;
import io.quorate.control.act.operations.plan.pseudogtid.PseudoGtidSettings;
import io.quorate.model.BinlogCoordinates;
import io.quorate.model.BinlogCoordinates.Kind;
import io.quorate.model.InstanceKey;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** In these tests, the replica's binary logs are named {@code r.N} and the target's are named {@code d.N}. */
class CorrelationTest {

    private static final InstanceKey REPLICA = new InstanceKey("db2", 3306);
    private static final InstanceKey TARGET = new InstanceKey("db3", 3306);

    private final FakeLogs replica = new FakeLogs();
    private final FakeLogs target = new FakeLogs();
    private final CorrelationCache correlationCache = new CorrelationCache();
    private int eventsPerPage = 3;
    private List<Kind> logKinds = List.of(Kind.BINARY_LOG, Kind.RELAY_LOG);
    private Runnable onSleep = () -> {};

    private static String pseudoGtid(int number) {
        return "Query drop view `m`.`asc:%04d`".formatted(number);
    }

    private static String insertEvent(int number) {
        return "Query insert " + number;
    }

    private Optional<String> correlate(boolean isPrecheck) throws ServerException {
        PseudoGtidSettings settings =
                new PseudoGtidSettings(PseudoGtidPattern.ofSubstring("drop view", "asc:"), List.of(), eventsPerPage);
        Correlate step = new Correlate(REPLICA, "", TARGET, logKinds, settings, Duration.ofSeconds(2), isPrecheck);
        return failureOf(() ->
                new Correlation(step, replica, target, correlationCache, new ManualTasks(() -> onSleep.run())).run());
    }

    private void assertMatchesAt(String file, long position) throws ServerException {
        assertThat(correlate(/* isPrecheck= */ false)).isEmpty();
        assertThat(correlationCache.matchedCoordinates(REPLICA, TARGET))
                .contains(BinlogCoordinates.binary(file, position));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 5, 100})
    void matchesAcrossDifferentFileBoundaries(int pageSize) throws ServerException {
        eventsPerPage = pageSize;
        replica.addBinaryLog("r.000001", pseudoGtid(1), insertEvent(1), insertEvent(2))
                .addBinaryLog("r.000002", insertEvent(3), pseudoGtid(2), insertEvent(4))
                .addBinaryLog("r.000003", insertEvent(5), insertEvent(6));
        target.addBinaryLog("d.000017", pseudoGtid(1), insertEvent(1), insertEvent(2), insertEvent(3), pseudoGtid(2))
                .addBinaryLog("d.000018", insertEvent(4), insertEvent(5))
                .addBinaryLog("d.000019", insertEvent(6), insertEvent(7), insertEvent(8));
        assertMatchesAt("d.000019", 24);
    }

    @Test
    void matchesAtTheNewFileAfterTheTargetRotates() throws ServerException {
        replica.addBinaryLog("r.000001", pseudoGtid(1), insertEvent(1));
        target.addBinaryLog("d.000001", pseudoGtid(1), insertEvent(1)).addBinaryLog("d.000002");
        assertMatchesAt("d.000002", 4);
    }

    @Test
    void matchesAtTheEndOfTheTargetLogWhenBothLogsEnd() throws ServerException {
        replica.addBinaryLog("r.000001", pseudoGtid(1), insertEvent(1));
        target.addBinaryLog("d.000001", pseudoGtid(1), insertEvent(1));
        assertMatchesAt("d.000001", 34);
    }

    @Test
    void refusesWhenTheTargetPurgedThePseudoGtidEntry() throws ServerException {
        replica.addBinaryLog("r.000001", pseudoGtid(1), insertEvent(1));
        target.addBinaryLog("d.000002", insertEvent(2), pseudoGtid(2), insertEvent(3));
        assertThat(correlate(/* isPrecheck= */ false))
                .contains("the binary logs of db3:3306 lack 'drop view `m`.`asc:0001`', the last Pseudo-GTID entry"
                        + " of db2:3306: the target is lagging, has purged the entry, or never received it");
    }

    @Test
    void fallsBackToRelayLogsWhenTheBinlogHasNoEntry() throws ServerException {
        replica.addBinaryLog("r.000001", insertEvent(1));
        replica.addRelayLog("relay.000004", "Rotate x", pseudoGtid(1)).addRelayLog("relay.000005", insertEvent(1));
        target.addBinaryLog("d.000001", pseudoGtid(1), insertEvent(1), insertEvent(2));
        assertMatchesAt("d.000001", 34);
    }

    @Test
    void ignoresUnappliedRelayLogEvents() throws ServerException {
        logKinds = List.of(Kind.RELAY_LOG);
        replica.addRelayLog("relay.000005", pseudoGtid(1), insertEvent(1), insertEvent(2), insertEvent(3))
                .setExecutedCoordinates("relay.000005", 34);
        target.addBinaryLog("d.000001", pseudoGtid(1), insertEvent(1), insertEvent(2));
        assertMatchesAt("d.000001", 34);
    }

    @Test
    void refusesAPositionInsideAnEvent() throws ServerException {
        logKinds = List.of(Kind.RELAY_LOG);
        replica.addRelayLog("relay.000005", pseudoGtid(1), insertEvent(1), insertEvent(2))
                .setExecutedCoordinates("relay.000005", 30);
        target.addBinaryLog("d.000001", pseudoGtid(1), insertEvent(1), insertEvent(2), insertEvent(3));
        assertThat(correlate(/* isPrecheck= */ false).orElseThrow())
                .contains("no event of db2:3306 begins at its executed position relay.000005:30");
    }

    @Test
    void refusesWithoutAnyPseudoGtidEntry() throws ServerException {
        replica.addBinaryLog("r.000001", insertEvent(1)).addRelayLog("relay.000001", insertEvent(1));
        target.addBinaryLog("d.000001", pseudoGtid(1), insertEvent(1));
        assertThat(correlate(/* isPrecheck= */ false))
                .contains("there is no Pseudo-GTID entry in its relay logs up to relay.000001:24");
    }

    @Test
    void waitsForALaggingTargetThatReplicates() throws ServerException {
        replica.addBinaryLog("r.000001", pseudoGtid(1), insertEvent(1), insertEvent(2));
        target.addBinaryLog("d.000001").setReplicating(true);
        List<String> pendingEvents =
                new ArrayList<>(List.of(pseudoGtid(1), insertEvent(1), insertEvent(2), insertEvent(3)));
        onSleep = () -> target.appendEvents("d.000001", pendingEvents.remove(0));
        assertMatchesAt("d.000001", 44);
        assertThat(pendingEvents).isNotEmpty();
    }

    @Test
    void refusesALaggingTargetThatIsStopped() throws ServerException {
        replica.addBinaryLog("r.000001", pseudoGtid(1), insertEvent(1), insertEvent(2));
        target.addBinaryLog("d.000001", pseudoGtid(1), insertEvent(1));
        assertThat(correlate(/* isPrecheck= */ false))
                .contains("db3:3306 is behind db2:3306, which has executed more: r.000001:34 Query of"
                        + " server 1; match db3:3306 below db2:3306 instead");
    }

    @Test
    void reportsBothEventsWhenTheLogsDiffer() throws ServerException {
        replica.addBinaryLog("r.000001", pseudoGtid(1), insertEvent(1), insertEvent(2));
        target.addBinaryLog("d.000001", pseudoGtid(1), insertEvent(1), insertEvent(3));
        assertThat(correlate(/* isPrecheck= */ false))
                .contains("the logs of db2:3306 and db3:3306 differ after 2 matching events: the replica has"
                        + " r.000001:34 Query of server 1, the target has d.000001:34 Query"
                        + " of server 1");
    }

    @Test
    void resumesWhereThePrecheckStopped() throws ServerException {
        replica.addBinaryLog("r.000001", pseudoGtid(1), insertEvent(1));
        target.addBinaryLog("d.000001", pseudoGtid(1)).setReplicating(true);
        assertThat(correlate(/* isPrecheck= */ true)).isEmpty();
        assertThat(correlationCache.matchedCoordinates(REPLICA, TARGET)).isEmpty();
        replica.appendEvents("r.000001", insertEvent(2));
        target.appendEvents("d.000001", insertEvent(1), insertEvent(2), insertEvent(3));
        replica.readCount = 0;
        assertMatchesAt("d.000001", 44);
        assertThat(replica.readCount).as("reads of the replica's log").isLessThan(4);
    }

    @Test
    void toleratesARelayLogPurgedSinceThePrecheck() throws ServerException {
        logKinds = List.of(Kind.RELAY_LOG);
        replica.addRelayLog("relay.000001", pseudoGtid(1), insertEvent(1));
        target.addBinaryLog("d.000001", pseudoGtid(1), insertEvent(1), pseudoGtid(2), insertEvent(2), insertEvent(3));
        assertThat(correlate(/* isPrecheck= */ true)).isEmpty();
        replica.purge("relay.000001").addRelayLog("relay.000002", pseudoGtid(2), insertEvent(2));
        assertMatchesAt("d.000001", 54);
    }

    @Test
    void usesBinarySearchIfPseudoGtidEntriesAreAscending() throws ServerException {
        replica.addBinaryLog("r.000001", pseudoGtid(5), insertEvent(1));
        for (int i = 1; i <= 100; i++) {
            target.addBinaryLog(
                    "d.%06d".formatted(i),
                    i % 3 == 0 ? insertEvent(i) : pseudoGtid(i * 2 - 1),
                    insertEvent(i),
                    i == 3 ? pseudoGtid(5) : insertEvent(0));
        }
        target.appendEvents("d.000003", insertEvent(1), insertEvent(7));
        assertMatchesAt("d.000003", 54);
        assertThat(target.readCount)
                .as("reads needed to search 100 binary logs")
                .isLessThan(40);
    }
}
