package io.quorate.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.SoftAssertions.assertSoftly;

import io.quorate.app.settings.HookSettingsMapper;
import io.quorate.app.settings.HttpSettingsMapper;
import io.quorate.app.settings.MySqlSettingsMapper;
import io.quorate.app.settings.ProbeSettingsMapper;
import io.quorate.app.settings.RaftSettingsMapper;
import io.quorate.app.settings.SupervisionSettingsMapper;
import io.quorate.config.keys.Catalogue;
import io.quorate.config.keys.Key;
import io.quorate.config.keys.KeyType;
import io.quorate.config.keys.TopologyKeys;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how Quorate loads configuration files that were written for orchestrator. */
class OrchestratorFilesTest {

    private static final String CONFIG_WITH_CREDENTIALS_FILE = "{\"MySQLTopologyCredentialsConfigFile\": \"my.cnf\"}";

    private final ConfigFiles files;

    OrchestratorFilesTest(@TempDir Path directory) {
        files = new ConfigFiles(directory);
    }

    @ParameterizedTest
    @CsvSource({
        "MasterFailoverDetachSlaveMasterHost, true",
        "MasterFailoverDetachSlaveMasterHost, false",
        "DetachLostSlavesAfterMasterFailover, true",
        "DetachLostSlavesAfterMasterFailover, false"
    })
    void flagIsTrueIfItIsSetToTrueUnderItsOldOrItsNewName(String oldName, boolean oldValue) {
        String newName = oldName.replace("Slave", "Replica");
        String text = "{\"%s\": %s, \"%s\": %s}".formatted(oldName, oldValue, newName, !oldValue);
        assertThat(files.loadValid(text).get(Catalogue.get(newName))).isEqualTo(true);
        assertThat(files.loadText(text).warnings()).extracting(Finding::key).containsExactly(Optional.of(newName));
    }

    @Test
    void conflictingSkipVerifyKeysAreAnError() {
        assertThat(files.errors("{\"MySQLSSLSkipVerify\": true, \"MySQLOrchestratorSSLSkipVerify\": false}"))
                .hasSize(1);
    }

    @Test
    void keysFromOldSampleFilesAndForksGiveNoWarning() {
        assertThat(files.warnings("{\"RecoveryPollSeconds\": 10, \"RaftEnabledSingleNode\": false}"))
                .isEmpty();
    }

    @Test
    void ignoresAByteOrderMarkInCredentialsAndSecretFiles() {
        files.write("my.cnf", "\uFEFF[client]\r\nuser=u\r\npassword=pw\r\n").write("secret", "\uFEFFpw\r\n");
        assertThat(files.loadValid(CONFIG_WITH_CREDENTIALS_FILE).get(TopologyKeys.MYSQL_TOPOLOGY_USER))
                .isEqualTo("u");
        for (String text :
                new String[] {CONFIG_WITH_CREDENTIALS_FILE, "{\"MySQLTopologyPassword\": \"${file:secret}\"}"}) {
            assertThat(files.loadValid(text)
                            .get(TopologyKeys.MYSQL_TOPOLOGY_PASSWORD)
                            .reveal())
                    .isEqualTo("pw");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {";hunter2", "#hunter2", " ;hunter2"})
    void warnsOfAPasswordThatStartsWithACommentCharacter(String password) {
        files.write("my.cnf", "[client]\nuser=u\npassword=" + password);
        for (String text : new String[] {CONFIG_WITH_CREDENTIALS_FILE, "{\"CredentialSets\": {\"a\": \"my.cnf\"}}"}) {
            assertThat(files.warnings(text))
                    .singleElement()
                    .asString()
                    .contains("line 3", "quotes")
                    .doesNotContain("hunter2");
        }
    }

    @Test
    void aReadTimeoutOfZeroMeansNoTimeout() {
        assertThat(MySqlSettingsMapper.settings(files.loadValid("{\"MySQLTopologyReadTimeoutSeconds\": 0}"))
                        .limits()
                        .operationRead())
                .isGreaterThan(Duration.ofDays(7));
    }

    @Test
    void settingsCanBeBuiltFromEveryAcceptedBoundaryValue() {
        assertSoftly(softly -> {
            for (Key<?> key : Catalogue.keys()) {
                if (key.type() == KeyType.INTEGER && key.isImplemented()) {
                    IntStream.of(Math.max(-1, key.min()), 0, 1, key.max())
                            .distinct()
                            .forEach(value -> files.loadText("{\"RaftEnabled\": true, \"RaftDataDir\": \"raft\", \""
                                            + key + "\": " + value + "}")
                                    .configuration()
                                    .ifPresent(configuration -> softly.assertThatCode(
                                                    () -> buildAllSettings(configuration))
                                            .as("%s = %d", key, value)
                                            .doesNotThrowAnyException()));
                }
            }
        });
    }

    private static void buildAllSettings(Configuration configuration) {
        MySqlSettingsMapper.settings(configuration);
        HttpSettingsMapper.settings(configuration);
        ProbeSettingsMapper.settings(configuration);
        RaftSettingsMapper.settings(configuration);
        HookSettingsMapper.settings(configuration);
        SupervisionSettingsMapper.housekeeping(configuration);
    }
}
