package io.quorate.app.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.quorate.app.LocalNode;
import io.quorate.client.ClientSettings;
import io.quorate.client.QuorateClient;
import io.quorate.client.Readiness;
import io.quorate.demo.sandbox.ChannelSpec;
import io.quorate.demo.sandbox.SandboxHost;
import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.ServerDistribution;
import io.quorate.demo.sandbox.ServerSpec;
import io.quorate.demo.sandbox.TestServers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.awaitility.Awaitility;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Servers on other hosts that offer no TLS, as Debian's MariaDB 10.11 does after its installation. */
@Tag("long")
class ServersWithoutTlsIT {

    private static final ServerDistribution MARIADB = ServerDistribution.MARIADB_10_11;

    private final List<SandboxServer> servers = new ArrayList<>();

    @Test
    void aTakeoverIsRefusedBeforeItBeginsAndAFailoverWorks() {
        assumeTrue(NamespaceNetwork.unavailabilityReason().isEmpty(), "network namespaces are not allowed");
        try (NamespaceNetwork network = NamespaceNetwork.open(1)) {
            try {
                NodeHost host = network.nodeHosts().get(0);
                for (int i = 0; i < 3; i++) {
                    servers.add(TestServers.sandbox(MARIADB)
                            .start(
                                    ServerSpec.of(MARIADB)
                                            .with(
                                                    "bind-address=0.0.0.0",
                                                    "skip-name-resolve",
                                                    "report-host=" + host.clientAddress()),
                                    new SandboxHost(host.clientAddress(), host.commandPrefix())));
                }
                takeOverAndFailOver(servers.get(0), servers.subList(1, 3));
            } finally {
                servers.forEach(SandboxServer::close);
            }
        }
    }

    private static void takeOverAndFailOver(SandboxServer primary, List<SandboxServer> replicas) {
        primary.execute("CREATE DATABASE shop");
        for (SandboxServer replica : replicas) {
            replica.execute("SET GLOBAL read_only = ON");
            replica.replication().replaceChannel(primary, ChannelSpec.standard());
        }
        Map<String, String> settings =
                Map.of("MySQLTopologyBindAddress", "", "ReplicationUser", "repl", "ReplicationPassword", "repl");
        try (LocalNode node = LocalNode.withSeeds(List.of(primary.key()), settings)) {
            QuorateClient client =
                    QuorateClient.of(ClientSettings.of(node.operator().uri()));
            eventually(() -> {
                Readiness readiness = QuorateClient.await(
                        client.clusters().readiness(primary.key().toString()));
                assertThat(readiness.state()).as(readiness.sentence()).isEqualTo("ready");
                assertThat(readiness.document().findValuesAsText("kind"))
                        .filteredOn("replication_account"::equals)
                        .hasSizeGreaterThanOrEqualTo(3);
            });

            Commands.Outcome takeover = Commands.runUnchecked(List.of(
                    "curl",
                    "-sS",
                    "--noproxy",
                    "*",
                    node.operator().uri().replaceFirst("(/api)?/?$", "") + "/api/graceful-master-takeover-auto/"
                            + primary.key().host() + "/" + primary.port()));
            assertThat(takeover.output()).contains("MySQLTopologyUseMutualTLS");
            assertThat(primary.reportsReadOnly()).isFalse();

            primary.kill();
            eventually(() -> assertThat(replicas).anyMatch(server -> !server.reportsReadOnly()));
            eventually(() -> assertThat(replicas)
                    .anyMatch(server ->
                            server.reportsReadOnly() && server.replication().isRunning()));
        }
    }

    private static void eventually(ThrowingRunnable assertion) {
        Awaitility.await().atMost(Duration.ofMinutes(1)).ignoreExceptions().untilAsserted(assertion);
    }
}
