package io.quorate.control.act.operations.plan.move;

import io.quorate.control.act.operations.plan.PlanContext;
import io.quorate.control.act.operations.plan.PlanningResult.Refusal;
import io.quorate.control.act.operations.plan.RefusalCode;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.LostTransactions;
import java.util.Optional;

/**
 * Refuses to rejoin a former primary that has reused GTIDs. A server that loses transactions in a restart assigns
 * their GTIDs to new transactions. The same GTID then identifies one transaction on that server and another on its
 * successor.
 */
final class ReusedGtidCheck {

    private ReusedGtidCheck() {}

    static Optional<Refusal> check(InstanceKey server, Instance successor, PlanContext planContext) {
        return planContext
                .member(server)
                .flatMap(member ->
                        LostTransactions.gtidsReusedByFormerPrimary(member, successor, planContext.failoverStartedAt()))
                .map(reusedGtids -> new Refusal(
                        RefusalCode.ERRANT_TRANSACTIONS,
                        server + " lost transactions in a restart and reused their GTIDs for new transactions, which "
                                + successor.key() + " never had: " + reusedGtids.toLine(),
                        "keep it read-only and save the new transactions from its binary log. Then rejoin it with --clone, which deletes"
                                + " all its data, or restore it from a backup and remove its tag "
                                + LostTransactions.REUSED_TAG));
    }
}
