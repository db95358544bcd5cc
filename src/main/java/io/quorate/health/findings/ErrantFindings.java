package io.quorate.health.findings;

import io.quorate.base.text.Plurals;
import io.quorate.control.observe.readmodel.ErrantServers;
import io.quorate.model.Member;
import io.quorate.model.findings.FindingCode;
import io.quorate.model.gtid.UnreplicatedTransactions;
import java.util.Optional;

/** Reports the transactions that only a replica, or a server that a recovery left behind, has. */
final class ErrantFindings {

    private ErrantFindings() {}

    static Optional<DraftFinding> of(ClusterFacts facts, Member server) {
        return Optional.ofNullable(facts.errantTransactions().get(server.key()))
                .map(errant -> facts.finding(
                        FindingCode.ERRANT_TRANSACTIONS,
                        server,
                        server.key() + " has " + (ErrantServers.isCountExact(errant) ? "" : "at least ")
                                + Plurals.of(UnreplicatedTransactions.minimumCount(errant), "errant transaction"),
                        Actions.exportTransactions(server.key())));
    }
}
