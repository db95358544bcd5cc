package io.quorate.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.http.server.HttpServer;
import io.quorate.service.port.ConfigReloader;
import io.quorate.service.port.Ports;
import io.quorate.service.port.Telemetry;
import io.quorate.service.port.TokenUses;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class HttpIsolationTest {

    /** Raft's transport, the probers and the supervisors all run on the default dispatcher. */
    @Test
    void blockedRequestsDoNotOccupyTheDefaultDispatcher() throws InterruptedException {
        int dispatcherThreadCount =
                Math.min(64, Math.max(4, Runtime.getRuntime().availableProcessors()));
        Semaphore reloadsStarted = new Semaphore(0);
        CompletableFuture<ConfigReloader.Outcome> reloadResult = new CompletableFuture<>();
        ConfigReloader blockingReloader = overlay -> {
            reloadsStarted.release();
            return CompletableFuture.completedFuture(reloadResult.join());
        };
        List<RawClient> clients = new ArrayList<>();
        try (TestNode node = new TestNode()) {
            Ports nodePorts = node.ports;
            Ports ports = new Ports(
                    nodePorts.readModel(),
                    nodePorts.log(),
                    nodePorts.discovery(),
                    nodePorts.recovery(),
                    nodePorts.operations(),
                    nodePorts.hostNames(),
                    nodePorts.clock(),
                    nodePorts.localMember(),
                    nodePorts.audit(),
                    blockingReloader,
                    nodePorts.findings(),
                    nodePorts.alerts(),
                    new TokenUses(),
                    nodePorts.drivers());
            HttpServer server = TestNode.await(
                    HttpServer.start(node.system, HttpSettingsFixtures.onLoopback(0), ports, Telemetry.NONE));
            for (int i = 0; i < dispatcherThreadCount; i++) {
                clients.add(new RawClient(server.address())
                        .send("GET /api/reload-configuration HTTP/1.1\r\nHost: x\r\n\r\n"));
                assertThat(reloadsStarted.tryAcquire(60, TimeUnit.SECONDS)).isTrue();
            }
            assertThat(CompletableFuture.runAsync(() -> {}, node.system.executionContext()))
                    .succeedsWithin(Duration.ofSeconds(20));
        } finally {
            reloadResult.complete(new ConfigReloader.Outcome(true, ""));
            clients.forEach(RawClient::close);
        }
    }
}
