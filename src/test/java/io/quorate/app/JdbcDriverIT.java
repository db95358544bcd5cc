package io.quorate.app;

import static io.quorate.app.FailoverFixture.awaitThat;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.sandbox.SandboxServer;
import io.quorate.sandbox.ServerDistribution;
import java.net.URI;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** A node, real servers, and HikariCP on Quorate's JDBC driver. */
class JdbcDriverIT {

    private static final Map<String, ?> SETTINGS = Map.of(
            "InstancePollSeconds", 1,
            "DetectClusterAliasQuery", "SELECT 'shop'",
            "RecoveryPeriodBlockSeconds", 1,
            // Generous, so that a busy machine aborts no transaction.
            "ProxyDrainMilliseconds", 20_000);

    @Test
    void poolsFollowTakeoversWithoutErrors() throws Exception {
        try (FailoverFixture fixture =
                FailoverFixture.start(ServerDistribution.MYSQL_8_4, builder -> builder.replicas(2), SETTINGS)) {
            fixture.load().stop();
            ProxiedLoad.prepare(fixture.primary());
            for (String vendor : List.of("mysql", "mariadb")) {
                SandboxServer target = vendor.equals("mysql") ? fixture.server("replica1") : fixture.primary();
                String url = "jdbc:quorate:" + vendor + "://"
                        + URI.create(fixture.operator().uri()).getAuthority()
                        + "/shop?allowPublicKeyRetrieval=true";
                try (ProxiedLoad load = ProxiedLoad.pooled(url, 8)) {
                    awaitThat("the clients write").until(() -> load.acknowledgedCount() > 300);
                    fixture.operator()
                            .command("graceful-master-takeover-auto/shop/"
                                    + target.key().host() + "/" + target.port());
                    int rows = load.acknowledgedCount();
                    awaitThat("the clients write again").until(() -> load.acknowledgedCount() > rows + 50);
                    load.stop();

                    assertThat(load.errors()).isEmpty();
                    assertThat(load.audit(target)).isEqualTo(new ProxiedLoad.Audit(0, 0));
                    target.execute("TRUNCATE " + ProxiedLoad.TABLE);
                }
            }
        }
    }
}
