package io.quorate.app.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Rotation;
import io.quorate.demo.sandbox.FreePort;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the real HAProxy with the configuration from {@code docs/high-availability.md}, without TLS. */
@Tag(Rotation.TAG)
class HaProxyIT {

    private static final Path HAPROXY = Path.of("/usr/sbin/haproxy");
    private static final Path PAGE = Path.of("docs/high-availability.md");

    @TempDir
    private Path folder;

    @Test
    void routesToTheLeaderAcrossALeaderChange() throws IOException {
        Assumptions.assumeTrue(Files.isExecutable(HAPROXY), "HAProxy is not installed (" + HAPROXY + ")");
        try (LoopbackNetwork network = new LoopbackNetwork(3);
                QuorateCluster raftCluster =
                        QuorateCluster.of(network, NodeOptions.fromClasspath()).start()) {
            InetSocketAddress proxyAddress = new InetSocketAddress(network.secondAddress(0), FreePort.allocate());
            Process haproxy = new ProcessBuilder(
                            HAPROXY.toString(),
                            "-db",
                            "-f",
                            writeConfiguration(network, proxyAddress).toString())
                    .redirectErrorStream(true)
                    .redirectOutput(folder.resolve("log").toFile())
                    .start();
            try {
                awaitRoutingToLeader(raftCluster, proxyAddress);
                ClusterNode oldLeader = raftCluster.leader();
                oldLeader.kill();
                raftCluster.awaitLeaderAmong(raftCluster.others(oldLeader));
                awaitRoutingToLeader(raftCluster, proxyAddress);
                oldLeader.start();
                raftCluster.awaitHealthy();
                awaitRoutingToLeader(raftCluster, proxyAddress);
            } finally {
                haproxy.destroyForcibly();
            }
        }
    }

    private Path writeConfiguration(LoopbackNetwork network, InetSocketAddress proxyAddress) throws IOException {
        String page = Files.readString(PAGE);
        int start = page.indexOf("listen quorate\n");
        assertThat(start)
                .as("position of the HAProxy configuration in docs/high-availability.md")
                .isPositive();
        String text = page.substring(start, page.indexOf("```", start));
        for (int i = 0; i < 3; i++) {
            text = replaceRequired(
                    text,
                    "node" + (i + 1) + ".example.com:3000",
                    network.nodeHosts().get(i).clientAddress() + ":" + network.httpPort());
        }
        text = text.replaceFirst(".*check-ssl.*\n", "");
        text = replaceRequired(text, "port 3000", "port " + network.httpPort());
        text = replaceRequired(
                text,
                "bind 0.0.0.0:443\n",
                "bind " + proxyAddress.getHostString() + ":" + proxyAddress.getPort() + "\n");
        return Files.writeString(folder.resolve("haproxy.cfg"), text);
    }

    private static String replaceRequired(String text, String documentedText, String replacement) {
        assertThat(text).contains(documentedText);
        return text.replace(documentedText, replacement);
    }

    /** Waits until the proxy routes to the leader. Each attempt uses a new connection. */
    private static void awaitRoutingToLeader(QuorateCluster raftCluster, InetSocketAddress proxyAddress) {
        raftCluster.await("HAProxy routes to the leader", () -> {
            try (PlainHttp http = new PlainHttp(proxyAddress, Duration.ofSeconds(2))) {
                return http.get("/api/leader-check").isOk()
                        && http.get("/api/raft-state").body().equals("\"Leader\"");
            } catch (IOException notReadyYet) {
                return false;
            }
        });
    }
}
