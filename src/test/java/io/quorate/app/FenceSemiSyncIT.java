package io.quorate.app;

import static io.quorate.app.FailoverFixture.awaitThat;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.adapters.mysql.MySqlFixture;
import io.quorate.adapters.mysql.ServerWriter;
import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.base.concurrent.ThreadTasks;
import io.quorate.control.act.operations.executor.ForcedReadOnly;
import io.quorate.demo.sandbox.LosslessSemiSync;
import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.ServerDistribution;
import io.quorate.demo.sandbox.ServerSpec;
import io.quorate.demo.sandbox.TestServers;
import java.time.Duration;
import java.time.InstantSource;
import org.junit.jupiter.api.Test;

/** MariaDB ends the semi-sync wait of a whole commit group when one of its sessions is killed. */
class FenceSemiSyncIT {

    private static final ServerDistribution MARIADB = ServerDistribution.MARIADB_11_4;

    @Test
    void aFenceAcknowledgesNoWaitingCommit() throws ServerException {
        try (SandboxServer primary = TestServers.sandbox(MARIADB)
                        .start(ServerSpec.of(MARIADB).with(LosslessSemiSync.options(MARIADB)));
                ConcurrentWriters writers = new ConcurrentWriters(primary);
                ServerWriter first = MySqlFixture.operationsGateway(primary.key());
                ServerWriter second = MySqlFixture.operationsGateway(primary.key())) {
            for (int i = 0; i < 7; i++) {
                writers.connectTo(primary);
            }
            LosslessSemiSync.setSourceEnabled(primary, true);
            String waitingWriters = "SELECT MIN(command = 'Query' AND time_ms > 500)"
                    + " FROM information_schema.processlist WHERE user = 'shop'";
            awaitThat("every client waits")
                    .until(() -> primary.queryOne(waitingWriters).orElseThrow().equals("1"));
            long rows = writers.acknowledgedRows();

            ForcedReadOnly.set(
                    first,
                    second,
                    /* superReadOnly= */ true,
                    Duration.ofSeconds(30),
                    new ThreadTasks(task -> new Thread(task).start(), InstantSource.system()));

            assertThat(primary.reportsReadOnly()).isTrue();
            first.clients().disconnect();
            awaitThat("every client has its reply").until(writers::haveAllFailed);
            assertThat(writers.acknowledgedRows()).isEqualTo(rows);
        }
    }
}
