package io.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.demo.sandbox.SandboxException;
import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.SandboxTopology;
import io.quorate.demo.sandbox.ServerDistribution;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.io.TempDir;

/** Takeovers that fail after the target has become writable. */
class UnfinishedTakeoverIT {

    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    /** {@code RESET REPLICA} is the only statement of a takeover that needs {@code RELOAD}. */
    @EachVersion
    void aTargetThatKeptItsSourceIsResetOnceThatIsPossible(ServerDistribution version, @TempDir Path folder)
            throws IOException {
        Path hookFile = folder.resolve("waiting");
        try (FailoverFixture fixture = FailoverFixture.start(
                version,
                builder -> builder.replicas(1),
                Map.of(
                        "ReplicationCredentialsQuery",
                        "SELECT 'repl', 'repl'",
                        "PreGracefulTakeoverProcesses",
                        List.of("touch %1$s; while [ -e %1$s ]; do sleep 0.05; done".formatted(hookFile))))) {
            SandboxServer oldPrimary = fixture.primary();
            SandboxServer target = fixture.server("replica1");
            fixture.awaitMoreRows(1);
            fixture.load().stop();
            CompletableFuture<?> takeover = CompletableFuture.runAsync(() -> fixture.operator()
                    .read("graceful-master-takeover-auto/" + oldPrimary.key().host() + "/" + oldPrimary.port()));
            FailoverFixture.awaitThat("the hook has started").until(() -> Files.exists(hookFile));
            try {
                oldPrimary.execute("REVOKE RELOAD ON *.* FROM quorate");
                SandboxTopology.awaitCaughtUp(target, oldPrimary, TIMEOUT);
                disconnectNode(target);
                Files.delete(hookFile);
                takeover.join();

                assertThat(fixture.awaitRecovery().result().orElseThrow().isSuccessful())
                        .isFalse();
                assertThat(fixture.writableServers()).containsExactly(target);
                assertThat(target.replication().source()).contains(oldPrimary.key());
                FailoverFixture.awaitThat("the target is tagged").until(() -> isTagged(fixture, target));
            } finally {
                fixture.writableServers().forEach(server -> server.execute("GRANT RELOAD ON *.* TO quorate"));
            }
            disconnectNode(target);

            FailoverFixture.awaitThat("the tag is removed").until(() -> !isTagged(fixture, target));
            assertThat(target.replication().source()).isEmpty();
            assertThat(fixture.writableServers()).containsExactly(target);
            fixture.awaitHealthy(target, 1);
            SandboxTopology.awaitCaughtUp(oldPrimary, target, TIMEOUT);
        }
    }

    private static boolean isTagged(FailoverFixture fixture, SandboxServer server) {
        return fixture.node().readModel().state().tagsOf(server.key()).containsKey("replaced-source");
    }

    /** An open connection keeps its global privileges. */
    private static void disconnectNode(SandboxServer server) {
        String ids = server.queryOne(
                        "SELECT GROUP_CONCAT(id) FROM information_schema.processlist WHERE user = 'quorate'")
                .orElse("0");
        for (String id : ids.split(",", -1)) {
            try {
                server.execute("KILL " + id);
            } catch (SandboxException alreadyClosed) {
                assertThat(alreadyClosed).hasStackTraceContaining("Unknown thread id");
            }
        }
    }
}
