package io.quorate.control.act.operations.plan.move;

import io.quorate.control.act.operations.plan.PlanContext;
import io.quorate.control.act.operations.plan.PlanningResult.Refusal;
import io.quorate.control.act.operations.plan.RefusalCode;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.LostTransactions;
import io.quorate.model.Member;
import io.quorate.model.RecordEntry.ReusedGtids;
import java.util.Optional;

/**
 * Refuses to rejoin a former primary that has reused GTIDs, or a replica that has fetched them. A server that loses transactions in a restart assigns
 * their GTIDs to new transactions. The same GTID then identifies one transaction on that server and another on its
 * successor.
 */
final class ReusedGtidCheck {

    private ReusedGtidCheck() {}

    static Optional<Refusal> check(Instance server, Instance successor, PlanContext planContext) {
        return checkFormerPrimary(server, successor, planContext)
                .or(() -> checkReplica(server, successor, planContext));
    }

    private static Optional<Refusal> checkReplica(Instance replica, Instance successor, PlanContext planContext) {
        return replica.upstream()
                .filter(source -> !source.equals(successor.key()))
                .flatMap(planContext::member)
                .filter(source -> LostTransactions.gtidsReusedByFormerPrimary(
                                source, successor, planContext.failoverStartedAt())
                        .isPresent())
                .flatMap(Member::instance)
                .flatMap(source -> LostTransactions.assignedSinceStart(source, replica)
                        .map(reusedGtids -> new Refusal(
                                RefusalCode.ERRANT_TRANSACTIONS,
                                replica.key() + " has replicated from " + source.key()
                                        + " after that server had reused GTIDs, so its rows may differ from those of "
                                        + successor.key() + ": " + reusedGtids.toLine(),
                                "run rebuild " + replica.key() + " --erase")));
    }

    private static Optional<Refusal> checkFormerPrimary(
            Instance rejoiningServer, Instance successor, PlanContext planContext) {
        InstanceKey server = rejoiningServer.key();
        return planContext
                .member(server)
                .flatMap(member ->
                        LostTransactions.gtidsReusedByFormerPrimary(member, successor, planContext.failoverStartedAt()))
                .map(reusedGtids -> new Refusal(
                        RefusalCode.ERRANT_TRANSACTIONS,
                        server + " lost transactions in a restart and reused their GTIDs for new transactions, which "
                                + successor.key() + " never had: " + reusedGtids.toLine(),
                        "keep it read-only and save the new transactions from its binary log. Then "
                                + RejoinChecks.rebuildAdvice(rejoiningServer, successor)
                                + ". If you restore a backup, remove its tag " + ReusedGtids.TAG));
    }
}
