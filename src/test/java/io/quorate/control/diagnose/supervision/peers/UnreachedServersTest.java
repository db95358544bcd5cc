package io.quorate.control.diagnose.supervision.peers;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.control.diagnose.supervision.peers.FakePeers.FakeNode;
import io.quorate.model.Member;
import io.quorate.model.Observation;
import io.quorate.model.ProbeFailure;
import io.quorate.model.Topologies;
import io.quorate.model.Topology;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The leader decides alone and probes every server. Only the leader fails to reach db2. */
class UnreachedServersTest {

    private final FakePeers fakePeers = new FakePeers(/* cooperates= */ false);
    private final FakeNode leader = fakePeers.nodes.getFirst();
    private final Topology topology = Topologies.parse("""
        db1 primary
        + db2 replica
        + db3 replica
        """);

    @BeforeEach
    void cutTheLeaderFromAReplica() {
        Observation replica =
                topology.member(Topologies.key("db2")).orElseThrow().observation();
        for (FakeNode node : fakePeers.nodes) {
            for (Member member : topology.members()) {
                node.peers.probeSharing().assignRole(member.observation(), /* isSource= */ false);
            }
            ProbeFailure timeout = new ProbeFailure(ProbeFailure.Kind.TIMEOUT, "error", false);
            node.probeResult.complete(node == leader ? replica.failed(timeout, node.time(), node.time()) : replica);
        }
        leader.peers.probeSharing().onPinged(replica.key(), /* isReachable= */ false);
    }

    @Test
    void aLastingOutageTransfersTheLeadership() {
        fakePeers.advanceSeconds(10);
        assertThat(leader.leadershipTransferCount).isZero();

        fakePeers.advanceSeconds(20);
        assertThat(leader.leadershipTransferCount).isEqualTo(1);
    }

    @Test
    void theTransferWaitsForRunningWork() {
        leader.hasRunningWork = true;
        fakePeers.advanceSeconds(60);
        assertThat(leader.leadershipTransferCount).isZero();

        leader.hasRunningWork = false;
        fakePeers.advanceSeconds(10);
        assertThat(leader.leadershipTransferCount).isEqualTo(1);
    }

    @Test
    void theLeaderStaysIfAnotherNodeMissesAnotherServer() {
        fakePeers.nodes.getLast().peers.probeSharing().onPinged(Topologies.key("db3"), /* isReachable= */ false);

        fakePeers.advanceSeconds(60);

        assertThat(leader.leadershipTransferCount).isZero();
    }
}
