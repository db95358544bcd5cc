package io.quorate.consensus.raft.core;

import static io.quorate.consensus.raft.core.ManualCluster.id;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.consensus.raft.core.log.Bytes;
import io.quorate.consensus.raft.core.message.AppendRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests bounded windows and queues, batching, and the handling of unresponsive peers. */
class FlowControlTest {

    private static Input.Propose batch(int commandCount) {
        List<Input.Proposal> proposals = new ArrayList<>();
        for (int i = 0; i < commandCount; i++) {
            proposals.add(new Input.Proposal(i, Optional.empty(), Bytes.EMPTY));
        }
        return new Input.Propose(proposals, 0);
    }

    @Test
    void aBatchOfProposalsIsSentAsOneMessagePerPeer() {
        ManualCluster cluster = ManualCluster.bootstrapped("a", "b", "c");
        cluster.elect();
        Output output = cluster.step("a", batch(64));
        assertThat(output.sendNow()).hasSize(2);
        assertThat(output.writes()).hasSize(1);
        assertThat(output.proposalResults()).hasSize(64);
    }

    @Test
    void inFlightMessagesPerPeerAreBounded() {
        ManualCluster cluster = ManualCluster.bootstrapped(ManualCluster.settings(1000, 1000), "a", "b", "c");
        cluster.elect();
        cluster.isolate("b");
        int requestsSentBefore = cluster.sentTo("b", AppendRequest.class).size();
        for (int i = 0; i < 100; i++) {
            cluster.propose("a", "x");
        }
        cluster.deliverAll();
        assertThat(cluster.sentTo("b", AppendRequest.class))
                .hasSizeBetween(requestsSentBefore + 2, requestsSentBefore + 4);
        assertThat(cluster.peer("a", "b").messagesInFlight()).isBetween(2, 4);
        assertThat(cluster.state("a").commitIndex()).isEqualTo(101);
        cluster.heal();
        cluster.run(Duration.ofSeconds(1));
        assertThat(cluster.state("b").commitIndex()).isEqualTo(101);
    }

    @Test
    void anUnresponsivePeerGetsOneEmptyProbePerHeartbeat() {
        ManualCluster cluster = ManualCluster.bootstrapped("a", "b", "c");
        cluster.elect();
        cluster.isolate("b");
        cluster.propose("a", "x");
        cluster.run(Duration.ofSeconds(3));
        int requestsSentBefore = cluster.sentTo("b", AppendRequest.class).size();
        cluster.run(Duration.ofSeconds(1));
        List<AppendRequest> probes = cluster.sentTo("b", AppendRequest.class);
        assertThat(probes.subList(requestsSentBefore, probes.size()))
                .hasSize(10)
                .allSatisfy(p -> assertThat(p.entries()).isEmpty());
    }

    @Test
    void lostEntriesAreResentWithoutANewProposal() {
        ManualCluster cluster = ManualCluster.bootstrapped("a", "b", "c");
        cluster.elect();
        cluster.isolate("b");
        cluster.propose("a", "lost on its way to b");
        cluster.deliverAll();
        cluster.heal();
        cluster.run(Duration.ofMillis(500));
        assertThat(cluster.state("b").commitIndex()).isEqualTo(2);
    }

    @Test
    void theCommitIndexIsSentAtOnceForAForwardedProposalAndOtherwiseOnTheNextTick() {
        ManualCluster cluster = ManualCluster.bootstrapped("a", "b", "c");
        cluster.elect();
        cluster.run(Duration.ofMillis(500));
        cluster.step(
                "a",
                new Input.Propose(
                        List.of(new Input.Proposal(1, Optional.empty(), Bytes.EMPTY, /* isForwarded= */ true)), 0));
        cluster.deliverAll();
        assertThat(cluster.state("b").commitIndex()).isEqualTo(2);
        cluster.step("a", new Input.Propose(List.of(new Input.Proposal(2, Optional.empty(), Bytes.EMPTY)), 0));
        cluster.deliverAll();
        assertThat(cluster.state("a").commitIndex()).isEqualTo(3);
        assertThat(cluster.state("b").commitIndex()).isEqualTo(2);
        cluster.step("a", new Input.Tick());
        cluster.deliverAll();
        assertThat(cluster.state("b").commitIndex()).isEqualTo(3);
    }

    @Test
    void proposalsBeyondThePendingCountLimitAreRefusedWithTheReason() {
        ManualCluster cluster = ManualCluster.bootstrapped("a", "b", "c");
        cluster.elect();
        cluster.isolate("a");
        Output output = cluster.step("a", batch(5000));
        assertThat(output.proposalResults().get(4095)).isInstanceOf(Output.ProposalResult.Appended.class);
        assertThat(output.proposalResults().get(4096))
                .isEqualTo(
                        new Output.ProposalResult.Refused(4096, "4096 commands are already waiting", Optional.empty()));
    }

    @Test
    void proposalsBeyondThePendingByteLimitAreRefused() {
        ManualCluster cluster = ManualCluster.bootstrapped("a", "b", "c");
        cluster.elect();
        cluster.isolate("a");
        Bytes largeCommand = Bytes.wrap(new byte[9 * 1024 * 1024]);
        for (int i = 0; i < 2; i++) {
            cluster.step("a", new Input.Propose(List.of(new Input.Proposal(i, Optional.empty(), largeCommand)), 0));
        }
        Output thirdOutput =
                cluster.step("a", new Input.Propose(List.of(new Input.Proposal(3, Optional.empty(), largeCommand)), 0));
        assertThat(thirdOutput.proposalResults().get(0)).isInstanceOf(Output.ProposalResult.Refused.class);
    }

    @Test
    void aFollowerRefusesProposalsAndNamesTheLeader() {
        ManualCluster cluster = ManualCluster.bootstrapped("a", "b", "c");
        cluster.elect();
        Output output = cluster.step("b", batch(1));
        assertThat(output.proposalResults())
                .containsExactly(
                        new Output.ProposalResult.Refused(0, "this node is not the leader", Optional.of(id("a"))));
    }

    /** Proposes in batches of 64. */
    @Test
    void commitsAHundredThousandProposals() {
        ManualCluster cluster = ManualCluster.bootstrapped("a", "b", "c");
        ManualNode leader = cluster.elect();
        for (int i = 0; i < 100_000 / 64; i++) {
            cluster.step("a", batch(64));
            cluster.deliverAll();
            cluster.sentPackets.clear();
            cluster.nodes.values().forEach(node -> node.outputs.clear());
        }
        assertThat(leader.state.commitIndex()).isEqualTo(1 + 100_000 / 64 * 64);
    }

    @Test
    void sameInputsGiveTheSameOutputs() {
        List<List<Output>> runs = new ArrayList<>();
        for (int i = 0; i < 2; i++) {
            ManualCluster cluster = ManualCluster.bootstrapped("a", "b", "c");
            cluster.elect();
            cluster.node("a").crash();
            cluster.elect();
            cluster.run(Duration.ofSeconds(3));
            runs.add(cluster.nodes.values().stream()
                    .flatMap(n -> n.outputs.stream())
                    .toList());
        }
        assertThat(runs.get(0)).isEqualTo(runs.get(1));
    }
}
