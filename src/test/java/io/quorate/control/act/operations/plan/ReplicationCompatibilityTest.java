package io.quorate.control.act.operations.plan;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.model.Instance;
import io.quorate.model.Topologies;
import io.quorate.model.Topology;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class ReplicationCompatibilityTest {

    private static final ReplicationCompatibility RULES = ReplicationCompatibility.DEFAULT;

    @Test
    void healthySiblingsAreCompatible() {
        assertThat(incompatibilities("", "")).isEmpty();
    }

    @Test
    void aServerCannotReplicateFromItself() {
        Topology topology = Topologies.parse("db1");
        assertThat(RULES.incompatibilities(instance(topology, "db1"), instance(topology, "db1")))
                .containsExactly("db1:3306 cannot replicate from itself");
    }

    @Test
    void aSourceNeedsABinaryLogAndLogReplicaUpdates() {
        assertThat(incompatibilities("", "no-binlog")).containsExactly("db3:3306 has no binary log");
        assertThat(incompatibilities("", "no-log-updates"))
                .containsExactly("db3:3306 does not log replicated transactions (log_replica_updates is off)");
        assertThat(incompatibilities("no-binlog", "")).isEmpty();
    }

    @Test
    void anOlderReplicaCannotReplicateFromANewerSource() {
        assertThat(incompatibilities("version=5.7.22", "version=8.0.31"))
                .containsExactly("db2:3306 (5.7) is older than db3:3306 (8.0)");
        assertThat(incompatibilities("version=8.0.31", "version=5.7.22")).isEmpty();
        assertThat(incompatibilities("version=8.0.12", "version=8.0.31")).isEmpty();
    }

    @Test
    void mariaDbCannotReplicateFromMySql() {
        assertThat(incompatibilities("mariadb", "")).singleElement().asString().contains("their GTIDs differ");
    }

    @Test
    void aStatementFormatReplicaCannotReplicateFromARowFormatSource() {
        assertThat(incompatibilities("format=STATEMENT", "format=ROW"))
                .containsExactly("db2:3306 has binlog_format STATEMENT and cannot apply ROW events from db3:3306");
        assertThat(incompatibilities("format=STATEMENT no-log-updates", "format=ROW"))
                .isEmpty();
        assertThat(incompatibilities("format=ROW", "format=STATEMENT")).isEmpty();
    }

    @Test
    void serverIdsAndUuidsMustDiffer() {
        assertThat(incompatibilities("server-id=7", "server-id=7"))
                .containsExactly("db2:3306 and db3:3306 both have server_id 7");
        String uuid = "uuid=3e11fa47-71ca-11e1-9e33-c80aa9429562";
        assertThat(incompatibilities(uuid, uuid)).singleElement().asString().contains("both have server_uuid 3e11fa47");
    }

    @Test
    void aDelayedSourceRequiresAnEquallyDelayedReplica() {
        assertThat(incompatibilities("", "delay=3600s")).containsExactly("db3:3306 has a configured delay of 3600 s");
        assertThat(incompatibilities("delay=3600s", "delay=3600s")).isEmpty();
        assertThat(incompatibilities("", "delay=20s")).isEmpty();
    }

    @Test
    void filtersAreCheckedOnlyWhenEnabled() {
        assertThat(incompatibilities("", "filtered")).isEmpty();
        Topology topology = siblings("", "filtered");
        ReplicationCompatibility rulesThatCheckFilters =
                new ReplicationCompatibility(true, Duration.ofSeconds(20), false);
        assertThat(rulesThatCheckFilters.incompatibilities(instance(topology, "db2"), instance(topology, "db3")))
                .containsExactly("db3:3306 has replication filters and db2:3306 has none");
        assertThat(rulesThatCheckFilters.canReplicateFrom(instance(topology, "db3"), instance(topology, "db2")))
                .isTrue();
    }

    @Test
    void anOlderReplicaMayReplicateFromANewerSourceIfConfigured() {
        Topology topology = siblings("version=5.7.44", "version=8.0.31");
        ReplicationCompatibility rulesThatAllowOlderReplicas =
                new ReplicationCompatibility(false, Duration.ofSeconds(20), true);
        assertThat(RULES.canReplicateFrom(instance(topology, "db2"), instance(topology, "db3")))
                .isFalse();
        assertThat(rulesThatAllowOlderReplicas.incompatibilities(instance(topology, "db2"), instance(topology, "db3")))
                .isEmpty();
    }

    private static List<String> incompatibilities(String replicaKeywords, String sourceKeywords) {
        Topology topology = siblings(replicaKeywords, sourceKeywords);
        return RULES.incompatibilities(instance(topology, "db2"), instance(topology, "db3"));
    }

    private static Topology siblings(String db2Keywords, String db3Keywords) {
        return Topologies.parse("db1\n+ db2 " + db2Keywords + "\n+ db3 " + db3Keywords);
    }

    private static Instance instance(Topology topology, String name) {
        return topology.member(Topologies.key(name))
                .flatMap(member -> member.instance())
                .orElseThrow();
    }
}
