package io.quorate.service.api.v2;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.quorate.model.nodes.MemberHealth;
import io.quorate.model.nodes.ServiceHealth;
import java.util.List;

@ApiDoc("The ability of the Quorate nodes to run a failover.")
public record ReadinessNodes(
        @ApiDoc("The number of nodes, not counting Raft learners.")
        int total,

        @JsonProperty("able") @ApiDoc("The number of nodes that could run a failover as the leader.")
        int failoverCapableCount,

        @ApiDoc("Whether enough nodes are healthy to run a failover now.")
        boolean canFailOver,

        @ApiDoc("The number of additional node failures that Quorate can tolerate and still run a failover.")
        int survivableFailures,

        @JsonProperty("unable") @ApiDoc("The voting nodes that could not run a failover.")
        List<IncapableNode> incapableNodes) {

    @ApiDoc("A node that could not run a failover.")
    public record IncapableNode(
            String id,

            @ApiDoc("Whether the leader has had recent contact with the node.")
            boolean isActive,

            List<NodeProblem> problems) {}

    public static ReadinessNodes of(ServiceHealth health) {
        return new ReadinessNodes(
                health.voterCount(),
                health.failoverCapableNodeCount(),
                health.canFailOver(),
                health.survivableFailures(),
                health.members().stream()
                        .filter(MemberHealth::isVoter)
                        .filter(member -> !member.canFailOver())
                        .map(member -> new IncapableNode(
                                member.id(), member.isActive(), NodeProblem.of(member.knownProblems())))
                        .toList());
    }
}
