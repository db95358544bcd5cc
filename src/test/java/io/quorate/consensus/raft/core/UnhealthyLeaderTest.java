package io.quorate.consensus.raft.core;

import static io.quorate.consensus.raft.core.ManualCluster.id;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.consensus.raft.core.membership.MembershipChange;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

/**
 * A leader that fails its health checks transfers leadership to a healthy member, even if its own disk hangs. An
 * avoided member is one that the leader was told not to choose as a transfer target.
 */
class UnhealthyLeaderTest {

    private final ManualCluster cluster = ManualCluster.bootstrapped("a", "b", "c");

    private long stallLeaderDiskAndPropose() {
        cluster.elect("a");
        cluster.run(Duration.ofSeconds(2));
        cluster.node("a").isDiskStalled = true;
        return cluster.propose("a", "never synced at the leader");
    }

    @Test
    void aLeaderWhoseDiskHangsTransfersLeadership() {
        long index = stallLeaderDiskAndPropose();

        cluster.step("a", new Input.Transfer(2, Optional.of(id("c"))));
        cluster.run(Duration.ofMillis(300));

        assertThat(cluster.leaseHolders()).containsExactly(id("c"));
        assertThat(cluster.state("c").commitIndex()).isGreaterThan(index);
        assertThat(cluster.node("a").collectOutputs(Output::leadershipTransferAnswers))
                .contains(new Output.TransferAnswer.Done(2, id("c")));
    }

    @Test
    void aLeaderWhoseDiskHangsStepsDownIfTheSuccessorDeclines() {
        stallLeaderDiskAndPropose();
        cluster.step("b", new Input.Abstain(Duration.ofMinutes(1).toNanos()));
        cluster.step("a", new Input.AvoidAsTransferTargets(Set.of(id("c"))));

        cluster.step("a", new Input.Abstain(Duration.ofMinutes(1).toNanos()));
        cluster.run(Duration.ofMillis(1_100));

        assertThat(cluster.state("a").role()).isEqualTo(Role.FOLLOWER);
        assertThat(cluster.elect().id).isEqualTo(id("c"));
    }

    @Test
    void anAvoidedMemberTakesOverOnlyIfNoOtherCan() {
        cluster.elect("a");
        cluster.run(Duration.ofSeconds(2));
        cluster.step("a", new Input.AvoidAsTransferTargets(Set.of(id("b"))));
        cluster.step("c", new Input.AvoidAsTransferTargets(Set.of(id("a"), id("b"))));

        cluster.step("a", new Input.Transfer(2, Optional.empty()));
        cluster.run(Duration.ofMillis(300));
        assertThat(cluster.leaseHolders()).containsExactly(id("c"));

        cluster.step("c", new Input.Transfer(3, Optional.empty()));
        cluster.run(Duration.ofMillis(300));
        assertThat(cluster.leaseHolders()).hasSize(1).doesNotContain(id("c"));
    }

    @Test
    void aPreferredMemberDoesNotTakeOverWhileItIsAvoided() {
        cluster.elect("a");
        cluster.step("a", new Input.AvoidAsTransferTargets(Set.of(id("b"))));
        cluster.step("a", new Input.ChangeMembership(1, new MembershipChange.SetPriority(id("b"), 100)));
        cluster.run(Duration.ofSeconds(30));
        assertThat(cluster.leaseHolders()).containsExactly(id("a"));

        cluster.step("a", new Input.AvoidAsTransferTargets(Set.of()));
        cluster.run(Duration.ofSeconds(15));
        assertThat(cluster.leaseHolders()).containsExactly(id("b"));
    }
}
