package io.quorate.control.act.operations.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.adapters.mysql.MySqlFixture;
import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.control.act.operations.executor.ServerConnections;
import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.ServerDistribution;
import io.quorate.demo.sandbox.ServerSpec;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SharedHistoryIT {

    private static final ServerDistribution MARIADB = ServerDistribution.MARIADB_11_4;

    /** Both servers write the same GTIDs, as a source and its replica do, or as two unrelated servers may. */
    @ParameterizedTest
    @CsvSource({"0, true", "5, false"})
    void comparesOnlyTheEndOfALargeBinaryLog(int secondsApart, boolean isShared) throws ServerException {
        try (MySqlFixture fixture = new MySqlFixture();
                ServerConnections connections = new ServerConnections(MySqlFixture.gateways())) {
            fixture.assumeAvailable(MARIADB);
            SandboxServer first = startWithHistory(fixture, 1_800_000_000);
            SandboxServer second = startWithHistory(fixture, 1_800_000_000 + secondsApart);

            boolean result = new SharedHistory(connections)
                    .existsBetween(
                            connections.to(first.key()).probe(),
                            connections.to(second.key()).probe());

            assertThat(result).isEqualTo(isShared);
            assertThat(first.queryColumn("SHOW GLOBAL STATUS LIKE 'Bytes_sent'", "Value")
                            .map(Long::valueOf))
                    .hasValueSatisfying(bytes -> assertThat(bytes).isLessThan(2_000_000));
        }
    }

    private static SandboxServer startWithHistory(MySqlFixture fixture, long time) {
        SandboxServer server = fixture.sandbox().start(ServerSpec.of(MARIADB));
        server.execute(
                "SET timestamp = " + time + ", server_id = 77, binlog_format = ROW, gtid_domain_id = 3",
                "CREATE DATABASE shop",
                "SET gtid_domain_id = 9",
                "CREATE TABLE shop.notes (note LONGTEXT)",
                "INSERT INTO shop.notes VALUES (REPEAT('x', 4000000))",
                "BEGIN NOT ATOMIC FOR i IN 1..1100 DO INSERT INTO shop.notes VALUES (i); END FOR; END");
        return server;
    }
}
