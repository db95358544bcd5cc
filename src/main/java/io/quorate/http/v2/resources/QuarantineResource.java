package io.quorate.http.v2.resources;

import static io.quorate.service.api.v2.ProblemCode.REFUSED;
import static io.quorate.service.api.v2.ProblemCode.UNKNOWN_INSTANCE;
import static io.quorate.service.api.v2.ProblemCode.UNRESOLVABLE_NAME;

import io.quorate.consensus.statemachine.Discards;
import io.quorate.control.act.operations.query.ServerQueries.ScriptPage;
import io.quorate.control.act.operations.run.ErrantExport.ScriptPosition;
import io.quorate.control.observe.readmodel.QuarantinedServer;
import io.quorate.http.v2.Call;
import io.quorate.http.v2.Endpoint;
import io.quorate.http.v2.Paging;
import io.quorate.http.v2.Reply;
import io.quorate.model.BinlogCoordinates;
import io.quorate.model.Discard;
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
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Lists the servers that came back with errant transactions after a recovery, exports those transactions, and lists the discarded ones. */
final class QuarantineResource {

    private static final Pattern POSITION = Pattern.compile("(.+):(\\d{1,10}):(\\d{1,18})");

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
        Optional<ScriptPosition> from = Paging.cursor(call, QuarantineResource::parsePosition);
        return fleet.of(call).instance(call.path("instance")).thenCompose(knownServer -> {
            OwnTransactions own = OwnTransactions.of(knownServer.member(), fleet.view());
            return own.gtids().isEmpty()
                    ? CompletableFuture.completedFuture(Paging.pageOf(call, List.of(), 0, Optional.empty()))
                    : ports.operations()
                            .queries()
                            .transactions(knownServer.member().key(), own.gtids(), own.elsewhere(), from, limit)
                            .thenApply(Rejected::unwrap)
                            .thenApply(scriptPage -> reply(call, scriptPage));
        });
    }

    private static Reply reply(Call call, ScriptPage scriptPage) {
        return Paging.pageOf(
                call,
                scriptPage.scripts().stream().map(ErrantTransactionDocument::of).toList(),
                scriptPage.total(),
                scriptPage.next().map(next -> next.coordinates() + ":" + next.total()));
    }

    private static Optional<ScriptPosition> parsePosition(String text) {
        return Optional.of(POSITION.matcher(text))
                .filter(Matcher::matches)
                .map(match -> new ScriptPosition(
                        BinlogCoordinates.binary(match.group(1), Long.parseLong(match.group(2))),
                        Long.parseLong(match.group(3))));
    }
}
