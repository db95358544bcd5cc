package io.quorate.health.readiness;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.base.regex.UserPattern;
import io.quorate.control.act.recovery.plan.readiness.UnmatchedFilterEntry;
import io.quorate.model.InstanceKey;
import io.quorate.model.Topologies;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class UnmatchedFilterTrackerTest {

    private static final UnmatchedFilterEntry MISTYPED_ENTRY =
            new UnmatchedFilterEntry("RecoverMasterClusterFilters", "ordres", "cluster");

    @Test
    void reportsAnEntryOnceAfterConsecutiveMisses() {
        UnmatchedFilterTracker tracker = new UnmatchedFilterTracker(3);
        assertThat(tracker.update(List.of(MISTYPED_ENTRY))).isEmpty();
        assertThat(tracker.update(List.of(MISTYPED_ENTRY))).isEmpty();
        assertThat(tracker.update(List.of(MISTYPED_ENTRY))).containsExactly(MISTYPED_ENTRY);
        assertThat(tracker.update(List.of(MISTYPED_ENTRY))).isEmpty();
    }

    /** After startup, servers are discovered one by one, so an entry may match nothing at first. */
    @Test
    void aMatchResetsTheMissCount() {
        UnmatchedFilterTracker tracker = new UnmatchedFilterTracker(2);
        tracker.update(List.of(MISTYPED_ENTRY));
        tracker.update(List.of());
        assertThat(tracker.update(List.of(MISTYPED_ENTRY))).isEmpty();
        assertThat(tracker.update(List.of(MISTYPED_ENTRY))).containsExactly(MISTYPED_ENTRY);
    }

    @Test
    void aPortPatternMatchesOnlyIfTheFilterComparesHostAndPort() {
        List<InstanceKey> knownServers = List.of(Topologies.key("db1"), Topologies.key("db2:3307"));
        Map<String, UserPattern> patterns = Map.of("3307$", UserPattern.compile("3307$"));
        assertThat(UnmatchedFilterEntry.ofHosts("K", patterns, knownServers, InstanceKey::toString))
                .isEmpty();
        assertThat(UnmatchedFilterEntry.ofHosts("K", patterns, knownServers, InstanceKey::host))
                .containsExactly(new UnmatchedFilterEntry("K", "3307$", "host"));
    }
}
