package io.quorate.http.v1.operations;

import io.quorate.api.Json;
import io.quorate.api.v1.KeyJson;
import io.quorate.http.ApiRequest;
import io.quorate.http.ApiResponse;
import io.quorate.http.BadRequest;
import io.quorate.http.OrchestratorPhrases;
import io.quorate.http.routing.EndpointTable;
import io.quorate.http.v1.PathLookup;
import io.quorate.model.BinlogCoordinates;
import io.quorate.model.BinlogCoordinates.Kind;
import io.quorate.operations.plan.Checked;
import io.quorate.operations.plan.EquivalentCoordinates.ServerCoordinates;
import io.quorate.operations.query.LogQueries;
import io.quorate.operations.query.LogQueries.Entry;
import io.quorate.service.port.Ports;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Finds events in binary and relay logs, and correlates coordinates between two servers. These reads require write
 * access, because a search can put load on a server.
 */
public record BinlogRoutes(PathLookup lookup, Ports ports) {

    private static final String TWO_SERVERS = "/:host/:port/:belowHost/:belowPort";

    private LogQueries logs() {
        return ports.operations().queries().logs();
    }

    public void addTo(EndpointTable table) {
        table.readAsyncForWriters(
                "last-pseudo-gtid/:host/:port",
                r -> lookup.keys(r)
                        .thenCompose(keys -> logs().lastPseudoGtid(keys.instance()))
                        .thenApply(orRefusal(BinlogRoutes::entryResponse)));
        table.readAsyncForWriters(
                "find-binlog-entry/:host/:port",
                r -> lookup.keys(r)
                        .thenCompose(keys -> logs().find(keys.instance(), requiredPattern(r)))
                        .thenApply(orRefusal(entry -> coordinatesResponse(entry.at()))));
        table.readAsyncForWriters(
                "last-executed-relay-entry/:host/:port",
                r -> lookup.keys(r)
                        .thenCompose(keys -> logs().lastExecuted(keys.instance()))
                        .thenApply(orRefusal(BinlogRoutes::executedEntryResponse)));
        table.readAsyncForWriters(
                "correlate-binlog-pos" + TWO_SERVERS,
                r -> lookup.keys(r)
                        .thenCompose(keys -> logs().correlate(
                                        keys.instance(), keys.target(), coordinatesParameter(r, Kind.BINARY_LOG)))
                        .thenApply(orRefusal(BinlogRoutes::coordinatesResponse)));
        table.readAsyncForWriters("correlate-relaylog-pos" + TWO_SERVERS, this::relayLogs);
        table.readOnLeaderForWriters("master-equivalent/:host/:port/:logFile/:logPos", this::equivalents);
    }

    private CompletionStage<ApiResponse> equivalents(ApiRequest request) {
        BinlogCoordinates at = BinlogCoordinates.binary(request.path("logFile"), request.integer("logPos"));
        return lookup.keys(request).thenApply(keys -> {
            List<ServerCoordinates> found = logs().equivalents(keys.instance(), at);
            return ApiResponse.ok(
                    "Found " + found.size() + " equivalent coordinates",
                    found.isEmpty()
                            ? Json.nullValue()
                            : Json.array(
                                    found,
                                    (json, serverCoordinates) -> KeyJson.writeServerCoordinates(
                                            json, serverCoordinates.server(), serverCoordinates.coordinates())));
        });
    }

    private CompletionStage<ApiResponse> relayLogs(ApiRequest request) {
        return lookup.keys(request)
                .thenCompose(keys -> logs().correlateRelayLogs(
                                keys.instance(), keys.target(), coordinatesParameter(request, Kind.RELAY_LOG)))
                .thenApply(orRefusal(BinlogRoutes::coordinatesListResponse));
    }

    private static String requiredPattern(ApiRequest request) {
        String text = request.query("pattern");
        if (text.isEmpty()) {
            throw new BadRequest("Missing pattern: set ?pattern= to the full text of the event to find");
        }
        return text;
    }

    /** Parses {@code ?binlog=file:position}. */
    private static Optional<BinlogCoordinates> coordinatesParameter(ApiRequest request, Kind kind) {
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

    static <T> Function<Checked<T>, ApiResponse> orRefusal(Function<T, ApiResponse> render) {
        return checked -> checked.value()
                .map(render)
                .orElseGet(() -> ApiResponse.error(
                        checked.refusal().map(OrchestratorPhrases::message).orElse("")));
    }

    /** The message holds the coordinates, and the details hold the event's text. */
    private static ApiResponse entryResponse(Entry entry) {
        return ApiResponse.ok(entry.at().toString(), Json.string(entry.text()));
    }

    private static ApiResponse coordinatesResponse(BinlogCoordinates coordinates) {
        return ApiResponse.ok(coordinates.toString(), Json.string(coordinates.toString()));
    }

    /**
     * The message holds the coordinates. The details hold the event's text, a colon and the position of the next event.
     */
    private static ApiResponse executedEntryResponse(Entry entry) {
        String next = entry.next().map(place -> ":" + place.position()).orElse("");
        return ApiResponse.ok(entry.at().toString(), Json.string(entry.text() + next));
    }

    private static ApiResponse coordinatesListResponse(List<BinlogCoordinates> coordinates) {
        String text = coordinates.stream().map(BinlogCoordinates::toString).collect(Collectors.joining(";"));
        return ApiResponse.ok(text, Json.string(text));
    }
}
