package io.quorate.http.v2.resources;

import static io.quorate.service.api.v2.ProblemCode.REFUSED;

import io.quorate.control.observe.readmodel.FleetView;
import io.quorate.control.observe.readmodel.QuarantinedServer;
import io.quorate.model.Instance;
import io.quorate.model.LostTransactions;
import io.quorate.model.Member;
import io.quorate.model.ServerStatus;
import io.quorate.model.gtid.GtidSet;
import io.quorate.model.gtid.MariaDbGtid;
import io.quorate.model.gtid.MariaDbGtidSet;
import io.quorate.model.gtid.OracleGtidSet;
import io.quorate.service.Rejected;
import java.util.Optional;

/**
 * The errant transactions to export. For a quarantined server, these are the transactions that its successor lacks. For any
 * other server, they are the transactions that its source lacks.
 *
 * @param elsewhere the GTIDs of that other server. MariaDB names only the last errant transaction, so they give the first
 */
record OwnTransactions(GtidSet gtids, GtidSet elsewhere) {

    /** @throws Rejected if a script could repeat a transaction that the cluster has, or omit one that it lacks */
    static OwnTransactions of(Member server, FleetView view) {
        Optional<QuarantinedServer> quarantined = QuarantinedServer.of(view).stream()
                .filter(candidate -> candidate.key().equals(server.key()))
                .findFirst();
        GtidSet gtids = quarantined
                .map(QuarantinedServer::errantGtids)
                .or(() -> server.instance().flatMap(instance -> instance.gtid().errant()))
                .orElseGet(OracleGtidSet::empty);
        if (!(gtids instanceof MariaDbGtidSet last) || last.isEmpty()) {
            return new OwnTransactions(gtids, OracleGtidSet.empty());
        }
        Instance other = quarantined
                .map(QuarantinedServer::currentPrimary)
                .or(() -> server.instance().flatMap(Instance::upstream))
                .flatMap(view::member)
                .flatMap(Member::instance)
                .orElse(null);
        if (other == null || !(other.executedGtids().orElse(null) instanceof MariaDbGtidSet elsewhere)) {
            throw refusal(server, "the GTIDs of its source are unknown");
        }
        Optional<ServerStatus> status =
                view.state().recoveries().serverStatuses().of(server.key());
        if (LostTransactions.gtidsReusedByFormerPrimary(
                        server, other, status.flatMap(view.state().recoveries()::failoverStart))
                .isPresent()) {
            throw refusal(server, "it has reused GTIDs");
        }
        boolean wasPrimary = status.filter(found -> found.role() != ServerStatus.Role.REPLICA)
                .isPresent();
        for (MariaDbGtid gtid : last.lastGtids()) {
            // A successor without log_slave_updates forgets which of the former primary's transactions it has.
            boolean isStartKnown = elsewhere
                    .lastOf(gtid.domain(), gtid.server())
                    .map(shared -> shared.sequence() < gtid.sequence())
                    .orElse(!wasPrimary);
            if (!isStartKnown || (wasPrimary && !other.binaryLog().logsReplicaUpdates())) {
                throw refusal(server, "the binary log of " + other.key() + " does not show which of them it has");
            }
        }
        return new OwnTransactions(gtids, elsewhere);
    }

    private static Rejected refusal(Member server, String reason) {
        return new Rejected(
                REFUSED,
                "Quorate cannot tell where the errant transactions of " + server.key() + " start, because " + reason
                        + ". Compare the servers' binary logs with mariadb-binlog");
    }
}
