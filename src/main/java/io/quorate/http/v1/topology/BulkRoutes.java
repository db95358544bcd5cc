package io.quorate.http.v1.topology;

import io.quorate.consensus.statemachine.ServerMetadata;
import io.quorate.http.ApiRequest;
import io.quorate.http.ApiResponse;
import io.quorate.http.HttpSettings;
import io.quorate.http.routing.EndpointTable;
import io.quorate.http.v1.PathLookup;
import io.quorate.model.InstanceKey;
import io.quorate.service.api.Json;
import io.quorate.service.api.v1.KeyJson;
import io.quorate.service.api.v1.RegistrationJson;
import io.quorate.service.port.Ports;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;

/** Lists all servers or all promotion rules in one response, for scripts. */
public final class BulkRoutes {

    private final Ports ports;
    private final PathLookup lookup;
    private final HttpSettings settings;

    public BulkRoutes(Ports ports, PathLookup lookup, HttpSettings settings) {
        this.ports = ports;
        this.lookup = lookup;
        this.settings = settings;
    }

    public void addTo(EndpointTable table) {
        table.privilegedRead("bulk-instances", this::instances);
        table.privilegedRead("bulk-promotion-rules", this::promotionRules);
    }

    private ApiResponse instances(ApiRequest request) {
        return ApiResponse.withoutEnvelope(
                Json.arrayOrNull(new TreeSet<>(lookup.view().serverKeys()), KeyJson::write));
    }

    private ApiResponse promotionRules(ApiRequest request) {
        Instant expiryCutoff = lookup.now().minus(settings.registration().candidateExpiry());
        List<Map.Entry<InstanceKey, ServerMetadata.Candidate>> rules =
                ports.log().state().metadata().candidates().entrySet().stream()
                        .filter(entry -> entry.getValue().registeredAt().isAfter(expiryCutoff))
                        .toList();
        return ApiResponse.withoutEnvelope(Json.arrayOrNull(
                rules, RegistrationJson.candidateWriter(settings.registration().candidateExpiry())));
    }
}
