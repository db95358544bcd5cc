package io.quorate.http.v1.admin;

import io.quorate.api.AuditJson;
import io.quorate.api.Json;
import io.quorate.http.Answer;
import io.quorate.http.ApiRequest;
import io.quorate.http.routing.EndpointTable;
import io.quorate.http.v1.Lookup;
import io.quorate.model.AuditRecord;
import io.quorate.service.port.Ports;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;

/** Who changed what, newest first, in pages. */
public final class AuditLogRoutes {

    private final Ports ports;
    private final Lookup lookup;

    public AuditLogRoutes(Ports ports, Lookup lookup) {
        this.ports = ports;
        this.lookup = lookup;
    }

    public void addTo(EndpointTable table) {
        table.read("audit", r -> page(r, audit -> true));
        table.ask("audit/instance/:host/:port", this::ofInstance);
        table.ask("audit/instance/:host/:port/:page", this::ofInstance);
        table.read("audit/:page", r -> page(r, audit -> true));
    }

    private CompletionStage<Answer> ofInstance(ApiRequest request) {
        return lookup.key(request)
                .thenApply(key -> page(request, audit -> audit.key().equals(Optional.of(key))));
    }

    private Answer page(ApiRequest request, Predicate<AuditRecord> wanted) {
        long skipped = request.page() * ApiRequest.PAGE_SIZE;
        List<AuditRecord> records = ports.log().state().audits().records();
        List<AuditRecord> shown = new ArrayList<>();
        for (int i = records.size() - 1; i >= 0 && shown.size() < ApiRequest.PAGE_SIZE; i--) {
            AuditRecord record = records.get(i);
            if (wanted.test(record)) {
                if (skipped == 0) {
                    shown.add(record);
                } else {
                    skipped--;
                }
            }
        }
        return Answer.bare(Json.array(shown, AuditJson::write));
    }
}
