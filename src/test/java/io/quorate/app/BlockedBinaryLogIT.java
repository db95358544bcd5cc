package io.quorate.app;

import io.quorate.demo.sandbox.LosslessSemiSync;
import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.ServerDistribution;
import java.sql.Connection;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** A binary log rotation that waits for a semi-sync acknowledgement blocks the query for the binlog coordinates. */
class BlockedBinaryLogIT {

    @Test
    void thePrimaryIsDiagnosedAsLockedAndKeepsItsRole() throws Exception {
        ServerDistribution version = ServerDistribution.MYSQL_8_4;
        ExecutorService executor = Executors.newSingleThreadExecutor();
        try (FailoverFixture fixture = FailoverFixture.start(
                version,
                builder -> builder.replicas(1).with(LosslessSemiSync.options(version)),
                Map.of("ReasonableLockedSemiSyncMasterSeconds", 1, "InstancePollSeconds", 1))) {
            SandboxServer primary = fixture.primary();
            fixture.server("replica1")
                    .execute("SET GLOBAL rpl_semi_sync_replica_enabled = 0", "STOP REPLICA", "START REPLICA");
            LosslessSemiSync.setSourceEnabled(primary, true);
            FailoverFixture.awaitThat("a commit waits for a semi-sync acknowledgement")
                    .until(() -> fixture.member(primary)
                                    .instance()
                                    .orElseThrow()
                                    .semiSync()
                                    .waitingCommits()
                            > 0);
            Future<Boolean> rotation = executor.submit(() -> {
                try (Connection connection = primary.connect();
                        var statement = connection.createStatement()) {
                    connection.setNetworkTimeout(Runnable::run, 0);
                    return statement.execute("FLUSH BINARY LOGS");
                }
            });

            FailoverFixture.awaitThat("probes succeed but return no binlog coordinates")
                    .until(() -> fixture.member(primary)
                            .instance()
                            .orElseThrow()
                            .binaryLog()
                            .coordinates()
                            .isEmpty());
            fixture.awaitProbeRounds(3);
            fixture.awaitDiagnosis(primary, "LockedSemiSyncMaster", "");
            fixture.assertNothingWasDone();

            LosslessSemiSync.setSourceEnabled(primary, false);
            rotation.get(1, TimeUnit.MINUTES);
        } finally {
            executor.shutdownNow();
        }
    }
}
