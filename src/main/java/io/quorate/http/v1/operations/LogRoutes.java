package io.quorate.http.v1.operations;

import io.quorate.api.Json;
import io.quorate.api.KeyJson;
import io.quorate.http.Answer;
import io.quorate.http.ApiRequest;
import io.quorate.http.BadRequest;
import io.quorate.http.OrchestratorPhrases;
import io.quorate.http.routing.EndpointTable;
import io.quorate.http.v1.Lookup;
import io.quorate.model.BinlogCoordinates;
import io.quorate.model.BinlogCoordinates.Kind;
import io.quorate.operations.plan.Checked;
import io.quorate.operations.plan.Equivalences.Place;
import io.quorate.operations.query.LogQueries;
import io.quorate.operations.query.LogQueries.Entry;
import io.quorate.service.port.Ports;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Single events in the logs of servers, and the same place in the logs of two. Nothing is changed; but a search can keep
 * a server busy, so that only those may ask who may change something.
 */
public record LogRoutes(Lookup lookup, Ports ports) {

    private static final String BOTH = "/:host/:port/:belowHost/:belowPort";

    private LogQueries logs() {
        return ports.operations().questions().logs();
    }

    public void addTo(EndpointTable table) {
        table.askForWriters(
                "last-pseudo-gtid/:host/:port",
                r -> lookup.keys(r)
                        .thenCompose(keys -> logs().lastMarker(keys.own()))
                        .thenApply(orRefusal(LogRoutes::entry)));
        table.askForWriters(
                "find-binlog-entry/:host/:port",
                r -> lookup.keys(r)
                        .thenCompose(keys -> logs().find(keys.own(), wanted(r)))
                        .thenApply(orRefusal(entry -> place(entry.at()))));
        table.askForWriters(
                "last-executed-relay-entry/:host/:port",
                r -> lookup.keys(r)
                        .thenCompose(keys -> logs().lastExecuted(keys.own()))
                        .thenApply(orRefusal(LogRoutes::executed)));
        table.askForWriters(
                "correlate-binlog-pos" + BOTH,
                r -> lookup.keys(r)
                        .thenCompose(keys -> logs().correlate(keys.own(), keys.other(), at(r, Kind.BINARY_LOG)))
                        .thenApply(orRefusal(LogRoutes::place)));
        table.askForWriters("correlate-relaylog-pos" + BOTH, this::relayLogs);
        table.askLeaderForWriters("master-equivalent/:host/:port/:logFile/:logPos", this::equivalents);
    }

    private CompletionStage<Answer> equivalents(ApiRequest request) {
        BinlogCoordinates at = BinlogCoordinates.binary(request.path("logFile"), request.integer("logPos"));
        return lookup.keys(request).thenApply(keys -> {
            List<Place> found = logs().equivalents(keys.own(), at);
            return Answer.ok(
                    "Found " + found.size() + " equivalent coordinates",
                    found.isEmpty()
                            ? Json.nothing()
                            : Json.array(found, (json, place) -> KeyJson.place(json, place.server(), place.at())));
        });
    }

    private CompletionStage<Answer> relayLogs(ApiRequest request) {
        return lookup.keys(request)
                .thenCompose(keys -> logs().correlateRelayLogs(keys.own(), keys.other(), at(request, Kind.RELAY_LOG)))
                .thenApply(orRefusal(LogRoutes::places));
    }

    private static String wanted(ApiRequest request) {
        String text = request.query("pattern");
        if (text.isEmpty()) {
            throw new BadRequest("Missing pattern: the whole text of the event");
        }
        return text;
    }

    /** {@code ?binlog=file:position}. */
    private static Optional<BinlogCoordinates> at(ApiRequest request, Kind kind) {
        String text = request.query("binlog");
        if (text.isEmpty()) {
            return Optional.empty();
        }
        int colon = text.lastIndexOf(':');
        Optional<Long> position = request.asInteger(text.substring(colon + 1));
        if (colon < 1 || position.isEmpty() || position.get() < 0) {
            throw new BadRequest("Invalid binlog: '" + text + "' is not file:position");
        }
        return Optional.of(new BinlogCoordinates(text.substring(0, colon), position.get(), kind));
    }

    static <T> Function<Checked<T>, Answer> orRefusal(Function<T, Answer> form) {
        return checked -> checked.value()
                .map(form)
                .orElseGet(() -> Answer.error(
                        checked.refusal().map(OrchestratorPhrases::message).orElse("")));
    }

    /** The place as the message, the text as the details. */
    private static Answer entry(Entry entry) {
        return Answer.ok(entry.at().toString(), Json.string(entry.text()));
    }

    private static Answer place(BinlogCoordinates place) {
        return Answer.ok(place.toString(), Json.string(place.toString()));
    }

    /** The place as the message; in the details the text and, behind a colon, where the next event begins. */
    private static Answer executed(Entry entry) {
        String next = entry.next().map(place -> ":" + place.position()).orElse("");
        return Answer.ok(entry.at().toString(), Json.string(entry.text() + next));
    }

    private static Answer places(List<BinlogCoordinates> places) {
        String text = places.stream().map(BinlogCoordinates::toString).collect(Collectors.joining(";"));
        return Answer.ok(text, Json.string(text));
    }
}
