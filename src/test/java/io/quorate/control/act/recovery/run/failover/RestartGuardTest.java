package io.quorate.control.act.recovery.run.failover;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.control.act.operations.executor.LeaderLease;
import io.quorate.control.act.operations.executor.StepGuard;
import io.quorate.control.act.operations.run.FakeServer;
import io.quorate.control.act.recovery.run.Incident;
import io.quorate.control.act.recovery.run.RecoveryContext;
import io.quorate.model.InstanceKey;
import io.quorate.model.ProbeFailure;
import io.quorate.model.Topologies;
import io.quorate.model.gtid.GtidSet;
import java.time.Duration;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RestartGuardTest {

    private static final ExecutorService EXECUTOR = Executors.newCachedThreadPool();
    private static final InstanceKey CANDIDATE = Topologies.key("db2");

    enum OpenConnection {
        WORKS,
        BROKEN,
        HANGS
    }

    @AfterAll
    static void stop() {
        EXECUTOR.shutdownNow();
    }

    @ParameterizedTest
    @CsvSource({"WORKS, false", "BROKEN, true", "HANGS, true"})
    void noticesLostTransactionsAndLogsInOnlyIfItMust(OpenConnection connection, boolean needsProbe) {
        Incident incident = new Incident(EXECUTOR, "db1 primary refused\n+ db2 io-error gtid=1-900");
        FakeServer server = incident.servers.server("db2");
        AtomicBoolean isProbed = new AtomicBoolean();
        server.beforeCall("probe", () -> isProbed.set(true));
        if (connection == OpenConnection.BROKEN) {
            server.failOn("readStatus", ProbeFailure.Kind.REFUSED);
        } else if (connection == OpenConnection.HANGS) {
            server.hangOn("readStatus");
        }
        GtidSet checkedGtids = Topologies.parse("db1 primary\n+ db2 gtid=1-1000")
                .member(CANDIDATE)
                .flatMap(member -> member.instance())
                .flatMap(instance -> instance.gtid().executed())
                .orElseThrow();

        try (RecoveryContext context = new RecoveryContext(
                incident.automaticRequest(),
                incident.services(),
                LeaderLease.acquire(incident.log),
                StepGuard.ALLOW_ALL)) {
            RestartGuard guard = new RestartGuard(context, CANDIDATE, checkedGtids);
            await().until(() -> guard.rejectionReason().isPresent());
        }

        assertThat(isProbed.get()).isEqualTo(needsProbe);
    }

    @Test
    void aCandidateThatCannotBeReadIsNotMadeWritable() {
        Incident incident = new Incident(
                EXECUTOR,
                "db1 primary refused gtid=1-900\n+ db2 io-error gtid=1-900 rule=prefer\n+ db3 io-error gtid=1-900");
        FakeServer server = incident.servers.server("db2");
        server.beforeCall("reset", () -> {
            server.failOn("readStatus", ProbeFailure.Kind.TIMEOUT);
            server.failOn("probe", ProbeFailure.Kind.TIMEOUT);
            await().until(incident.services().tasks().deadline(Duration.ofMillis(150))::isExpired);
        });

        assertThat(Incident.result(incident.recover()).successor()).contains(Topologies.key("db3"));
        assertThat(server.calls()).doesNotContain("setReadOnly false");
    }
}
