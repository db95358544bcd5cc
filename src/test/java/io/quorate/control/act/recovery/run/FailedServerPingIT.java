package io.quorate.control.act.recovery.run;

import static io.quorate.adapters.mysql.jdbc.JdbcServerGatewaysFixtures.singleAccountGateways;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.adapters.mysql.MySqlSettingsFixtures;
import io.quorate.adapters.mysql.ServerGateways;
import io.quorate.base.concurrent.ThreadTasks;
import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.ServerDistribution;
import io.quorate.demo.sandbox.StallableLink;
import io.quorate.demo.sandbox.TestServers;
import io.quorate.model.InstanceKey;
import io.quorate.model.Secret;
import java.time.Duration;
import java.time.InstantSource;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;

class FailedServerPingIT {

    @Test
    void aPrimaryWithHighLatencyCountsAsReachableUntilItsNetworkStalls() {
        SandboxServer server = TestServers.sharedServer(ServerDistribution.MYSQL_8_0);
        ServerGateways gateways = singleAccountGateways(
                MySqlSettingsFixtures.withAccount("quorate", Secret.of("quorate")), InstantSource.system());
        try (StallableLink link = StallableLink.to(server.port());
                FailedServerPing ping = new FailedServerPing(
                        gateways.forProbing(new InstanceKey("127.0.0.1", link.port())),
                        new ThreadTasks(call -> new Thread(call).start(), InstantSource.system()),
                        /* wasUnreachable= */ true)) {
            link.setRoundTrip(Duration.ofMillis(300));
            Awaitility.await().atMost(Duration.ofSeconds(40)).until(ping::isReachable);

            link.stall();
            assertThat(ping.isReachable()).isFalse();
        }
    }
}
