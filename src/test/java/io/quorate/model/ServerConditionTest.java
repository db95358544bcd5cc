package io.quorate.model;

import static io.quorate.control.observe.readmodel.SampleServers.NOW;
import static io.quorate.control.observe.readmodel.SampleServers.brokenReplica;
import static io.quorate.control.observe.readmodel.SampleServers.failedProbe;
import static io.quorate.control.observe.readmodel.SampleServers.key;
import static io.quorate.control.observe.readmodel.SampleServers.primary;
import static io.quorate.control.observe.readmodel.SampleServers.replica;
import static io.quorate.control.observe.readmodel.SampleServers.successfulProbe;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.control.observe.readmodel.SampleServers;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class ServerConditionTest {

    private static ServerCondition conditionOf(Observation observation, Duration elapsed) {
        Topology topology = SampleServers.topology("db1:3306", observation);
        return ServerCondition.of(
                topology.member(observation.key()).orElseThrow(), Thresholds.DEFAULTS, NOW.plus(elapsed));
    }

    private static ServerCondition conditionOf(Observation observation) {
        return conditionOf(observation, Duration.ZERO);
    }

    @Test
    void reportsNoProblemsForAHealthyReplica() {
        ServerCondition condition = conditionOf(successfulProbe(replica("db2", "db1")));
        assertThat(condition.problems()).isEmpty();
        assertThat(condition.status()).isEqualTo("ok");
        assertThat(condition.lag()).isEqualTo("0s");
        assertThat(condition.isUpToDate()).isTrue();
    }

    @Test
    void reportsOnlyTheFirstOfMutuallyExclusiveProblems() {
        assertThat(conditionOf(failedProbe(brokenReplica("db2", "db1"))).problems())
                .containsExactly(Problem.LAST_CHECK_INVALID);
        assertThat(conditionOf(successfulProbe(brokenReplica("db2", "db1"))).problems())
                .containsExactly(Problem.NOT_REPLICATING);
        assertThat(conditionOf(successfulProbe(brokenReplica("db2", "db1")), Duration.ofMinutes(1))
                        .problems())
                .containsExactly(Problem.NOT_RECENTLY_CHECKED);
    }

    @Test
    void countsTheAgeOfACheckInWholeSeconds() {
        Observation observation = successfulProbe(primary("db1", ""));
        assertThat(conditionOf(observation, Duration.ofMillis(4_700)).isUpToDate())
                .isTrue();
        assertThat(conditionOf(observation, Duration.ofMillis(4_900)).isUpToDate())
                .isFalse();
        assertThat(conditionOf(observation, Duration.ofSeconds(24)).isRecentlyChecked())
                .isTrue();
        assertThat(conditionOf(observation, Duration.ofSeconds(25)).isRecentlyChecked())
                .isFalse();
    }

    @Test
    void lagIsUnknownWhenUnreachableAndNullWhenNotReplicating() {
        assertThat(conditionOf(failedProbe(replica("db2", "db1"))).lag()).isEqualTo("unknown");
        assertThat(conditionOf(successfulProbe(brokenReplica("db2", "db1"))).lag())
                .isEqualTo("null");
        assertThat(conditionOf(successfulProbe(brokenReplica("db2", "db1"))).status())
                .isEqualTo("nonreplicating");
    }

    @Test
    void aServerThatWasNeverProbedHasTheStatusInvalid() {
        ServerCondition condition = conditionOf(Observation.unprobed(key("db1")));
        assertThat(condition.status()).isEqualTo("invalid");
        assertThat(condition.problems()).containsExactly(Problem.LAST_CHECK_INVALID);
        assertThat(condition.isRecentlyChecked()).isFalse();
    }
}
