package io.quorate.sim;

import static io.quorate.sim.RoleChangeScript.SEVERAL_PROBES;
import static io.quorate.sim.UnattendedRecoveryTest.acknowledgers;
import static io.quorate.sim.UnattendedRecoveryTest.findings;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.model.IncompleteData;
import io.quorate.model.findings.FindingCode;
import io.quorate.sim.server.Flavor;
import io.quorate.sim.server.Statement;
import io.quorate.sim.server.Write;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A lossless MariaDB primary returns without commits that its successor has. */
class CutBinaryLogTest {

    private static void run(Consumer<RoleChangeScript> steps) {
        UnattendedRecoveryTest.run(Flavor.MARIADB, List.of("", "", ""), steps);
    }

    /** Returns the last of two commits that only the new primary and its replica will have. */
    private static Write failOverAfterTwoCommits(RoleChangeScript script) {
        script.commit("db1");
        Write last = script.commit("db1");
        script.sim().faults().kill("db1");
        script.awaitCluster("db2", "db3");
        script.sim().addLoad(Duration.ofMillis(100));
        return last;
    }

    /** The leader dies before the rejoin's statement with this number, if there is one. */
    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12})
    void theRejoinFetchesTheServersOwnCommits(int fatalStatement) {
        run(script -> {
            Simulation sim = script.sim();
            Write last = failOverAfterTwoCommits(script);
            int[] count = {0};
            sim.faults()
                    .beforeStatement(
                            statement -> statement.server().name().equals("db1") && ++count[0] == fatalStatement,
                            script::crashLeader);

            sim.faults().restart("db1", /* isWritable= */ false, 2);
            sim.sleep(SEVERAL_PROBES.multipliedBy(2));

            assertThat(sim.server("db1").hasRowOf(last)).isTrue();
            assertThat(acknowledgers(sim, "db2")).containsExactly("db1", "db3");
            assertThat(sim.tags("db1")).doesNotContainKey(IncompleteData.TAG);
        });
    }

    /** After a full disk, MariaDB has GTIDs of commits that it never logged, until it restarts. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aRefusedRejoinIsRepeatedIfARestartDropsGtidsThatCannotHaveRows(boolean syncsEveryCommit) {
        run(script -> {
            Simulation sim = script.sim();
            sim.server("db1").setDurable(syncsEveryCommit);
            script.commit("db1");
            sim.faults().beginOutage("db1", Faults.Outage.ISOLATE);
            var _ = sim.network().addClient("waiting").write(sim.server("db1"));
            sim.sleep(SEVERAL_PROBES);
            sim.faults().endOutage("db1");
            sim.sleep(SEVERAL_PROBES);
            assertThat(sim.server("db1").source()).isEmpty();

            script.restart("db1", /* isWritable= */ false, 1);
            sim.sleep(SEVERAL_PROBES);

            assertThat(sim.server("db1").isReplicating()).isEqualTo(syncsEveryCommit);
            assertThat(findings(sim, "db2")).noneMatch(finding -> finding.is(FindingCode.SERVER_REPLACED));
        });
    }

    @Test
    void aServerThatHasRestartedTwiceIsNotAdvisedToRepeatARefusedRejoin() {
        run(script -> {
            Simulation sim = script.sim();
            failOverAfterTwoCommits(script);
            sim.nodeNames().forEach(node -> sim.network().cut(node, "db1"));

            sim.faults().restart("db1", /* isWritable= */ false, 2);
            script.restart("db1", /* isWritable= */ false, 0);
            sim.nodeNames().forEach(node -> sim.network().heal(node, "db1"));
            sim.sleep(SEVERAL_PROBES);

            assertThat(sim.server("db1").source()).isEmpty();
            assertThat(findings(sim, "db2").filter(finding -> finding.is(FindingCode.SERVER_LEFT_BEHIND)))
                    .singleElement()
                    .satisfies(finding -> assertThat(finding.action().command()).isEmpty());
        });
    }

    @Test
    void aWriteAfterAnInterruptedRejoinPreventsTheFetch() {
        run(script -> {
            Simulation sim = script.sim();
            Write last = failOverAfterTwoCommits(script);
            sim.faults().beforeStatement(RoleChangeScript.on("db1", Statement.Kind.CHANGE_SOURCE), script::crashLeader);
            sim.faults().restart("db1", /* isWritable= */ false, 2);
            sim.await("the leader's death", () -> sim.leader().isEmpty());

            sim.faults().writeErrantTransaction("db1");
            sim.sleep(SEVERAL_PROBES.multipliedBy(3));

            assertThat(sim.server("db1").hasRowOf(last)).isFalse();
            assertThat(sim.server("db1").isReplicating()).isFalse();
        });
    }

    /** If only one commit was lost, the write takes its GTID, and nothing seems to be missing any more. */
    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void aWriteDuringTheRejoinPreventsTheFetch(int lostCommits) {
        run(script -> {
            Simulation sim = script.sim();
            Write last = failOverAfterTwoCommits(script);
            sim.faults()
                    .beforeStatement(
                            RoleChangeScript.on("db1", Statement.Kind.CHANGE_SOURCE),
                            () -> sim.faults().writeErrantTransaction("db1"));

            sim.faults().restart("db1", /* isWritable= */ false, lostCommits);
            sim.sleep(SEVERAL_PROBES.multipliedBy(3));

            assertThat(sim.server("db1").hasRowOf(last)).isFalse();
            assertThat(sim.server("db1").isReplicating()).isFalse();
        });
    }
}
