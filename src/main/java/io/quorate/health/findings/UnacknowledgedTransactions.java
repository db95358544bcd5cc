package io.quorate.health.findings;

import io.quorate.base.text.Plurals;
import io.quorate.control.observe.readmodel.ErrantServers;
import io.quorate.control.observe.readmodel.LeftBehindServers;
import io.quorate.model.Evidence;
import io.quorate.model.LosslessEnd;
import io.quorate.model.Member;
import io.quorate.model.findings.FindingAction;
import io.quorate.model.findings.FindingCode;
import io.quorate.model.gtid.GtidSet;
import io.quorate.model.gtid.UnreplicatedTransactions;
import java.util.List;

/** The findings for a returned primary whose errant transactions were provably still waiting for a replica when it failed. */
final class UnacknowledgedTransactions {

    private UnacknowledgedTransactions() {}

    /** Empty without that proof. The warning keeps the code of any errant transactions, on which monitoring systems match. */
    static List<DraftFinding> findings(ClusterFacts facts, LeftBehindServers.Server server) {
        Member member = server.member();
        GtidSet errant = facts.errantTransactions().get(member.key());
        if (errant == null
                || member.instance().isEmpty()
                || server.isReplaced()
                || facts.topology()
                        .primary()
                        .flatMap(Member::instance)
                        .filter(primary -> LosslessEnd.wereUnacknowledged(member, errant, primary) == Evidence.PROVEN)
                        .isEmpty()) {
            return List.of();
        }
        FindingAction export = Actions.exportTransactions(member.key());
        return List.of(
                facts.finding(
                        FindingCode.ERRANT_TRANSACTIONS,
                        member,
                        "Former primary " + member.key() + " cannot rejoin, because it has "
                                + (ErrantServers.isCountExact(errant) ? "" : "at least ")
                                + Plurals.of(UnreplicatedTransactions.minimumCount(errant), "transaction")
                                + " that no client saw succeed",
                        export),
                facts.finding(
                        FindingCode.UNACKNOWLEDGED_TRANSACTIONS,
                        member,
                        "The failover of " + member.key() + " has lost no acknowledged commit",
                        export));
    }
}
