package io.quorate.consensus.raft.actor;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.demo.sandbox.FreePort;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class LeaderPortCheckTest {

    @Test
    void tellsAClosedPortFromAProcessThatAcceptsNothing() throws IOException {
        Duration timeout = Duration.ofSeconds(30);
        String address;
        try (ServerSocket paused = new ServerSocket(FreePort.allocate(), 1, InetAddress.getLoopbackAddress())) {
            address = "127.0.0.1:" + paused.getLocalPort();
            assertThat(LeaderPortCheck.refusesConnections(address, timeout)).isFalse();
        }
        assertThat(LeaderPortCheck.refusesConnections(address, timeout)).isTrue();
    }
}
