package io.quorate.health.timeline;

import static io.quorate.model.Topologies.key;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.TestSeed;
import io.quorate.consensus.statemachine.AuditChange;
import io.quorate.consensus.statemachine.History;
import io.quorate.consensus.statemachine.HousekeepingChange;
import io.quorate.consensus.statemachine.MetadataChange;
import io.quorate.control.observe.readmodel.FleetView;
import io.quorate.health.findings.TestFleet;
import io.quorate.model.InstanceKey;
import io.quorate.model.TimelineEntry;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;

class TimelineCacheTest {

    private final TestFleet fleet = new TestFleet();
    private final TimelineCache cache = new TimelineCache(InstanceKey.DEFAULT_PORT);

    private FleetView view() {
        return fleet.ports.readModel().view();
    }

    private void audit(String server) {
        fleet.apply(new AuditChange.RecordAudits(
                List.of(new AuditChange.Entry(fleet.now(), "refresh", Optional.of(key(server)), "alice", ""))));
    }

    @Test
    void probesAloneDoNotRebuildTheTimeline() {
        audit("db2");
        Timeline timeline = cache.of(view());
        fleet.observe(TestFleet.HEALTHY);
        assertThat(cache.of(view())).isSameAs(timeline);
    }

    @Test
    void aNewAuditRecordKeepsTheOtherEntries() {
        audit("db2");
        TimelineEntry first = cache.of(view()).ofFleet().get(0);
        audit("db3");

        assertThat(cache.of(view()).ofFleet()).hasSize(2).last().isSameAs(first);
    }

    /** Some records name the user who started the recovery, and the nodes' clocks put some out of order. */
    @Test
    void addingAndDroppingAuditRecordsEqualsARebuild() {
        Random random = new Random(TestSeed.get());
        fleet.failOver();
        for (int i = 0; i < 500; i++) {
            fleet.advance(Duration.ofSeconds(1));
            if (random.nextInt(4) == 0) {
                Instant cutoff = fleet.now().minusSeconds(random.nextInt(12));
                fleet.apply(new HousekeepingChange.TrimHistory(History.AUDITS, cutoff, fleet.now()));
            } else {
                fleet.apply(new AuditChange.RecordAudits(List.of(new AuditChange.Entry(
                        fleet.now().minusSeconds(random.nextInt(4)),
                        random.nextInt(8) == 0 ? "recover" : "refresh",
                        Optional.of(key("db1")),
                        "user" + i,
                        ""))));
            }
            if (random.nextBoolean()) {
                Timeline expected = new TimelineBuilder(view(), InstanceKey.DEFAULT_PORT).build();
                assertThat(cache.of(view()).ofFleet()).isEqualTo(expected.ofFleet());
            }
        }
    }

    @Test
    void alwaysEqualsANewTimeline() {
        Random random = new Random(TestSeed.get());
        for (int i = 0; i < 300; i++) {
            switch (i == 200 ? -1 : random.nextInt(5)) {
                case -1 -> fleet.failOver();
                case 0 -> audit("db" + (1 + random.nextInt(4)));
                case 1 -> fleet.apply(new MetadataChange.SetAliasOverride("db1:3306", "shop" + random.nextInt(3)));
                case 2 -> fleet.observe(TestFleet.HEALTHY + "\n+ db4");
                case 3 -> fleet.observe("db4 primary writable");
                default -> fleet.observe(TestFleet.HEALTHY);
            }
            Timeline expected = new TimelineBuilder(view(), InstanceKey.DEFAULT_PORT).build();
            assertThat(cache.of(view()).ofFleet()).isEqualTo(expected.ofFleet());
            assertThat(cache.of(view()).ofCluster("db1:3306")).isEqualTo(expected.ofCluster("db1:3306"));
        }
    }
}
