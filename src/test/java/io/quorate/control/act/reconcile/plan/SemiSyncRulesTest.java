package io.quorate.control.act.reconcile.plan;

import static io.quorate.model.Topologies.key;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.consensus.statemachine.MetadataChange;
import io.quorate.consensus.statemachine.RecordChange.RemoveEntry;
import io.quorate.consensus.statemachine.tags.TagText;
import io.quorate.control.act.recovery.plan.RecoveryPolicy;
import io.quorate.control.act.recovery.plan.RecoveryPolicyFixtures;
import io.quorate.control.diagnose.policy.PoliciesFixtures;
import io.quorate.control.observe.readmodel.FakeLog;
import io.quorate.control.observe.readmodel.PastRecoveries;
import io.quorate.model.Acknowledgers;
import io.quorate.model.DurabilityPolicy;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.Observation;
import io.quorate.model.Topologies;
import io.quorate.model.Topology;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which work on semi-sync is put off, and which never is. */
class SemiSyncRulesTest {

    private static final InstanceKey DB1 = key("db1");

    private record NoActivity() implements ServerFacts.Activity {
        @Override
        public boolean isReconnecting(InstanceKey replica) {
            return false;
        }

        @Override
        public boolean isBeingMoved(InstanceKey replica) {
            return false;
        }

        @Override
        public boolean hasReconnectedReplicaOf(InstanceKey source) {
            return false;
        }
    }

    private final FakeLog log = new FakeLog();

    /** {@code LOSSLESS} stands for the settings of a lossless primary, and {@code ACK} for those of its replica. */
    private static Topology parse(String servers) {
        return Topologies.parse(servers.replace("; ", "\n")
                .replace("LOSSLESS", "semi-sync-active semi-sync-timeout=50d")
                .replace("ACK", "semi-sync-replica"));
    }

    private boolean isPutOff(Topology topology) {
        return nextRepair(topology).orElseThrow() instanceof ServerRepair.AfterGracePeriod;
    }

    private Optional<ServerRepair> nextRepair(Topology topology) {
        return nextRepair(topology, Map.of());
    }

