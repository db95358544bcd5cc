package io.quorate.api.v2;

import io.quorate.log.Leadership;
import io.quorate.readmodel.NodeFacts;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** The node that was asked. */
@Says("The responding node.")
public record NodeDocument(
        String hostname,
        String version,
        @Says("Where the node stores its state.") String database,
        Instant startedAt,
        boolean isHealthy,
        @Says("Why it is not healthy; null when it is.") Optional<String> trouble,
        boolean isLeader,
        @Says("Null while no leader is known.") Optional<String> leader,
        @Says("Grows with each new leadership.") long epoch,

        @Says("Whether ObserveOnly keeps the node from changing anything.")
        boolean isObserveOnly,

        @Says("The health checks that the node fails, worst first. Not every one makes it unhealthy.")
        List<NodeProblem> problems) {

    public static NodeDocument of(NodeFacts node, Leadership leadership) {
        return new NodeDocument(
                node.hostname(),
                node.version(),
                node.database(),
                node.startedAt(),
                node.isHealthy(),
                node.trouble(),
                leadership.isLeader(),
                leadership.leader(),
                leadership.epoch(),
                node.isObserveOnly(),
                NodeProblem.of(node.problems()));
    }
}
