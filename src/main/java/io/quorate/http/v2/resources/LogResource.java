package io.quorate.http.v2.resources;

import static io.quorate.api.v2.ProblemCode.REFUSED;
import static io.quorate.api.v2.ProblemCode.UNKNOWN_INSTANCE;
import static io.quorate.api.v2.ProblemCode.UNRESOLVABLE_NAME;

import io.quorate.api.v2.AnswerDocuments.LoggedEventDocument;
import io.quorate.api.v2.AnswerDocuments.Told;
import io.quorate.http.v2.Call;
import io.quorate.http.v2.Endpoint;
import io.quorate.http.v2.Query;
import io.quorate.http.v2.Reply;
import io.quorate.model.BinlogCoordinates;
import io.quorate.model.BinlogCoordinates.Kind;
import io.quorate.model.InstanceKey;
import io.quorate.operations.plan.Checked;
import io.quorate.operations.query.LogQueries;
import io.quorate.operations.query.LogQueries.Entry;
import io.quorate.service.FleetLookup;
import io.quorate.service.Rejected;
import io.quorate.service.port.Ports;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Function;

/** Single events in the logs of servers, and the same place in the logs of two. */
final class LogResource {

    private static final Query TEXT = Query.text("text", "The whole text of the event.");
    private static final Query OTHER = Query.text("with", "host:port of the other server.");
    private static final Query FILE = Query.text("file", "A log file; the end of the log if omitted.");
    private static final Query POSITION = Query.number("position", "A position in that file.");
    private static final Query RELAY = Query.flag("relay", "Correlates the relay logs of two replicas of one source.");

    private final FleetLookup fleet;
    private final Ports ports;

    LogResource(FleetLookup fleet, Ports ports) {
        this.fleet = fleet;
        this.ports = ports;
    }

    private LogQueries logs() {
        return ports.operations().questions().logs();
    }

    List<Endpoint> endpoints() {
        return List.of(
                event("last-marker", "A server's last Pseudo-GTID entry", (call, key) -> logs().lastMarker(key)),
                event(
                                "log-event",
                                "The newest binlog event with exactly this text",
                                (call, key) -> logs().find(key, needed(call, TEXT)))
                        .takes(TEXT),
                event(
                        "last-executed-event",
                        "A replica's last executed relay log event",
                        (call, key) -> logs().lastExecuted(key)),
                Endpoint.get("instances/:instance/same-position", "Finds the equivalent coordinates on another server")
                        .takes(OTHER, FILE, POSITION, RELAY)
                        .answers(Told.class)
                        .forWriters()
                        .mayFail(UNKNOWN_INSTANCE, UNRESOLVABLE_NAME, REFUSED)
                        .asks(this::same));
    }

    private Endpoint event(
            String noun, String summary, BiFunction<Call, InstanceKey, CompletionStage<Checked<Entry>>> question) {
        return Endpoint.get("instances/:instance/" + noun, summary)
                .answers(LoggedEventDocument.class)
                .forWriters()
                .mayFail(UNKNOWN_INSTANCE, UNRESOLVABLE_NAME, REFUSED)
                .asks(call -> fleet.instance(call.path("instance")).thenCompose(found -> {
                    InstanceKey key = found.member().key();
                    return question.apply(call, key).thenApply(told(entry -> Reply.of(document(key, entry))));
                }));
    }

    private static LoggedEventDocument document(InstanceKey key, Entry entry) {
        return new LoggedEventDocument(
                key.toString(),
                entry.at().file(),
                entry.at().position(),
                entry.text(),
                entry.next().map(BinlogCoordinates::toString));
    }

    private static String needed(Call call, Query query) {
        return call.query(query.name()).orElseThrow(() -> Rejected.parameter(query.name(), "", "a text"));
    }

    private CompletionStage<Reply> same(Call call) {
        boolean isRelay = call.isSet(RELAY.name());
        Optional<BinlogCoordinates> at = call.query(FILE.name())
                .map(file -> new BinlogCoordinates(
                        file,
                        call.number(POSITION.name())
                                .orElseThrow(() -> Rejected.parameter(POSITION.name(), "", "a whole number")),
                        isRelay ? Kind.RELAY_LOG : Kind.BINARY_LOG));
        return fleet.instance(call.path("instance"))
                .thenCombine(fleet.key(OTHER.name(), needed(call, OTHER)), (found, other) -> {
                    InstanceKey own = found.member().key();
                    return (isRelay
                                    ? logs().correlateRelayLogs(own, other, at)
                                    : logs().correlate(own, other, at).thenApply(c -> c.map(List::of)))
                            .thenApply(told(places -> Reply.of(new Told(
                                    other.toString(),
                                    places.stream()
                                            .map(BinlogCoordinates::toString)
                                            .toList()))));
                })
                .thenCompose(answer -> answer);
    }

    private static <T> Function<Checked<T>, Reply> told(Function<T, Reply> form) {
        return checked -> checked.value()
                .map(form)
                .orElseThrow(() -> checked.refusal()
                        .map(Rejected::of)
                        .orElseGet(() -> new Rejected(REFUSED, "there is no answer")));
    }
}
