package io.quorate.consensus.log.shared;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.Rotation;
import io.quorate.demo.sandbox.FreePort;
import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.ServerDistribution;
import io.quorate.demo.sandbox.TestServers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests the health check in conf/haproxy-backend.cfg with a real HAProxy. */
@Tag(Rotation.TAG)
class BackendProxyIT {

    @TempDir
    private Path folder;

    @ParameterizedTest
    @EnumSource(names = {"MYSQL_8_4", "MYSQL_9", "MARIADB_11_4"})
    void theHealthCheckLogsInWithTheServersDefaultAuthenticationPlugin(ServerDistribution version) throws Exception {
        try (BackendProxy proxy = new BackendProxy(folder);
                SandboxServer server = TestServers.sandbox(version).start(version);
                SharedLogs logs = new SharedLogs(server::execute)) {
            server.execute(BackendProxy.CREATE_HEALTH_CHECK_USER);

            proxy.routeWithFallback(FreePort.allocate(), server.port());
            await().atMost(Duration.ofMinutes(1)).until(() -> proxyLog().contains("first is DOWN"));
            SharedLogs.write(logs.start(proxy.port), "through-the-proxy");
            long abortedConnectsBefore = globalStatus(server, "Aborted_connects");
            // Long enough for six health checks.
            Thread.sleep(3000);
            assertThat(globalStatus(server, "Aborted_connects")).as(proxyLog()).isEqualTo(abortedConnectsBefore);
            assertThat(proxyLog()).doesNotContain("second is DOWN");

            server.execute("DROP USER haproxy@'%'");
            await().atMost(Duration.ofMinutes(1)).until(() -> proxyLog().contains("second is DOWN"));
        }
    }

    private String proxyLog() throws IOException {
        return Files.readString(folder.resolve("haproxy.log"));
    }

    private static long globalStatus(SandboxServer server, String name) {
        return Long.parseLong(server.queryColumn("SHOW GLOBAL STATUS LIKE '" + name + "'", "Value")
                .orElseThrow());
    }
}
