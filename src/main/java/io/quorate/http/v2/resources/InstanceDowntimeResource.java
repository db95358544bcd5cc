package io.quorate.http.v2.resources;

import static io.quorate.service.api.v2.ProblemCode.NOT_SET;
import static io.quorate.service.api.v2.ProblemCode.REFUSED_BY_STATE;
import static io.quorate.service.api.v2.ProblemCode.UNRESOLVABLE_NAME;

import io.quorate.http.v2.Call;
import io.quorate.http.v2.Endpoint;
import io.quorate.http.v2.Paging;
import io.quorate.http.v2.Reply;
import io.quorate.http.v2.RequestFields;
import io.quorate.model.Downtime;
import io.quorate.model.InstanceKey;
import io.quorate.service.Downtimes;
import io.quorate.service.FleetLookup;
import io.quorate.service.Rejected;
import io.quorate.service.api.v2.DowntimeRequest;
import io.quorate.service.api.v2.ServerMetadataDocument.DowntimeDocument;
import io.quorate.service.api.v2.ServerMetadataDocument.MaintenanceDocument;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** Downtimes and maintenance locks of servers. Both can be set before a server is discovered. */
record InstanceDowntimeResource(FleetLookup fleet, Downtimes downtimes) {

    List<Endpoint> endpoints() {
        String downtimePath = "instances/:instance/downtime";
        String maintenancePath = "instances/:instance/maintenance";
        return List.of(
                Endpoint.get(downtimePath, "A server's downtime")
                        .returns(DowntimeDocument.class)
                        .mayFailWith(NOT_SET, UNRESOLVABLE_NAME)
                        .handledAsyncBy(call -> get(call, this::downtime)),
                Endpoint.put(downtimePath, "Begins a server's downtime, which suppresses its automatic recovery")
                        .takes(DowntimeRequest.class)
                        .returns(DowntimeDocument.class)
                        .mayFailWith(UNRESOLVABLE_NAME)
                        .supportsDryRun()
                        .supportsConditionalRequests()
                        .handledAsyncBy(this::beginDowntime),
                Endpoint.delete(downtimePath, "Ends a server's downtime, if any")
                        .returnsNoContent()
                        .mayFailWith(REFUSED_BY_STATE, UNRESOLVABLE_NAME)
                        .supportsDryRun()
                        .supportsConditionalRequests()
                        .handledAsyncBy(this::endDowntime),
                Endpoint.get(maintenancePath, "A server's maintenance lock")
                        .returns(MaintenanceDocument.class)
                        .mayFailWith(NOT_SET, UNRESOLVABLE_NAME)
                        .handledAsyncBy(call -> get(call, this::maintenance)),
                Endpoint.put(
                                maintenancePath,
                                "Locks a server for maintenance, which excludes it from analysis and operations")
                        .takes(DowntimeRequest.class)
                        .returns(MaintenanceDocument.class)
                        .mayFailWith(REFUSED_BY_STATE, UNRESOLVABLE_NAME)
                        .supportsDryRun()
                        .supportsConditionalRequests()
                        .handledAsyncBy(this::beginMaintenance),
                Endpoint.delete(maintenancePath, "Ends a server's maintenance, if any")
                        .returnsNoContent()
                        .mayFailWith(REFUSED_BY_STATE, UNRESOLVABLE_NAME)
                        .supportsDryRun()
                        .supportsConditionalRequests()
                        .handledAsyncBy(this::endMaintenance),
                Endpoint.get("maintenances", "All active maintenance locks")
                        .returnsPage(MaintenanceDocument.class)
                        .handledBy(this::listMaintenanceLocks));
    }

    private <T> CompletionStage<Reply> get(Call call, Function<InstanceKey, Optional<T>> findDocument) {
        return fleet.of(call)
                .resolveKey(call.path("instance"))
                .thenApply(key -> findDocument
                        .apply(key)
                        .map(Reply::of)
                        .orElseThrow(() -> new Rejected(
                                NOT_SET, "the requested downtime or maintenance lock is not set on " + key)));
    }

    private Optional<DowntimeDocument> downtime(InstanceKey key) {
        return downtimes.downtime(fleet.state(), key).map(this::document);
    }

    private DowntimeDocument document(Downtime downtime) {
        return DowntimeDocument.of(downtime, downtimes.warnings(downtime.key()));
    }

    private Optional<MaintenanceDocument> maintenance(InstanceKey key) {
        return downtimes.maintenance(fleet.state(), key).map(MaintenanceDocument::of);
    }

    private CompletionStage<Reply> beginDowntime(Call call) {
        Downtimes.Period period = RequestFields.period(call, fleet);
        return call.resolveInstanceIfUnchanged(fleet, this::downtime)
                .thenCompose(key -> downtimes.begin(call, key, period))
                .thenApply(result -> Reply.of(document(result)));
    }

    private CompletionStage<Reply> endDowntime(Call call) {
        return call.resolveInstanceIfUnchanged(fleet, this::downtime)
                .thenCompose(key -> downtimes.end(call, key))
                .thenApply(ignored -> Reply.noContent());
    }

    private CompletionStage<Reply> beginMaintenance(Call call) {
        Downtimes.Period period = RequestFields.period(call, fleet);
        return call.resolveInstanceIfUnchanged(fleet, this::maintenance)
                .thenCompose(key -> downtimes.beginMaintenance(call, key, period))
                .thenApply(result -> Reply.of(MaintenanceDocument.of(result)));
    }

    private CompletionStage<Reply> endMaintenance(Call call) {
        return call.resolveInstanceIfUnchanged(fleet, this::maintenance)
                .thenCompose(key -> downtimes.endMaintenance(call, key))
                .thenApply(ignored -> Reply.noContent());
    }

    private Reply listMaintenanceLocks(Call call) {
        return Paging.byName(call, downtimes.maintenances(), lock -> lock.key().toString(), MaintenanceDocument::of);
    }
}
