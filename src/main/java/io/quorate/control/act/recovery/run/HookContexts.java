package io.quorate.control.act.recovery.run;

import io.quorate.adapters.hooks.HookContext;
import io.quorate.control.act.recovery.plan.RecoveryPolicy;
import io.quorate.model.FailureSummary;
import io.quorate.model.Instance;
import io.quorate.model.Member;
import io.quorate.model.RecoveryCost;
import io.quorate.model.RecoveryKind;
import io.quorate.model.RecoveryRecord;
import java.time.Instant;
import java.util.Optional;

/**
 * Builds the values that a recovery passes to its hooks. All hooks of a recovery get the same description of the
 * failure; the hooks that run afterwards also get the result.
 */
public final class HookContexts {

    private HookContexts() {}

    public static HookContext beforeRecovery(RecoveryRequest request, RecoveryPolicy policy, String node, Instant now) {
        boolean isDowntimed = request.topology()
                .member(request.failure().key())
                .map(m -> m.isDowntimedAt(now))
                .orElse(false);
        return of(request.failure(), request.kind(), isDowntimed, request.uid(), policy, node);
    }

    /**
     * The hook values for a recovery that has ended. The stored record does not say whether the server was downtimed,
     * so that flag is false; this can be wrong only for a recovery that an operator requested.
     */
    public static HookContext of(RecoveryRecord recovery, RecoveryPolicy policy, String node) {
        return of(
                recovery.failure(),
                Optional.of(recovery.kind()),
                /* isDowntimed= */ false,
                recovery.uid(),
                policy,
                node);
    }

    private static HookContext of(
            FailureSummary failure,
            Optional<RecoveryKind> kind,
            boolean isDowntimed,
            String uid,
            RecoveryPolicy policy,
            String node) {
        HookContext.Failure hookFailure = new HookContext.Failure(
                failure.analysis(),
                failure.description(),
                failure.key(),
                role(failure, kind),
                failure.isPrimary(),
                failure.isCoPrimary(),
                failure.replicas().size(),
                failure.replicas(),
                isDowntimed);
        HookContext.ReplicationCluster cluster = new HookContext.ReplicationCluster(
                failure.clusterName(),
                failure.clusterAlias(),
                failure.clusterDomain(),
                policy.scope().primaryFilter().matches(failure.clusterName(), failure.clusterAlias()),
                policy.scope().intermediateSourceFilter().matches(failure.clusterName(), failure.clusterAlias()));
        return HookContext.of(hookFailure, cluster, node, uid).withCommand(failure.commandHint());
    }

    private static HookContext.Role role(FailureSummary failure, Optional<RecoveryKind> kind) {
        if (kind.equals(Optional.of(RecoveryKind.GROUP_MEMBER))) {
            return HookContext.Role.GROUP_MEMBER;
        }
        if (failure.isCoPrimary()) {
            return HookContext.Role.CO_PRIMARY;
        }
        return failure.isPrimary() ? HookContext.Role.PRIMARY : HookContext.Role.INTERMEDIATE_SOURCE;
    }

    public static HookContext afterRecovery(HookContext initialContext, RecoveryRecord.Result result) {
        HookContext context = initialContext
                .withLostReplicas(result.lostReplicas())
                .withCost(result.cost().map(RecoveryCost::verdict));
        if (result.successor().isEmpty()) {
            return context;
        }
        Optional<String> coordinates = Optional.of(result.successorCoordinates())
                .filter(c -> !c.isEmpty())
                .map(Object::toString);
        return context.withSuccessor(
                new HookContext.Successor(result.successor().get(), result.successorAlias(), coordinates));
    }

    /** The server's own alias; empty if it has none. */
    public static String aliasOf(Optional<Member> member) {
        return member.flatMap(Member::instance).map(Instance::alias).orElse("");
    }
}
