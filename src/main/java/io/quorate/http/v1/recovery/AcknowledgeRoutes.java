package io.quorate.http.v1.recovery;

import io.quorate.api.Json;
import io.quorate.api.KeyJson;
import io.quorate.http.Answer;
import io.quorate.http.ApiRequest;
import io.quorate.http.BadRequest;
import io.quorate.http.routing.EndpointTable;
import io.quorate.http.v1.Lookup;
import io.quorate.http.v1.Proposals;
import io.quorate.model.Amount;
import io.quorate.model.RecoveryRecord;
import io.quorate.readmodel.ClusterRecoveries;
import io.quorate.readmodel.ClusterView;
import io.quorate.service.port.Ports;
import io.quorate.statemachine.RecoveryChange.Acknowledge;
import io.quorate.statemachine.RecoveryChange.Acknowledge.Scope;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** Saying that somebody has looked at a recovery, so that the next one may run. */
public final class AcknowledgeRoutes {

    private final Ports ports;
    private final Lookup lookup;
    private final Proposals proposals;

    public AcknowledgeRoutes(Ports ports, Lookup lookup, Proposals proposals) {
        this.ports = ports;
        this.lookup = lookup;
        this.proposals = proposals;
    }

    public void addTo(EndpointTable table) {
        table.change(
                "ack-recovery/cluster/:clusterHint",
                r -> cluster(r, r.path("clusterHint").strip()));
        table.change(
                "ack-recovery/cluster/alias/:clusterAlias",
                r -> cluster(r, r.path("clusterAlias").strip()));
        table.change("ack-recovery/instance/:host/:port", this::instance);
        table.change("ack-recovery/uid/:uid", this::uid);
        table.change("ack-recovery/:recoveryId", this::id);
        table.change("ack-all-recoveries", this::all);
    }

    private Acknowledge acknowledge(ApiRequest request, Scope scope) {
        String comment = request.query("comment");
        if (comment.isEmpty()) {
            throw new BadRequest("No acknowledge comment given: add ?comment=");
        }
        String user = request.caller().user();
        String owner = user.isEmpty() ? ports.readModel().node().hostname() : user;
        return new Acknowledge(scope, owner, comment, lookup.now());
    }

    private CompletionStage<Answer> acknowledged(ApiRequest request, Acknowledge change, Json.Body details) {
        return proposals.propose(
                request,
                change,
                count -> Answer.ok("Acknowledged " + Amount.of(count, "recovery", "recoveries"), details));
    }

    /** @param whose what people are told that the recoveries are of */
    private CompletionStage<Answer> acknowledged(
            ApiRequest request, List<Scope> scopes, String whose, Json.Body details) {
        return proposals.proposeAll(
                scopes.stream().map(scope -> acknowledge(request, scope)).toList(),
                count -> Answer.ok(
                        "Acknowledged " + Amount.of(count, "recovery", "recoveries")
                                + (count == 0 ? ": none of " + whose + " is left to acknowledge" : ""),
                        details));
    }

    private CompletionStage<Answer> cluster(ApiRequest request, String hint) {
        Optional<ClusterView> cluster = lookup.find(hint);
        List<Scope> scopes = ClusterRecoveries.toAcknowledge(hint, cluster, recoveries());
        if (scopes.isEmpty()) {
            throw new BadRequest(
                    "Unable to determine cluster name: no cluster, alias or known server is called '" + hint + "'");
        }
        String name = cluster.map(ClusterView::name).orElse(hint);
        return acknowledged(request, scopes, name, Json.string(name));
    }

    private List<RecoveryRecord> recoveries() {
        return ports.log().state().recoveries().recoveries();
    }

    private CompletionStage<Answer> instance(ApiRequest request) {
        return lookup.key(request)
                .thenCompose(key -> acknowledged(
                        request, ClusterRecoveries.toAcknowledge(key, recoveries()), key.toString(), KeyJson.of(key)));
    }

    private CompletionStage<Answer> id(ApiRequest request) {
        String id = Long.toString(request.integer("recoveryId"));
        return acknowledged(request, acknowledge(request, new Scope(Scope.Kind.ID, id)), Json.string(id));
    }

    private CompletionStage<Answer> uid(ApiRequest request) {
        String uid = request.path("uid").strip();
        Scope.Kind kind =
                recoveries().stream().anyMatch(r -> Long.toString(r.id()).equals(uid)) ? Scope.Kind.ID : Scope.Kind.UID;
        return acknowledged(request, acknowledge(request, new Scope(kind, uid)), Json.string(uid));
    }

    private CompletionStage<Answer> all(ApiRequest request) {
        Acknowledge change = acknowledge(request, new Scope(Scope.Kind.ALL, ""));
        return acknowledged(request, change, Json.string(change.comment()));
    }
}
