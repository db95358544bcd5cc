package io.quorate.http.v2.resources;

import static io.quorate.service.api.v2.ProblemCode.REFUSED;
import static io.quorate.service.api.v2.ProblemCode.UNKNOWN_INSTANCE;
import static io.quorate.service.api.v2.ProblemCode.UNRESOLVABLE_NAME;

import io.quorate.control.act.operations.plan.Checked;
import io.quorate.control.act.operations.query.LogQueries;
import io.quorate.control.act.operations.query.LogQueries.Entry;
import io.quorate.http.v2.Call;
import io.quorate.http.v2.Endpoint;
import io.quorate.http.v2.QueryParameter;
import io.quorate.http.v2.Reply;
import io.quorate.model.BinlogCoordinates;
import io.quorate.model.BinlogCoordinates.Kind;
import io.quorate.model.InstanceKey;
import io.quorate.service.FleetLookup;
import io.quorate.service.Rejected;
import io.quorate.service.api.v2.QueryDocuments.LoggedEventDocument;
import io.quorate.service.api.v2.QueryDocuments.QueryResultDocument;
import io.quorate.service.port.Ports;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Function;

/** Finds events in binary and relay logs, and correlates coordinates between two servers. */
final class BinlogResource {

    private static final QueryParameter TEXT = QueryParameter.text("text", "The whole text of the event.");
    private static final QueryParameter OTHER_SERVER = QueryParameter.text("with", "host:port of the other server.");
    private static final QueryParameter FILE =
            QueryParameter.text("file", "The log file of the coordinates; if omitted, the end of the log is used.");
    private static final QueryParameter POSITION =
            QueryParameter.number("position", "The position in the file given by 'file'.");
    private static final QueryParameter RELAY =
            QueryParameter.flag("relay", "Correlates the relay logs of two replicas of one source.");

    private final FleetLookup fleet;
    private final Ports ports;

    BinlogResource(FleetLookup fleet, Ports ports) {
        this.fleet = fleet;
        this.ports = ports;
    }

    private LogQueries logQueries() {
        return ports.operations().queries().logs();
    }

    List<Endpoint> endpoints() {
        return List.of(
                eventEndpoint(
                        "last-marker",
                        "A server's last Pseudo-GTID entry",
                        (call, key) -> logQueries().lastPseudoGtid(key)),
                eventEndpoint(
                                "log-event",
                                "The newest binlog event with exactly this text",
                                (call, key) -> logQueries().findEventByText(key, required(call, TEXT)))
                        .takes(TEXT),
                eventEndpoint(
                        "last-executed-event",
                        "A replica's last executed relay log event",
                        (call, key) -> logQueries().lastExecutedEvent(key)),
                Endpoint.get("instances/:instance/same-position", "Finds the equivalent coordinates on another server")
                        .takes(OTHER_SERVER, FILE, POSITION, RELAY)
                        .returns(QueryResultDocument.class)
                        .requiringWriteAccess()
                        .mayFailWith(UNKNOWN_INSTANCE, UNRESOLVABLE_NAME, REFUSED)
                        .handledAsyncBy(this::correlate));
    }

    private Endpoint eventEndpoint(
            String pathElement, String summary, BiFunction<Call, InstanceKey, CompletionStage<Checked<Entry>>> query) {
        return Endpoint.get("instances/:instance/" + pathElement, summary)
                .returns(LoggedEventDocument.class)
                .requiringWriteAccess()
                .mayFailWith(UNKNOWN_INSTANCE, UNRESOLVABLE_NAME, REFUSED)
                .handledAsyncBy(call -> fleet.of(call)
                        .instance(call.path("instance"))
                        .thenCompose(knownServer -> {
                            InstanceKey key = knownServer.member().key();
                            return query.apply(call, key)
                                    .thenApply(renderOrReject(entry -> Reply.of(document(key, entry))));
                        }));
    }

    private static LoggedEventDocument document(InstanceKey key, Entry entry) {
        return new LoggedEventDocument(
                key.toString(),
                entry.coordinates().file(),
                entry.coordinates().position(),
                entry.text(),
                entry.next().map(BinlogCoordinates::toString));
    }

    private static String required(Call call, QueryParameter query) {
        return call.query(query.name())
                .orElseThrow(() -> Rejected.invalidParameter(query.name(), "", "a non-empty value"));
    }

    private CompletionStage<Reply> correlate(Call call) {
        boolean isRelay = call.isFlagSet(RELAY.name());
        Optional<BinlogCoordinates> sourceCoordinates = call.query(FILE.name())
                .map(file -> new BinlogCoordinates(
                        file,
                        call.numberParameter(POSITION.name())
                                .orElseThrow(() -> Rejected.invalidParameter(POSITION.name(), "", "a whole number")),
                        isRelay ? Kind.RELAY_LOG : Kind.BINARY_LOG));
        return fleet.of(call)
                .instance(call.path("instance"))
                .thenCombine(
                        fleet.of(call).resolveKey(OTHER_SERVER.name(), required(call, OTHER_SERVER)),
                        (knownServer, otherKey) -> {
                            InstanceKey instance = knownServer.member().key();
                            return (isRelay
                                            ? logQueries().correlateRelayLogs(instance, otherKey, sourceCoordinates)
                                            : logQueries()
                                                    .correlate(instance, otherKey, sourceCoordinates)
                                                    .thenApply(correlation -> correlation.map(List::of)))
                                    .thenApply(renderOrReject(coordinates -> Reply.of(new QueryResultDocument(
                                            otherKey.toString(),
                                            coordinates.stream()
                                                    .map(BinlogCoordinates::toString)
                                                    .toList()))));
                        })
                .thenCompose(replyStage -> replyStage);
    }

    private static <T> Function<Checked<T>, Reply> renderOrReject(Function<T, Reply> render) {
        return result -> result.value()
                .map(render)
                .orElseThrow(() -> result.refusal()
                        .map(Rejected::of)
                        .orElseGet(() -> new Rejected(REFUSED, "the log query returned no result")));
    }
}
