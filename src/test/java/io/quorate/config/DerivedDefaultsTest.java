package io.quorate.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.config.keys.DurabilityKeys;
import io.quorate.config.keys.Key;
import io.quorate.config.keys.RecoveryKeys;
import io.quorate.config.keys.RepairKeys;
import io.quorate.config.keys.TopologyKeys;
import io.quorate.config.keys.Values;
import io.quorate.control.diagnose.policy.ClusterPolicy;
import io.quorate.control.diagnose.policy.ConfiguredPolicy;
import io.quorate.model.DurabilityPolicy;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Defaults that follow from other keys, above all from the durability. */
class DerivedDefaultsTest {

    private static final String LOSSLESS = "'Durability': 'lossless'";
    private static final String RAFT = "'BackendDB': 'sqlite', 'SQLite3DataFile': 'q.db', 'RaftEnabled': true,"
            + " 'RaftDataDir': 'raft', 'RaftBind': '127.0.0.1', 'RaftNodes': ['127.0.0.1']";
    private static final Map<Key<?>, Object> AUTOMATION = Map.of(
            RecoveryKeys.AUTOMATIC_REJOIN, "rewind",
            RecoveryKeys.DISCONNECT_BLOCKING_CLIENTS, true,
            RecoveryKeys.RELAX_SYNCING_DURING_CATCH_UP, true,
            RecoveryKeys.REPLACE_PRIMARY_THAT_CANNOT_WRITE, true,
            RepairKeys.REPAIR_REPLICATION, true,
            TopologyKeys.WRITE_PROBE_SECONDS, 2);

    private ConfigFiles files;

    @BeforeEach
    void useFolder(@TempDir Path folder) {
        files = new ConfigFiles(folder);
    }

    private static String json(String members) {
        return "{" + members.replace('\'', '"') + "}";
    }

    private ClusterPolicy policy(String members, Map<String, String> clusterSettings) {
        Configuration config = files.loadValid(json(members));
        return new ConfiguredPolicy(config, config.explicitKeyNames(), "").forCluster(clusterSettings);
    }

    @Test
    void losslessAloneTurnsTheAutomationOnWhereverItIsDeclared() {
        for (Values values : new Values[] {
            files.loadValid(json(LOSSLESS)),
            policy(LOSSLESS, Map.of()).values(),
            policy("", Map.of("durability", "lossless")).values()
        }) {
            AUTOMATION.forEach(
                    (key, value) -> assertThat(values.get(key)).as(key.name()).isEqualTo(value));
            assertThat(DurabilityKeys.policyIn(values))
                    .isEqualTo(new DurabilityPolicy(DurabilityPolicy.Mode.LOSSLESS, 1, true, true, 3));
        }
    }

    @Test
    void aClusterThatIsNotLosslessGetsNoneOfIt() {
        Values values = policy(LOSSLESS, Map.of("durability", "unmanaged")).values();
        AUTOMATION
                .keySet()
                .forEach(key -> assertThat(values.get(key)).as(key.name()).isEqualTo(key.defaultValue()));
    }

    @Test
    void aStatedValueHolds() {
        Values values = policy(
                        "'AutomaticRejoin': 'never', 'WriteProbeSeconds': 0",
                        Map.of("durability", "lossless", "repairReplication", "false"))
                .values();
        assertThat(values.get(RecoveryKeys.AUTOMATIC_REJOIN)).isEqualTo("never");
        assertThat(values.get(RepairKeys.REPAIR_REPLICATION)).isFalse();
        assertThat(values.get(TopologyKeys.WRITE_PROBE_SECONDS)).isZero();
        assertThat(values.get(RecoveryKeys.REPLACE_PRIMARY_THAT_CANNOT_WRITE)).isFalse();
    }

    @Test
    void replacingAnUnwritablePrimaryTurnsTheWriteProbeOn() {
        assertThat(policy("", Map.of()).hasWriteProbe()).isFalse();
        assertThat(policy("", Map.of("replaceUnwritablePrimary", "true")).hasWriteProbe())
                .isTrue();

        Configuration withoutProbe = files.loadValid(json("'WriteProbeSeconds': 0"));
        assertThat(new ConfiguredPolicy(withoutProbe, withoutProbe.explicitKeyNames(), "")
                        .checkOverride("replaceUnwritablePrimary", "true")
                        .objection())
                .isPresent();
    }

    @Test
    void raftNodesVoteOnAFailure() {
        assertThat(files.loadValid(json(RAFT)).get(RecoveryKeys.FAILURE_AGREEMENT))
                .isEqualTo("quorum");
        assertThat(files.loadValid(json("")).get(RecoveryKeys.FAILURE_AGREEMENT))
                .isEqualTo("leader");
    }

    @ParameterizedTest
    @CsvSource({"unmanaged, true, true", "unmanaged, false, false", "lossless, true, false"})
    void anIsolatedPrimaryIsFencedIfASecondWriterCouldArise(String durability, String failsOver, boolean isFenced) {
        ClusterPolicy policy = policy(
                RAFT + ", 'DataCenter': 'east', 'DataCenterPattern': '-([a-z]+)$'",
                Map.of("durability", durability, "recoverPrimary", failsOver));
        assertThat(policy.fencesIsolatedPrimary("db1:3306", "shop")).isEqualTo(isFenced);
    }

    @ParameterizedTest
    @ValueSource(strings = {"DurabilityRefusePossibleLoss", "DurabilityReopenPrimary"})
    void aFormerChoiceCannotBeTurnedOff(String key) {
        assertThat(files.errors(json("'" + key + "': true"))).isEmpty();
        assertThat(files.errors(json("'" + key + "': false")))
                .singleElement()
                .asString()
                .contains(key);
    }

    @Test
    void aCopyOfAFullSampleIsNoConsent() {
        String copy =
                FullSample.withEveryKeyStated().replace("\"UseSuperReadOnly\": true", "\"UseSuperReadOnly\": false");
        assertThat(files.errors(copy)).anyMatch(error -> error.contains("UseSuperReadOnly"));
    }
}
