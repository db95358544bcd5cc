package io.quorate.consensus.raft.core;

import static io.quorate.consensus.raft.core.ManualCluster.id;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class DeadLeaderHintTest {

    private final ManualCluster cluster = ManualCluster.bootstrapped("a", "b", "c");

    @BeforeEach
    void elect() {
        cluster.elect("a");
        cluster.run(Duration.ofSeconds(2));
    }

    private void hint() {
        cluster.step("b", new Input.Unreachable(id("a")));
        cluster.step("c", new Input.Unreachable(id("a")));
    }

    @Test
    void theFirstVoterLeadsAfterOneTimeoutAndNeverBesideALeaderThatStillRuns() {
        cluster.isolate("a");
        hint();

        for (int millis = 0; millis < 1_030; millis += 10) {
            cluster.run(Duration.ofMillis(10));
            assertThat(cluster.leaseHolders()).hasSizeLessThan(2);
        }

        assertThat(cluster.leaseHolders()).containsExactly(id("b"));
    }

    @Test
    void theNextVoterLeadsIfTheFirstLacksAnEntry() {
        cluster.isolate("b");
        cluster.propose("a", "only on a and c");
        cluster.deliverAll();
        cluster.isolate("a");
        hint();

        cluster.run(Duration.ofMillis(1_130));

        assertThat(cluster.leaseHolders()).containsExactly(id("c"));
    }

    @Test
    void aWrongHintCausesNoElection() {
        long term = cluster.state("a").term();
        hint();

        cluster.run(Duration.ofSeconds(3));

        assertThat(cluster.leaseHolders()).containsExactly(id("a"));
        assertThat(cluster.state("b").term()).isEqualTo(term);
    }
}
