package io.quorate.http.v2.resources;

import static io.quorate.service.api.v2.ProblemCode.REFUSED;
import static io.quorate.service.api.v2.ProblemCode.UNKNOWN_INSTANCE;
import static io.quorate.service.api.v2.ProblemCode.UNRESOLVABLE_NAME;

import io.quorate.consensus.statemachine.Discards;
import io.quorate.control.act.operations.query.ServerQueries.ScriptPage;
import io.quorate.control.observe.readmodel.QuarantinedServer;
import io.quorate.http.v2.Call;
import io.quorate.http.v2.Endpoint;
import io.quorate.http.v2.Paging;
import io.quorate.http.v2.Reply;
import io.quorate.model.BinlogCoordinates;
import io.quorate.model.Discard;
import io.quorate.model.Instance;
import io.quorate.model.Member;
import io.quorate.model.gtid.GtidSet;
import io.quorate.model.gtid.OracleGtidSet;
import io.quorate.service.FleetLookup;
import io.quorate.service.Rejected;
import io.quorate.service.api.v2.DiscardDocument;
import io.quorate.service.api.v2.ErrantTransactionDocument;
import io.quorate.service.api.v2.QuarantinedDocument;
import io.quorate.service.port.Ports;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Lists the servers that came back with errant transactions after a recovery, exports those transactions, and lists the discarded ones. */
final class QuarantineResource {

    private final FleetLookup fleet;
    private final Ports ports;

    QuarantineResource(FleetLookup fleet, Ports ports) {
        this.fleet = fleet;
        this.ports = ports;
    }

    List<Endpoint> endpoints() {
        return List.of(
                Endpoint.get("quarantined", "Servers that came back online with errant transactions")
                        .returnsPage(QuarantinedDocument.class)
                        .handledBy(this::listQuarantined),
                Endpoint.get("discarded", "Transactions that rewinds, copies and resets have discarded")
                        .returnsPage(DiscardDocument.class)
                        .handledBy(call -> list(call, discards().all())),
                Endpoint.get("instances/:instance/discarded", "Transactions that a server has discarded")
                        .returnsPage(DiscardDocument.class)
                        .mayFailWith(UNRESOLVABLE_NAME)
                        .handledAsyncBy(call -> fleet.of(call)
                                .resolveKey(call.path("instance"))
                                .thenApply(server -> list(call, discards().of(server)))),
                Endpoint.get(
                                "instances/:instance/own-transactions",
                                "A server's errant transactions, from its binary log")
                        .returnsPage(ErrantTransactionDocument.class)
                        .requiringWriteAccess()
                        .mayFailWith(UNKNOWN_INSTANCE, UNRESOLVABLE_NAME, REFUSED)
                        .handledAsyncBy(this::exportErrantTransactions));
    }

    private Discards discards() {
        return fleet.view().state().metadata().discardRecords();
    }

    private static Reply list(Call call, List<Discard> records) {
        return Paging.byName(
                call,
                records,
                discard -> String.format(
                        Locale.ROOT, "%015d %s", discard.startedAt().toEpochMilli(), discard.id()),
                DiscardDocument::of);
    }

    private Reply listQuarantined(Call call) {
        List<QuarantinedDocument> documents = QuarantinedServer.of(fleet.view()).stream()
                .map(QuarantinedDocument::of)
                .toList();
        return Paging.byName(call, documents, QuarantinedDocument::instance, document -> document);
    }

    private CompletionStage<Reply> exportErrantTransactions(Call call) {
        int limit = Paging.limit(call);
        Optional<BinlogCoordinates> from = Paging.cursor(call, QuarantineResource::parseCoordinates);
        return fleet.of(call).instance(call.path("instance")).thenCompose(knownServer -> {
            OracleGtidSet errantGtids = errantGtids(knownServer.member());
            return errantGtids.isEmpty()
                    ? CompletableFuture.completedFuture(Paging.pageOf(call, List.of(), 0, Optional.empty()))
                    : ports.operations()
                            .queries()
                            .transactions(knownServer.member().key(), errantGtids, from, limit)
                            .thenApply(Rejected::unwrap)
                            .thenApply(scriptPage -> reply(call, scriptPage, errantGtids.count()));
        });
    }

    private static Reply reply(Call call, ScriptPage scriptPage, long total) {
        return Paging.pageOf(
                call,
                scriptPage.scripts().stream().map(ErrantTransactionDocument::of).toList(),
                total,
                scriptPage.next().map(BinlogCoordinates::toString));
    }

    /**
     * Returns the errant transactions to export. For a quarantined server, these are the transactions that its
     * successor lacks. For any other server, they are the transactions that its source lacks.
     */
    private OracleGtidSet errantGtids(Member member) {
        return QuarantinedServer.of(fleet.view()).stream()
                .filter(server -> server.key().equals(member.key()))
                .map(QuarantinedServer::errantGtids)
                .findFirst()
                .or(() -> member.instance().map(Instance::gtid).flatMap(gtid -> gtid.errant()))
                .map(QuarantineResource::requireOracleGtidSet)
                .orElseGet(OracleGtidSet::empty);
    }

    private static OracleGtidSet requireOracleGtidSet(GtidSet set) {
        return set.fold(oracle -> oracle, mariaDb -> {
            throw new Rejected(REFUSED, "Extracting transactions is not supported on MariaDB; use mysqlbinlog");
        });
    }

    private static Optional<BinlogCoordinates> parseCoordinates(String text) {
        int colon = text.lastIndexOf(':');
        return colon > 0 && text.substring(colon + 1).matches("\\d{1,10}")
                ? Optional.of(
                        BinlogCoordinates.binary(text.substring(0, colon), Long.parseLong(text.substring(colon + 1))))
                : Optional.empty();
    }
}
