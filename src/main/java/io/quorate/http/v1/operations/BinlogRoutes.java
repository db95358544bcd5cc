package io.quorate.http.v1.operations;

import io.quorate.control.act.operations.plan.Checked;
import io.quorate.control.act.operations.plan.EquivalentCoordinates.ServerCoordinates;
import io.quorate.control.act.operations.query.LogQueries;
import io.quorate.control.act.operations.query.LogQueries.Entry;
import io.quorate.http.ApiRequest;
import io.quorate.http.ApiResponse;
import io.quorate.http.BadRequest;
import io.quorate.http.OrchestratorPhrases;
import io.quorate.http.routing.EndpointTable;
import io.quorate.http.v1.PathLookup;
import io.quorate.model.BinlogCoordinates;
import io.quorate.model.BinlogCoordinates.Kind;
import io.quorate.service.api.Json;
import io.quorate.service.api.v1.KeyJson;
import io.quorate.service.port.Ports;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Finds events in binary and relay logs, and correlates coordinates between two servers. These endpoints change
 * nothing, but they require write access because a search can put load on a server.
 */
public record BinlogRoutes(PathLookup lookup, Ports ports) {

    private static final String TWO_SERVERS_PATH = "/:host/:port/:belowHost/:belowPort";

    private LogQueries logQueries() {
        return ports.operations().queries().logs();
    }

    public void addTo(EndpointTable table) {
        table.privilegedReadAsync(
                "last-pseudo-gtid/:host/:port",
                request -> lookup.instanceAndTarget(request)
                        .thenCompose(keys -> logQueries().lastPseudoGtid(keys.instance()))
                        .thenApply(renderValueOrError(BinlogRoutes::entryResponse)));
        table.privilegedReadAsync(
                "find-binlog-entry/:host/:port",
                request -> lookup.instanceAndTarget(request)
                        .thenCompose(keys -> logQueries().findEventByText(keys.instance(), requiredPattern(request)))
                        .thenApply(renderValueOrError(entry -> coordinatesResponse(entry.coordinates()))));
        table.privilegedReadAsync(
                "last-executed-relay-entry/:host/:port",
                request -> lookup.instanceAndTarget(request)
                        .thenCompose(keys -> logQueries().lastExecutedEvent(keys.instance()))
                        .thenApply(renderValueOrError(BinlogRoutes::executedEntryResponse)));
        table.privilegedReadAsync(
                "correlate-binlog-pos" + TWO_SERVERS_PATH,
                request -> lookup.instanceAndTarget(request)
                        .thenCompose(keys -> logQueries()
                                .correlate(
                                        keys.instance(), keys.target(), coordinatesParameter(request, Kind.BINARY_LOG)))
                        .thenApply(renderValueOrError(BinlogRoutes::coordinatesResponse)));
        table.privilegedReadAsync("correlate-relaylog-pos" + TWO_SERVERS_PATH, this::correlateRelayLogs);
        table.privilegedReadOnLeader("master-equivalent/:host/:port/:logFile/:logPos", this::findEquivalentCoordinates);
    }

    private CompletionStage<ApiResponse> findEquivalentCoordinates(ApiRequest request) {
        BinlogCoordinates coordinates =
                BinlogCoordinates.binary(request.path("logFile"), request.integerPathParameter("logPos"));
        return lookup.instanceAndTarget(request).thenApply(keys -> {
            List<ServerCoordinates> equivalentCoordinates =
                    logQueries().equivalentCoordinates(keys.instance(), coordinates);
            return ApiResponse.ok(
                    "Found " + equivalentCoordinates.size() + " equivalent coordinates",
                    equivalentCoordinates.isEmpty()
                            ? Json.nullValue()
                            : Json.array(
                                    equivalentCoordinates,
                                    (json, serverCoordinates) -> KeyJson.writeServerCoordinates(
                                            json, serverCoordinates.server(), serverCoordinates.coordinates())));
        });
    }

    private CompletionStage<ApiResponse> correlateRelayLogs(ApiRequest request) {
        return lookup.instanceAndTarget(request)
                .thenCompose(keys -> logQueries()
                        .correlateRelayLogs(
                                keys.instance(), keys.target(), coordinatesParameter(request, Kind.RELAY_LOG)))
                .thenApply(renderValueOrError(BinlogRoutes::coordinatesListResponse));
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
        Optional<Long> position = request.parseInteger(text.substring(colon + 1));
        if (colon < 1 || position.isEmpty() || position.get() < 0) {
            throw new BadRequest("Invalid binlog: '" + text + "' is not file:position");
        }
        return Optional.of(new BinlogCoordinates(text.substring(0, colon), position.get(), kind));
    }

    static <T> Function<Checked<T>, ApiResponse> renderValueOrError(Function<T, ApiResponse> render) {
        return checkedResult -> checkedResult
                .value()
                .map(render)
                .orElseGet(() -> ApiResponse.error(checkedResult
                        .refusal()
                        .map(OrchestratorPhrases::message)
                        .orElse("")));
    }

    /** The message holds the coordinates, and the details hold the event's text. */
    private static ApiResponse entryResponse(Entry entry) {
        return ApiResponse.ok(entry.coordinates().toString(), Json.string(entry.text()));
    }

    private static ApiResponse coordinatesResponse(BinlogCoordinates coordinates) {
        return ApiResponse.ok(coordinates.toString(), Json.string(coordinates.toString()));
    }

    /**
     * The message holds the coordinates. The details hold the event's text, a colon and the position of the next event.
     */
    private static ApiResponse executedEntryResponse(Entry entry) {
        String nextPositionSuffix = entry.next()
                .map(nextCoordinates -> ":" + nextCoordinates.position())
                .orElse("");
        return ApiResponse.ok(entry.coordinates().toString(), Json.string(entry.text() + nextPositionSuffix));
    }

    private static ApiResponse coordinatesListResponse(List<BinlogCoordinates> coordinates) {
        String text = coordinates.stream().map(BinlogCoordinates::toString).collect(Collectors.joining(";"));
        return ApiResponse.ok(text, Json.string(text));
    }
}
