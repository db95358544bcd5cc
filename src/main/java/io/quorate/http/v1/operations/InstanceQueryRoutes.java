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
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;

/** What the old systems told on the command line of the server's machine only, for the commands that ask a node. */
public final class InstanceQueryRoutes {

    private static final Duration USUAL_WAIT = Duration.ofMinutes(1);
    private static final long MOST_SECONDS = 600;

    private final Ports ports;
    private final Lookup lookup;
    private final Settings settings;

    public InstanceQueryRoutes(Ports ports, Lookup lookup, Settings settings) {
        this.ports = ports;
        this.lookup = lookup;
        this.settings = settings;
    }

    public void addTo(EndpointTable table) {
        table.ask("instance-status/:host/:port", this::status);
        table.ask("master-pos-wait/:host/:port/:logFile/:logPos", this::await);
        table.read("hostname-unresolve-names", this::names);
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
        Duration limit = limit(request.query("seconds"), request);
        return lookup.key(request)
                .thenCompose(key -> ports.operations()
                        .questions()
                        .awaitPosition(key, wanted, limit)
                        .thenApply(checked -> checked.value()
                                .map(reached -> Answer.ok(key + " has executed up to " + reached, KeyJson.of(key)))
                                .orElseGet(() -> Answer.error(checked.refusal()
                                        .map(refusal -> refusal.sentence())
                                        .orElse("")))));
    }

    private static Duration limit(String text, ApiRequest request) {
        if (text.isEmpty()) {
            return USUAL_WAIT;
        }
        Optional<Long> seconds = request.asInteger(text).filter(n -> n > 0 && n <= MOST_SECONDS);
        return Duration.ofSeconds(seconds.orElseThrow(
                () -> new BadRequest("Invalid seconds: '" + text + "' is not a number from 1 to " + MOST_SECONDS)));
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
}
