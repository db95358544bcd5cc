package io.quorate.control.observe.readmodel;

import static io.quorate.control.observe.readmodel.ViewPublisherFixtures.publishUnanalyzed;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.model.Instance;
import io.quorate.model.Member;
import io.quorate.model.Observation;
import io.quorate.model.Topologies;
import io.quorate.model.Topology;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LagHistoryTest {

    private static final Instant NOW = SampleServers.NOW;

    private static Topology probed(long lagSeconds, Instant at) {
        Instance replica = replicaOf(Topologies.parse("db1 primary\n+ db2 lag=" + lagSeconds + "s"))
                .instance()
                .orElseThrow();
        return SampleServers.topology(
                "db1:3306",
                SampleServers.successfulProbe(SampleServers.primary("db1", "shop", "db2")),
                Observation.unprobed(replica.key()).succeeded(replica, at, at));
    }

    private static Member replicaOf(Topology topology) {
        return topology.member(SampleServers.key("db2")).orElseThrow();
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void eachStepOfTheLastHourHoldsItsHighestLag(long seed) {
        Random random = new Random(seed);
        LagHistory history = new LagHistory();
        Map<Long, Long> highestLagByStep = new HashMap<>();
        Instant now = NOW;
        for (int i = 0; i < 600; i++) {
            now = now.plusSeconds(random.nextInt(100) == 0 ? random.nextInt(9_000) : random.nextInt(50));
            Instant probedAt = now.minusSeconds(random.nextInt(20) == 0 ? random.nextInt(5_000) : 0);
            long lag = random.nextInt(100);
            Topology topology = probed(lag, probedAt);
            history.record(topology);
            highestLagByStep.merge(probedAt.getEpochSecond() / 30, lag, Math::max);

            Instant readAt = now.plusSeconds(random.nextInt(300));
            long firstStep = LagHistory.startAt(readAt).getEpochSecond() / 30;
            List<Optional<Long>> expected = new ArrayList<>();
            for (long step = firstStep; step <= readAt.getEpochSecond() / 30; step++) {
                expected.add(Optional.ofNullable(highestLagByStep.get(step)));
            }
            assertThat(history.lagSeconds(replicaOf(topology), readAt))
                    .hasSize(120)
                    .isEqualTo(expected);
        }
    }

    @Test
    void aStoppedReplicaHasNoLag() {
        LagHistory history = new LagHistory();
        Topology topology = SampleServers.paymentsTopology();
        history.record(topology);
        assertThat(topology.members())
                .allSatisfy(
                        member -> assertThat(history.lagSeconds(member, NOW)).containsOnly(Optional.empty()));
    }

    @Test
    void theHistoryOfAForgottenServerIsDropped() {
        LiveReadModel readModel = SampleServers.readModel(new FakeLog());
        Topology topology = probed(7, NOW);
        publishUnanalyzed(readModel, topology);
        assertThat(readModel.lagHistory().lagSeconds(replicaOf(topology), NOW)).endsWith(Optional.of(7L));

        readModel.removeCluster(topology.name());

        assertThat(readModel.lagHistory().lagSeconds(replicaOf(topology), NOW)).containsOnly(Optional.empty());
    }
}
