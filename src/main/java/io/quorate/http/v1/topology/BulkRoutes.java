package io.quorate.http.v1.topology;

import io.quorate.api.Json;
import io.quorate.api.KeyJson;
import io.quorate.api.SubmissionJson;
import io.quorate.http.Answer;
import io.quorate.http.ApiRequest;
import io.quorate.http.Settings;
import io.quorate.http.routing.EndpointTable;
import io.quorate.http.v1.Lookup;
import io.quorate.model.InstanceKey;
import io.quorate.service.port.Ports;
import io.quorate.statemachine.Notes;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;

/** Everything of a kind in one answer, for scripts. */
public final class BulkRoutes {

    private final Ports ports;
    private final Lookup lookup;
    private final Settings settings;

    public BulkRoutes(Ports ports, Lookup lookup, Settings settings) {
        this.ports = ports;
        this.lookup = lookup;
        this.settings = settings;
    }

    public void addTo(EndpointTable table) {
        table.readForWriters("bulk-instances", this::instances);
        table.readForWriters("bulk-promotion-rules", this::promotionRules);
    }

    private Answer instances(ApiRequest request) {
        return Answer.bare(Json.arrayOrNull(new TreeSet<>(lookup.view().keys()), KeyJson::write));
    }

    private Answer promotionRules(ApiRequest request) {
        Instant oldest = lookup.now().minus(settings.registering().candidateExpiry());
        List<Map.Entry<InstanceKey, Notes.Candidate>> rules =
                ports.log().state().notes().candidates().entrySet().stream()
                        .filter(entry -> entry.getValue().registeredAt().isAfter(oldest))
                        .toList();
        return Answer.bare(Json.arrayOrNull(
                rules, SubmissionJson.candidates(settings.registering().candidateExpiry())));
    }
}
