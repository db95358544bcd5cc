package io.quorate.sim.cases;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.quorate.consensus.statemachine.RecoveryChange;
import io.quorate.model.RecoveryRecord;
import io.quorate.service.api.WriteOutage;
import io.quorate.sim.SimProxy;
import io.quorate.sim.Simulation;
import io.quorate.sim.server.Write;
import java.time.Duration;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Compares the reported outage with the longest pause between two commits of a client behind a proxy. */
class FailoverOutageTest {

    private static SimProxy start(Simulation sim) {
        sim.addCluster("db1", "db2", "db3");
        sim.server("db1").enableSemiSyncSource(Duration.ofDays(1));
        sim.server("db2").enableSemiSyncReplica();
        sim.server("db3").enableSemiSyncReplica();
        SimProxy proxy = sim.proxies().add("proxy", "*");
        sim.start();
        sim.await("the route", () -> !proxy.state().writers().isEmpty());
        sim.addLoad(Duration.ofMillis(10))
                .useProxy(() -> proxy.state().writers().stream()
                        .filter(_ -> !proxy.state().isHeld())
                        .map(sim.network()::server)
                        .findFirst());
        sim.sleep(Duration.ofSeconds(2));
        return proxy;
    }

    private static void assertOutageIsThePause(Simulation sim, Duration atLeast) {
        sim.sleep(Duration.ofSeconds(5));
        long[] commits = sim.network().writes().stream()
                .filter(Write::isAcknowledged)
                .mapToLong(Write::acknowledgedAtNanos)
                .sorted()
                .toArray();
        Duration pause = Duration.ofNanos(IntStream.range(1, commits.length)
                .mapToLong(i -> commits[i] - commits[i - 1])
                .max()
                .orElseThrow());
        RecoveryRecord recovery = sim.recoveries().getLast();

        assertThat(pause).isGreaterThan(atLeast);
        assertThat(WriteOutage.of(recovery, sim.state().recoveries().stepsOf(recovery.uid()))
                        .orElseThrow()
                        .toMillis())
                .isCloseTo(pause.toMillis(), within(Math.max(100, pause.toMillis() / 20)));
    }

    @Test
    void aFailoverCountsFromTheCrash() {
        Simulation.run(sim -> {
            start(sim);

            sim.faults().kill("db1");
            sim.awaitRecovery();

            assertOutageIsThePause(sim, Duration.ofMillis(100));
        });
    }

    @Test
    void aTakeoverCountsFromTheProxysHold() {
        Simulation.run(sim -> {
            start(sim).setWriterConnections(3);

            sim.await(sim.takeOver("db1", Optional.of("db2")));

            assertOutageIsThePause(sim, Duration.ofMillis(500));
        });
    }

    @Test
    void nodesThatRestartDuringTheOutageCountAllOfIt() {
        Simulation.run(sim -> {
            start(sim);
            sim.commit(new RecoveryChange.SetRecoveriesDisabled(true));
            sim.faults().kill("db1");
            sim.sleep(Duration.ofSeconds(30));
            sim.nodeNames().forEach(node -> sim.faults().crash(node, Duration.ofSeconds(1)));
            sim.sleep(Duration.ofSeconds(30));

            sim.commit(new RecoveryChange.SetRecoveriesDisabled(false));
            sim.awaitRecovery();

            assertOutageIsThePause(sim, Duration.ofMinutes(1));
        });
    }
}
