package io.quorate.adapters.mysql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.adapters.mysql.LoggedHistory.Match;
import io.quorate.adapters.mysql.binlog.TransactionStamps.Stamp;
import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.demo.sandbox.ChannelSpec;
import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.ServerDistribution;
import io.quorate.model.BinlogStart;
import io.quorate.model.Instance;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class LoggedHistoryIT {

    @ParameterizedTest
    @EnumSource(names = {"MYSQL_8_4", "MARIADB_11_4"})
    void aReplicaLogsTheSameStampAsItsSource(ServerDistribution version) throws ServerException {
        try (MySqlFixture fixture = new MySqlFixture()) {
            fixture.assumeAvailable(version);
            SandboxServer source = fixture.sandbox().start(version);
            SandboxServer replica = fixture.sandbox().start(version);
            source.execute("CREATE DATABASE d", "CREATE TABLE d.t (id INT PRIMARY KEY)");
            source.restart();
            source.execute(
                    "SET GLOBAL read_only = 0",
                    "BEGIN",
                    "INSERT INTO d.t VALUES (1)",
                    "DO SLEEP(1.1)",
                    "INSERT INTO d.t VALUES (2)",
                    "COMMIT",
                    "FLUSH LOCAL BINARY LOGS",
                    "INSERT INTO d.t VALUES (3)");
            replica.replication().replicateFrom(source, ChannelSpec.standard());
            await().atMost(Duration.ofMinutes(1))
                    .ignoreExceptions()
                    .until(() -> replica.queryOne("SELECT COUNT(*) FROM d.t").equals(Optional.of("3")));

            try (ServerGateway ofSource = MySqlFixture.probeGateway(source.key());
                    ServerGateway ofReplica = MySqlFixture.operationsGateway(replica.key())) {
                Instance probed = ofSource.probe();
                List<List<Stamp>> starts =
                        new LoggedHistory(ofSource.binaryLogs()).firstAfterEachStart(probed.serverId());
                LoggedHistory history = new LoggedHistory(ofReplica.binaryLogs());
                Stamp rows = starts.getFirst().getFirst();
                Stamp statement = starts.get(1).getFirst();

                assertThat(history.compare(rows)).isEqualTo(Match.SAME);
                assertThat(history.compare(statement)).isEqualTo(Match.SAME);
                assertThat(history.compare(new Stamp(rows.gtid(), rows.time().plusSeconds(1), rows.change())))
                        .isEqualTo(Match.OLDER);
                assertThat(history.compare(new Stamp(rows.gtid(), rows.time(), statement.change())))
                        .isEqualTo(Match.UNKNOWN);
                BinlogStart restart =
                        probed.gtid().binlogStart().orElseThrow().earlier().getLast();
                assertThat(restart.previousGtids().contains(statement.gtid())).isTrue();
                assertThat(restart.previousGtids().contains(rows.gtid())).isFalse();
            }
        }
    }
}
