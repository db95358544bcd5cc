package io.quorate.readiness;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.model.InstanceKey;
import io.quorate.model.Topologies;
import io.quorate.model.UserPattern;
import io.quorate.recovery.plan.outlook.IdleEntry;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class FilterWatchTest {

    private static final IdleEntry MISTYPED = new IdleEntry("RecoverMasterClusterFilters", "ordres", "cluster");

    @Test
    void tellsAnEntryOnceWhenItHasFoundNothingForAWhile() {
        FilterWatch watch = new FilterWatch(3);
        assertThat(watch.after(List.of(MISTYPED))).isEmpty();
        assertThat(watch.after(List.of(MISTYPED))).isEmpty();
        assertThat(watch.after(List.of(MISTYPED))).containsExactly(MISTYPED);
        assertThat(watch.after(List.of(MISTYPED))).isEmpty();
    }

    /** Servers are discovered one by one after a start. */
    @Test
    void beginsAnewWhenItHasFoundSomething() {
        FilterWatch watch = new FilterWatch(2);
        watch.after(List.of(MISTYPED));
        watch.after(List.of());
        assertThat(watch.after(List.of(MISTYPED))).isEmpty();
        assertThat(watch.after(List.of(MISTYPED))).containsExactly(MISTYPED);
    }

    @Test
    void looksForHostsWhereTheFilterDoes() {
        List<InstanceKey> known = List.of(Topologies.key("db1"), Topologies.key("db2:3307"));
        Map<String, UserPattern> patterns = Map.of("3307$", UserPattern.compile("3307$"));
        assertThat(IdleEntry.ofHosts("K", patterns, known, InstanceKey::toString))
                .isEmpty();
        assertThat(IdleEntry.ofHosts("K", patterns, known, InstanceKey::host))
                .containsExactly(new IdleEntry("K", "3307$", "host"));
    }
}
