package io.quorate.adapters.mysql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.adapters.mysql.jdbc.JdbcServerGateways;
import io.quorate.adapters.mysql.resolve.NameService;
import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.ServerDistribution;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.LastKnownServer;
import io.quorate.model.ProbeFailure;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** A real server whose name disappears from a mock name service. */
class LastKnownAddressIT {

    private volatile boolean isNameResolvable = true;

    private final NameService nameService = new NameService() {
        @Override
        public String canonicalName(String host, Duration timeout) {
            return host;
        }

        @Override
        public List<InetAddress> addresses(String host, Duration timeout) throws UnknownHostException {
            if (!isNameResolvable) {
                throw new UnknownHostException(host);
            }
            return List.of(InetAddress.getLoopbackAddress());
        }
    };

    @Test
    void theLastKnownAddressDistinguishesADnsOutageFromADeadServer() throws Exception {
        try (MySqlFixture fixture = new MySqlFixture()) {
            fixture.assumeAvailable(ServerDistribution.MYSQL_8_0);
            SandboxServer server = fixture.sandbox()
                    .topology(ServerDistribution.MYSQL_8_0)
                    .start()
                    .primary();
            InstanceKey key = new InstanceKey("db1.invalid", server.port());
            JdbcServerGateways runningNodeGateways = newGateways();
            LastKnownServer lastKnownServer =
                    runningNodeGateways.remember(probe(runningNodeGateways, key), Instant.EPOCH);
            JdbcServerGateways restartedNodeGateways = newGateways();
            restartedNodeGateways.restore(lastKnownServer);

            isNameResolvable = false;
            assertThat(probe(runningNodeGateways, key).serverUuid())
                    .isEqualTo(lastKnownServer.identity().id());
            assertThat(probe(restartedNodeGateways, key).serverUuid())
                    .isEqualTo(lastKnownServer.identity().id());
            assertThat(runningNodeGateways.isHostNameUnresolved(key)).isTrue();
            assertProbeFails(newGateways(), key, ProbeFailure.Kind.UNKNOWN_HOST);

            server.kill();
            assertProbeFails(runningNodeGateways, key, ProbeFailure.Kind.REFUSED);

            // A server with another UUID takes the address.
            Files.delete(server.dataFolder().resolve("auto.cnf"));
            server.start();
            assertProbeFails(runningNodeGateways, key, ProbeFailure.Kind.REFUSED);
            isNameResolvable = true;
            assertThat(probe(runningNodeGateways, key).serverUuid())
                    .isNotEqualTo(lastKnownServer.identity().id());
        }
    }

    private JdbcServerGateways newGateways() {
        MySqlSettings settings = MySqlFixture.settings();
        return new JdbcServerGateways(
                settings,
                key -> List.of(new Accounts.Account(settings.user(), settings.password())),
                Map::of,
                nameService,
                InstantSource.system());
    }

    private static Instance probe(ServerGateways gateways, InstanceKey key) throws ServerException {
        try (ServerGateway gateway = gateways.forOperations(key)) {
            return gateway.probe();
        }
    }

    private static void assertProbeFails(ServerGateways gateways, InstanceKey key, ProbeFailure.Kind kind) {
        assertThatThrownBy(() -> probe(gateways, key))
                .isInstanceOfSatisfying(
                        ServerException.class,
                        e -> assertThat(e.failure().kind()).isEqualTo(kind));
    }
}
