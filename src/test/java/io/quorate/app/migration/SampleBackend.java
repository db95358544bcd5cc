package io.quorate.app.migration;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.consensus.statemachine.RecoveryHistory;
import io.quorate.consensus.statemachine.ReplicatedState;
import io.quorate.consensus.statemachine.ServerMetadata;
import io.quorate.model.Downtime;
import io.quorate.model.InstanceKey;
import io.quorate.model.PromotionRule;
import io.quorate.model.RecoveryKind;
import io.quorate.model.RecoveryRecord;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * A sample orchestrator or ham4db backend with the columns that an import reads. Its history has a failover and a
 * failback, so the first server is the primary again.
 */
public final class SampleBackend implements AutoCloseable {
    final Instant now = Instant.now().truncatedTo(ChronoUnit.SECONDS);
    final Instant past = now.minusSeconds(300);
    final Instant future = now.plusSeconds(1800);
    final List<InstanceKey> servers = new ArrayList<>();
    private final List<Socket> reservedSockets = new ArrayList<>();

    public SampleBackend(List<InstanceKey> servers) {
        this.servers.addAll(servers);
    }

    /** Creates a sample with made-up host names, for tests that do not probe the servers. */
    static SampleBackend withPlaceholderHosts() {
        return new SampleBackend(Stream.of("db1", "db2", "db3")
                .map(host -> new InstanceKey(host, 3306))
                .toList());
    }

    /** Creates a sample whose servers are reserved loopback ports that refuse connections. */
    public static SampleBackend withUnreachableServers() throws IOException {
        SampleBackend sample = new SampleBackend(List.of());
        for (int i = 0; i < 3; i++) {
            Socket socket = new Socket();
            sample.reservedSockets.add(socket);
            socket.bind(new InetSocketAddress(java.net.InetAddress.getLoopbackAddress(), 0));
            sample.servers.add(new InstanceKey("127.0.0.1", socket.getLocalPort()));
        }
        return sample;
    }

    static String timestamp(Instant instant) {
        return instant.toString().replace('T', ' ').replace("Z", "");
    }

    void write(Connection connection, String program, String... extraStatements) throws IOException, SQLException {
        String script = Files.readString(Path.of("src/test/resources/migration", program + ".sql"))
                .replace("{cluster}", servers.get(0).toString())
                .replace("{past}", "'" + timestamp(past) + "'")
                .replace("{future}", "'" + timestamp(future) + "'");
        for (int i = 0; i < servers.size(); i++) {
            script = script.replace(
                    "{" + (i + 1) + "}",
                    "'" + servers.get(i).host() + "', " + servers.get(i).port());
        }
        connection.setAutoCommit(false);
        try (Statement statement = connection.createStatement()) {
            for (String sql : (script + String.join(";", extraStatements)).split(";", -1)) {
                if (!sql.isBlank()) {
                    statement.execute(sql);
                }
            }
        }
        connection.commit();
    }

    /** Writes the sample to a new SQLite file in WAL mode, the mode that orchestrator uses. */
    public Path writeSqliteFile(Path folder, String program, String... extraStatements)
            throws IOException, SQLException {
        Path file = Files.createTempFile(folder, program + " ", ".db");
        try (Connection connection = DriverManager.getConnection("jdbc:sqlite:" + file + "?journal_mode=WAL")) {
            write(connection, program, extraStatements);
        }
        return file;
    }

    void assertImported(ReplicatedState state) {
        InstanceKey primary = servers.get(0);
        ServerMetadata serverMetadata = state.metadata();
        assertThat(state.fleet().known()).containsAll(servers);
        assertThat(serverMetadata.aliasOverrides()).isEqualTo(Map.of(primary.toString(), "shop"));
        assertThat(serverMetadata.downtimes().values())
                .containsExactly(new Downtime(primary, "dba", "disk", past, future));
        assertThat(serverMetadata.maintenances()).containsOnlyKeys(servers.get(2));
        assertThat(serverMetadata.candidates())
                .isEqualTo(Map.of(servers.get(1), new ServerMetadata.Candidate(PromotionRule.MUST_NOT, past)));
        assertThat(serverMetadata.storedTags()).isEqualTo(Map.of(servers.get(2), Map.of("role", "backup=daily")));
        assertThat(state.registrations().pools())
                .hasEntrySatisfying(
                        "readers", pool -> assertThat(pool.members()).hasSameElementsAs(servers.subList(1, 3)));
        RecoveryHistory history = state.recoveries();
        assertThat(history.areRecoveriesDisabled()).isTrue();
        assertThat(history.serverStatuses().all()).isEmpty();
        assertThat(history.recoveries())
                .noneMatch(recovery -> recovery.isRunning() || recovery.hasPendingHooks())
                .extracting(recovery -> recovery.reportedSuccessor().orElseThrow())
                .containsExactly(servers.get(2), primary);
        assertThat(history.recoveries().get(0).acknowledgement())
                .contains(new RecoveryRecord.Acknowledgement("dba", "seen", past));
        assertThat(history.stepsOf("second")).hasSize(1);
        assertThat(history.blockerOf(RecoveryKind.PRIMARY, primary, primary.toString(), now)
                        .map(RecoveryRecord::activeUntil))
                .contains(past.plusSeconds(3600));
    }

    @Override
    public void close() throws IOException {
        for (Socket socket : reservedSockets) {
            socket.close();
        }
    }
}
