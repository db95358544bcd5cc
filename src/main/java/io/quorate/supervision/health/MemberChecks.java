package io.quorate.supervision.health;

import io.quorate.log.NodeClusterStatus;
import io.quorate.log.NodeClusterStatus.MemberStatus;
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
    private Map<String, Integer> silentTicks = Map.of();
    private int leaderlessTicks;

    /** @param isRaft false for the nodes of a shared backend, which need no contact with each other */
    MemberChecks(MemberReports reports, boolean isRaft) {
        this.reports = reports;
        this.isRaft = isRaft;
    }

    List<HealthProblem> tick(NodeClusterStatus status, List<MemberStatus> others) {
        List<HealthProblem> problems = new ArrayList<>();
        leaderlessTicks = status.healthy() ? 0 : leaderlessTicks + 1;
        if (leaderlessTicks >= LEADERLESS_TICKS) {
            problems.add(new HealthProblem(
                    Code.NO_LEADER,
                    "this node is not in contact with a leader; check "
                            + (isRaft ? "the other nodes and the network" : "the backend database")
                            + status.notReady().map(reason -> "; " + reason).orElse("")));
        }
        List<String> unreachable = isRaft ? unreachable(others) : List.of();
        if (!unreachable.isEmpty()) {
            problems.add(new HealthProblem(
                    Code.MEMBER_UNREACHABLE,
                    "no reply from " + String.join(", ", unreachable) + " for " + UNREACHABLE_TICKS
                            + " s or more; check that the node is running and that its Raft port is reachable"));
        }
        return problems;
    }

    private List<String> unreachable(List<MemberStatus> others) {
        Map<String, Integer> next = new HashMap<>();
        others.stream()
                .filter(other -> !reports.of(other).answers())
                .forEach(other -> next.put(other.id(), silentTicks.getOrDefault(other.id(), 0) + 1));
        silentTicks = next;
        return others.stream().map(MemberStatus::id).filter(this::isUnreachable).toList();
    }

    boolean isUnreachable(String id) {
        return silentTicks.getOrDefault(id, 0) >= UNREACHABLE_TICKS;
    }
}
