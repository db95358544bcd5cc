package io.quorate.control.diagnose.supervision;

import static io.quorate.control.diagnose.analysis.AnalysisSettingsFixtures.withRecoverReadOnlyPrimary;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.consensus.statemachine.ClusterChange;
import io.quorate.consensus.statemachine.FleetChange;
import io.quorate.consensus.statemachine.ReplicatedState;
import io.quorate.control.diagnose.analysis.AnalysisMemory;
import io.quorate.control.diagnose.analysis.AnalysisSettings;
import io.quorate.control.diagnose.analysis.Analyzer;
import io.quorate.control.diagnose.analysis.Diagnosis;
import io.quorate.control.diagnose.analysis.DiagnosisCode;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.LastKnownServer;
import io.quorate.model.Member;
import io.quorate.model.Topologies;
import io.quorate.model.Topology;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** Tests diagnoses that depend on a second topology or on the replicated state. */
class ClusterContextsTest {

    private static final InstanceKey DB1 = Topologies.key("db1");

    private ReplicatedState state = new ClusterChange.RegisterCluster(
                    DB1.toString(),
                    "c-1",
                    "shop",
                    new TreeSet<>(Set.of(DB1, Topologies.key("db2"), Topologies.key("db3"))))
            .applyTo(ReplicatedState.EMPTY)
            .state();

    private Diagnosis diagnose(String topologyText, String otherTopologyText) {
        AnalysisMemory memory = AnalysisMemory.startingAt(Topologies.NOW.minusSeconds(30));
        for (Instant probeTime : List.of(Topologies.NOW.minusSeconds(5), Topologies.NOW)) {
            Topology observedTopology = Topologies.parse(
                    probeTime.equals(Topologies.NOW) ? topologyText : topologyText.replace("io-error", ""), probeTime);
            memory = memory.updatedWith(
                    observedTopology,
                    ClusterContexts.of(
                            observedTopology, state, Topologies.parse(otherTopologyText, probeTime)::member));
        }
        Topology topology = Topologies.parse(topologyText);
        return Analyzer.diagnoseServer(
                topology.member(DB1).orElseThrow(),
                topology,
                withRecoverReadOnlyPrimary(AnalysisSettings.DEFAULT, true),
                memory,
                Topologies.NOW);
    }

    @Test
    void reportsASecondWritablePrimaryOnlyIfItBelongsToTheSameCluster() {
        assertThat(diagnose("db1\n+ db2", "db3").code()).isEqualTo(DiagnosisCode.MULTIPLE_WRITABLE_PRIMARIES);
        for (String harmlessTopology : List.of("db3 read-only", "db3 refused", "db9")) {
            assertThat(diagnose("db1\n+ db2", harmlessTopology).code())
                    .as(harmlessTopology)
                    .isEqualTo(DiagnosisCode.NO_PROBLEM);
        }
    }

    @Test
    void aFailureIsNotActionableIfTheClusterHasAnotherWritablePrimary() {
        for (String failedTopology :
                List.of("db1 read-only\n+ db2", "db1 refused failing=20s seen=1h\n+ db2 io-error")) {
            assertThat(diagnose(failedTopology, "db3").isActionable())
                    .as(failedTopology)
                    .isFalse();
            assertThat(diagnose(failedTopology, "db3 read-only").isActionable())
                    .as(failedTopology)
                    .isTrue();
        }
    }

    @Test
    void noticesAPrimaryThatWasReinitializedWhileTheNodeWasDown() {
        Instance primaryBeforeReinitialization =
                Topologies.parse("db1").member(DB1).flatMap(Member::instance).orElseThrow();
        state = new FleetChange.Discover(new TreeSet<>(Set.of(DB1)))
                .applyTo(state)
                .state();
        state = new FleetChange.RecordServers(
                        List.of(LastKnownServer.of(primaryBeforeReinitialization, Instant.EPOCH, List.of(), List.of())))
                .applyTo(state)
                .state();

        assertThat(diagnose("db1 gtid=none\n+ db2", "db9").code()).isEqualTo(DiagnosisCode.PRIMARY_IDENTITY_CHANGED);
        assertThat(diagnose("db1 gtid=none\n+ db2 gtid=none", "db9").code()).isEqualTo(DiagnosisCode.NO_PROBLEM);
    }
}
