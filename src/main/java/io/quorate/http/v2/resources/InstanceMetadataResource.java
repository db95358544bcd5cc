package io.quorate.http.v2.resources;

import static io.quorate.api.v2.ProblemCode.NOT_SET;
import static io.quorate.api.v2.ProblemCode.REFUSED_BY_STATE;
import static io.quorate.api.v2.ProblemCode.UNRESOLVABLE_NAME;

import io.quorate.api.v2.DowntimeRequest;
import io.quorate.api.v2.NotesDocument.DowntimeDocument;
import io.quorate.api.v2.NotesDocument.MaintenanceDocument;
import io.quorate.http.Rejected;
import io.quorate.http.v2.Call;
import io.quorate.http.v2.Changes;
import io.quorate.http.v2.Endpoint;
import io.quorate.http.v2.Finding;
import io.quorate.http.v2.Paging;
import io.quorate.http.v2.Reply;
import io.quorate.http.v2.Texts;
import io.quorate.model.Downtime;
import io.quorate.model.InstanceKey;
import io.quorate.model.Maintenance;
import io.quorate.service.port.Ports;
import io.quorate.statemachine.ClusterState;
import io.quorate.statemachine.NoteChange;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Downtimes and maintenances. They may be set on a server before it is watched. */
final class InstanceMetadataResource {

    private final Finding finding;
    private final Changes changes;
    private final Ports ports;

    InstanceMetadataResource(Finding finding, Changes changes, Ports ports) {
        this.finding = finding;
        this.changes = changes;
        this.ports = ports;
    }

    List<Endpoint> endpoints() {
        String downtime = "instances/:instance/downtime";
        String maintenance = "instances/:instance/maintenance";
        return List.of(
                Endpoint.get(downtime, "Its downtime")
                        .answers(DowntimeDocument.class)
                        .mayFail(NOT_SET, UNRESOLVABLE_NAME)
                        .asks(call -> shown(call, this::downtime)),
                Endpoint.put(downtime, "Downtimes it: its trouble is known and must not be acted upon")
                        .takes(DowntimeRequest.class)
                        .answers(DowntimeDocument.class)
                        .mayFail(UNRESOLVABLE_NAME)
                        .canBeTried()
                        .conditional()
                        .asks(this::beginDowntime),
                Endpoint.delete(downtime, "Ends its downtime; nothing happens when there is none")
                        .answersNothing()
                        .mayFail(UNRESOLVABLE_NAME)
                        .canBeTried()
                        .conditional()
                        .asks(this::endDowntime),
                Endpoint.get(maintenance, "Its maintenance")
                        .answers(MaintenanceDocument.class)
                        .mayFail(NOT_SET, UNRESOLVABLE_NAME)
                        .asks(call -> shown(call, this::maintenance)),
                Endpoint.put(maintenance, "Locks it: neither analysed nor touched by others")
                        .takes(DowntimeRequest.class)
                        .answers(MaintenanceDocument.class)
                        .mayFail(REFUSED_BY_STATE, UNRESOLVABLE_NAME)
                        .canBeTried()
                        .conditional()
                        .asks(this::beginMaintenance),
                Endpoint.delete(maintenance, "Ends its maintenance; nothing happens when there is none")
                        .answersNothing()
                        .mayFail(REFUSED_BY_STATE, UNRESOLVABLE_NAME)
                        .canBeTried()
                        .conditional()
                        .asks(this::endMaintenance),
                Endpoint.get("maintenances", "All maintenances that hold now")
                        .answersPage(MaintenanceDocument.class)
                        .by(this::maintenances));
    }

    /** What is said of a server now. */
    @FunctionalInterface
    private interface Note<T> {
        Optional<T> of(ClusterState state, InstanceKey key);
    }

    private <T> CompletionStage<Reply> shown(Call call, Note<T> note) {
        return finding.key(call)
                .thenApply(key -> note.of(changes.state(), key)
                        .map(Reply::of)
                        .orElseThrow(() -> new Rejected(NOT_SET, "there is none on " + key)));
    }

    private Optional<DowntimeDocument> downtime(ClusterState state, InstanceKey key) {
        return Optional.ofNullable(state.notes().downtimes().get(key))
                .filter(downtime -> downtime.isActiveAt(finding.now()))
                .map(DowntimeDocument::of);
    }

    private Optional<MaintenanceDocument> maintenance(ClusterState state, InstanceKey key) {
        return active(state, key).map(MaintenanceDocument::of);
    }

    private Optional<Maintenance> active(ClusterState state, InstanceKey key) {
        return Optional.ofNullable(state.notes().maintenances().get(key))
                .filter(maintenance -> maintenance.isActiveAt(finding.now()));
    }

    private String node() {
        return ports.readModel().node().hostname();
    }

    private CompletionStage<Reply> beginDowntime(Call call) {
        DowntimeRequest request = call.body(DowntimeRequest.class);
        return finding.key(call).thenCompose(key -> {
            call.requireUnchanged(downtime(changes.state(), key));
            Instant now = finding.now();
            Downtime downtime = new Downtime(
                    key,
                    Texts.owner(request.owner(), call, node()),
                    Texts.required("reason", request.reason()),
                    now,
                    Texts.end(request, now));
            return changes.make(
                    call,
                    new NoteChange.BeginDowntime(downtime),
                    (state, id) -> Reply.of(downtime(state, key).orElseGet(() -> DowntimeDocument.of(downtime))));
        });
    }

    private CompletionStage<Reply> endDowntime(Call call) {
        return finding.key(call).thenCompose(key -> {
            call.requireUnchanged(downtime(changes.state(), key));
            return changes.make(call, new NoteChange.EndDowntime(key), (state, id) -> Reply.nothing());
        });
    }

    private CompletionStage<Reply> beginMaintenance(Call call) {
        DowntimeRequest request = call.body(DowntimeRequest.class);
        return finding.key(call).thenCompose(key -> {
            call.requireUnchanged(maintenance(changes.state(), key));
            Instant now = finding.now();
            Maintenance begun = new Maintenance(
                    0,
                    key,
                    Texts.owner(request.owner(), call, node()),
                    Texts.required("reason", request.reason()),
                    now,
                    Optional.of(Texts.end(request, now)));
            return changes.make(
                    call,
                    new NoteChange.BeginMaintenance(key, begun.owner(), begun.reason(), now, begun.ends()),
                    (state, id) -> Reply.of(maintenance(state, key).orElseGet(() -> MaintenanceDocument.of(begun))));
        });
    }

    private CompletionStage<Reply> endMaintenance(Call call) {
        return finding.key(call).thenCompose(key -> {
            call.requireUnchanged(maintenance(changes.state(), key));
            return active(changes.state(), key)
                    .map(held -> changes.make(
                            call, new NoteChange.EndMaintenance(held.id()), (state, id) -> Reply.nothing()))
                    .orElseGet(() -> CompletableFuture.completedFuture(Reply.nothing()));
        });
    }

    private Reply maintenances(Call call) {
        Instant now = finding.now();
        List<Maintenance> active = changes.state().notes().maintenances().values().stream()
                .filter(maintenance -> maintenance.isActiveAt(now))
                .toList();
        return Paging.byName(call, active, maintenance -> maintenance.key().toString(), MaintenanceDocument::of);
    }
}
