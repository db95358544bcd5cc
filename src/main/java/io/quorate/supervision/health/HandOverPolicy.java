package io.quorate.supervision.health;

import io.quorate.model.nodes.HealthProblem;
import io.quorate.model.nodes.MemberHealth;
import io.quorate.model.nodes.ServiceHealth;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Decides when a leader that fails a check transfers leadership, and to which node. It stays unless another node is
 * better off. Overload is no reason, because the load would move with the leadership. Not thread-safe.
 */
final class HandOverPolicy {

    /** Long enough for new reports to arrive from the other nodes, which may have the same problem. */
    static final int UNABLE_TICKS = 3;

    /** The nodes notice at different times that a member has failed or returned. */
    static final int DISCONNECTED_TICKS = 20;

    /** A recovery may be about to end, but one that waits for a hung hook must not keep an unable leader in place. */
    static final int RECOVERY_TICKS = 10;

    static final int RETRY_TICKS = 5;

    private int waited;
    private int attempts;

    /** Called once a second. Returns the node to transfer leadership to now. */
    Optional<MemberHealth> tick(ServiceHealth health, boolean isRecovering) {
        boolean isUnable = health.problems().stream().anyMatch(HealthProblem::preventsFailover);
        List<MemberHealth> successors = successors(health, isUnable);
        if (successors.isEmpty() || (isRecovering && !isUnable)) {
            waited = 0;
            attempts = 0;
            return Optional.empty();
        }
        int delay = isUnable ? (isRecovering ? RECOVERY_TICKS : UNABLE_TICKS) : DISCONNECTED_TICKS;
        if (++waited < (attempts == 0 ? delay : Math.max(delay, RETRY_TICKS))) {
            return Optional.empty();
        }
        waited = 0;
        return Optional.of(successors.get(attempts++ % successors.size()));
    }

    /** Best first. A node that does not report is better only than a leader that is unable. */
    private static List<MemberHealth> successors(ServiceHealth health, boolean isUnable) {
        boolean leads = health.leader().filter(MemberHealth::isSelf).isPresent();
        if (!leads || !(isUnable || isDisconnected(health.problems()))) {
            return List.of();
        }
        return health.members().stream()
                .filter(member -> !member.isSelf() && member.canFailOver())
                .filter(member ->
                        isUnable || (member.problems().isPresent() && !isDisconnected(member.knownProblems())))
                .sorted(Comparator.comparingInt(
                        member -> member.problems().map(List::size).orElse(Integer.MAX_VALUE)))
                .toList();
    }

    static boolean isDisconnected(List<HealthProblem> problems) {
        return problems.stream().anyMatch(problem -> problem.code() == HealthProblem.Code.MEMBER_UNREACHABLE);
    }
}
