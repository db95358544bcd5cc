package io.quorate.service.api.v2;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.quorate.model.nodes.NodesReport;
import io.quorate.model.nodes.PeerNode;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

@ApiDoc("The status of all Quorate nodes, as the responding node knows it.")
public record NodesDocument(
        String self,
        Optional<String> leader,

        @ApiDoc("Who must confirm a failure, as configured on the leader: 'leader' or 'quorum'.")
        String failureAgreement,

        @ApiDoc("How probes are assigned to nodes, as configured on the responding node: 'all' or 'shared'.")
        String probeAssignment,

        List<String> warnings,
        List<NodeStatus> nodes) {

    @ApiDoc("One node. A field is null if its value is unknown.")
    public record NodeStatus(
            String id,
            @JsonProperty("leads") boolean isLeader,
            boolean voter,

            @ApiDoc("Whether the leader has had recent contact with the node.")
            boolean active,

            Optional<String> dataCenter,

            @ApiDoc("The node's Akka Cluster status, such as up, joining or down.")
            Optional<String> membership,

            @ApiDoc("Whether Akka Cluster's failure detector considers the node reachable.")
            Optional<Boolean> reachable,

            @ApiDoc("The number of Raft log entries that the node lacks.")
            Optional<Long> logLag,

            @ApiDoc("Whether the node can currently confirm a failure.")
            boolean canVote,

            @ApiDoc("Whether the node fails to reach most servers, although a majority of the nodes reach them.")
            boolean impaired,

            @ApiDoc("The number of servers assigned to the node.")
            Optional<Integer> probedServers,

            @ApiDoc("The fraction of all servers that is assigned to the node; 0 when unknown.")
            double probeShare,

            @ApiDoc("How far the node's wall clock is ahead of the responding node's; negative if it is behind.")
            Optional<Long> clockSkewMillis) {

        static NodeStatus of(NodesReport.Entry entry, NodesReport report) {
            PeerNode node = entry.node();
            return new NodeStatus(
                    node.id(),
                    report.leader().equals(Optional.of(node.id())),
                    node.isVoter(),
                    node.isActive(),
                    node.dataCenter(),
                    node.membership(),
                    node.reachable(),
                    node.logLag(),
                    entry.canVote(),
                    entry.isImpaired(),
                    entry.probedServerCount(),
                    entry.probedServerCount()
                            .map(count -> Math.min(1.0, (double) count / Math.max(1, report.serverCount())))
                            .orElse(0.0),
                    entry.clockSkew().map(Duration::toMillis));
        }
    }

    public static NodesDocument of(NodesReport report) {
        return new NodesDocument(
                report.localNodeId(),
                report.leader(),
                report.codesRequiringVote().isEmpty() ? "leader" : "quorum",
                report.sharesProbes() ? "shared" : "all",
                report.warnings(),
                report.nodes().stream()
                        .map(entry -> NodeStatus.of(entry, report))
                        .toList());
    }
}
