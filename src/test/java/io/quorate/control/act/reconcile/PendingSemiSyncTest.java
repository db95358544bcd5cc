package io.quorate.control.act.reconcile;

import static io.quorate.model.Topologies.NOW;
import static io.quorate.model.Topologies.key;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.adapters.hooks.HookResult;
import io.quorate.base.concurrent.ThreadTasks;
import io.quorate.consensus.statemachine.MetadataChange;
import io.quorate.consensus.statemachine.RecoveryChange;
import io.quorate.consensus.statemachine.tags.TagText;
import io.quorate.consensus.statemachine.tags.TestTags;
import io.quorate.control.act.operations.plan.OperationPolicy;
import io.quorate.control.act.operations.plan.PlanContext;
import io.quorate.control.act.operations.plan.PlanningResult;
import io.quorate.control.act.operations.plan.SettingStep;
import io.quorate.control.act.operations.plan.Step;
import io.quorate.control.act.operations.run.FakeServers;
import io.quorate.control.act.operations.run.OperationRequest;
import io.quorate.control.act.recovery.plan.RecoveryPolicy;
import io.quorate.control.act.recovery.run.RecoveryActivity;
import io.quorate.control.act.recovery.run.RecoveryServices;
import io.quorate.control.diagnose.policy.PoliciesFixtures;
import io.quorate.control.observe.readmodel.FakeLog;
import io.quorate.model.Observation;
import io.quorate.model.RecordEntry.PendingSemiSync;
import io.quorate.model.SemiSyncSettings;
import io.quorate.model.Topologies;
import io.quorate.model.Topology;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests semi-sync settings that are stored in a tag on the primary until a replica can acknowledge its commits. */
class PendingSemiSyncTest {

    private static final SemiSyncSettings PENDING_SETTINGS = new SemiSyncSettings(Duration.ofHours(1), 2, true, true);
    private static final String PRIMARY = "db1 primary semi-sync-replica wait=1";
    private static final String PRIMARY_WITH_REPLICA = PRIMARY + " clients=1\n+ db2 semi-sync-replica";

    private final FakeLog log = new FakeLog();
    private final List<OperationRequest> requests = new ArrayList<>();
    private Topology topology = Topologies.parse(PRIMARY_WITH_REPLICA);
    private final Reconciler reconciler = Reconcilers.recordingRequests(
            new RecoveryServices(
                    "n1",
                    log,
                    FakeServers.of(topology),
                    (point, values, listener) -> HookResult.of(point, List.of()),
                    PoliciesFixtures.uniform(RecoveryPolicy.DEFAULT),
                    "",
                    new ThreadTasks(Runnable::run, () -> NOW),
                    Runnable::run,
                    new RecoveryActivity((phase, duration) -> {}),
                    failure -> Optional.empty()),
            key -> Optional.of(topology),
            requests);

    @BeforeEach
    void tagThePrimary() {
        log.propose(new MetadataChange.PutTag(
                key("db1"), PendingSemiSync.TAG, TagText.format(new PendingSemiSync(PENDING_SETTINGS))));
    }

    private void observe(String topologyText, Instant probedAt) {
        topology = Topologies.parse(topologyText);
        topology.members()
                .forEach(member -> reconciler.observe(
                        member.isLastCheckValid()
                                ? Observation.unprobed(member.key())
                                        .succeeded(member.instance().orElseThrow(), probedAt, probedAt)
                                : member.observation()));
    }

    private PlanningResult plan(String topologyText) {
        return requests.get(0)
                .operation()
                .plan(new PlanContext(Topologies.parse(topologyText), OperationPolicy.DEFAULTS, NOW));
    }

    private boolean isTagged() {
        Map<String, String> tags = TestTags.of(log.state()).get(key("db1"));
        return tags != null && tags.containsKey(PendingSemiSync.TAG);
    }

    @Test
    void appliesThePendingSettingsWithTheWaitCountCappedAtTheReplicaCount() {
        observe(PRIMARY_WITH_REPLICA, NOW);
        observe(PRIMARY_WITH_REPLICA, NOW);

        assertThat(requests).hasSize(1);
        assertThat(((PlanningResult.Ready) plan(PRIMARY_WITH_REPLICA))
                        .plan()
                        .stages()
                        .get(0)
                        .stepsPerServer()
                        .get(0)
                        .steps())
                .containsExactly(
                        new SettingStep.ConfigureSemiSync(
                                key("db1"), new SemiSyncSettings(Duration.ofHours(1), 1, true, true)),
                        new Step.SetSemiSync(key("db1"), Step.SetSemiSync.Side.SOURCE, true));
        assertThat(plan(PRIMARY_WITH_REPLICA + " io-error")).isInstanceOf(PlanningResult.Refusal.class);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                PRIMARY,
                PRIMARY + " clients=0\n+ db2 semi-sync-replica",
                PRIMARY + " clients=1\n+ db2",
                PRIMARY + " clients=1 wait=2\n+ db2 semi-sync-replica",
                PRIMARY + " clients=1 read-only\n+ db2 semi-sync-replica",
                PRIMARY + " clients=1 downtime=10m\n+ db2 semi-sync-replica",
                PRIMARY_WITH_REPLICA + " refused",
                PRIMARY_WITH_REPLICA + " io-error"
            })
    void keepsTheTagIfCommitsCouldBlockOrThePrimaryIsUnavailable(String topologyText) {
        observe(topologyText, NOW);

        assertThat(requests).isEmpty();
        assertThat(isTagged()).isTrue();
    }

    @Test
    void nothingChangesWhileRecoveriesAreDisabled() {
        log.propose(new RecoveryChange.SetRecoveriesDisabled(true));
        observe(PRIMARY_WITH_REPLICA, NOW);

        assertThat(requests).isEmpty();
    }

    @Test
    void semiSyncThatAnOperatorDisablesLaterStaysOff() {
        observe("db1 primary semi-sync-active clients=1\n+ db2 semi-sync-replica", NOW);
        observe(PRIMARY_WITH_REPLICA, NOW);

        assertThat(isTagged()).isFalse();
        assertThat(requests).isEmpty();
    }

    @Test
    void removesTheTagFromAReplicaOnlyIfTheProbeIsNewerThanTheTag() {
        observe("db2 primary\n+ db1", NOW.minusSeconds(1));
        assertThat(isTagged()).isTrue();

        observe("db2 primary\n+ db1", NOW.plusSeconds(1));
        assertThat(isTagged()).isFalse();
    }
}
