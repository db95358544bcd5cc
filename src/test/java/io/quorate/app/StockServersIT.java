package io.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.ServerDistribution;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks that {@link FailoverFixture} starts servers with the same default settings as in production. */
class StockServersIT {

    @ParameterizedTest
    @CsvSource({"MYSQL_8_0,caching_sha2_password", "MARIADB_11_4,mysql_native_password"})
    void serversHaveDefaultSettingsAndSeeTheNodeAsARemoteHost(
            ServerDistribution distribution, String authenticationPlugin) {
        try (FailoverFixture fixture = FailoverFixture.start(distribution, builder -> builder.replicas(2))) {
            SandboxServer replica = fixture.server("replica1");
            assertThat(replica.queryOne("SELECT @@slave_net_timeout")).contains("60");
            assertThat(replica.replication().status("Connect_Retry")).contains("60");
            assertThat(replica.queryOne("SELECT @@skip_name_resolve")).contains("0");
            assertThat(replica.queryOne("SELECT plugin FROM mysql.user WHERE user = 'quorate'"))
                    .contains(authenticationPlugin);
            if (!distribution.isMariaDb()) {
                assertThat(replica.queryOne("SELECT ip FROM performance_schema.host_cache"))
                        .contains("127.0.0.2");
            }
            fixture.primary().kill();
            fixture.assertThatRecovery(fixture.awaitRecovery()).replicatesToAllReplicas();
        }
    }
}
