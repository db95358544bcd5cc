package io.quorate.control.act.recovery.plan.converge;

import static io.quorate.model.Topologies.key;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.control.act.operations.plan.Step;
import io.quorate.model.Instance;
import io.quorate.model.Member;
import io.quorate.model.RecoveryKind;
import io.quorate.model.Topologies;
import io.quorate.model.Topology;
import io.quorate.model.intent.ServerIntent;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** db3 was a running replica of db1 when a failover began. */
class ConvergenceTest {

    private static final ServerIntent ROLLBACK =
            ServerIntent.derived("uid", RecoveryKind.PRIMARY, Optional.of(key("db1")), ServerIntent.Threads.BOTH);

    private static NextAction next(String topology, ServerIntent entry) {
        return new ConvergenceFixture(Topologies.parse(topology.replace(";", "\n"))).next("db3", entry);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            Done  | db1 primary;+ db3
            Run   | db1 primary refused;+ db3 stopped
            Adopt | db1 primary;+ db2;  + db3 stopped
            Adopt | db3 primary read-only
            """)
    void aRollbackKeepsAnOperatorsChanges(String action, String topology) {
        assertThat(next(topology, ROLLBACK).getClass().getSimpleName()).isEqualTo(action);
    }

    @ParameterizedTest
    @CsvSource({"Wait, refused gtid=0-1-9", "Wait, gtid=0-1-7", "Run, gtid=0-1-9"})
    void mariaDbDiscardsARelayLogOnlyIfItsSourceCanSendItAgain(String action, String source) {
        String topology = "db1 primary mariadb binlog=bin.000003:500 " + source
                + ";+ db3 stopped mariadb gtid=0-1-5 retrieved=0-1-9 exec=bin.000003:200";

        assertThat(next(topology, ROLLBACK).getClass().getSimpleName()).isEqualTo(action);
    }

    @Test
    void aCandidateThatAnOperatorHasMadeWritableKeepsItsRole() {
        assertThat(next("db3 primary", ROLLBACK.withRole(ServerIntent.Role.CANDIDATE)))
                .isInstanceOf(NextAction.Adopt.class);
    }

    @Test
    void aReplicaStopsAcknowledgingTheFencedPrimaryEvenIfTheNewOneDoesNotAnswer() {
        Topology topology = Topologies.parse("db1 primary refused\n+ db2 refused\n+ db3 semi-sync-replica");

        NextAction action = new ConvergenceFixture(topology, Set.of(key("db1")))
                .next("db3", ROLLBACK.withWantedSource(Optional.of(key("db2"))));

        assertThat(action)
                .isInstanceOfSatisfying(
                        NextAction.Run.class,
                        run -> assertThat(run.plan().steps())
                                .containsExactly(new Step.StopReplication(key("db3"), "", Step.Threads.IO)));
    }

    @Test
    void aDeniedReplicaIsCheckedAgainBecauseTheCheckTriesTheConfiguredAccount() {
        assertThat(next("db1 primary;+ db3 io-error=1045", ROLLBACK))
                .isInstanceOfSatisfying(
                        NextAction.Run.class,
                        run -> assertThat(run.plan().steps())
                                .singleElement()
                                .isInstanceOf(Step.AwaitReplicating.class));
    }

    @Test
    void anotherServerAtTheAddressIsLeftAlone() {
        String topology = "db1 primary\n+ db2\n+ db3 stopped";
        Instance other = Topologies.parse(topology)
                .member(key("db2"))
                .flatMap(Member::instance)
                .orElseThrow();

        assertThat(next(topology, ServerIntent.of("uid", RecoveryKind.PRIMARY, other, ServerIntent.Threads.BOTH)))
                .isInstanceOf(NextAction.Adopt.class);
    }
}
