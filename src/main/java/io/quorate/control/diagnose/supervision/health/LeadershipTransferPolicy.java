package io.quorate.control.diagnose.supervision.health;

import io.quorate.model.nodes.HealthProblem;
import io.quorate.model.nodes.MemberHealth;
import io.quorate.model.nodes.ServiceHealth;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Decides when a leader that fails a health check transfers leadership, and to which node. A transfer is considered if
 * the leader cannot run failovers, or is "disconnected", that is, fails to reach at least one other node.
 * Leadership moves only to a healthier node. Overload causes no transfer, because the load would move with the
 * leadership. Not thread-safe.
 */
final class LeadershipTransferPolicy {

    /**
     * How long a leader that cannot run failovers waits before the transfer. Long enough for new reports to arrive from
     * the other nodes, which may have the same problem.
     */
    static final int CANNOT_FAIL_OVER_TICKS = 3;

    /**
     * How long a disconnected leader waits before the transfer. The wait is long because the nodes notice at
     * different times that a member has failed or returned.
     */
    static final int DISCONNECTED_TICKS = 20;

    /**
     * Replaces {@code CANNOT_FAIL_OVER_TICKS} while a recovery is running, because the recovery may be about to end.
     * The wait is limited so that a recovery stuck in a hung hook cannot prevent the transfer.
     */
    static final int RECOVERY_TICKS = 10;

    static final int RETRY_TICKS = 5;

    private int ticksWaited;
    private int attempts;

    /** Called once a second. Returns the node to transfer leadership to now; empty for no transfer. */
    Optional<MemberHealth> tick(ServiceHealth health, boolean isRecovering) {
        boolean cannotFailOver = health.problems().stream().anyMatch(HealthProblem::preventsFailover);
        List<MemberHealth> successors = successors(health, cannotFailOver);
        if (successors.isEmpty() || (isRecovering && !cannotFailOver)) {
            ticksWaited = 0;
            attempts = 0;
            return Optional.empty();
        }
        int delay = cannotFailOver ? (isRecovering ? RECOVERY_TICKS : CANNOT_FAIL_OVER_TICKS) : DISCONNECTED_TICKS;
        if (++ticksWaited < (attempts == 0 ? delay : Math.max(delay, RETRY_TICKS))) {
            return Optional.empty();
        }
        ticksWaited = 0;
        return Optional.of(successors.get(attempts++ % successors.size()));
    }

    /**
     * The nodes that could take over, best first. A node whose health is unknown qualifies only if the leader cannot
     * run failovers.
     */
    private static List<MemberHealth> successors(ServiceHealth health, boolean cannotFailOver) {
        boolean isLeader = health.leader().filter(MemberHealth::isSelf).isPresent();
        if (!isLeader || !(cannotFailOver || isDisconnected(health.problems()))) {
            return List.of();
        }
        return health.members().stream()
                .filter(member -> !member.isSelf() && member.canFailOver())
                .filter(member ->
                        cannotFailOver || (member.problems().isPresent() && !isDisconnected(member.knownProblems())))
                .sorted(Comparator.comparingInt(
                        member -> member.problems().map(List::size).orElse(Integer.MAX_VALUE)))
                .toList();
    }

    static boolean isDisconnected(List<HealthProblem> problems) {
        return problems.stream().anyMatch(problem -> problem.code() == HealthProblem.Code.MEMBER_UNREACHABLE);
    }
}
