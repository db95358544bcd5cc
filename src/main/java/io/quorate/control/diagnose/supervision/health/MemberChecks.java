package io.quorate.control.diagnose.supervision.health;

import io.quorate.consensus.log.NodeClusterStatus;
import io.quorate.consensus.log.NodeClusterStatus.MemberStatus;
import io.quorate.model.nodes.HealthProblem;
import io.quorate.model.nodes.HealthProblem.Code;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Checks a node's contact with the leader and the other members. Not thread-safe. */
final class MemberChecks {

    static final int UNREACHABLE_TICKS = 15;

    /** How long the node may be without a leader before that counts as a problem; longer than an election takes. */
    static final int LEADERLESS_TICKS = 3;

    private final MemberReports reports;
    private final boolean isRaft;
    private Map<String, Integer> ticksWithoutReply = Map.of();
    private int leaderlessTicks;

    /** @param isRaft false for the nodes of a shared backend, which need no contact with each other */
    MemberChecks(MemberReports reports, boolean isRaft) {
        this.reports = reports;
        this.isRaft = isRaft;
    }

    List<HealthProblem> tick(NodeClusterStatus status, List<MemberStatus> otherMembers) {
        List<HealthProblem> problems = new ArrayList<>();
        leaderlessTicks = status.healthy() ? 0 : leaderlessTicks + 1;
        if (leaderlessTicks >= LEADERLESS_TICKS) {
            problems.add(new HealthProblem(
                    Code.NO_LEADER,
                    "this node is not in contact with a leader; check "
                            + (isRaft ? "the other nodes and the network" : "the backend database")
                            + status.notReadyReason()
                                    .map(reason -> "; " + reason)
                                    .orElse("")));
        }
        List<String> unreachableNodes = isRaft ? updateUnreachableNodes(otherMembers) : List.of();
        if (!unreachableNodes.isEmpty()) {
            problems.add(new HealthProblem(
                    Code.MEMBER_UNREACHABLE,
                    "no reply from " + String.join(", ", unreachableNodes) + " for " + UNREACHABLE_TICKS
                            + " s or more; check that the node is running and that its Raft port is reachable"));
        }
        return problems;
    }

    private List<String> updateUnreachableNodes(List<MemberStatus> otherMembers) {
        Map<String, Integer> updatedTicks = new HashMap<>();
        otherMembers.stream()
                .filter(other -> !reports.of(other).isReachable())
                .forEach(other -> updatedTicks.put(other.id(), ticksWithoutReply.getOrDefault(other.id(), 0) + 1));
        ticksWithoutReply = updatedTicks;
        return otherMembers.stream()
                .map(MemberStatus::id)
                .filter(this::isUnreachable)
                .toList();
    }

    boolean isUnreachable(String id) {
        return ticksWithoutReply.getOrDefault(id, 0) >= UNREACHABLE_TICKS;
    }
}
