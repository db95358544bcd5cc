package io.quorate.control.diagnose.supervision;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.control.observe.readmodel.FakeLog;
import io.quorate.control.observe.readmodel.PastRecoveries;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.Observation;
import io.quorate.model.Topologies;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SourceChangesTest {

    @ParameterizedTest
    @CsvSource({"10, -3, false", "9, -3, true", "10, 3, true"})
    void aChangeOfSourceStartsProbesUnlessARecoveryOfALargeOutageHasJustRequestedThem(
            int otherFailovers, int previousProbeOffsetSeconds, boolean startsProbes) {
        FakeLog log = new FakeLog();
        IntStream.range(0, otherFailovers).forEach(i -> new PastRecoveries(log).addCompleted("old" + i, "new" + i));
        new PastRecoveries(log).addCompleted("db1", "db2");
        Map<InstanceKey, Observation> before = observations("db1\n+ db2\n+ db3", previousProbeOffsetSeconds);
        Observation moved = Objects.requireNonNull(observations("db2\n+ db3", 5).get(Topologies.key("db3")));

        assertThat(new SourceChanges().recordObservation(moved, before, log.state()))
                .hasSize(startsProbes ? 2 : 0);
    }

    private static Map<InstanceKey, Observation> observations(String topology, int offsetSeconds) {
        return Topologies.parse(topology, Topologies.NOW.plusSeconds(offsetSeconds)).members().stream()
                .collect(Collectors.toMap(Member::key, Member::observation));
    }
}
