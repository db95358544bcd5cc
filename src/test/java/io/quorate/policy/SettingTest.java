package io.quorate.policy;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.model.ClusterFilter;
import io.quorate.model.RecoveryKind;
import io.quorate.recovery.plan.KindRule;
import io.quorate.recovery.plan.RecoveryPolicy.RelayLogs;
import io.quorate.recovery.plan.RecoveryPolicy.Scope;
import io.quorate.recovery.plan.outlook.Readiness;
import io.quorate.recovery.plan.outlook.Scenes;
import io.quorate.statemachine.ClusterBook;
import io.quorate.statemachine.ClusterChange;
import io.quorate.statemachine.ClusterState;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

class SettingTest {

    private static final Setting.Cluster SHOP = new Setting.Cluster("db1:3306", "shop");

    /** A value of each that is not the default. */
    private static final Map<Setting, String> OTHER = Map.ofEntries(
            Map.entry(Setting.RECOVER_PRIMARY, "true"),
            Map.entry(Setting.RECOVER_INTERMEDIATE, "true"),
            Map.entry(Setting.OPEN_READ_ONLY, "true"),
            Map.entry(Setting.SEMI_SYNC, "exact"),
            Map.entry(Setting.RECOVERY_BLOCK, "90"),
            Map.entry(Setting.DETECTION_BLOCK, "5"),
            Map.entry(Setting.SAME_DATA_CENTER, "true"),
            Map.entry(Setting.SAME_REGION, "true"),
            Map.entry(Setting.LAG_LIMIT, "3"),
            Map.entry(Setting.RELAY_LOGS, "wait-long"),
            Map.entry(Setting.NEVER_PROMOTE, "^backup|:3307$"),
            Map.entry(Setting.MOVE_EVENTS, "false"),
            Map.entry(Setting.REPLACE_REFUSING, "120"),
            Map.entry(Setting.REFUSE_KNOWN_LOSS, "true"),
            Map.entry(Setting.PREVENT_LAST_RESORT, "true"),
            Map.entry(Setting.ALLOW_FILTERED, "true"),
            Map.entry(Setting.REPLACE_UNWRITABLE, "true"),
            Map.entry(Setting.RECONNECT_STUCK, "true"),
            Map.entry(Setting.RECOVER_WRITABLE_REPLICAS, "true"),
            Map.entry(Setting.CONFIRMATION_ATTEMPTS, "4"),
            Map.entry(Setting.CONFIRMATION_WINDOW, "20"),
            Map.entry(Setting.CONFIRMATION_REPLICAS, "2"),
            Map.entry(Setting.STALL, "3"),
            Map.entry(Setting.ON_RETURN, "attach"),
            Map.entry(Setting.HOOK_SET, "payments"),
            Map.entry(Setting.CREDENTIAL_SET, "payments"));

    @ParameterizedTest
    @EnumSource
    void whatIsSetIsRead(Setting setting) {
        String value = OTHER.get(setting);
        ClusterPolicy policy = ClusterPolicy.DEFAULT.overriddenBy(Map.of(setting.label(), value));
        assertThat(setting.in(ClusterPolicy.DEFAULT, SHOP)).isNotEqualTo(value);
        assertThat(setting.in(policy, SHOP)).isEqualTo(value);
        for (Setting other : Setting.values()) {
            if (other != setting) {
                assertThat(other.in(policy, SHOP))
                        .as("%s is not touched", other)
                        .isEqualTo(other.in(ClusterPolicy.DEFAULT, SHOP));
            }
        }
    }

    @Test
    void theKeyThatStandsInTheFileIsNamedFirst() {
        Set<String> given = Set.of("DelayMasterPromotionIfSQLThreadNotUpToDate");
        assertThat(new ConfiguredPolicy(ClusterPolicy.DEFAULT, given, Map.of(), false).keys(Setting.RELAY_LOGS))
                .containsExactly(
                        "DelayMasterPromotionIfSQLThreadNotUpToDate", "FailMasterPromotionIfSQLThreadNotUpToDate");
    }

