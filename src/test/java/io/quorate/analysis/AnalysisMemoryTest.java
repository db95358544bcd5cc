package io.quorate.analysis;

import static io.quorate.model.Topologies.key;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.model.Topologies;
import io.quorate.model.Topology;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;

class AnalysisMemoryTest {

    private static final Instant NOW = Topologies.NOW;
    private static final AnalysisMemory EMPTY_MEMORY = AnalysisMemory.startingAt(NOW.minusSeconds(60));

    /** A topology in which db2 was probed exactly at the given second. */
    private static Topology topologyAt(int second, String db2) {
        return Topologies.parse("db1\n+ db2 seen=0s " + db2, NOW.plusSeconds(second));
    }

    @Test
    void stateSinceIsTheFirstOfTheConsecutiveProbesWithThatState() {
        AnalysisMemory memory = EMPTY_MEMORY
                .after(topologyAt(0, ""))
                .after(topologyAt(1, "io-connecting"))
                .after(topologyAt(3, "io-connecting"));

        assertThat(memory.stateSince(key("db2"))).contains(NOW.plusSeconds(1));
        assertThat(memory.after(topologyAt(4, "")).stateSince(key("db2"))).contains(NOW.plusSeconds(4));
    }

    @Test
    void aFailedProbeKeepsTheStateHistory() {
        AnalysisMemory memory = EMPTY_MEMORY.after(topologyAt(0, "io-connecting"));

        Topology unreachable =
                Topologies.parse("db1\n+ db2 io-connecting timeout failing=1s seen=2s", NOW.plusSeconds(2));
        assertThat(memory.after(unreachable).stateSince(key("db2"))).contains(NOW);
    }

    @Test
    void detectsEventsReceivedBetweenTwoProbes() {
        AnalysisMemory memory =
                EMPTY_MEMORY.after(topologyAt(0, "read=bin.000001:100")).after(topologyAt(2, "read=bin.000001:200"));

        assertThat(memory.hasReceived(key("db2"), NOW, Duration.ofSeconds(2))).isTrue();
        assertThat(memory.hasReceived(key("db2"), NOW.plusSeconds(1), Duration.ofSeconds(2)))
                .as("the event may have arrived before the given time")
                .isFalse();
    }

    @Test
    void ignoresEventsReceivedBeforeTheWindow() {
        AnalysisMemory memory = EMPTY_MEMORY
                .after(topologyAt(0, "read=bin.000001:100"))
                .after(topologyAt(2, "read=bin.000001:200"))
                .after(topologyAt(5, "read=bin.000001:200"));

        assertThat(memory.hasReceived(key("db2"), NOW, Duration.ofSeconds(2))).isFalse();
    }

    @Test
    void aChangeOfSourceResetsTheHistory() {
        AnalysisMemory memory = EMPTY_MEMORY.after(topologyAt(0, "io-connecting"));
        Topology moved = Topologies.parse("db1\ndb9\n+ db2 seen=0s io-connecting", NOW.plusSeconds(5));

        assertThat(memory.after(moved).stateSince(key("db2"))).contains(NOW.plusSeconds(5));
    }

    @Test
    void ignoresProbesFromBeforeTheNodeStarted() {
        assertThat(AnalysisMemory.startingAt(NOW.plusSeconds(1))
                        .after(topologyAt(0, ""))
                        .stateSince(key("db2")))
                .isEmpty();
    }

    @Test
    void forgetsServersThatAreGone() {
        assertThat(EMPTY_MEMORY
                        .after(topologyAt(0, ""))
                        .after(Topologies.parse("db1", NOW))
                        .stateSince(key("db2")))
                .isEmpty();
    }

    @Test
    void anUnchangedTopologyReturnsTheSameInstance() {
        AnalysisMemory memory = EMPTY_MEMORY.after(topologyAt(0, ""));

        assertThat(memory.after(topologyAt(0, ""))).isSameAs(memory);
    }
}
