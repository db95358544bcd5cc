package io.quorate.adapters.mysql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.ServerDistribution;
import io.quorate.demo.sandbox.ServerSpec;
import io.quorate.demo.sandbox.ServiceManager;
import io.quorate.demo.sandbox.TestServers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@Tag("long")
class ServerLifecycleIT {

    private static final ServerDistribution MYSQL = ServerDistribution.MYSQL_8_0;

    @ParameterizedTest
    @EnumSource(names = {"MYSQL_5_7", "MYSQL_8_4", "MARIADB_11_4"})
    void theStartTimeChangesOnlyWithARestart(ServerDistribution distribution) throws ServerException {
        try (SandboxServer server = TestServers.sandbox(distribution).start(distribution);
                ServerWriter gateway = MySqlFixture.operationsGateway(server.key())) {
            ServerLifecycle.Writer lifecycle = gateway.lifecycle();
            long before = lifecycle.startTime();
            await().pollInterval(Duration.ofMillis(5))
                    .during(Duration.ofMillis(1500))
                    .failFast(() -> lifecycle.startTime() != before)
                    .until(() -> true);

            server.restart();

            assertThat(lifecycle.startTime()).isGreaterThan(before);
            await().until(() -> !lifecycle.isLoadingBufferPool());
        }
    }

    @Test
    void aRepeatedRequestRestartsTheServerOnce(@TempDir Path folder) throws Exception {
        try (SandboxServer server =
                        TestServers.sandbox(MYSQL).start(ServerSpec.of(MYSQL).supervised());
                ServiceManager manager = ServiceManager.start(List.of(server), folder, stopped -> {});
                ServerWriter gateway = MySqlFixture.operationsGateway(server.key())) {
            ServerLifecycle.Writer lifecycle = gateway.lifecycle();
            assertThat(lifecycle.mayRestart()).isFalse();
            server.execute("GRANT SHUTDOWN ON *.* TO quorate@'%'");
            gateway.close();
            assertThat(lifecycle.mayRestart()).isTrue();
            long before = lifecycle.startTime();

            lifecycle.restartIfStartedAt(before);
            await().atMost(Duration.ofMinutes(2)).ignoreExceptions().until(() -> lifecycle.startTime() != before);
            long after = lifecycle.startTime();
            lifecycle.restartIfStartedAt(before);

            await().during(Duration.ofSeconds(2)).until(() -> lifecycle.startTime() == after);
            assertThat(manager.restarts()).containsExactly(server);
        }
    }

    @Test
    void aServerWithoutASupervisorRefusesAndKeepsRunning() throws ServerException {
        try (SandboxServer server = TestServers.sandbox(MYSQL).start(MYSQL);
                ServerWriter gateway = MySqlFixture.operationsGateway(server.key())) {
            server.execute("GRANT SHUTDOWN ON *.* TO quorate@'%'");
            long before = gateway.lifecycle().startTime();

            assertThatThrownBy(() -> gateway.lifecycle().restartIfStartedAt(before))
                    .isInstanceOfSatisfying(
                            ServerException.class,
                            e -> assertThat(e.errorNumber()).isEqualTo(3707));

            assertThat(gateway.lifecycle().startTime()).isEqualTo(before);
        }
    }
}
