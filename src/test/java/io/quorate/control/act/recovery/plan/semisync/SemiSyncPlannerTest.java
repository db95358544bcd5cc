package io.quorate.control.act.recovery.plan.semisync;

import static io.quorate.model.Topologies.key;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.consensus.statemachine.RecordChange;
import io.quorate.control.act.operations.plan.ClientStep;
import io.quorate.control.act.operations.plan.SemiSyncRule;
import io.quorate.control.act.operations.plan.Step;
import io.quorate.control.observe.readmodel.FakeLog;
import io.quorate.model.Acknowledgers;
import io.quorate.model.Annotations;
import io.quorate.model.DurabilityPolicy;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.Observation;
import io.quorate.model.ServerImpairments;
import io.quorate.model.ServerRecord;
import io.quorate.model.Topologies;
import io.quorate.model.Topology;
import io.quorate.model.Verdict;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SemiSyncPlannerTest {

    private static final InstanceKey DB1 = key("db1");
    private static final DurabilityPolicy LOSSLESS = new DurabilityPolicy(DurabilityPolicy.Mode.LOSSLESS, 1, true);
    private static final Acknowledgers ONLY_DB2 = Acknowledgers.of(List.of(key("db2")), 1);

    /** {@code SOURCE} stands for the settings of a lossless primary, and {@code ACK} for those of its replica. */
    private static Topology parse(String servers) {
        return Topologies.parse(servers.replace("; ", "\n")
                .replace("SOURCE", "semi-sync-active semi-sync-timeout=50d")
                .replace("ACK", "semi-sync-replica")
                .replace("IDLE", "semi-sync-plugins"));
    }

    private static Topology withRecord(Topology topology, Acknowledgers record) {
        FakeLog log = new FakeLog();
        log.propose(RecordChange.put(DB1, ServerRecord.EMPTY, record));
        return topology.with(
                topology.members().stream().map(Member::observation).toList(),
                log.state().annotationsIn(topology.name()));
    }

    private static Optional<SemiSyncStep> nextStep(SemiSyncGoal goal, Topology topology, Optional<Topology> earlier) {
        return SemiSyncPlanner.nextStep(
                goal, new SemiSyncPlanner.Input(topology, earlier, _ -> true, Map.of(), Topologies.NOW));
    }

    private static SemiSyncStep.ServerChange nextChange(SemiSyncGoal goal, Topology topology) {
        return (SemiSyncStep.ServerChange)
                nextStep(goal, topology, Optional.of(topology)).orElseThrow();
    }

    private static Step replicaSide(String server, boolean isOn) {
        return new Step.SetSemiSync(key(server), Step.SetSemiSync.Side.REPLICA, isOn);
    }

    @Test
    void aDeclaredDurabilityRecordsAReplicaBeforeItChangesAnyServer() {
        Topology topology = withRecord(parse("db1 SOURCE clients=1; + db2 ACK; + db3 IDLE"), ONLY_DB2);

        assertThat(nextStep(new SemiSyncGoal.Declared(DB1, LOSSLESS), topology, Optional.empty()))
                .contains(new SemiSyncStep.StoreRecord(ONLY_DB2.plus(List.of(key("db3")))));
    }

    @Test
    void theOtherGoalsRecordAReplicaBeforeItMayAcknowledge() {
        String replicas = "; + db2 ACK refused; + db3 IDLE priority=1";
        Topology reachable = withRecord(parse("db1 SOURCE clients=0" + replicas), ONLY_DB2);
        Topology unreachable = withRecord(parse("db1 SOURCE clients=0 unreachable" + replicas), ONLY_DB2);

        assertThat(List.of(
                        nextChange(SemiSyncGoal.ByPriority.choose(reachable, DB1, SemiSyncRule.AT_LEAST), reachable),
                        nextChange(new SemiSyncGoal.Recorded(DB1, LOSSLESS), unreachable)))
                .allSatisfy(change -> {
                    assertThat(change.steps()).endsWith(replicaSide("db3", true));
                    assertThat(change.recordFirst()).contains(ONLY_DB2.plus(List.of(key("db3"))));
                });
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            db1 SOURCE unreachable; + db2 IDLE                     | 1 | true
            db1 SOURCE unreachable; + db2 IDLE                     | 0 | false
            db1 SOURCE; + db2 IDLE                                 | 1 | false
            db1 SOURCE unreachable; + db2 IDLE io-error            | 1 | false
            db1 SOURCE unreachable; + db2 ACK; + db3 IDLE          | 1 | false
            db1 SOURCE unreachable; + db2 refused; + db3 IDLE      | 1 | true
            db1 SOURCE unreachable; + db2 refused; + db3 IDLE filtered | 1 | false
            """)
    void anUnreachablePrimaryGetsOnlyTheReplicasThatItsRecordExpects(String servers, int count, boolean hasStep) {
        Topology topology = withRecord(parse(servers), ONLY_DB2.withCountAtMost(count));

        assertThat(nextStep(new SemiSyncGoal.Recorded(DB1, LOSSLESS), topology, Optional.empty())
                        .isPresent())
                .isEqualTo(hasStep);
    }

    @Test
    void aRecoveryDisablesAReplicaOnlyOnceItsReplacementAcknowledges() {
        String servers = "db1 SOURCE clients=2; + db2 %s priority=2; + db3 ACK priority=1";
        Topology before = parse(servers.formatted("IDLE"));
        SemiSyncGoal goal = SemiSyncGoal.ByPriority.choose(before, DB1, SemiSyncRule.EXACT);

        assertThat(nextChange(goal, before).steps()).containsExactly(replicaSide("db2", true));
        assertThat(nextStep(goal, parse(servers.formatted("ACK io-connecting")), Optional.empty()))
                .isEmpty();
        assertThat(nextChange(goal, parse(servers.formatted("ACK"))).steps())
                .containsExactly(replicaSide("db3", false));
    }

    @Test
    void aRecoveryEnablesNoFurtherReplicaWhileThePrimaryHasNotCountedTheFirst() {
        String servers = "db1 SOURCE clients=0; + db2 %s priority=1; + db3 IDLE priority=1";
        SemiSyncGoal goal =
                SemiSyncGoal.ByPriority.choose(parse(servers.formatted("IDLE")), DB1, SemiSyncRule.AT_LEAST);

        assertThat(nextStep(goal, parse(servers.formatted("ACK")), Optional.empty()))
                .isEmpty();
    }

    @Test
    void theSourceSideOfAReplicaAloneStartsNoRecovery() {
        Topology topology = parse("db1 SOURCE wait=2 clients=1; + db2 ACK semi-sync-source priority=1");

        assertThat(SemiSyncPlanner.checkRecovery(topology, DB1, SemiSyncRule.AT_LEAST, Topologies.NOW))
                .isInstanceOf(Verdict.Refused.class);
    }

    @Test
    void commitsAreReleasedOnlyIfTwoProbesShowThemWaiting() {
        Topology stalled = parse("db1 SOURCE clients=1 waiting=1; + db2 ACK priority=1");
        Topology idle = parse("db1 SOURCE clients=1; + db2 ACK priority=1");

        for (SemiSyncGoal goal : List.of(
                new SemiSyncGoal.Released(DB1), SemiSyncGoal.ByPriority.choose(stalled, DB1, SemiSyncRule.EXACT))) {
            assertThat(nextStep(goal, stalled, Optional.empty())).contains(new SemiSyncStep.ProbeAgain());
            assertThat(nextStep(goal, stalled, Optional.of(idle))).isEmpty();
            assertThat(nextChange(goal, stalled).steps()).containsExactly(new ClientStep.ReleaseCommits(DB1));
        }
    }

    @Test
    void disablesNoReplicaWhileItsReplacementCannotBeEnabled() {
        Topology parsed =
                parse("db1 SOURCE clients=2; + db2 IDLE priority=2; + db3 ACK priority=1; + db4 ACK priority=1");
        Topology topology = Topology.of(
                parsed.name(),
                parsed.members().stream()
                        .map(member ->
                                member.key().equals(key("db2")) ? withoutStoredAccount(member) : member.observation())
                        .toList(),
                key -> Annotations.NONE);

        assertThat(SemiSyncPlanner.checkRecovery(parsed, DB1, SemiSyncRule.EXACT, Topologies.NOW))
                .isEqualTo(Verdict.allowed());
        assertThat(SemiSyncPlanner.checkRecovery(topology, DB1, SemiSyncRule.EXACT, Topologies.NOW))
                .isInstanceOf(Verdict.Refused.class);
    }

    private static Observation withoutStoredAccount(Member member) {
        Instance server = member.instance().orElseThrow();
        return member.observation()
                .withInstance(new Instance(
                        server.key(),
                        server.alias(),
                        server.serverId(),
                        server.serverUuid(),
                        server.version(),
                        server.uptime(),
                        server.isReadOnly(),
                        server.isSuperReadOnly(),
                        server.binaryLog(),
                        server.gtid(),
                        server.channels(),
                        server.lag(),
                        server.semiSync(),
                        server.group(),
                        server.replicas(),
                        server.location(),
                        server.promotionRule(),
                        server.clusterAlias(),
                        server.clusterDomain(),
                        server.usesPseudoGtid(),
                        server.replicationCredentialsAvailable(),
                        new ServerImpairments(
                                false,
                                "",
                                Optional.empty(),
                                List.of(),
                                Map.of(),
                                List.of(""),
                                List.of(),
                                Optional.empty(),
                                Optional.empty()),
                        server.events(),
                        server.settings()));
    }
}
