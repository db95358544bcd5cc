package io.quorate.control.diagnose.supervision;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.consensus.statemachine.RecoveryChange;
import io.quorate.control.observe.readmodel.FakeLog;
import io.quorate.control.observe.readmodel.PastRecoveries;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.Observation;
import io.quorate.model.RecoveryKind;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.Topologies;
import io.quorate.model.Topology;
import io.quorate.model.gtid.GtidSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** Tests which transactions of db3 count as errant. Promotions take place at {@link Topologies#NOW}. */
class ErrantCheckTest {

    private static final InstanceKey DB3 = Topologies.key("db3");

    private final ErrantCheck check = new ErrantCheck();
    private final FakeLog log = new FakeLog();
    private final PastRecoveries pastRecoveries = new PastRecoveries(log);

    private String errantGtidsOfDb3(String topologyText) {
        List<RecoveryRecord> recoveries = log.state().recoveries().recoveries();
        Topology topology = Topologies.parse(topologyText);
        Map<InstanceKey, Observation> observations = topology.members().stream()
                .collect(Collectors.toMap(
                        Member::key, member -> Promotions.withoutReplacedSource(member.observation(), recoveries)));
        return check.withErrantGtids(topology.member(DB3).orElseThrow().observation(), observations, key -> recoveries)
                .instance()
                .orElseThrow()
                .gtid()
                .errant()
                .map(gtids -> withHostNames(gtids, topology))
                .orElse("unknown");
    }

    /** Replaces each server UUID with its host name, as in the topology text. */
    private static String withHostNames(GtidSet gtids, Topology topology) {
        String line = gtids.toLine();
        for (Member member : topology.members()) {
            line = line.replace(
                    member.instance().orElseThrow().serverUuid(), member.key().host());
        }
        return line;
    }

    @Test
    void aWriteOnAReplicaIsErrant() {
        assertThat(errantGtidsOfDb3("""
                db1 gtid=db1:1-1000
                + db3 gtid=db1:1-1001,db3:1-2
                """)).isEqualTo("db3:1-2");
    }

    @Test
    void writesOnTheTargetOfARunningTakeoverAreNotErrantOnceItIsWritable() {
        String uid = pastRecoveries.addRunning(RecoveryKind.TAKEOVER, "db1");
        log.propose(new RecoveryChange.RecordIntent(
                uid, 1, new RecoveryRecord.RecoveryIntent(List.of(), Optional.of(DB3))));

        assertThat(errantGtidsOfDb3("db1 gtid=db1:1-1000\n+ db3 writable gtid=db1:1-1001,db3:1-2"))
                .isEmpty();
        assertThat(errantGtidsOfDb3("db1 gtid=db1:1-1000\n+ db3 gtid=db1:1-1001,db3:1-2"))
                .isEqualTo("db3:1-2");
    }

    @Test
    void writesOfTheOldPrimaryAreNotErrantIfItsSuccessorFailedBeforeTheNextProbe() {
        pastRecoveries.addCompleted("db1", "db2");
        assertThat(errantGtidsOfDb3("""
                db1 timeout seen=5s gtid=db1:1-1000
                + db2 timeout seen=2s gtid=db1:1-1000
                  + db3 gtid=db1:1-1300,db2:1-7,db4:1-2
                    + db4
                """)).isEqualTo("db4:1-2");
    }

    @Test
    void writesOfTheOldPrimaryAreNotErrantAfterTwoPromotions() {
        pastRecoveries.addCompleted("db0", "db1");
        pastRecoveries.addCompleted("db1", "db2");
        assertThat(errantGtidsOfDb3("""
                db0 timeout seen=5s gtid=db0:1-1000
                + db1 timeout seen=5s gtid=db0:1-1000
                  + db2 timeout seen=5s gtid=db0:1-1000
                    + db3 gtid=db0:1-1300,db1:1-40,db2:1-7
                """)).isEmpty();
    }

    @Test
    void writesOfAPrimaryBeforeItsDemotionAreNotErrant() {
        pastRecoveries.addCompleted(RecoveryKind.TAKEOVER, "db3", "db2");
        assertThat(errantGtidsOfDb3("""
                db2 timeout seen=2s gtid=db3:1-1000
                + db3 gtid=db3:1-1300,db2:1-7
                """)).isEmpty();
    }

    @Test
    void transactionsThatTheProbedSuccessorLacksAreErrant() {
        pastRecoveries.addCompleted("db1", "db2");
        assertThat(errantGtidsOfDb3("""
                db1 timeout seen=5s gtid=db1:1-1300
                db2 timeout seen=0s gtid=db1:1-1000
                + db3 gtid=db1:1-1300,db2:1-7
                """)).isEqualTo("db1:1001-1300");
    }

    @Test
    void gtidsOfAnotherClusterMemberAreNotErrantIfTheSourceWasProbedBeforeTheReplica() {
        assertThat(errantGtidsOfDb3("""
                db1 seen=3s gtid=db9:1-1000
                + db3 seen=1s gtid=db9:1-1300,db3:1-2
                + db9
                """)).isEqualTo("db3:1-2");
        assertThat(errantGtidsOfDb3("""
                db1 seen=0s gtid=db9:1-1400
                + db3 seen=0s gtid=db9:1-1400,db3:1-2
                + db9
                """)).isEqualTo("db3:1-2");
    }

    @Test
    void gtidsOfAnotherClusterMemberAreErrantIfALaterProbeOfTheSourceLacksThem() {
        assertThat(errantGtidsOfDb3("""
                db1 seen=4s gtid=db9:1-1000
                + db3 seen=3s gtid=db9:1-1100,db9:9000-9001
                + db9
                """)).isEmpty();
        for (int probe = 0; probe < 2; probe++) {
            assertThat(errantGtidsOfDb3("""
                    db1 seen=2s gtid=db9:1-1200
                    + db3 seen=1s gtid=db9:1-1300,db9:9000-9001
                    + db9
                    """)).isEqualTo("db9:9000-9001");
        }
    }
}
