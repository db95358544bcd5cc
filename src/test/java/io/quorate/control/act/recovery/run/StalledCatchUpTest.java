package io.quorate.control.act.recovery.run;

import static io.quorate.model.Topologies.key;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.control.act.operations.run.FakeServer;
import io.quorate.model.BinlogCoordinates;
import io.quorate.model.RecoveryRecord;
import java.time.Duration;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class StalledCatchUpTest {

    private final ExecutorService executor = Executors.newCachedThreadPool();

    @AfterEach
    void stop() {
        executor.shutdownNow();
    }

    @Test
    void waitsForALargeTransactionIfOnlyTheCandidateReceivedIt() {
        Incident incident = new Incident(executor, """
                db1 primary refused gtid=1-905
                + db2 io-error gtid=1-904 retrieved=1-905
                + db3 io-error gtid=1-904
                """);
        FakeServer candidate = incident.servers.server("db2");
        candidate.pauseApplier();
        candidate.waitInRealTime();

        incident.start(incident.automaticRequest());
        Awaitility.await()
                .atMost(Duration.ofSeconds(60))
                .until(() -> incident.timeline().stream().anyMatch(step -> step.contains("no progress")));
        assertThat(incident.servers.countWritableReachableServers()).isZero();
        candidate.setExecutedCoordinates(BinlogCoordinates.binary("bin.000001", 2000));
        candidate.unblockSqlThread();
        RecoveryRecord.Result result = Incident.result(incident.await());

        assertThat(result.successor()).contains(key("db2"));
        assertThat(result.errors()).isEmpty();
        assertThat(candidate.executed())
                .isEqualTo(incident.servers.server("db1").executed());
    }
}