    private Optional<ServerRepair> nextRepair(Topology topology, Map<InstanceKey, Observation> latestObservations) {
        RecoveryPolicy policy = RecoveryPolicyFixtures.withDurability(
                RecoveryPolicy.DEFAULT, new DurabilityPolicy(DurabilityPolicy.Mode.LOSSLESS, 1, true));
        ServerFacts facts = new ServerFacts(
                DB1,
                log.state(),
                log.state().recoveries().serverStatuses(),
                latestObservations,
                server -> topology.member(server).map(member -> topology),
                PoliciesFixtures.uniform(policy),
                Duration.ofHours(1),
                new NoActivity(),
                Optional.empty(),
                Map.of(),
                Topologies.NOW);
        return SemiSyncRules.dropObsoleteRecord(facts).or(() -> SemiSyncRules.nextRepair(facts));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            db1 co-primary=db2; + db2 ACK | true
            db1 primary; + db2 ACK        | false
            """)
    void aCoPrimaryLosesItsRecordOnlyIfItsLatestProbeStillShowsASource(String latest, boolean isRemoved) {
        log.propose(new MetadataChange.PutTag(
                DB1, Acknowledgers.TAG, TagText.format(Acknowledgers.of(List.of(key("db2")), 1))));

        Optional<ServerRepair> repair = nextRepair(
                parse("db1 co-primary=db2; + db2 ACK"),
                Map.of(DB1, parse(latest).member(DB1).orElseThrow().observation()));

        assertThat(repair.filter(next -> next instanceof ServerRepair.AfterGracePeriod delayed
                                && delayed.repair() instanceof ServerRepair.Commit(RemoveEntry _))
                        .isPresent())
                .isEqualTo(isRemoved);
        assertThat(repair.filter(ServerRepair.Commit.class::isInstance)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            db1 LOSSLESS clients=2; + db2; + db3 ACK; + db4 ACK | 2 | true
            db1 LOSSLESS clients=2; + db2; + db3 ACK; + db4 ACK | 3 | true
            db1 LOSSLESS clients=2; + db2; + db3 ACK; + db4 ACK | 4 | false
            db1 LOSSLESS clients=3; + db2; + db3 ACK; + db4 ACK | 4 | false
            db1 LOSSLESS clients=0; + db2; + db3; + db4         | 2 | false
            """)
    void choosesNoReplicaWhileTheAcknowledgingOnesAreBeingDiscovered(String servers, int probedCount, boolean waits) {
        Topology all = parse(servers);
        List<Observation> probed = all.members().stream()
                .limit(probedCount)
                .map(Member::observation)
                .toList();
        Topology discovered = Topology.of(all.name(), probed, log.state().annotationsIn(all.name()));

        assertThat(isPutOff(discovered)).isEqualTo(waits);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            db1 LOSSLESS clients=2; + db2 ACK; + db3 ACK; + db4 ACK         | 10 | db2 db3 db4 | false
            db1 LOSSLESS clients=2; + db2 ACK; + db3 ACK; + db4 ACK         | 11 | db2 db3 db4 | true
            db1 LOSSLESS clients=2; + db2 ACK; + db3 ACK; + db4 ACK         | 11 | db2 db3     | false
            db1 LOSSLESS clients=1; + db2 ACK; + db3 ACK refused; + db4 ACK | 11 | db2 db3     | false
            db1 LOSSLESS clients=0; + db2; + db3                            | 11 | db2 db3     | false
            db1; + db2; + db3                                               | 11 | db2 db3     | false
            """)
    void onlyWorkThatProtectsNoCommitGivesWayToALargeOutage(
            String servers, int failoverCount, String recorded, boolean waits) {
        IntStream.range(0, failoverCount)
                .forEach(number -> new PastRecoveries(log).addCompleted("old" + number, "new" + number));
        List<InstanceKey> acknowledgers =
                List.of(recorded.split(" ")).stream().map(Topologies::key).toList();
        log.propose(
                new MetadataChange.PutTag(DB1, Acknowledgers.TAG, TagText.format(Acknowledgers.of(acknowledgers, 1))));

        assertThat(isPutOff(parse(servers))).isEqualTo(waits);
    }

    @Test
    void aLargeOutageDoesNotDelayWorkOnWhichTheCommitsOfANewPrimaryDepend() {
        IntStream.range(0, 10).forEach(number -> new PastRecoveries(log).addCompleted("old" + number, "new" + number));
        new PastRecoveries(log).addCompleted("db0", "db1");

        Topology topology = Topologies.parse("db1\n+ db2\n+ db3", Topologies.NOW.minusSeconds(5));

        assertThat(isPutOff(topology)).isFalse();
    }

    @ParameterizedTest
    @CsvSource({
        "ACK, true",
        "'', false",
        "ACK io-error, false",
        "ACK stopped, false",
        "ACK refused, false",
        "ACK semi-sync-source, false"
    })
    void aReplicaIsUnchangedOnlyIfItStillReplicatesWithTheSameSemiSync(String keywords, boolean isUnchanged) {
        Observation acknowledging = replica("ACK");
        Observation other = replica(keywords);

        assertThat(SemiSyncRules.isUnchangedReplica(log.state(), acknowledging, other))
                .isEqualTo(SemiSyncRules.isUnchangedReplica(log.state(), other, acknowledging))
                .isEqualTo(isUnchanged);
    }

    private static Observation replica(String keywords) {
        return parse("db1; + db2 " + keywords).member(key("db2")).orElseThrow().observation();
    }

    @ParameterizedTest
    @CsvSource({"10, 2s, false", "10, 0s, true", "9, 2s, true"})
    void aProbeFromDuringASuccessfulFailoverStartsNoWorkInALargeOutage(int otherCount, String age, boolean startsWork) {
        IntStream.range(0, otherCount)
                .forEach(number -> new PastRecoveries(log).addCompleted("old" + number, "new" + number));
        new PastRecoveries(log).addCompleted("db0", "db1");

        assertThat(nextRepair(parse("db1 LOSSLESS clients=0 seen=" + age + "; + db2 ACK"))
                        .isPresent())
                .isEqualTo(startsWork);
    }
}
