package io.quorate.api.v2;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.quorate.model.nodes.MemberHealth;
import io.quorate.model.nodes.ServiceHealth;
import java.util.List;

@ApiDoc("How many failures of its own nodes Quorate survives.")
public record ReadinessNodes(
        @ApiDoc("The number of nodes, without Raft learners.")
        int total,

        @JsonProperty("able") @ApiDoc("The number of nodes that could run a failover as the leader.")
        int failoverCapableCount,

        @ApiDoc("Whether enough nodes work for a failover now.")
        boolean canFailOver,

        @ApiDoc("How many more nodes may fail before no failover is possible.")
        int survivableFailures,

        @JsonProperty("unable") @ApiDoc("The voting nodes that could not run a failover.")
        List<UnableNode> incapableNodes) {

    @ApiDoc("A node that could not run a failover.")
    public record UnableNode(
            String id,

            @ApiDoc("Whether the leader has had recent contact with the node.")
            boolean isActive,

            List<NodeProblem> problems) {}

    public static ReadinessNodes of(ServiceHealth health) {
        return new ReadinessNodes(
                health.voterCount(),
                health.failoverCapableNodes(),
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
