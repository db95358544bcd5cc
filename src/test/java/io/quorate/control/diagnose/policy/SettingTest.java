package io.quorate.control.diagnose.policy;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.config.keys.ClassificationKeys;
import io.quorate.config.keys.Key;
import io.quorate.config.keys.RecoveryKeys;
import io.quorate.config.keys.Values;
import io.quorate.consensus.statemachine.ClusterChange;
import io.quorate.consensus.statemachine.ClusterRegistry;
import io.quorate.consensus.statemachine.ReplicatedState;
import io.quorate.control.act.recovery.plan.RecoveryPolicy.RelayLogPolicy;
import io.quorate.control.act.recovery.plan.gate.RecoveryKindRule;
import io.quorate.control.act.recovery.plan.readiness.Readiness;
import io.quorate.control.act.recovery.plan.readiness.ReadinessFixtures;
import io.quorate.model.RecoveryKind;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

class SettingTest {

    private static final Setting.Cluster SHOP = new Setting.Cluster("db1:3306", "shop");

    private static final Map<String, String> NON_DEFAULT_VALUES = Map.ofEntries(
            Map.entry("recoverPrimary", "true"),
            Map.entry("recoverIntermediate", "true"),
            Map.entry("openReadOnlyPrimary", "true"),
            Map.entry("semiSync", "exact"),
            Map.entry("recoveryBlockSeconds", "90"),
            Map.entry("detectionBlockMinutes", "5"),
            Map.entry("sameDataCenter", "true"),
            Map.entry("sameRegion", "true"),
            Map.entry("promotionLagLimitMinutes", "3"),
            Map.entry("relayLogs", "wait-long"),
            Map.entry("neverPromote", "^backup|:3307$"),
            Map.entry("moveScheduledEvents", "false"),
            Map.entry("replaceRefusingPrimarySeconds", "120"),
            Map.entry("refuseKnownLoss", "false"),
            Map.entry("preventLastResort", "true"),
            Map.entry("allowFiltered", "true"),
            Map.entry("replaceUnwritablePrimary", "true"),
            Map.entry("reconnectStuckReplicas", "true"),
            Map.entry("recoverWritableReplicas", "true"),
            Map.entry("confirmationAttempts", "4"),
            Map.entry("confirmationSeconds", "20"),
            Map.entry("confirmationReplicas", "2"),
            Map.entry("stallSeconds", "3"),
            Map.entry("onReturn", "attach"),
            Map.entry("durability", "async"),
            Map.entry("acknowledgements", "2"),
            Map.entry("onTooFewReplicas", "continue"),
            Map.entry("preferRemote", "false"),
            Map.entry("failoversPerHour", "5"),
            Map.entry("disconnectBlockers", "true"),
            Map.entry("relaxSyncing", "true"),
            Map.entry("rebuildBandwidth", "50"),
            Map.entry("repairReplication", "true"),
            Map.entry("repairGraceSeconds", "5"),
            Map.entry("drillSchedule", "sun 03:00 Europe/Berlin"),
            Map.entry("hookSet", "payments"),
            Map.entry("credentialSet", "payments"));

    static Set<String> labels() {
        return NON_DEFAULT_VALUES.keySet();
    }

    private static ConfiguredPolicy configuredWith(Key<?> changedKey, Object value) {
        Values values = new Values() {
            @Override
            @SuppressWarnings("unchecked")
            public <T> T get(Key<T> key) {
                return key.equals(changedKey) ? (T) value : key.defaultValue();
            }
        };
        return new ConfiguredPolicy(values, Set.of(changedKey.name()), "quorate");
    }

    @ParameterizedTest
    @MethodSource("labels")
    void settingOneValueChangesNoOtherSetting(String label) {
        Setting setting = Setting.byLabel(label).orElseThrow();
        String value = NON_DEFAULT_VALUES.get(label);
        ClusterPolicy policy = ConfiguredPolicy.DEFAULT.forCluster(Map.of(setting.label(), value));
        assertThat(setting.valueIn(ClusterPolicy.DEFAULT, SHOP)).isNotEqualTo(value);
        assertThat(setting.valueIn(policy, SHOP)).isEqualTo(value);
        for (Setting other : Setting.ALL) {
            if (!other.equals(setting)) {
                assertThat(other.valueIn(policy, SHOP))
                        .as("%s keeps its default value", other)
                        .isEqualTo(other.valueIn(ClusterPolicy.DEFAULT, SHOP));
            }
        }
    }

    @Test
    void listsTheConfiguredKeyFirst() {
        Set<String> configuredKeys = Set.of("DelayMasterPromotionIfSQLThreadNotUpToDate");
        assertThat(new ConfiguredPolicy(Values.DEFAULTS, configuredKeys, "")
                        .keys(Setting.byLabel("relayLogs").orElseThrow()))
                .containsExactly(
                        "DelayMasterPromotionIfSQLThreadNotUpToDate", "FailMasterPromotionIfSQLThreadNotUpToDate");
    }

