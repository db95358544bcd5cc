package io.quorate.http.v1.operations;

import io.quorate.api.Json;
import io.quorate.api.KeyJson;
import io.quorate.api.TopologyText;
import io.quorate.http.Answer;
import io.quorate.http.ApiRequest;
import io.quorate.http.BadRequest;
import io.quorate.http.Settings;
import io.quorate.http.routing.EndpointTable;
import io.quorate.http.v1.Lookup;
import io.quorate.model.BinlogCoordinates;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.readmodel.ClusterView;
import io.quorate.service.port.Ports;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;

/** Queries about one server. */
public record InstanceQueryRoutes(Ports ports, Lookup lookup, Settings settings) {

    private static final Duration USUAL_WAIT = Duration.ofMinutes(1);
    private static final long MOST_SECONDS = 600;

    public void addTo(EndpointTable table) {
        table.ask("instance-status/:host/:port", this::status);
        table.ask("master-pos-wait/:host/:port/:logFile/:logPos", this::await);
        table.read("hostname-unresolve-names", this::names);
        table.ask("locate-gtid-errant/:host/:port", this::errantLogs);
        table.change("restart-replica-statements/:host/:port", this::restartStatements);
        table.change("restart-slave-statements/:host/:port", this::restartStatements);
    }

    private CompletionStage<Answer> status(ApiRequest request) {
        return lookup.key(request).thenApply(key -> {
            ClusterView cluster = lookup.view()
                    .clusterOf(key)
                    .orElseThrow(() -> new BadRequest("Cannot read instance: " + key + " is not known"));
            Member member = cluster.member(key).orElseThrow();
            String text = new TopologyText(cluster.topology(), settings.thresholds(), lookup.now()).description(member);
            return Answer.ok("Status of " + key, Json.string(text));
        });
    }

    /** {@code ?seconds=}: how long to wait at most, from 1 to 600. */
    private CompletionStage<Answer> await(ApiRequest request) {
        BinlogCoordinates wanted =
                BinlogCoordinates.binary(request.path("logFile").strip(), request.integer("logPos"));
        Duration limit = request.positive("seconds", MOST_SECONDS)
                .map(Duration::ofSeconds)
                .orElse(USUAL_WAIT);
        return lookup.key(request)
                .thenCompose(key -> ports.operations()
                        .questions()
                        .awaitPosition(key, wanted, limit)
                        .thenApply(LogRoutes.orRefusal(
                                reached -> Answer.ok(key + " has executed up to " + reached, KeyJson.of(key)))));
    }

    private Answer names(ApiRequest request) {
        Map<InstanceKey, String> names =
                new TreeMap<>(ports.log().state().notes().unresolved());
        return Answer.ok("Names to use for " + names.size() + " instances", json -> {
            json.writeStartArray();
            for (Map.Entry<InstanceKey, String> entry : names.entrySet()) {
                json.writeStartObject();
                json.writeStringField("Hostname", entry.getKey().host());
                json.writeNumberField("Port", entry.getKey().port());
                json.writeStringField("UnresolvedHostname", entry.getValue());
                json.writeEndObject();
            }
            json.writeEndArray();
        });
    }

    private CompletionStage<Answer> errantLogs(ApiRequest request) {
        return lookup.key(request)
                .thenCompose(key -> ports.operations().questions().errantLogs(key))
                .thenApply(LogRoutes.orRefusal(files ->
                        Answer.ok("located errant GTID in " + files.size() + " binary logs", Json.strings(files))));
    }

    private CompletionStage<Answer> restartStatements(ApiRequest request) {
        return lookup.key(request)
                .thenCompose(key -> ports.operations().questions().restartStatements(key, request.query("q")))
                .thenApply(LogRoutes.orRefusal(sql ->
                        Answer.ok(sql.size() + " statements", sql.isEmpty() ? Json.nothing() : Json.strings(sql))));
    }
}
