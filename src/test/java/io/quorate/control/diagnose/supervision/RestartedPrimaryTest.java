package io.quorate.control.diagnose.supervision;

import static io.quorate.model.Topologies.NOW;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.consensus.statemachine.FleetChange;
import io.quorate.consensus.statemachine.MetadataChange;
import io.quorate.consensus.statemachine.RecordChange.PutEntry;
import io.quorate.consensus.statemachine.tags.TestTags;
import io.quorate.control.observe.readmodel.FakeLog;
import io.quorate.model.InstanceKey;
import io.quorate.model.LastKnownServer;
import io.quorate.model.PrimaryRole;
import io.quorate.model.SemiSyncSettings;
import io.quorate.model.Topologies;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** If a restart resets a primary's settings ({@link PrimaryRole}), a tag keeps them until they are restored. */
class RestartedPrimaryTest {

    private static final InstanceKey DB1 = Topologies.key("db1");
    private static final String LOSSLESS_PRIMARY = "db1 semi-sync-active wait=1 semi-sync-timeout=1h";
    private static final PrimaryRole PRIMARY_SETTINGS =
            new PrimaryRole(Optional.of(new SemiSyncSettings(Duration.ofHours(1), 1, true, true)), false);

    private final FakeLog log = new FakeLog();
    private int elapsedMinutes;

    @BeforeEach
    void recordThePrimary() {
        log.propose(new FleetChange.Discover(new TreeSet<>(Set.of(DB1))));
        observe(LOSSLESS_PRIMARY);
    }

    /**
     * Probes one minute after the previous probe. Uses a new {@link LastKnownTopology}, as if the node had restarted.
     */
    private void observe(String topologyText) {
        new LastKnownTopology(
                        log,
                        (server, seenAt) -> LastKnownServer.of(server, seenAt, List.of(), List.of()),
                        restoredServer -> {})
                .recordOrFillIn(Topologies.parse(topologyText, NOW.plusSeconds(60L * elapsedMinutes++))
                        .member(DB1)
                        .orElseThrow()
                        .observation());
    }

    private Optional<PrimaryRole> settingsInTag() {
        return Optional.ofNullable(TestTags.of(log.state()).get(DB1))
                .map(tags -> tags.get(PrimaryRole.TAG))
                .flatMap(text -> TestTags.parse(PrimaryRole.class, text));
    }

    @Test
    void keepsTheTagAcrossRestartsUntilTheSettingsAreRestored() {
        observe("db1 read-only uptime=5s");
        observe("db1 read-only uptime=65s");
        observe("db1 uptime=5s");
        assertThat(settingsInTag()).contains(PRIMARY_SETTINGS);

        observe(LOSSLESS_PRIMARY + " uptime=65s");
        observe(LOSSLESS_PRIMARY + " uptime=125s");
        assertThat(settingsInTag()).isEmpty();
    }

    @Test
    void writesTheTagAgainIfItsCommitFails() {
        log.rejectNext(PutEntry.class);
        observe("db1 uptime=5s");
        assertThat(settingsInTag()).isEmpty();

        observe("db1 uptime=65s");
        assertThat(settingsInTag()).contains(PRIMARY_SETTINGS);
    }

    @Test
    void tagsThePrimaryIfItRestartsWithWeakerSemiSyncSettings() {
        observe(LOSSLESS_PRIMARY + " after-commit uptime=5s");
        assertThat(settingsInTag()).contains(PRIMARY_SETTINGS);
    }

    @Test
    void doesNotTagThePrimaryIfSemiSyncIsDisabledWithoutARestart() {
        observe(LOSSLESS_PRIMARY + " uptime=10s");
        observe("db1 uptime=70s");
        assertThat(settingsInTag()).isEmpty();
    }

    @Test
    void aTagThatAnOperatorRemovedStaysRemoved() {
        observe("db1 uptime=5s");
        observe("db1 uptime=65s");
        log.propose(new MetadataChange.DeleteTag(DB1, PrimaryRole.TAG));
        observe("db1 uptime=125s");
        assertThat(settingsInTag()).isEmpty();
    }

    @Test
    void aServerThatBecomesAReplicaLosesTheTag() {
        observe("db1 uptime=5s");
        observe("db2\n+ db1 uptime=65s");
        assertThat(settingsInTag()).isEmpty();
    }
}
