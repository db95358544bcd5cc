package io.quorate.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.TestSeed;
import io.quorate.config.keys.DurabilityKeys;
import io.quorate.control.act.recovery.plan.readiness.Survival;
import io.quorate.control.act.recovery.plan.readiness.Survival.Outcome;
import io.quorate.model.ServerLocation;
import io.quorate.model.nodes.NodesReport;
import io.quorate.model.nodes.PeerNode;
import io.quorate.sim.Faults.Outage;
import io.quorate.sim.server.Flavor;
import io.quorate.sim.server.SimServer;
import io.quorate.sim.server.Write;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Draws a cluster, asks {@code readiness} what it survives, and lets one of those failures happen. The property
 * {@code simulation.seeds} sets the number of seeds.
 */
class SurvivalTest {

    private static final List<String> DATA_CENTERS = List.of("east", "west", "north");
    private static final Duration RESUME_LIMIT = Duration.ofSeconds(45);

    static LongStream seeds() {
        return LongStream.range(TestSeed.get(), TestSeed.get() + Integer.getInteger("simulation.seeds", 60));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void theForecastComesTrue(long seed) {
        Simulation.run(seed, sim -> {
            Dice dice = new Dice(new SplittableRandom(seed));
            sim.setFlavor(dice.pick(List.of(Flavor.values())));
            addCluster(
                    sim,
                    Stream.generate(() -> dice.pick(DATA_CENTERS))
                            .limit(dice.between(2, 5))
                            .toList());
            sim.configure(
                    DurabilityKeys.DURABILITY,
                    dice.pick(List.of("lossless", "lossless", "lossless-cross-dc", "async")));
            sim.configure(DurabilityKeys.PREFER_REMOTE, !dice.oneIn(3));
            sim.configure(DurabilityKeys.ACKNOWLEDGEMENTS, dice.oneIn(4) ? 2 : 1);
            sim.configure(DurabilityKeys.ON_TOO_FEW_REPLICAS, dice.pick(List.of("block", "continue")));
            Survival forecast = dice.pick(start(sim, dice.oneIn(3) ? List.of("east", "east", "west") : DATA_CENTERS));
            sim.traceSetup(forecast.toString());

            Outage outage = dice.pick(List.of(Outage.KILL, Outage.POWER_OFF));
            forecast.loss().servers().forEach(server -> sim.faults().beginOutage(server.host(), outage));
            forecast.loss().nodes().forEach(node -> sim.node(node).crash());
            sim.sleep(RESUME_LIMIT);

            int writesBefore = sim.network().writes().size();
            sim.sleep(Duration.ofSeconds(2));
            Optional<SimServer> writer =
                    acknowledgedSince(sim, writesBefore).findFirst().map(Write::server);
            assertThat(writer.isPresent())
                    .as("writes have resumed")
                    .isEqualTo(forecast.outcome() != Outcome.NEEDS_OPERATOR);
            if (forecast.outcome() == Outcome.AUTOMATIC) {
                assertThat(acknowledgedSince(sim, 0)).allMatch(writer.orElseThrow()::hasRowOf);
            }
        });
    }

    @Test
    void theRecommendedSetUpSurvivesEachDataCenterButNotAnAcknowledgerWithThePrimary() {
        Simulation.run(sim -> {
            addCluster(sim, List.of("east", "east", "west", "north"));

            Map<String, Outcome> outcomes = new TreeMap<>();
            for (Survival survival : start(sim, DATA_CENTERS)) {
                Survival.Loss loss = survival.loss();
                outcomes.put(loss.dataCenter().orElse(loss.servers().toString()), survival.outcome());
                assertThat(survival.remedy().isPresent()).isEqualTo(survival.outcome() != Outcome.AUTOMATIC);
            }

            assertThat(outcomes)
                    .isEqualTo(Map.of(
                            "[db1:3306]", Outcome.AUTOMATIC,
                            "[db1:3306, db2:3306]", Outcome.AUTOMATIC,
                            "[db1:3306, db3:3306]", Outcome.NEEDS_OPERATOR,
                            "[db1:3306, db4:3306]", Outcome.NEEDS_OPERATOR,
                            "east", Outcome.AUTOMATIC,
                            "west", Outcome.AUTOMATIC,
                            "north", Outcome.AUTOMATIC));
        });
    }

    @Test
    void nothingIsSaidAboutDataCentersWhileOneServersPlaceIsUnknown() {
        Simulation.run(sim -> {
            addCluster(sim, List.of("east", "", "west"));

            assertThat(start(sim, DATA_CENTERS))
                    .hasSize(3)
                    .allMatch(survival -> survival.loss().dataCenter().isEmpty());
        });
    }

    /** Adds one server for each data center in the list. The first is the primary. */
    private static void addCluster(Simulation sim, List<String> dataCenters) {
        sim.addCluster("db1");
        for (int i = 0; i < dataCenters.size(); i++) {
            SimServer server = i == 0 ? sim.server("db1") : sim.addReplica("db" + (i + 1), "db1");
            server.setLocation(new ServerLocation(dataCenters.get(i), "", ""));
        }
        RecommendedConfiguration.applyTo(sim);
    }

    /** Returns the forecast for nodes in these data centers. */
    private static List<Survival> start(Simulation sim, List<String> dataCenters) {
        sim.addLoad(Duration.ofMillis(200));
        sim.start();
        sim.sleep(RoleChangeScript.SEVERAL_PROBES);
        List<NodesReport.Entry> nodes = sim.nodeNames().stream()
                .map(node -> PeerNode.voter(
                        node, Optional.of(dataCenters.get(sim.nodeNames().indexOf(node))), /* isActive= */ true))
                .map(node -> new NodesReport.Entry(node, Optional.of(0), false, Optional.empty(), false))
                .toList();
        NodesReport report =
                new NodesReport("", Optional.empty(), Set.of(), false, 0, nodes, List.of(), 0, 0, false, Set.of());
        return sim.awaitLeader().survival(sim.cluster("db1"), report);
    }

    private static Stream<Write> acknowledgedSince(Simulation sim, int writeCount) {
        return sim.network().writes().stream().skip(writeCount).filter(Write::isAcknowledged);
    }
}
