package io.quorate.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.config.keys.Catalogue;
import io.quorate.config.keys.Key;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SecretsTest {

    private static final String PASSWORD = "hunter2secretvalue";

    private final ConfigFiles files;

    SecretsTest(@TempDir Path directory) {
        files = new ConfigFiles(directory).withVariables(Map.of("SECRET", PASSWORD));
    }

    private void assertSecretIsHidden(String text) {
        LoadResult result = files.loadText(text);
        assertThat(result.toString()).as(text).doesNotContain("hunter2");
        assertThat(result.findings())
                .allSatisfy(finding -> assertThat(finding.toString()).doesNotContain("hunter2"));
        assertThat(CheckConfig.run(java.util.List.of(Path.of("a.json")), files.configEnvironment())
                        .text())
                .doesNotContain("hunter2");
    }

    @Test
    void findingsNeverContainASecret() {
        for (Key<?> key : Catalogue.keys()) {
            if (key.isSecret()) {
                String jsonPrefix = "{\"" + key.name() + "\": ";
                assertSecretIsHidden(jsonPrefix + "\"" + PASSWORD + "\"}");
                assertSecretIsHidden(jsonPrefix + "[\"" + PASSWORD + "\"]}");
                assertSecretIsHidden(jsonPrefix + "{\"x\": \"" + PASSWORD + "\"}}");
                assertSecretIsHidden(jsonPrefix + "\"${" + PASSWORD + " x}\"}");
                assertSecretIsHidden(jsonPrefix + "\"${env:SECRET}\"}");
            }
        }
    }

    @Test
    void syntaxErrorExcerptsNeverContainASecret() {
        assertSecretIsHidden("{\"MySQLTopologyPassword\": \"" + PASSWORD);
        assertSecretIsHidden("{\"MySQLTopologyPassword\": " + PASSWORD + "}");
        assertSecretIsHidden("{\"MySQLTopologyPassword: \"" + PASSWORD + "\"}");
        assertSecretIsHidden("{\"MySQLTopologyPassword\"  \"" + PASSWORD + "\"}");
        assertSecretIsHidden("{'MySQLTopologyPassword': '" + PASSWORD + "'}");
        assertSecretIsHidden("{\"MySQLTopologyPassword\":\n  \"" + PASSWORD + "\" \"x\"}");
        assertSecretIsHidden("{\"MySQLTopologyPassword\": \"a\"" + PASSWORD + "\"}");
        assertSecretIsHidden("{\"MySQLTopologyPassword\": \"" + PASSWORD + "\" \"ListenAddress\": 1}");
        assertSecretIsHidden("{\"MyPasswrd\": \"" + PASSWORD + "\", \"consulacltoken\": \"" + PASSWORD + "\" \"x\"}");
        assertSecretIsHidden("{\"MySQLTopologyPassword\": \"\\" + PASSWORD + "\\q\"}");
    }

    @Test
    void hidesASecretUnderAMisspelledKey() {
        assertSecretIsHidden("{\"MySQLTopologyPasword\": \"" + PASSWORD + "\"}");
    }

    @Test
    void hidesASecretThatConflictsWithAnAliasKey() {
        assertSecretIsHidden("{\"BackendDBPassword\": \"" + PASSWORD + "\", \"MySQLOrchestratorPassword\": \"other\"}");
    }

    @Test
    void hidesEnvironmentVariableValues() {
        assertSecretIsHidden("{\"DataCenterPattern\": \"(${SECRET}\", \"DefaultInstancePort\": \"${SECRET}\"}");
        assertSecretIsHidden(
                "{\"AuthenticationMethod\": \"${SECRET}\", \"RecoverMasterClusterFilters\": [\"(${SECRET}\"]}");
    }

    @Test
    void hidesTheContentsOfACredentialsFile() {
        files.write("my.cnf", "[client]\nuser=u\npassword=" + PASSWORD + "#x\n");
        assertSecretIsHidden("{\"MySQLTopologyCredentialsConfigFile\": \"my.cnf\"}");
        files.write("my.cnf", "[client]\npassword=\"" + PASSWORD + "\n");
        assertSecretIsHidden("{\"MySQLTopologyCredentialsConfigFile\": \"my.cnf\"}");
        files.write("my.cnf", "[client]\npassword=\"${" + PASSWORD + " x}\"\n");
        assertSecretIsHidden("{\"MySQLTopologyCredentialsConfigFile\": \"my.cnf\"}");
        files.write("my.cnf", "[client]\npassword=" + PASSWORD + "\n");
        assertSecretIsHidden("{\"MySQLTopologyCredentialsConfigFile\": \"my.cnf\"}");
    }

    @Test
    void environmentToStringHidesValues() {
        assertThat(files.configEnvironment().toString()).doesNotContain("hunter2");
    }
}
