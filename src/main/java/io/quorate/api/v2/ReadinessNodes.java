package io.quorate.api.v2;

import io.quorate.model.nodes.MemberHealth;
import io.quorate.model.nodes.ServiceHealth;
import java.util.List;

@Says("How many failures of its own nodes Quorate survives.")
public record ReadinessNodes(
        @Says("The number of nodes, without Raft learners.") int total,

        @Says("The nodes that could run a failover as the leader.")
        int able,

        @Says("Whether enough nodes work for a failover now.")
        boolean canFailOver,

        @Says("How many more nodes may fail before no failover is possible.")
        int survivableFailures,

        @Says("The nodes that are counted in total but not in able.")
        List<UnableNode> unable) {

    @Says("A node that could not run a failover.")
    public record UnableNode(
            String id,

            @Says("Whether the leader has heard from the node recently.")
            boolean isActive,

            List<NodeProblem> problems) {}

    public static ReadinessNodes of(ServiceHealth health) {
        return new ReadinessNodes(
                health.voters(),
                health.able(),
                health.canFailOver(),
                health.survivableFailures(),
                health.members().stream()
                        .filter(MemberHealth::isVoter)
                        .filter(member -> !member.canFailOver())
                        .map(member ->
                                new UnableNode(member.id(), member.isActive(), NodeProblem.of(member.knownProblems())))
                        .toList());
    }
}
