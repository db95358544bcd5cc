package io.quorate.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.config.hooks.HookPoint;
import io.quorate.sim.Faults.Outage;
import io.quorate.sim.server.Flavor;
import io.quorate.sim.server.Statement.Kind;
import io.quorate.sim.server.Write;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The semi-sync replica db3 returns during a slow fencing hook, and acknowledges a commit of the old primary. */
class ReturnedAcknowledgerTest {

    enum Absence {
        SINCE_DIAGNOSIS,
        SINCE_FREEZE
    }

    @ParameterizedTest
    @CsvSource({
        "MYSQL, SINCE_DIAGNOSIS, false",
        "MYSQL, SINCE_DIAGNOSIS, true",
        "MYSQL, SINCE_FREEZE, false",
        "MYSQL, SINCE_FREEZE, true",
        "MARIADB, SINCE_DIAGNOSIS, false",
        "MARIADB, SINCE_DIAGNOSIS, true",
        "MARIADB, SINCE_FREEZE, false",
        "MARIADB, SINCE_FREEZE, true"
    })
    void theSuccessorHasTheCommit(Flavor flavor, Absence absence, boolean hasReplica) {
        RoleChangeScript.run(flavor, script -> {
            Simulation sim = script.sim();
            sim.addCluster("db1", "db2", "db3", "db4");
            if (hasReplica) {
                sim.addReplica("db5", "db3");
            }
            sim.server("db1").enableSemiSyncSource(Duration.ofDays(1));
            List.of("db2", "db3", "db4").forEach(host -> sim.server(host).enableSemiSyncReplica());
            sim.server("db3").setConnectRetry(Duration.ofMillis(100));
            sim.hooks().set(HookPoint.FENCING, Duration.ofSeconds(8), _ -> true);
            script.start();
            if (absence == Absence.SINCE_DIAGNOSIS) {
                sim.faults().beginOutage("db3", Outage.ISOLATE);
            }
            sim.faults().beginOutage("db1", Outage.CUT_FROM_NODES);
            sim.sleep(RoleChangeScript.SEVERAL_PROBES);
            if (absence == Absence.SINCE_FREEZE) {
                script.loseServerAt("db3", Kind.STOP_REPLICATION);
            }

            var _ = sim.forceFailover("db1", Optional.of("db2"));
            sim.await("the hook", () -> sim.hooks().runs().stream().anyMatch(run -> run.point() == HookPoint.FENCING));
            sim.faults().endOutage("db3");
            Write write = script.commit("db1");

            assertThat(sim.awaitRecovery().successor()).contains(sim.key("db2"));
            assertThat(sim.server("db2").hasRowOf(write)).isTrue();
            script.awaitCluster("db2", "db3", hasReplica ? "db5" : "db4");
        });
    }
}
