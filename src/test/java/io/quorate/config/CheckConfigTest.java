package io.quorate.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.app.Main;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CheckConfigTest {

    /** The JSON members of a valid configuration. */
    private static final String VALID_SETTINGS = """
            "ListenAddress": "127.0.0.1:3000", "BackendDB": "sqlite", "SQLite3DataFile": "data/new/quorate.db", \
            "MySQLTopologyUser": "quorate", "MySQLTopologyPassword": "secret"\
            """;

    private final ConfigFiles files;

    CheckConfigTest(@TempDir Path directory) {
        files = new ConfigFiles(directory);
    }

    @Test
    void validFileExitsWith0() {
        files.write("a.json", "{" + VALID_SETTINGS + "}");
        CheckConfig.Report report = CheckConfig.run(List.of(Path.of("a.json")), files.configEnvironment());
        assertThat(report.exitCode()).isZero();
        assertThat(report.text()).isEqualTo("a.json: no errors, no warnings" + System.lineSeparator());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            MySQLTopologyUseMutualTLS     | true  | "SQLite3DataFile": "old.db"
            MySQLTopologyUseMutualTLS     | false | "SQLite3DataFile": "new.db"
            MySQLTopologyUseMutualTLS     | false | "SQLite3DataFile": "old.db", "MySQLTopologyUseMutualTLS": false
            MySQLTopologyUseMutualTLS     | false | "SQLite3DataFile": "old.db", "MySQLTopologyUseMixedTLS": false
            MySQLOrchestratorUseMutualTLS | false | "SQLite3DataFile": "old.db"
            MySQLOrchestratorUseMutualTLS | true  | "BackendDB": "mysql", "MySQLOrchestratorUser": "quorate", \
            "MySQLOrchestratorDatabase": "quorate"
            """)
    void namesTheKeyThatAnExistingNodeNeedsForServersWithoutTls(String key, boolean isNamed, String jsonMembers) {
        files.write("old.db", "").write("a.json", "{" + VALID_SETTINGS + "}").write("b.json", "{" + jsonMembers + "}");
        CheckConfig.Report report =
                CheckConfig.run(List.of(Path.of("a.json"), Path.of("b.json")), files.configEnvironment());
        assertThat(report.text().contains("note: " + key)).as(report.text()).isEqualTo(isNamed);
        assertThat(report.exitCode()).isZero();
    }

    @Test
    void warningsAloneExitWith0() {
        files.write("a.json", "{\"Inventory\": true, " + VALID_SETTINGS + "}");
        CheckConfig.Report report = CheckConfig.run(List.of(Path.of("a.json")), files.configEnvironment());
        assertThat(report.exitCode()).isZero();
        assertThat(report.text().lines())
                .containsExactly(
                        "a.json:1: warning: unknown key Inventory; it has no effect", "a.json: no errors, 1 warning");
    }

    @Test
    void listsAllErrorsInFileOrderAndExitsWith1() {
        files.write("a.json", "{\n\"Debug\": 1,\n\"InstancePollSeconds\": \"five\",\n\"RaftEnabled\": true\n}");
        CheckConfig.Report report = CheckConfig.run(List.of(Path.of("a.json")), files.configEnvironment());
        assertThat(report.exitCode()).isEqualTo(1);
        assertThat(report.text().lines().toList())
                .startsWith(
                        "a.json:2: error: Debug is 1; expected true or false",
                        "a.json:3: error: InstancePollSeconds is \"five\"; expected a whole number of 1 or more")
                .anyMatch(line -> line.startsWith("a.json:4: error: RaftDataDir is not set"))
                .endsWith("a.json: 3 errors, no warnings");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            0 | MySQLTopologyPassword     | "MySQLTopologyPassword": ""
            0 | MySQLTopologyUser         | "MySQLTopologyUser": ""
            0 | SQLite3DataFile           | "SQLite3DataFile": "a.json/data/quorate.db"
            0 | SQLite3DataFile           | "SQLite3DataFile": "."
            0 | RaftDataDir               | "RaftEnabled": true, "RaftDataDir": "a.json"
            0 | AuditLogFile              | "AuditLogFile": "a.json/audit.log"
            0 | ListenSocket              | "ListenSocket": "a.json/quorate.sock"
            0 | ListenAddress             | "RaftEnabled": true, "RaftDataDir": "raft", "RaftBind": "10.0.0.1", \
            "RaftTLSEnabled": false, "RaftNodes": ["10.0.0.1", "10.0.0.2", "10.0.0.3"]
            1 | AuthenticationMethod      | "ListenAddress": ":3000"
            1 | MySQLOrchestratorDatabase | "BackendDB": "mysql", "MySQLOrchestratorUser": "quorate"
            1 | MySQLOrchestratorUser     | "BackendDB": "mysql", "MySQLOrchestratorDatabase": "quorate"
            """)
    void reportsSettingsThatPreventANodeFromWorking(int exitCode, String key, String jsonMembers) {
        files.write("a.json", "{" + VALID_SETTINGS + "}").write("b.json", "{" + jsonMembers + "}");
        CheckConfig.Report report =
                CheckConfig.run(List.of(Path.of("a.json"), Path.of("b.json")), files.configEnvironment());
        assertThat(report.text()).contains((exitCode == 0 ? "warning: " : "error: ") + key);
        assertThat(report.exitCode()).isEqualTo(exitCode);
    }

    @Test
    void acceptsTheSameConfigOptionsAsTheServer() {
        files.write("a.json", "{" + VALID_SETTINGS + "}").write("b.json", "{\"Debug\": 1}");
        String validFile =
                files.configEnvironment().workingDirectory().resolve("a.json").toString();
        String invalidFile =
                files.configEnvironment().workingDirectory().resolve("b.json").toString();
        assertThat(Main.execute(List.of("check-config", "--config", validFile))).isZero();
        assertThat(Main.execute(List.of("check-config", "-c", validFile, invalidFile)))
                .isOne();
    }

    @Test
    void checksTheDefaultFilesWhenNoneIsGiven() {
        assertThat(CheckConfig.run(List.of(), files.configEnvironment()).text())
                .contains("no configuration file found, using defaults");
        files.write("conf/orchestrator.conf.json", "{\"Debug\": 1}");
        assertThat(CheckConfig.run(List.of(), files.configEnvironment()).exitCode())
                .isEqualTo(1);
    }
}
