package io.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.app.IncidentFixture.Durability;
import io.quorate.demo.sandbox.ServerDistribution;
import io.quorate.model.findings.FindingCode;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Incidents in which only the primary has some acknowledged commits, under the recommended configuration. */
class AcknowledgedCommitsIT {

    @Test
    void anOrderlyShutdownLosesNoRowOnMySql() {
        shutDownAndRestart(ServerDistribution.MYSQL_8_4);
    }

    @Test
    @Tag("long")
    void anOrderlyShutdownLosesNoRowOnMariaDb() {
        shutDownAndRestart(ServerDistribution.MARIADB_11_4);
    }

    private static void shutDownAndRestart(ServerDistribution distribution) {
        try (IncidentFixture shop = new IncidentFixture(distribution, Durability.LOSSLESS, Map.of())) {
            bootReplicasFirst(shop);
            assertThat(shop.fixture.cluster.writableServers()).isEmpty();

            shop.db(1).start();

            assertThat(shop.awaitWrites()).isEqualTo(shop.db(1));
            shop.awaitHealthy();
            shop.stopWrites();
            List.of(1, 2, 3).forEach(number -> shop.fixture.writers.assertAcknowledgedRowsAreOn(shop.db(number)));
        }
    }

    /** Returns when the first failover has been refused. */
    private static void bootReplicasFirst(IncidentFixture shop) {
        shop.awaitWrites();
        shop.db(2).stop();
        shop.db(3).stop();
        shop.await(
                "the guarantee is suspended",
                () -> assertThat(shop.fixture.record(shop.db(1)).count()).isZero());
        shop.awaitWrites();
        shop.db(1).stop();
        shop.db(2).start();
        shop.db(3).start();

        assertThat(shop.fixture.cluster.awaitRecovery(1).successor())
                .as(shop.fixture::describe)
                .isEmpty();
        shop.awaitAdvice(FindingCode.FAILOVER_BLOCKED, "recover db1:3306 --to");
    }

    @Test
    @Tag("long")
    void anUnloggedImportIsReportedUnderLoad() {
        try (IncidentFixture shop = new IncidentFixture(
                ServerDistribution.MYSQL_8_4, Durability.LOSSLESS, Map.of("InstancePollSeconds", 5))) {
            shop.awaitWrites();
            shop.db(1)
                    .execute(
                            "SET sql_log_bin = 0",
                            "SET GLOBAL gtid_purged = '+11111111-2222-3333-4444-555555555555:1-7'",
                            "CREATE DATABASE imported");
            shop.await(
                    "the primary is probed",
                    () -> assertThat(shop.fixture
                                    .cluster
                                    .member(shop.db(1))
                                    .instance()
                                    .orElseThrow()
                                    .gtid()
                                    .executed()
                                    .orElseThrow()
                                    .toLine())
                            .contains("555555555555:1-7"));

            assertThat(shop.fixture
                            .cluster
                            .operator()
                            .read("v2/clusters/shop/readiness")
                            .at("/summary/state")
                            .asText())
                    .isEqualTo("not_ready");
            shop.awaitCritical(FindingCode.REPLICA_INCOMPLETE);

            shop.db(1).kill();

            assertThat(shop.fixture.cluster.awaitRecovery(1).successor()).isEmpty();
            assertThat(shop.awaitFinding(FindingCode.FAILOVER_BLOCKED)
                            .at("/action/command")
                            .asText())
                    .doesNotContain("ack-recovery");
        }
    }
}
