package io.quorate.control.act.reconcile;

import static io.quorate.model.Topologies.NOW;
import static io.quorate.model.Topologies.key;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.adapters.hooks.HookResult;
import io.quorate.base.concurrent.ThreadTasks;
import io.quorate.consensus.audit.Audit;
import io.quorate.consensus.statemachine.MetadataChange;
import io.quorate.consensus.statemachine.RecoveryChange;
import io.quorate.consensus.statemachine.tags.TagText;
import io.quorate.consensus.statemachine.tags.TestTags;
import io.quorate.control.act.operations.run.FakeServers;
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
import io.quorate.model.Verdict;
import java.time.Duration;
import java.time.Instant;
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

    @BeforeEach
    void tagThePrimary() {
        log.propose(new MetadataChange.PutTag(
                key("db1"), PendingSemiSync.TAG, TagText.format(new PendingSemiSync(PENDING_SETTINGS))));
    }

    /** Returns the primary's calls that change semi-sync. */
    private List<String> observe(String topologyText, Instant probedAt) {
        return observe(topologyText, topologyText, probedAt);
    }

    /** @param actualText the state of the servers, which may be newer than the observations */
    private List<String> observe(String topologyText, String actualText, Instant probedAt) {
        Topology topology = Topologies.parse(topologyText);
        FakeServers servers = FakeServers.of(Topologies.parse(actualText));
        Reconciler reconciler = Reconcilers.of(
                new RecoveryServices(
                        "n1",
                        log,
                        servers,
                        (point, values, listener) -> HookResult.of(point, List.of()),
                        PoliciesFixtures.uniform(RecoveryPolicy.DEFAULT),
                        "",
                        new ThreadTasks(Runnable::run, () -> NOW),
                        Runnable::run,
                        new RecoveryActivity((phase, duration) -> {}),
                        failure -> Verdict.allowed(),
                        Audit.NONE),
                key -> Optional.of(topology));
        topology.members()
                .forEach(member -> reconciler.observe(
                        member.isLastCheckValid()
                                ? Observation.unprobed(member.key())
                                        .succeeded(member.instance().orElseThrow(), probedAt, probedAt)
                                : member.observation()));
        return servers.server("db1").calls().stream()
                .filter(call -> call.contains("SemiSync"))
                .toList();
    }

    private boolean isTagged() {
        Map<String, String> tags = TestTags.of(log.state()).get(key("db1"));
        return tags != null && tags.containsKey(PendingSemiSync.TAG);
    }

    @Test
    void appliesThePendingSettingsWithTheWaitCountCappedAtTheReplicaCount() {
        assertThat(observe(PRIMARY_WITH_REPLICA, NOW))
                .containsExactly(
                        "configureSemiSync " + new SemiSyncSettings(Duration.ofHours(1), 1, true, true),
                        "setSemiSyncSource true");
    }

    @Test
    void aReplicaThatHasFailedSinceItsProbeDoesNotCount() {
        assertThat(observe(PRIMARY_WITH_REPLICA, PRIMARY_WITH_REPLICA + " io-stopped", NOW))
                .isEmpty();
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
        assertThat(observe(topologyText, NOW)).isEmpty();
        assertThat(isTagged()).isTrue();
    }

    @Test
    void nothingChangesWhileRecoveriesAreDisabled() {
        log.propose(new RecoveryChange.SetRecoveriesDisabled(true));

        assertThat(observe(PRIMARY_WITH_REPLICA, NOW)).isEmpty();
    }

    @Test
    void semiSyncThatAnOperatorDisablesLaterStaysOff() {
        observe("db1 primary semi-sync-active clients=1\n+ db2 semi-sync-replica", NOW);

        assertThat(isTagged()).isFalse();
        assertThat(observe(PRIMARY_WITH_REPLICA, NOW)).isEmpty();
    }

    @Test
    void removesTheTagFromAReplicaOnlyIfTheProbeIsNewerThanTheTag() {
        observe("db2 primary\n+ db1", NOW.minusSeconds(1));
        assertThat(isTagged()).isTrue();

        observe("db2 primary\n+ db1", NOW.plusSeconds(1));
        assertThat(isTagged()).isFalse();
    }
}
