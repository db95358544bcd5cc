package io.quorate.app.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.config.ConfigFiles;
import io.quorate.config.SafetySettings;
import io.quorate.model.nodes.HealthProblem;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SettingsCheckTest {

    @TempDir
    private Path folder;

    private SafetySettings settings(String keys) {
        return SafetySettings.of(new ConfigFiles(folder)
                .loadValid(
                        "{\"BackendDB\": \"sqlite\", \"SQLite3DataFile\": \"a.db\", " + keys.replace('\'', '"') + "}"));
    }

    @Test
    void aDifferenceIsAProblemOnceItOutlastsARollingReload() {
        SafetySettings own = settings("'RecoverMasterClusterFilters': ['*']");
        Map<String, Map<String, String>> others = new HashMap<>(Map.of(
                "n2", own.checksums(), "n3", settings("'ObserveOnly': true").checksums()));
        SettingsCheck check = new SettingsCheck(() -> own, () -> others);
        for (int tick = 0; tick < SettingsCheck.TOLERATED_TICKS; tick++) {
            assertThat(check.tick()).isEmpty();
        }

        Optional<HealthProblem> problem = check.tick();

        assertThat(problem.map(HealthProblem::code)).contains(HealthProblem.Code.SETTINGS_DIFFER);
        assertThat(problem.orElseThrow().message())
                .contains("n3", "ObserveOnly", "RecoverMasterClusterFilters")
                .doesNotContain("n2");
        others.put("n3", own.checksums());
        assertThat(check.tick()).isEmpty();
    }

    @Test
    void anotherVersionDiffersOnlyInWhatAnOperatorHasSet() {
        SafetySettings own = settings("'ObserveOnly': true, 'RecoveryPeriodBlockSeconds': 7");
        Map<String, String> otherVersion = new HashMap<>(own.checksums());
        otherVersion.remove("ObserveOnly");
        otherVersion.put("KeyOfALaterVersion", "1");
        otherVersion.put("FailureAgreement", "default:changed");

        assertThat(own.keysDifferingFrom(new SafetySettings(Map.of()))).isEmpty();
        assertThat(own.keysDifferingFrom(new SafetySettings(otherVersion))).isEmpty();
        otherVersion.put("RecoveryPeriodBlockSeconds", "default:changed");
        assertThat(own.keysDifferingFrom(new SafetySettings(otherVersion)))
                .containsExactly("RecoveryPeriodBlockSeconds");
    }

    @Test
    void nothingThatIsSentDependsOnASecretAPathOrTheOrderOfAList() {
        String keys = "'MySQLTopologyPassword': '%1$s', 'PreFailoverProcesses': ['fence --password %1$s'],"
                + " 'ErrantTransactionsDirectory': '%1$s', 'RecoverMasterClusterFilters': [%2$s]";

        assertThat(settings(keys.formatted("one", "'a', 'b'"))).isEqualTo(settings(keys.formatted("two", "'b', 'a'")));
        assertThat(settings("'PreFailoverProcesses': ['fence']")
                        .keysDifferingFrom(settings("'PreFailoverProcesses': []")))
                .containsExactly("PreFailoverProcesses");
    }
}
