package io.quorate.sim;

import static io.quorate.sim.RoleChangeScript.SEVERAL_PROBES;
import static io.quorate.sim.RoleChangeScript.on;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.config.hooks.HookPoint;
import io.quorate.config.keys.DurabilityKeys;
import io.quorate.model.RecoveryRecord;
import io.quorate.sim.Faults.Outage;
import io.quorate.sim.server.Flavor;
import io.quorate.sim.server.SimServer;
import io.quorate.sim.server.Statement.Kind;
import io.quorate.sim.server.StatementOutcome;
import io.quorate.sim.server.Write;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A failover does not know whether its candidate has become writable. */
class CandidateInDoubtTest {
    private static void failOverWithoutAnAnswer(RoleChangeScript script) {
        Simulation sim = script.sim();
        sim.addCluster("db1", "db2");
        script.start();
        sim.faults()
                .beforeStatement(
                        on("db2", Kind.MAKE_WRITABLE), () -> sim.faults().beginOutage("db2", Outage.ISOLATE));
        sim.faults().beginOutage("db1", Outage.ISOLATE);
        assertThat(sim.awaitRecovery().successor()).isEmpty();
        assertThat(sim.server("db2").isReadOnly()).isFalse();
    }

    @ParameterizedTest
    @EnumSource(Flavor.class)
    void aCandidateThatIsWritableUntilItsFenceArrivesDoesNotReplaceThePrimary(Flavor flavor) {
        RoleChangeScript.run(flavor, script -> {
            Simulation sim = script.sim();
            failOverWithoutAnAnswer(script);

            sim.faults().onStatement(on("db2", Kind.SET_READ_ONLY), StatementOutcome.LOSE_REQUEST);
            sim.faults().endOutage("db2");
            sim.faults().endOutage("db1");
            sim.sleep(SEVERAL_PROBES);

            assertThat(sim.server("db1").isWritable()).isTrue();
            script.awaitCluster("db1", "db2");
        });
    }

    @ParameterizedTest
    @EnumSource(Flavor.class)
    void aCandidateThatDiesAfterItsResetIsNotFailedOver(Flavor flavor) {
        RoleChangeScript.run(flavor, script -> {
            Simulation sim = script.sim();
            sim.addCluster("db1", "db2");
            sim.addReplica("db3", "db2");
            sim.configure(DurabilityKeys.DURABILITY, "lossless");
            script.start();
            sim.faults().beginOutage("db1", Outage.CUT_FROM_NODES);
            // The pause lets a probe see db2 without a source.
            sim.faults().beforeStatement(on("db2", Kind.RESET_REPLICATION), () -> {
                sim.faults().pauseLeader(Duration.ofMillis(1100));
                sim.faults()
                        .beforeStatement(
                                on("db2", Kind.SET_SEMI_SYNC),
                                () -> sim.faults().kill("db2"));
            });

            sim.await(sim.forceFailover("db1", Optional.of("db2")));
            sim.sleep(SEVERAL_PROBES);

            assertThat(sim.server("db3").isReadOnly()).isTrue();
            sim.faults().endOutage("db1");
            sim.faults().restart("db2", /* isWritable= */ false, 0);
            script.awaitCluster("db1", "db2", "db3");
        });
    }

    @Test
    void thePrimaryIsFencedIfTheCandidateCannotBe() {
        RoleChangeScript.run(Flavor.MYSQL, script -> {
            Simulation sim = script.sim();
            failOverWithoutAnAnswer(script);

            for (int i = 0; i < 1000; i++) {
                sim.faults().onStatement(on("db2", Kind.SET_READ_ONLY), StatementOutcome.FAIL);
            }
            sim.faults().endOutage("db2");
            sim.faults().endOutage("db1");
            sim.sleep(SEVERAL_PROBES);

            assertThat(sim.server("db2").isWritable()).isTrue();
            assertThat(sim.server("db1").isWritable()).isFalse();
        });
    }

    @ParameterizedTest
    @EnumSource(Flavor.class)
    void aReplicaThatCopiedFromTheCandidateDoesNotShowThatItWasPromoted(Flavor flavor) {
        RoleChangeScript.run(flavor, script -> {
            Simulation sim = script.sim();
            sim.addCluster("db1", "db2", "db3");
            script.start();
            // db2 is preferred and copies from db3, fails to start, and is replaced by db3 as the candidate.
            sim.hooks().set(HookPoint.FENCING, Duration.ofSeconds(3), values -> true);
            sim.faults()
                    .beforeStatement(
                            on("db2", Kind.START_REPLICATION)
                                    .and(statement -> sim.server("db2").source().equals(Optional.of(sim.key("db3")))),
                            () -> {
                                sim.faults().kill("db2");
                                sim.faults()
                                        .runAfter(
                                                Duration.ofMillis(100),
                                                () -> sim.faults().endOutage("db2"));
                            });
            script.killPrimaryAheadOf("db2");
            sim.await(
                    "db3 to be the candidate",
                    () -> sim.recoveries().stream()
                            .anyMatch(failover -> failover.intent()
                                    .flatMap(RecoveryRecord.RecoveryIntent::successor)
                                    .equals(Optional.of(sim.key("db3")))));
            sim.faults().kill("db3");
            script.crashLeader();
            sim.sleep(SEVERAL_PROBES);

            assertThat(sim.recoveries())
                    .hasSizeGreaterThan(1)
                    .noneMatch(failover -> failover.successor().equals(Optional.of(sim.key("db3"))));
        });
    }

    @ParameterizedTest
    @EnumSource(Flavor.class)
    void aFailoverWhoseCandidateHasTakenWritesIsCompletedAlthoughThePrimaryHasRestarted(Flavor flavor) {
        RoleChangeScript.run(flavor, script -> {
            Simulation sim = script.sim();
            sim.addCluster("db1", "db2");
            script.start();
            sim.faults().beforeStatement(on("db2", Kind.MAKE_WRITABLE), () -> {
                sim.faults().beginOutage("db2", Outage.CUT_FROM_NODES);
                sim.faults()
                        .runAfter(Duration.ofMillis(100), () -> sim.faults().restart("db1", /* isWritable= */ true, 0));
            });
            sim.faults().kill("db1");
            sim.await("the promotion", sim.server("db2")::isWritable);
            Write write = script.commit("db2");
            assertThat(sim.awaitRecovery().successor()).isEmpty();
            script.restart("db1", /* isWritable= */ false, 0);
            sim.sleep(SEVERAL_PROBES);

            sim.faults().endOutage("db2");

            sim.sleep(SEVERAL_PROBES);
            assertThat(sim.servers()).filteredOn(SimServer::isWritable).containsExactly(sim.server("db2"));
            assertThat(sim.server("db2").hasRowOf(write)).isTrue();
        });
    }
}
