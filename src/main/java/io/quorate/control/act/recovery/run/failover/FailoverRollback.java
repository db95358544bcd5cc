package io.quorate.control.act.recovery.run.failover;

import io.quorate.control.act.recovery.run.HookContexts;
import io.quorate.control.act.recovery.run.Procedure.ProcedureResult;
import io.quorate.control.act.recovery.run.RecoveryContext;
import io.quorate.control.act.recovery.run.RecoveryConvergence;
import io.quorate.control.act.recovery.run.ReplicaMoves;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.Verdict;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Ends a failover that has opened no server, by converging on the intent. That is still the previous one, unless an
 * interrupted attempt has published its candidate.
 */
record FailoverRollback(RecoveryContext context, FailoverState state, LivePrimary livePrimary) {

    /** If this node may no longer change servers, the next leader resumes the failover. */
    ProcedureResult run(FailoverAborted aborted, FailoverPhase phase) {
        aborted.reasons().forEach(state::recordError);
        if (!aborted.mayContinue().isAllowed()) {
            return new ProcedureResult(state.progress.failureResult(), aborted.mayContinue());
        }
        InstanceKey primary = context.intent().current().primary();
        boolean isReplaced = !primary.equals(state.failure.failed());
        if (isReplaced) {
            listUnrecordedReplicas();
            state.publish(primary, Optional.empty());
            state.progress.lostReplicas().remove(primary);
        }
        Verdict mayContinue = converge(isReplaced).and(() -> livePrimary.restoreWrites(aborted.undo(), phase));

        return new ProcedureResult(
                isReplaced
                        ? state.progress.failureResult(
                                primary, HookContexts.aliasOf(context.topology().member(primary)))
                        : state.progress.failureResult(),
                mayContinue);
    }

    /** The interrupted attempt has published its successor, but has not recorded the replicas that it could not reach. Some may be back. */
    private void listUnrecordedReplicas() {
        InstanceKey failed = state.failure.failed();
        for (Member replica : state.failure.topology().replicasOf(failed)) {
            if (context.intent().current().server(replica.key()).isPresent()) {
                continue;
            }
            if (replica.isLastCheckValid()) {
                replica.channel()
                        .ifPresent(channel ->
                                context.intent().addAsFound(replica.instance().orElseThrow(), channel));
            } else {
                state.progress.addLostReplica(replica.key(), "it is unreachable");
                if (ReplicaMoves.isHung(replica)) {
                    context.intent().addUnread(replica.key(), failed);
                }
            }
        }
    }

    /** Objects if the steps were interrupted. */
    private Verdict converge(boolean isReplaced) {
        boolean hasDiscardedRelayLogs =
                !isReplaced && state.required.addDiscardedRelayLogs(state.failure, state.measurement);
        context.intent().proposeAdditions();
        Predicate<InstanceKey> isLostSuccessor =
                key -> isReplaced && key.equals(context.intent().current().primary());
        RecoveryConvergence.Result result = new RecoveryConvergence(context, context.guard(), isLostSuccessor)
                .run(context.intent().unsettled().stream()
                        .filter(isLostSuccessor.negate())
                        .toList());
        result.errors().forEach(state::recordError);

        if (result.isComplete()
                && !isReplaced
                && !hasDiscardedRelayLogs
                && !context.request().primaryMayBeRunning()
                && (!state.hasAbandonedPromotion
                        || context.intent().current().required().isPresent())) {
            // Report no changed servers, so that this recovery blocks the next recovery only briefly.
            state.progress.clearParticipants();
        }

        return result.mayContinue();
    }
}
