package io.quorate.adapters.mysql;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Rotation;
import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.SandboxTopology;
import io.quorate.demo.sandbox.ServerDistribution;
import io.quorate.model.BinlogStart;
import io.quorate.model.Instance;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@Tag(Rotation.TAG)
class ServerSettingsIT {

    @ParameterizedTest
    @EnumSource(names = {"MYSQL_5_7", "MYSQL_8_4", "MARIADB_11_4"})
    void probeReadsSettingsAndTheGtidsExecutedBeforeARestart(ServerDistribution distribution) throws Exception {
        try (MySqlFixture fixture = new MySqlFixture()) {
            fixture.assumeAvailable(distribution);
            try (SandboxTopology topology =
                    fixture.sandbox().topology(distribution).start()) {
                SandboxServer server = topology.primary();
                server.execute("CREATE DATABASE before_restart");
                Instance beforeRestart = probe(server);
                server.restart();
                server.execute("CREATE DATABASE after_restart", "SET GLOBAL sync_binlog = 7");
                if (distribution == ServerDistribution.MYSQL_8_4) {
                    server.execute("SET PERSIST_ONLY read_only = ON");
                }

                Instance afterRestart = probe(server);

                assertThat(afterRestart.settings().values())
                        .containsEntry("sync_binlog", "7")
                        .containsEntry("replica_exec_mode", "STRICT")
                        .containsKeys("replica_skip_errors", "relay_log_recovery", "innodb_read_only");
                assertThat(afterRestart.settings().persistedBoolean("read_only").orElse(false))
                        .isEqualTo(distribution == ServerDistribution.MYSQL_8_4);
                assertThat(afterRestart.gtid().binlogStart().map(BinlogStart::previousGtids))
                        .isEqualTo(beforeRestart.gtid().executed())
                        .isNotEqualTo(afterRestart.gtid().executed());
            }
        }
    }

    private static Instance probe(SandboxServer server) throws Exception {
        try (ServerGateway gateway = MySqlFixture.probeGateway(server.key())) {
            return gateway.probe();
        }
    }
}
