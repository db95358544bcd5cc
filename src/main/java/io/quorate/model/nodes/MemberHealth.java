package io.quorate.model.nodes;

import java.util.List;
import java.util.Optional;

/**
 * What the local node knows about the health of one node, which may be the local node.
 *
 * @param isActive whether the leader has heard from the node recently
 * @param problems empty if the node has not reported recently, or runs a version without health reports
 */
public record MemberHealth(
        String id,
        boolean isSelf,
        boolean isLeader,
        boolean isVoter,
        boolean isActive,
        Optional<List<HealthProblem>> problems) {

    public List<HealthProblem> knownProblems() {
        return problems.orElse(List.of());
    }

    public boolean countsForQuorum() {
        return isVoter && isActive && knownProblems().stream().noneMatch(HealthProblem::preventsRequests);
    }

    public boolean canFailOver() {
        return countsForQuorum() && knownProblems().stream().noneMatch(HealthProblem::preventsFailover);
    }
}
