package io.quorate.mysql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.model.Secret;
import io.quorate.mysql.Accounts.Account;
import io.quorate.mysql.jdbc.JdbcServerGateways;
import io.quorate.mysql.sql.ServerException;
import io.quorate.sandbox.SandboxServer;
import io.quorate.sandbox.SandboxTopology;
import io.quorate.sandbox.ServerDistribution;
import java.time.InstantSource;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Several accounts may be known for a server. */
class AccountsIT {

    private static final Account COMMON = new Account(ServerLab.USER, Secret.of(ServerLab.PASSWORD));
    private static final Account OWN = new Account("billing", Secret.of("b"));

    private static ServerGateway line(SandboxServer server, Account... accounts) {
        return new JdbcServerGateways(ServerLab.settings(), key -> List.of(accounts), InstantSource.system())
                .forProbing(server.key());
    }

    private static boolean isConnectedAs(SandboxServer server, Account account) {
        return server.queryOne("SELECT 1 FROM information_schema.processlist WHERE user = '" + account.user() + "'")
                .isPresent();
    }

    @Test
    void theFirstThatAServerTakesIsUsed() throws ServerException {
        try (ServerLab lab = new ServerLab()) {
            lab.require(ServerDistribution.MYSQL_8_0);
            try (SandboxTopology servers = lab.sandbox()
                    .topology(ServerDistribution.MYSQL_8_0)
                    .replicas(0)
                    .start()) {
                SandboxServer server = servers.primary();
                try (ServerGateway line = line(server, OWN, COMMON)) {
                    assertThat(line.probe().key()).isEqualTo(server.key());
                    assertThat(isConnectedAs(server, COMMON)).isTrue();
                }
                server.execute(
                        "CREATE USER billing@'%' IDENTIFIED BY 'b'",
                        "GRANT SELECT, PROCESS, REPLICATION CLIENT, REPLICATION SLAVE ON *.* TO billing@'%'");
                try (ServerGateway line = line(server, OWN, COMMON)) {
                    assertThat(line.probe().key()).isEqualTo(server.key());
                    assertThat(isConnectedAs(server, OWN)).isTrue();
                }
                try (ServerGateway line = line(server, new Account("nobody", Secret.of("x")))) {
                    assertThatThrownBy(line::probe)
                            .isInstanceOf(ServerException.class)
                            .hasMessageContaining("denied");
                }
            }
        }
    }
}
