package io.quorate.control.act.recovery.plan.readiness;

import io.quorate.model.Member;
import io.quorate.model.nodes.NodesReport;
import java.util.Optional;

/** A cluster's {@code FenceIsolatedPrimary} setting, and whether any node could act on it. */
public enum IsolationFencing {
    OFF,
    ON,
    /** The cluster's policy enables the setting, but it has no effect because the nodes do not use Raft. */
    WITHOUT_RAFT;

    public static IsolationFencing of(boolean isEnabled, boolean usesRaft) {
        if (!isEnabled) {
            return OFF;
        }
        return usesRaft ? ON : WITHOUT_RAFT;
    }

    /** Why the primary would stay writable in an isolated data center although the setting is on, with the remedy. */
    Optional<String> problem(Member primary, NodesReport nodes) {
        return switch (this) {
            case OFF -> Optional.empty();
            case ON -> missingNodeProblem(primary, nodes);
            case WITHOUT_RAFT -> Optional.of("fencing needs Raft; use Raft nodes, or turn the policy off");
        };
    }

    private static Optional<String> missingNodeProblem(Member primary, NodesReport nodes) {
        String dataCenter = primary.location().dataCenter();
        if (dataCenter.isEmpty()) {
            return Optional.of(
                    "its data center is unknown; check DataCenters, DataCenterPattern or DetectDataCenterQuery");
        }
        boolean hasNode = nodes.nodes().stream()
                .map(NodesReport.Entry::node)
                .anyMatch(node -> node.isActive() && node.dataCenter().equals(Optional.of(dataCenter)));
        return hasNode
                ? Optional.empty()
                : Optional.of("no active node has DataCenter '" + dataCenter
                        + "'; start a node there, or move the primary to a data center that has one");
    }
}
