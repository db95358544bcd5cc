package io.quorate.control.act.operations.plan.provision;

import static io.quorate.control.act.operations.plan.move.PlanFixtures.key;
import static io.quorate.control.act.operations.plan.move.PlanFixtures.planText;
import static io.quorate.control.act.operations.plan.move.PlanFixtures.refusal;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.model.ServerVersion;
import io.quorate.model.Topologies;
import io.quorate.model.copy.CopyOptions;
import org.junit.jupiter.api.Test;

/** Tests rejoining by cloning. */
class CloneRejoinTest {

    private static final String TOPOLOGY = """
            db2 primary gtid=1-905
            + db3 gtid=1-905
            + db4 gtid=1-905
            db1 gtid=1-907 read-only
            """;

    private final Rebuild cloneRejoin = new Rebuild(key("db1"), key("db2"), CopyOptions.automatic(0));

    @Test
    void clonesAReplicaOfTheSuccessorAndThenRejoins() {
        assertThat(planText(cloneRejoin, TOPOLOGY)).isEqualTo("""
                1. Replace all data of db1:3306
                   db1:3306: check that db3:3306 can be a clone donor, installing the clone plugin if it is missing
                   db1:3306: DELETE ALL ITS DATA, clone db3:3306, and restart
                2. Place db1:3306 below db2:3306
                   db1:3306: make it read-only
                   db1:3306: disable semi-sync as source
                   db1:3306: stop replication
                   db1:3306: read replication position
                   db1:3306: wait until db2:3306 has caught up with it (at most 10 s)
                   db1:3306: remove the donor's replication channels
                   db1:3306: copy the replication account of db3:3306
                   db1:3306: replicate from db2:3306, by GTID
                   db1:3306: start replication
                   db1:3306: verify replication (at most 10 s)
                   if that fails, db1:3306: stop replication
                3. Check that db1:3306 receives all transactions
                   db1:3306: compare its transactions with those of db2:3306 (at most 10 s)
                """);
        assertThat(cloneRejoin.describe()).contains("db1:3306", "ALL ITS DATA");
    }

    /** A clone can take hours, and a locked server cannot be failed over. */
    @Test
    void theCloneDonorIsNotLocked() {
        assertThat(cloneRejoin.scope(Topologies.parse(TOPOLOGY)).serversToChange())
                .containsExactly(key("db1"));
    }

    @Test
    void skipsDelayedStoppedAndIncompatibleDonors() {
        assertThat(planText(cloneRejoin, TOPOLOGY.replace("+ db3", "+ db3 delay=1h")))
                .contains("clone db4:3306");
        assertThat(planText(cloneRejoin, TOPOLOGY.replace("+ db3", "+ db3 stopped")))
                .contains("clone db4:3306");
        assertThat(planText(cloneRejoin, TOPOLOGY.replace("+ db3", "+ db3 version=8.0.30")))
                .contains("clone db4:3306");
    }

    @Test
    void clonesTheSuccessorAsALastResortIfAReplicationAccountIsKnown() {
        String topologyWithoutReplicas = """
                db2 primary gtid=1-905
                db1 gtid=1-907 read-only
                """;
        assertThat(planText(cloneRejoin, topologyWithoutReplicas))
                .contains("clone db2:3306")
                .contains("set the replication account from the credentials on the server");
        assertThat(refusal(cloneRejoin, topologyWithoutReplicas.replace("primary", "primary no-credentials")))
                .startsWith("no-suitable-server: db2:3306 has no running replica whose replication account");
    }

    @Test
    void refusesAServerThatReplicates() {
        assertThat(refusal(new Rebuild(key("db3"), key("db2"), cloneRejoin.options()), TOPOLOGY))
                .isEqualTo("wrong-state: db3:3306 replicates from db2:3306");
    }

    @Test
    void refusesASuccessorThatIsNeitherWritableNorReplicating() {
        assertThat(refusal(cloneRejoin, TOPOLOGY.replace("db2 primary", "db2 read-only")))
                .startsWith("wrong-state: db2:3306 is neither writable nor replicating");
    }

    @Test
    void requiresCloneCompatibleVersions() {
        assertThat(CloneRejoin.canClone(version("8.0.16"), version("8.0.16")).isAllowed())
                .isFalse();
        assertThat(refusal(cloneRejoin, TOPOLOGY.replace("db1", "db1 version=8.0.32")))
                .contains("8.0.32 cannot clone 8.0.31");
        assertThat(CloneRejoin.canClone(version("8.0.41"), version("8.0.37")).isAllowed())
                .isTrue();
        assertThat(CloneRejoin.canClone(version("8.0.41"), version("8.0.36")).isAllowed())
                .isFalse();
        assertThat(CloneRejoin.canClone(version("8.4.5"), version("8.4.3")).isAllowed())
                .isTrue();
        assertThat(CloneRejoin.canClone(version("8.4.3"), version("8.0.41")).isAllowed())
                .isFalse();
    }

    private static ServerVersion version(String text) {
        return ServerVersion.parse(text, "");
    }
}
