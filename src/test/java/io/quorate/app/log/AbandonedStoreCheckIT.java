package io.quorate.app.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.quorate.app.node.Node;
import io.quorate.app.process.NodeMode;
import io.quorate.app.settings.Features;
import io.quorate.config.Configuration;
import io.quorate.config.ConfigurationLoader;
import io.quorate.config.Finding;
import io.quorate.config.Finding.Severity;
import io.quorate.consensus.log.shared.SharedLogs;
import io.quorate.demo.sandbox.FreePort;
import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.ServerDistribution;
import io.quorate.demo.sandbox.TestServers;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests every change of log mode or backend after a real node has written to its store. */
class AbandonedStoreCheckIT {

    enum Mode {
        SQLITE_SINGLE("sqlite", "single"),
        SQLITE_RAFT("sqlite", "raft"),
        MYSQL_SINGLE("mysql", "single"),
        MYSQL_SHARED("mysql", "shared"),
        MYSQL_RAFT("mysql", "raft");

        private final String backend;
        private final String logMode;

        Mode(String backend, String logMode) {
            this.backend = backend;
            this.logMode = logMode;
        }

        boolean sharesStoreWith(Mode other) {
            return backend.equals(other.backend) && logMode.equals("raft") == other.logMode.equals("raft");
        }
    }

    @TempDir
    private Path folder;

    private final Map<String, Object> settings = new HashMap<>();

    @BeforeEach
    void configureEveryBackend() {
        SandboxServer backend = TestServers.sharedServer(ServerDistribution.MYSQL_8_0);
        String schema = SharedLogs.newSchemaName();
        SharedLogs.createUserWithGrant(backend::execute, schema);
        settings.put("ListenAddress", "127.0.0.1:0");
        settings.put("SQLite3DataFile", folder.resolve("quorate.db").toString());
        settings.put("RaftDataDir", folder.resolve("raft").toString());
        settings.put("RaftBind", "127.0.0.1:" + FreePort.allocate());
        settings.put("MySQLOrchestratorHost", "127.0.0.1");
        settings.put("MySQLOrchestratorPort", backend.port());
        settings.put("MySQLOrchestratorDatabase", schema);
        settings.put("MySQLOrchestratorUser", SharedLogs.USER);
        settings.put("MySQLOrchestratorPassword", SharedLogs.PASSWORD);
        settings.put("BackendAllowUnsafeDurability", true);
    }

    @ParameterizedTest
    @EnumSource
    void refusesToStartInAModeThatWouldAbandonTheStoredState(Mode previousMode) throws IOException {
        assertThat(severities(previousMode)).containsExactly(Severity.NOTE);
        writeState(previousMode);
        for (Mode newMode : Mode.values()) {
            assertThat(severities(newMode))
                    .as("%s", newMode)
                    .isEqualTo(newMode.sharesStoreWith(previousMode) ? List.of() : List.of(Severity.ERROR));
        }
        settings.put("StartWithNewStore", true);
        for (Mode newMode : Mode.values()) {
            assertThat(severities(newMode)).as("%s", newMode).containsExactly(Severity.WARNING);
        }
    }

    @Test
    void onlyWarnsWhenOneFileHoldsBothASingleNodeLogAndARaftLog() throws IOException {
        settings.put("RaftDataDir", folder.toString());
        writeState(Mode.SQLITE_RAFT);
        settings.remove("RaftDataDir");
        assertThat(severities(Mode.SQLITE_SINGLE)).containsExactly(Severity.ERROR);

        writeState(Mode.SQLITE_SINGLE);
        settings.put("RaftDataDir", folder.toString());
        assertThat(severities(Mode.SQLITE_SINGLE)).containsExactly(Severity.WARNING);
        assertThat(severities(Mode.SQLITE_RAFT)).containsExactly(Severity.WARNING);
    }

    @Test
    void anUnreadableUnusedBackendDoesNotPreventStartup() throws IOException {
        settings.put("MySQLOrchestratorPassword", "outdated");
        assertThat(severities(Mode.SQLITE_SINGLE)).containsExactly(Severity.WARNING, Severity.NOTE);
    }

    private List<Severity> severities(Mode mode) throws IOException {
        return AbandonedStoreCheck.check(configuration(mode)).stream()
                .map(Finding::severity)
                .toList();
    }

    private Configuration configuration(Mode mode) throws IOException {
        settings.put("BackendDB", mode.backend);
        settings.put("LogMode", mode.logMode);
        settings.put("RaftEnabled", mode.logMode.equals("raft"));
        Path file = folder.resolve("quorate.conf.json");
        new ObjectMapper().writeValue(file.toFile(), settings);
        return new ConfigurationLoader(Features.configEnvironment())
                .load(file)
                .configuration()
                .orElseThrow();
    }

    private void writeState(Mode mode) throws IOException {
        try (Node node = Node.start(configuration(mode), NodeMode.KEY_VALUE_ONLY)) {
            HttpRequest putRequest = HttpRequest.newBuilder(
                            URI.create("http://127.0.0.1:" + node.awaitAddress().getPort() + "/hraftd/key"))
                    .POST(HttpRequest.BodyPublishers.ofString("{\"k\": \"v\"}"))
                    .build();
            HttpClient client = HttpClient.newHttpClient();
            await().atMost(Duration.ofMinutes(1))
                    .until(() -> client.send(putRequest, HttpResponse.BodyHandlers.discarding())
                                    .statusCode()
                            == 200);
        }
    }
}
