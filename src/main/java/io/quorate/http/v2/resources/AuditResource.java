package io.quorate.http.v2.resources;

import io.quorate.consensus.log.ReplicatedLog;
import io.quorate.http.v2.Call;
import io.quorate.http.v2.Endpoint;
import io.quorate.http.v2.Paging;
import io.quorate.http.v2.QueryParameter;
import io.quorate.http.v2.Reply;
import io.quorate.model.AuditRecord;
import io.quorate.model.InstanceKey;
import io.quorate.service.FleetLookup;
import io.quorate.service.api.v2.AuditDocument;
import java.util.List;
import java.util.Optional;

/** The audit log. */
final class AuditResource {

    private static final QueryParameter INSTANCE = QueryParameter.text("instance", "Only entries about this server.");
    private static final QueryParameter TYPE = QueryParameter.text("type", "Only entries of this type.");

    private final FleetLookup fleet;
    private final ReplicatedLog log;

    AuditResource(FleetLookup fleet, ReplicatedLog log) {
        this.fleet = fleet;
        this.log = log;
    }

    List<Endpoint> endpoints() {
        return List.of(Endpoint.get("audit", "The audit log, newest first")
                .takes(INSTANCE, TYPE)
                .returnsPage(AuditDocument.class)
                .handledBy(this::listEntries));
    }

    private Reply listEntries(Call call) {
        Optional<InstanceKey> instance = call.query(INSTANCE.name()).map(text -> fleet.parseKey(INSTANCE.name(), text));
        Optional<String> type = call.query(TYPE.name());
        List<AuditRecord> matchingRecords = log.state().audits().records().stream()
                .filter(record -> instance.isEmpty() || record.key().equals(instance))
                .filter(record -> type.isEmpty() || record.type().equals(type.get()))
                .toList();
        return Paging.newestFirst(call, matchingRecords, AuditRecord::id, AuditDocument::of);
    }
}
