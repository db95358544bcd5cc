package io.quorate.http.v1.admin;

import io.quorate.http.ApiRequest;
import io.quorate.http.ApiResponse;
import io.quorate.http.routing.EndpointTable;
import io.quorate.http.v1.PathLookup;
import io.quorate.model.AuditRecord;
import io.quorate.service.api.Json;
import io.quorate.service.api.v1.AuditJson;
import io.quorate.service.port.Ports;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;

/** Serves the audit log in pages, newest first. */
public final class AuditLogRoutes {

    private final Ports ports;
    private final PathLookup lookup;

    public AuditLogRoutes(Ports ports, PathLookup lookup) {
        this.ports = ports;
        this.lookup = lookup;
    }

    public void addTo(EndpointTable table) {
        table.read("audit", request -> page(request, auditRecord -> true));
        table.readAsync("audit/instance/:host/:port", this::instancePage);
        table.readAsync("audit/instance/:host/:port/:page", this::instancePage);
        table.read("audit/:page", request -> page(request, auditRecord -> true));
    }

    private CompletionStage<ApiResponse> instancePage(ApiRequest request) {
        return lookup.key(request)
                .thenApply(key -> page(request, auditRecord -> auditRecord.key().equals(Optional.of(key))));
    }

    private ApiResponse page(ApiRequest request, Predicate<AuditRecord> filter) {
        long recordsToSkip = request.page() * ApiRequest.PAGE_SIZE;
        List<AuditRecord> records = ports.log().state().audits().records();
        List<AuditRecord> page = new ArrayList<>();
        for (int i = records.size() - 1; i >= 0 && page.size() < ApiRequest.PAGE_SIZE; i--) {
            AuditRecord record = records.get(i);
            if (filter.test(record)) {
                if (recordsToSkip == 0) {
                    page.add(record);
                } else {
                    recordsToSkip--;
                }
            }
        }
        return ApiResponse.withoutEnvelope(Json.array(page, AuditJson::write));
    }
}
