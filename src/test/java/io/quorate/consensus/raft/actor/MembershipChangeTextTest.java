package io.quorate.consensus.raft.actor;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.consensus.raft.core.membership.Incarnation;
import io.quorate.consensus.raft.core.membership.Member;
import io.quorate.consensus.raft.core.membership.MembershipChange;
import io.quorate.consensus.raft.core.membership.NodeId;
import io.quorate.consensus.raft.core.membership.Suffrage;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class MembershipChangeTextTest {

    private static final NodeId NODE = new NodeId("n4");

    @Test
    void describesAdditionsRemovalsAndPriorityChanges() {
        Member learner = new Member(
                NODE,
                Optional.of(new Incarnation(new UUID(1, 2))),
                Suffrage.LEARNER,
                0,
                new TreeMap<>(Map.of(RaftNodeSettings.ADDRESS, "10.0.0.4:10008")));
        assertThat(MembershipChangeText.of(new MembershipChange.AddLearner(learner)))
                .isEqualTo("node n4 at 10.0.0.4:10008 is added as a learner, and becomes a voter once"
                        + " it has caught up");
        assertThat(MembershipChangeText.of(new MembershipChange.Remove(NODE))).isEqualTo("node n4 is removed");
        assertThat(MembershipChangeText.of(new MembershipChange.SetPriority(NODE, 7)))
                .isEqualTo("node n4 is given priority 7");
    }
}
