package io.quorate.consensus.journal.mysql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.consensus.journal.store.Session;
import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.ServerDistribution;
import io.quorate.demo.sandbox.TestServers;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/**
 * If a node closes a connection during a network outage, the backend server does not notice and keeps the connection's
 * locks. The node must therefore KILL that connection's server thread from another connection.
 */
class ClosedConnectionsIT {

    @Test
    void theLockIsReleasedEvenIfTheFirstKillAttemptFails() throws SQLException {
        ServerDistribution version = ServerDistribution.MARIADB_11_4;
        try (SandboxServer server = TestServers.sandbox(version).start(version);
                Connection lockHolder = server.connect();
                Connection workingConnection = server.connect()) {
            new Session(lockHolder).queryText("SELECT GET_LOCK('journal', 0)");
            BackendSocket socket = new BackendSocket();
            socket.abort();
            ServerThread thread = ServerThread.of(lockHolder).orElseThrow();
            await().until(() -> thread.state(workingConnection) == ServerThread.State.IDLE);
            LostConnectionDetector detector = new LostConnectionDetector(
                    () -> {
                        throw new SQLException("the detector should not open a connection in this test");
                    },
                    Runnable::run,
                    Duration.ofMinutes(1));
            detector.add(new BackendConnection(lockHolder, socket, Optional.of(thread)));
            // The first kill attempt fails because it is made over this unusable connection.
            Connection unusableConnection = server.connect();
            unusableConnection.close();

            detector.killThreadsOfClosedConnections(unusableConnection);
            detector.killThreadsOfClosedConnections(workingConnection);

            assertThat(new Session(workingConnection).queryText("SELECT GET_LOCK('journal', 20)"))
                    .isEqualTo("1");
        }
    }
}