    @Test
    void aClusterPolicyCanDisableRecoveryOfAReadOnlyPrimary() {
        ConfiguredPolicy enabledGlobally = configuredWith(RecoveryKeys.RECOVER_NON_WRITEABLE_MASTER, true);
        ClusterPolicy overriddenPolicy = enabledGlobally.forCluster(Map.of("openReadOnlyPrimary", "false"));
        assertThat(RecoveryKindRule.of(
                                RecoveryKind.WRITABILITY,
                                enabledGlobally.forCluster(Map.of()).recovery())
                        .mayStart()
                        .objection())
                .isEmpty();
        assertThat(RecoveryKindRule.of(RecoveryKind.WRITABILITY, overriddenPolicy.recovery())
                        .mayStart()
                        .objection())
                .contains("recovery of a read-only primary is disabled; openReadOnlyPrimary of the"
                        + " cluster's policy enables it");
        assertThat(overriddenPolicy.analysis().recoversReadOnlyPrimary()).isFalse();
    }

    @ParameterizedTest
    @CsvSource({
        "recoverPrimary, yes",
        "semiSync, some",
        "recoveryBlockSeconds, -1",
        "recoveryBlockSeconds, 9999999999",
        "confirmationAttempts, 0",
        "relayLogs, WAIT",
        "neverPromote, (",
        "onReturn, sometimes"
    })
    void refusesInvalidValues(String label, String value) {
        assertThat(Setting.byLabel(label).orElseThrow().parse(value)).isEmpty();
    }

    @Test
    void aStoredCloneIsReadAsRebuildButCannotBeSet() {
        assertThat(ConfiguredPolicy.DEFAULT
                        .forCluster(Map.of("onReturn", "clone"))
                        .values()
                        .get(RecoveryKeys.AUTOMATIC_REJOIN))
                .isEqualTo("rebuild");
        assertThat(ConfiguredPolicy.DEFAULT
                        .checkOverride("onReturn", "clone")
                        .objection()
                        .orElseThrow())
                .contains("rebuild");
    }

    @Test
    void ignoresUnknownSettingsAndValues() {
        assertThat(ConfiguredPolicy.DEFAULT
                        .forCluster(Map.of("noSuchSetting", "1", "onReturn", "sometimes"))
                        .values())
                .isEqualTo(ConfiguredPolicy.DEFAULT.forCluster(Map.of()).values());
    }

    @Test
    void unsetSettingsInheritTheConfiguration() {
        ConfiguredPolicy configuredPolicy =
                configuredWith(RecoveryKeys.RECOVER_MASTER_CLUSTER_FILTERS, List.of("alias=shop"));
        ReplicatedState state = new ClusterChange.RegisterCluster("db1:3306", "c-1", "shop", new TreeSet<>())
                .applyTo(ReplicatedState.EMPTY)
                .state();
        assertThat(new ReplicatedPolicies(() -> configuredPolicy, state::clusters).of("db1:3306"))
                .isEqualTo(configuredPolicy.forCluster(Map.of()));

        Map<String, String> settings = Map.of("recoverPrimary", "false", "relayLogs", "refuse");
        ClusterRegistry registry = new ClusterChange.SetPolicy("c-1", /* replacesAll= */ true, new TreeMap<>(settings))
                .applyTo(state)
                .state()
                .clusters();
        ReplicatedPolicies policies = new ReplicatedPolicies(() -> configuredPolicy, () -> registry);
        assertThat(policies.of("db2:3306")).isEqualTo(configuredPolicy.forCluster(Map.of()));
        ClusterPolicy policy = policies.of("db1:3306");
        assertThat(policy.recovery().scope().primaryFilter().matches("db1:3306", "shop"))
                .isFalse();
        assertThat(policy.recovery().constraints().relayLogPolicy()).isEqualTo(RelayLogPolicy.REFUSE);
        assertThat(policy.recovery().scope().recoveryBlockPeriod()).isEqualTo(Duration.ofHours(1));
    }

    /** The configuration file has the same rule for the corresponding keys. */
    @Test
    void aLagLimitRequiresALagQuery() {
        ConfiguredPolicy policyWithoutLagQuery = ConfiguredPolicy.DEFAULT;
        assertThat(policyWithoutLagQuery
                        .checkOverride("promotionLagLimitMinutes", "60")
                        .objection()
                        .orElseThrow())
                .startsWith("'promotionLagLimitMinutes' is '60', but ReplicationLagQuery is empty");
        assertThat(policyWithoutLagQuery
                        .checkOverride("promotionLagLimitMinutes", "0")
                        .objection())
                .isEmpty();
        ConfiguredPolicy policyWithLagQuery = configuredWith(ClassificationKeys.REPLICATION_LAG_QUERY, "select 1");
        assertThat(policyWithLagQuery
                        .checkOverride("promotionLagLimitMinutes", "60")
                        .objection())
                .isEmpty();
    }

    /** The message must point the operator to the cluster's policy, not to a configuration key. */
    @Test
    void aReadinessMessageNamesTheClusterSettingThatExcludedAReplica() {
        ClusterPolicy policy =
                ConfiguredPolicy.DEFAULT.forCluster(Map.of("recoverPrimary", "true", "neverPromote", "db[23]"));
        assertThat(Readiness.of(ReadinessFixtures.of("db1 primary writable\n+ db2\n+ db3", policy.recovery()))
                        .sentence())
                .contains("db2:3306: it matches neverPromote of the cluster's policy (db[23])");
    }
}
