package io.quorate.adapters.mysql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.adapters.mysql.Accounts.Account;
import io.quorate.adapters.mysql.jdbc.JdbcServerGatewaysFixtures;
import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.SandboxTopology;
import io.quorate.demo.sandbox.ServerDistribution;
import io.quorate.model.Secret;
import java.time.InstantSource;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Several accounts can be configured for one server. */
class AccountsIT {

    private static final Account DEFAULT_ACCOUNT = new Account(MySqlFixture.USER, Secret.of(MySqlFixture.PASSWORD));
    private static final Account BILLING_ACCOUNT = new Account("billing", Secret.of("b"));

    private static ServerGateway gateway(SandboxServer server, Account... accounts) {
        return JdbcServerGatewaysFixtures.gateways(
                        MySqlFixture.settings(), key -> List.of(accounts), InstantSource.system())
                .forProbing(server.key());
    }

    private static boolean isConnectedAs(SandboxServer server, Account account) {
        return server.queryOne("SELECT 1 FROM information_schema.processlist WHERE user = '" + account.user() + "'")
                .isPresent();
    }

    @Test
    void usesTheFirstAccountThatTheServerAccepts() throws ServerException {
        try (MySqlFixture fixture = new MySqlFixture()) {
            fixture.assumeAvailable(ServerDistribution.MYSQL_8_0);
            try (SandboxTopology servers = fixture.sandbox()
                    .topology(ServerDistribution.MYSQL_8_0)
                    .replicas(0)
                    .start()) {
                SandboxServer server = servers.primary();
                try (ServerGateway gateway = gateway(server, BILLING_ACCOUNT, DEFAULT_ACCOUNT)) {
                    assertThat(gateway.probe().key()).isEqualTo(server.key());
                    assertThat(isConnectedAs(server, DEFAULT_ACCOUNT)).isTrue();
                }
                server.execute(
                        "CREATE USER billing@'%' IDENTIFIED BY 'b'",
                        "GRANT SELECT, PROCESS, REPLICATION CLIENT, REPLICATION SLAVE ON *.* TO billing@'%'");
                try (ServerGateway gateway = gateway(server, BILLING_ACCOUNT, DEFAULT_ACCOUNT)) {
                    assertThat(gateway.probe().key()).isEqualTo(server.key());
                    assertThat(isConnectedAs(server, BILLING_ACCOUNT)).isTrue();
                }
                try (ServerGateway gateway = gateway(server, new Account("nobody", Secret.of("x")))) {
                    assertThatThrownBy(gateway::probe)
                            .isInstanceOf(ServerException.class)
                            .hasMessageContaining("denied");
                }
            }
        }
    }
}
