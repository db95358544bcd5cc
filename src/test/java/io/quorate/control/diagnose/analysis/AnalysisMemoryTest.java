package io.quorate.control.diagnose.analysis;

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
    private static Topology topologyAt(int second, String db2Attributes) {
        return Topologies.parse("db1\n+ db2 seen=0s " + db2Attributes, NOW.plusSeconds(second));
    }

    @Test
    void stateSinceIsTheTimeOfTheFirstProbeThatSawTheCurrentState() {
        AnalysisMemory memory = EMPTY_MEMORY
                .updatedWith(topologyAt(0, ""))
                .updatedWith(topologyAt(1, "io-connecting"))
                .updatedWith(topologyAt(3, "io-connecting"));

        assertThat(memory.ioStateSince(key("db2"))).contains(NOW.plusSeconds(1));
        assertThat(memory.updatedWith(topologyAt(4, "")).ioStateSince(key("db2")))
                .contains(NOW.plusSeconds(4));
    }

    @Test
    void aFailedProbeKeepsTheStateHistory() {
        AnalysisMemory memory = EMPTY_MEMORY.updatedWith(topologyAt(0, "io-connecting"));

        Topology topologyWithFailedProbe =
                Topologies.parse("db1\n+ db2 io-connecting timeout failing=1s seen=2s", NOW.plusSeconds(2));
        assertThat(memory.updatedWith(topologyWithFailedProbe).ioStateSince(key("db2")))
                .contains(NOW);
    }

    @Test
    void detectsEventsReceivedBetweenTwoProbes() {
        AnalysisMemory memory = EMPTY_MEMORY
                .updatedWith(topologyAt(0, "read=bin.000001:100"))
                .updatedWith(topologyAt(2, "read=bin.000001:200"));

        assertThat(memory.hasReceivedEvents(key("db2"), NOW, Duration.ofSeconds(2)))
                .isTrue();
        assertThat(memory.hasReceivedEvents(key("db2"), NOW.plusSeconds(1), Duration.ofSeconds(2)))
                .as("the event may have arrived before the given time")
                .isFalse();
    }

    @Test
    void ignoresEventsReceivedBeforeTheWindow() {
        AnalysisMemory memory = EMPTY_MEMORY
                .updatedWith(topologyAt(0, "read=bin.000001:100"))
                .updatedWith(topologyAt(2, "read=bin.000001:200"))
                .updatedWith(topologyAt(5, "read=bin.000001:200"));

        assertThat(memory.hasReceivedEvents(key("db2"), NOW, Duration.ofSeconds(2)))
                .isFalse();
    }

    @Test
    void aChangeOfSourceResetsTheHistory() {
        AnalysisMemory memory = EMPTY_MEMORY.updatedWith(topologyAt(0, "io-connecting"));
        Topology topologyWithNewSource = Topologies.parse("db1\ndb9\n+ db2 seen=0s io-connecting", NOW.plusSeconds(5));

        assertThat(memory.updatedWith(topologyWithNewSource).ioStateSince(key("db2")))
                .contains(NOW.plusSeconds(5));
    }

    @Test
    void ignoresProbesFromBeforeTheNodeStarted() {
        assertThat(AnalysisMemory.startingAt(NOW.plusSeconds(1))
                        .updatedWith(topologyAt(0, ""))
                        .ioStateSince(key("db2")))
                .isEmpty();
    }

    @Test
    void forgetsServersThatLeftTheTopology() {
        assertThat(EMPTY_MEMORY
                        .updatedWith(topologyAt(0, ""))
                        .updatedWith(Topologies.parse("db1", NOW))
                        .ioStateSince(key("db2")))
                .isEmpty();
    }

    @Test
    void anUnchangedTopologyReturnsTheSameMemoryObject() {
        AnalysisMemory memory = EMPTY_MEMORY.updatedWith(topologyAt(0, ""));

        assertThat(memory.updatedWith(topologyAt(0, ""))).isSameAs(memory);
    }
}
