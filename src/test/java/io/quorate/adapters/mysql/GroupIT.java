package io.quorate.adapters.mysql;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.demo.sandbox.FreePort;
import io.quorate.demo.sandbox.SandboxException;
import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.ServerDistribution;
import io.quorate.demo.sandbox.ServerSpec;
import io.quorate.model.GroupMembership;
import io.quorate.model.Instance;
import java.time.Duration;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** A replication group of two real servers. Of the test distributions, only MySQL 9 includes the plugin. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class GroupIT {

    private static final String GROUP_NAME = "aaaaaaaa-aaaa-aaaa-aaaa-aaaaaaaaaaaa";

    @SuppressWarnings("NullAway.Init") // set before the first test
    private MySqlFixture fixture;

    @BeforeAll
    void open() {
        fixture = new MySqlFixture();
    }

    @AfterAll
    void close() {
        fixture.close();
    }

    @Test
    void aSecondaryReportsTheGroupPrimaryAsItsUpstream() throws Exception {
        fixture.assumeAvailable(ServerDistribution.MYSQL_9);
        try (SandboxServer firstServer = startServer();
                SandboxServer secondServer = startServer();
                ServerGateway primary = MySqlFixture.probeGateway(firstServer.key());
                ServerGateway secondary = MySqlFixture.probeGateway(secondServer.key())) {
            assertThat(primary.probe().group()).isEmpty();
            int firstPort = FreePort.allocate();
            int secondPort = FreePort.allocate();
            String seeds = "127.0.0.1:" + firstPort;
            joinGroup(firstServer, firstPort, seeds, /* bootstrapsGroup= */ true);
            joinGroup(secondServer, secondPort, seeds, /* bootstrapsGroup= */ false);
            Awaitility.await()
                    .atMost(Duration.ofSeconds(60))
                    .until(() -> secondary
                            .probe()
                            .group()
                            .map(group -> group.state().equals("ONLINE"))
                            .orElse(false));
            Instance primaryInstance = primary.probe();
            Instance secondaryInstance = secondary.probe();
            assertThat(primaryInstance.group().orElseThrow().isPrimary()).isTrue();
            assertThat(primaryInstance.upstream()).isEmpty();
            GroupMembership group = secondaryInstance.group().orElseThrow();
            assertThat(group.isSecondary()).isTrue();
            assertThat(group.isSinglePrimary()).isTrue();
            assertThat(group.groupName()).isEqualTo(GROUP_NAME);
            assertThat(group.members()).containsExactly(firstServer.key());
            assertThat(secondaryInstance.upstream()).contains(firstServer.key());
        }
    }

    private SandboxServer startServer() {
        try {
            return fixture.sandbox()
                    .start(ServerSpec.of(ServerDistribution.MYSQL_9).with("plugin-load-add=group_replication.so"));
        } catch (SandboxException e) {
            Assumptions.abort("group_replication.so cannot be loaded: " + e.getMessage());
            throw e;
        }
    }

    private static void joinGroup(SandboxServer server, int port, String seeds, boolean bootstrapsGroup) {
        server.execute(
                "SET GLOBAL group_replication_group_name = '" + GROUP_NAME + "'",
                "SET GLOBAL group_replication_local_address = '127.0.0.1:" + port + "'",
                "SET GLOBAL group_replication_group_seeds = '" + seeds + "'",
                "SET GLOBAL group_replication_ip_allowlist = '127.0.0.1'",
                "SET GLOBAL group_replication_recovery_get_public_key = ON",
                "SET GLOBAL group_replication_bootstrap_group = " + (bootstrapsGroup ? "ON" : "OFF"),
                "CHANGE REPLICATION SOURCE TO SOURCE_USER = 'repl', SOURCE_PASSWORD = 'repl'"
                        + " FOR CHANNEL 'group_replication_recovery'",
                "START GROUP_REPLICATION",
                "SET GLOBAL group_replication_bootstrap_group = OFF");
    }
}
