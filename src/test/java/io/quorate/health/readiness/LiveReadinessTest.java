package io.quorate.health.readiness;

import static io.quorate.control.act.recovery.plan.readiness.ReadinessEvaluatorFixtures.rules;
import static io.quorate.control.observe.readmodel.SampleServers.key;
import static io.quorate.control.observe.readmodel.ViewPublisherFixtures.publishUnanalyzed;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.consensus.statemachine.ClusterChange;
import io.quorate.consensus.statemachine.RecoveryChange;
import io.quorate.control.act.recovery.plan.RecoveryPolicy;
import io.quorate.control.act.recovery.plan.readiness.IsolationFencing;
import io.quorate.control.act.recovery.plan.readiness.ReadinessEvaluator;
import io.quorate.control.act.recovery.plan.readiness.RewindForecast;
import io.quorate.control.act.recovery.plan.readiness.Warning;
import io.quorate.control.diagnose.analysis.AnalysisSettings;
import io.quorate.control.observe.readmodel.FakeLog;
import io.quorate.control.observe.readmodel.LiveReadModel;
import io.quorate.control.observe.readmodel.SampleServers;
import io.quorate.model.Topologies;
import io.quorate.model.nodes.NodesReport;
import io.quorate.model.nodes.PeerNode;
import io.quorate.service.api.v2.ReadinessDocument;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LiveReadinessTest {

    private final FakeLog log = new FakeLog();
    private final LiveReadModel readModel = SampleServers.readModel(log);
    private final AtomicLong seconds = new AtomicLong();
    private final AtomicInteger evaluations = new AtomicInteger();

    /** Only slow evaluations are cached, so the clock advances one second on every call. */
    private final LiveReadiness liveReadiness = new LiveReadiness(
            readModel,
            cluster -> {
                evaluations.incrementAndGet();
                return rules(RecoveryPolicy.DEFAULT, AnalysisSettings.DEFAULT);
            },
            () -> ConfiguredFilters.NONE,
            () -> NodesReport.NONE,
            () -> Instant.ofEpochSecond(seconds.incrementAndGet()));

    @Test
    void fleetReadinessIsCachedUntilAPolicyChanges() {
        publishUnanalyzed(
                readModel,
                SampleServers.topology(
                        "db1:3306", SampleServers.successfulProbe(SampleServers.primary("db1", "shop", "db2", "db3"))));
        log.propose(new ClusterChange.RegisterCluster("db1:3306", "c-1", "shop", new TreeSet<>(List.of(key("db1")))));

        liveReadiness.readiness(readModel.view());
        int evaluationsPerRun = evaluations.get();
        assertThat(evaluationsPerRun).isPositive();
        liveReadiness.readiness(readModel.view());
        assertThat(evaluations).hasValue(evaluationsPerRun);

        log.propose(new ClusterChange.SetPolicy("c-1", true, new TreeMap<>(Map.of("recoverPrimary", "false"))));
        liveReadiness.readiness(readModel.view());
        assertThat(evaluations).hasValue(2 * evaluationsPerRun);
    }

    @Test
    void theAnswerForAnOutdatedViewIsNotReused() {
        publishUnanalyzed(readModel, Topologies.parse("db1 primary\n+ db2"));
        var outdatedView = readModel.view();
        log.propose(new RecoveryChange.SetRecoveriesDisabled(true));
        liveReadiness.readiness(outdatedView);
        evaluations.set(0);

        liveReadiness.readiness(readModel.view());

        assertThat(evaluations).hasPositiveValue();
    }

    @Test
    void aReplicaIsNotTheSuccessorIfTheLeaderCannotReachIt() {
        publishUnanalyzed(readModel, Topologies.parse("db1 primary\n+ db2\n+ db3"));
        assertThat(successorIfUnreachable("db2")).contains("db3:3306");
        assertThat(successorIfUnreachable("db3")).contains("db2:3306");
    }

    @ParameterizedTest
    @CsvSource({
        "ON, dc=east, east, true, false",
        "ON, dc=east, east, false, true",
        "ON, dc=east, west, true, true",
        "ON, '', east, true, true",
        "WITHOUT_RAFT, dc=east, east, true, true",
        "OFF, dc=east, west, true, false"
    })
    void warnsWhenNoNodeWouldFenceAnIsolatedPrimary(
            IsolationFencing fencing,
            String primaryLocation,
            String nodeDataCenter,
            boolean isNodeActive,
            boolean isWarningExpected) {
        publishUnanalyzed(
                readModel, Topologies.parse("db1 primary " + primaryLocation + "\n+ db2 dc=north\n+ db3 dc=south"));
        List<NodesReport.Entry> entries = Stream.of(
                        PeerNode.voter("n", Optional.of("north"), true),
                        PeerNode.voter("o", Optional.of(nodeDataCenter), isNodeActive))
                .map(node -> new NodesReport.Entry(node, Optional.empty(), false, Optional.empty(), false))
                .toList();
        NodesReport nodes =
                new NodesReport("n", Optional.of("n"), Set.of(), false, 3, entries, List.of(), 0, 0, false, Set.of());
        ReadinessEvaluator.Rules rules = new ReadinessEvaluator.Rules(
                RecoveryPolicy.DEFAULT,
                AnalysisSettings.DEFAULT,
                Optional.empty(),
                false,
                fencing,
                RewindForecast.Inputs.NONE);

        assertThat(summary(rules, nodes).warnings())
                .filteredOn(warning -> warning.kind() == Warning.Kind.NO_ISOLATION_FENCE)
                .hasSize(isWarningExpected ? 1 : 0);
    }

    private Optional<String> successorIfUnreachable(String unreachableServer) {
        NodesReport nodes = new NodesReport(
                "n",
                Optional.of("n"),
                Set.of(),
                true,
                3,
                List.of(),
                List.of(),
                0,
                0,
                false,
                Set.of(key(unreachableServer)));
        return summary(rules(RecoveryPolicy.DEFAULT, AnalysisSettings.DEFAULT), nodes)
                .successor();
    }

    private ReadinessDocument.ReadinessSummary summary(ReadinessEvaluator.Rules rules, NodesReport nodes) {
        return new LiveReadiness(
                        readModel, cluster -> rules, () -> ConfiguredFilters.NONE, () -> nodes, () -> Topologies.NOW)
                .readiness(readModel.view().cluster("db1:3306").orElseThrow())
                .orElseThrow()
                .summary();
    }
}
