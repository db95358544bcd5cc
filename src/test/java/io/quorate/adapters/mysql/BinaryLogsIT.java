package io.quorate.adapters.mysql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.Rotation;
import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.SandboxTopology;
import io.quorate.demo.sandbox.ServerDistribution;
import io.quorate.model.BinlogCoordinates;
import io.quorate.model.InstanceKey;
import io.quorate.model.Privileges;
import io.quorate.model.ReplicationChannel;
import io.quorate.model.gtid.GtidSet;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Reads, rotates and purges logs on a real primary and replica of each version. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag(Rotation.TAG)
class BinaryLogsIT {

    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    @SuppressWarnings("NullAway.Init") // set before the first test
    private MySqlFixture fixture;

    @BeforeAll
    void open() {
        fixture = new MySqlFixture();
    }

    @AfterAll
    void close() {
        fixture.close();
    }

    @ParameterizedTest
    @EnumSource
    void readsRotatesAndPurgesBinaryLogs(ServerDistribution distribution) throws Exception {
        fixture.assumeAvailable(distribution);
        try (SandboxTopology topology =
                        fixture.sandbox().topology(distribution).replicas(1).start();
                ServerWriter primary =
                        MySqlFixture.operationsGateway(topology.primary().key());
                ServerWriter replica = MySqlFixture.operationsGateway(
                        topology.server("replica1").key())) {
            topology.primary().execute("CREATE DATABASE work", "CREATE TABLE work.t (id INT PRIMARY KEY)");
            for (int i = 1; i <= 10; i++) {
                topology.primary().execute("INSERT INTO work.t VALUES (" + i + ")");
            }
            assertReadsPageByPage(primary);
            assertReadsPreviousGtids(topology.primary(), primary);
            assertReadsRelayLogs(topology.primary(), replica);
            assertPurgesBinaryLogs(primary);
            assertThat(primary.binaryLogs().dumpThreadHosts()).hasSize(1);
            assertThat(replica.binaryLogs().dumpThreadHosts()).isEmpty();
            assertThat(Privileges.missingPrivileges(
                            replica.binaryLogs().grants(), replica.probe().version()))
                    .as("the documented minimum privileges are sufficient")
                    .isEmpty();
        }
    }

    private static void assertReadsPageByPage(ServerWriter primary) throws ServerException {
        List<BinaryLogFile> files = primary.binaryLogs().list();
        String file = files.get(files.size() - 1).name();
        assertThat(files.get(files.size() - 1).bytes()).isPositive();
        List<BinlogEvent> allEvents = primary.binaryLogs().events(BinlogCoordinates.binary(file, 0), "", 10_000);
        assertThat(allEvents).hasSizeGreaterThan(20);
        assertThat(allEvents.get(0).type()).containsIgnoringCase("format_desc");
        assertThat(allEvents).anyMatch(event -> event.text().contains("CREATE TABLE work.t"));
        assertThat(readAllPages(primary, BinlogCoordinates.binary(file, 4), 7)).isEqualTo(allEvents);
        assertThatThrownBy(() -> primary.binaryLogs().events(BinlogCoordinates.binary("bin.999999", 0), "", 1))
                .isInstanceOfSatisfying(
                        ServerException.class, e -> assertThat(e.errorNumber()).isEqualTo(1220));
    }

    /**
     * Reads all events page by page. As documented for {@link BinaryLogs#events}, each page starts with the previous
     * page's last event, so that duplicate is dropped.
     */
    private static List<BinlogEvent> readAllPages(ServerWriter server, BinlogCoordinates from, int pageSize)
            throws ServerException {
        List<BinlogEvent> allEvents = new ArrayList<>(server.binaryLogs().events(from, "", pageSize));
        while (true) {
            List<BinlogEvent> nextPage = server.binaryLogs()
                    .events(allEvents.get(allEvents.size() - 1).coordinates(), "", pageSize);
            if (nextPage.size() < 2) {
                return allEvents;
            }
            allEvents.addAll(nextPage.subList(1, nextPage.size()));
        }
    }

    private static void assertReadsPreviousGtids(SandboxServer server, ServerWriter primary) throws ServerException {
        GtidSet gtidsBeforeFlush = primary.readStatus().executed().orElseThrow();
        int fileCountBeforeFlush = primary.binaryLogs().list().size();
        primary.binaryLogs().flush();
        List<BinaryLogFile> filesAfterFlush = primary.binaryLogs().list();
        assertThat(filesAfterFlush).hasSize(fileCountBeforeFlush + 1);
        GtidSet previousGtids = primary.binaryLogs()
                .previousGtids(filesAfterFlush.get(fileCountBeforeFlush).name())
                .orElseThrow();
        assertThat(previousGtids.contains(gtidsBeforeFlush)).isTrue();
        server.execute("INSERT INTO work.t VALUES (100)");
        assertThat(previousGtids.contains(primary.readStatus().executed().orElseThrow()))
                .isFalse();
    }

    private static void assertReadsRelayLogs(SandboxServer server, ServerWriter replica) throws ServerException {
        server.execute("CREATE TABLE work.marker (id INT PRIMARY KEY)");
        Awaitility.await().atMost(TIMEOUT).until(() -> relayLogHasMarkerTable(replica));
    }

    private static boolean relayLogHasMarkerTable(ServerWriter replica) throws ServerException {
        ReplicationChannel channel = replica.readStatus().channel("").orElseThrow();
        String file = channel.relayCoordinates().file();
        List<BinlogEvent> events = replica.binaryLogs().events(BinlogCoordinates.relay(file, 0), "", 10_000);
        return readAllPages(replica, BinlogCoordinates.relay(file, 0), 5).size() >= events.size()
                && events.stream().anyMatch(event -> event.text().contains("work.marker"));
    }

    private static void assertPurgesBinaryLogs(ServerWriter primary) throws ServerException {
        primary.binaryLogs().flush();
        List<BinaryLogFile> files = primary.binaryLogs().list();
        String lastFile = files.get(files.size() - 1).name();
        Awaitility.await().atMost(TIMEOUT).until(() -> {
            primary.binaryLogs().purgeTo(lastFile);
            return primary.binaryLogs().list().size() == 1;
        });
        InstanceKey primaryKey = primary.key();
        assertThatThrownBy(() -> primary.binaryLogs().purgeTo("bin.999999"))
                .hasMessageContaining(primaryKey.toString())
                .isInstanceOf(ServerException.class);
    }
}