    @Test
    void aClusterMayHaveItsPrimaryLeftClosedWhereAllOthersAreOpened() {
        ClusterPolicy everywhere = ClusterPolicy.DEFAULT.overriddenBy(Map.of("openReadOnlyPrimary", "true"));
        ClusterPolicy here = everywhere.overriddenBy(Map.of("openReadOnlyPrimary", "false"));
        assertThat(KindRule.of(RecoveryKind.WRITABILITY, everywhere.recovery()).objection())
                .isEmpty();
        assertThat(KindRule.of(RecoveryKind.WRITABILITY, here.recovery()).objection())
                .contains(
                        "a read-only primary is left closed; openReadOnlyPrimary of the cluster's policy lets it be opened");
        assertThat(here.analysis().recoversNonWritable()).isFalse();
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
    void whatIsNoValueIsRefused(String label, String value) {
        assertThat(Setting.labelled(label).orElseThrow().set(ClusterPolicy.DEFAULT, value))
                .isEmpty();
    }

    @Test
    void whatOnlyANewerNodeUnderstandsChangesNothing() {
        assertThat(ClusterPolicy.DEFAULT.overriddenBy(Map.of("tea", "strong", "onReturn", "sometimes")))
                .isEqualTo(ClusterPolicy.DEFAULT);
    }

    @Test
    void whatIsNotSetIsAsConfigured() {
        ClusterPolicy configured =
                ClusterPolicy.DEFAULT.with(Scope.DEFAULT.withPrimaries(ClusterFilter.of(List.of("alias=shop"))));
        ClusterState state = new ClusterChange.Identify("db1:3306", "c-1", "shop", new TreeSet<>())
                .applyTo(ClusterState.EMPTY)
                .state();
        assertThat(new SetPolicies(() -> configured, state::clusters).of("db1:3306"))
                .isEqualTo(configured);

        Map<String, String> settings = Map.of("recoverPrimary", "false", "relayLogs", "refuse");
        ClusterBook book = new ClusterChange.SetPolicy("c-1", true, new TreeMap<>(settings))
                .applyTo(state)
                .state()
                .clusters();
        SetPolicies policies = new SetPolicies(() -> configured, () -> book);
        assertThat(policies.of("db2:3306")).isEqualTo(configured);
        ClusterPolicy policy = policies.of("db1:3306");
        assertThat(policy.recovery().scope().primaries().covers("db1:3306", "shop"))
                .isFalse();
        assertThat(policy.recovery().constraints().relayLogs()).isEqualTo(RelayLogs.REFUSE);
        assertThat(policy.recovery().scope().recoveryBlock()).isEqualTo(Duration.ofHours(1));
    }

    /** As in the file, where the two keys are refused together. */
    @Test
    void aLimitOfLagNeedsAQueryThatTellsIt() {
        ConfiguredPolicy without = ConfiguredPolicy.DEFAULT;
        assertThat(without.objection("promotionLagLimitMinutes", "60").orElseThrow())
                .startsWith("'promotionLagLimitMinutes' is '60', but ReplicationLagQuery is empty");
        assertThat(without.objection("promotionLagLimitMinutes", "0")).isEmpty();
        ConfiguredPolicy asking = new ConfiguredPolicy(without.policy(), without.given(), without.sets(), true);
        assertThat(asking.objection("promotionLagLimitMinutes", "60")).isEmpty();
    }

    /** Whoever has to change it must not look for a key of the configuration. */
    @Test
    void anObjectionNamesTheSettingThatDecided() {
        ClusterPolicy policy =
                ClusterPolicy.DEFAULT.with(Scenes.EVERYWHERE).overriddenBy(Map.of("neverPromote", "db[23]"));
        assertThat(Readiness.of(Scenes.of("db1 primary writable\n+ db2\n+ db3", policy.recovery()))
                        .sentence())
                .contains("db2:3306: neverPromote of the cluster's policy names it (db[23])");
    }
}
