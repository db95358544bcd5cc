package io.quorate.app.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.SandboxTopology;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.awaitility.Awaitility;

/** Verifies a failover by querying the MySQL servers directly, for tests of a packaged Quorate. */
final class PackagedFailover {

    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    private PackagedFailover() {}

    /** Returns the new primary, once every surviving server has the writes made before and after the failover. */
    static SandboxServer killPrimaryAndAwaitFailover(SandboxTopology servers, Supplier<String> log) {
        servers.primary().execute("CREATE DATABASE packaged_before");
        servers.awaitCaughtUp(TIMEOUT);
        servers.primary().kill();
        await(log, () -> !writableReplicas(servers).isEmpty());
        SandboxServer primary = writableReplicas(servers).get(0);
        primary.execute("CREATE DATABASE packaged_after");
        for (SandboxServer server : servers.replicas()) {
            await(
                    log,
                    () -> server.queryOne(
                                    "SELECT COUNT(*) FROM information_schema.schemata WHERE schema_name LIKE 'packaged%'")
                            .orElseThrow()
                            .equals("2"));
        }
        assertThat(writableReplicas(servers)).containsExactly(primary);
        return primary;
    }

    /** Polls slowly, because evaluating a condition may start a process. The failure message includes the log. */
    static void await(Supplier<String> log, BooleanSupplier condition) {
        Awaitility.await()
                .atMost(TIMEOUT)
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(700))
                .untilAsserted(
                        () -> assertThat(condition.getAsBoolean()).as(log).isTrue());
    }

    private static List<SandboxServer> writableReplicas(SandboxTopology servers) {
        return servers.replicas().stream()
                .filter(server ->
                        server.queryOne("SELECT @@read_only").orElseThrow().equals("0"))
                .toList();
    }
}
