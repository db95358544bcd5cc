package io.quorate.control.diagnose.supervision.health;

import io.quorate.consensus.log.NodeClusterStatus.MemberStatus;
import io.quorate.model.nodes.HealthProblem;
import java.util.List;
import java.util.Optional;

/** How nodes tell each other their problems. Called by the thread of {@link HealthMonitor}; no method blocks. */
public interface MemberReports {

    /**
     * What is known about another node.
     *
     * @param isReachable whether the latest attempt to get the node's report succeeded
     * @param problems the node's problems; an empty {@code Optional} if the node does not answer or sends no report
     */
    record Report(boolean isReachable, Optional<List<HealthProblem>> problems) {
        static final Report NONE = new Report(false, Optional.empty());
    }

    /** @param isUrgent whether new reports are needed at once, because this leader is about to transfer leadership */
    void exchange(List<HealthProblem> ownProblems, List<MemberStatus> otherMembers, boolean isUrgent);

    Report of(MemberStatus other);
}
