package io.quorate.service.api.v2;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.quorate.consensus.log.Leadership;
import io.quorate.control.observe.readmodel.NodeFacts;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

@ApiDoc("The responding node.")
public record NodeDocument(
        String hostname,
        String version,
        @ApiDoc("Where the node stores its state.") String database,
        Instant startedAt,
        boolean isHealthy,

        @JsonProperty("trouble") @ApiDoc("Why the node is unhealthy; null if it is healthy.")
        Optional<String> unhealthyReason,

        boolean isLeader,
        @ApiDoc("Null while no leader is known.") Optional<String> leader,
        @ApiDoc("Increases each time a leader is elected.") long epoch,

        @ApiDoc("Whether ObserveOnly keeps the node from changing anything.")
        boolean isObserveOnly,

        @ApiDoc(
                "The health checks that the node fails, worst first. A node that fails only minor checks is still healthy.")
        List<NodeProblem> problems) {

    public static NodeDocument of(NodeFacts node, Leadership leadership) {
        return new NodeDocument(
                node.hostname(),
                node.version(),
                node.database(),
                node.startedAt(),
                node.isHealthy(),
                node.problem(),
                leadership.isLeader(),
                leadership.leader(),
                leadership.epoch(),
                node.isObserveOnly(),
                NodeProblem.of(node.problems()));
    }
}
