package io.quorate.http.v2.resources;

import static io.quorate.api.v2.ProblemCode.NOT_SET;
import static io.quorate.api.v2.ProblemCode.REFUSED_BY_STATE;
import static io.quorate.api.v2.ProblemCode.UNKNOWN_CLUSTER;

import io.quorate.api.v2.DowntimeRequest;
import io.quorate.api.v2.NotesDocument.ClusterDowntimeDocument;
import io.quorate.http.Rejected;
import io.quorate.http.v2.Call;
import io.quorate.http.v2.Changes;
import io.quorate.http.v2.Endpoint;
import io.quorate.http.v2.Finding;
import io.quorate.http.v2.Reply;
import io.quorate.http.v2.Texts;
import io.quorate.model.ClusterDowntime;
import io.quorate.readmodel.ClusterView;
import io.quorate.service.port.Ports;
import io.quorate.statemachine.ClusterBook;
import io.quorate.statemachine.ClusterChange.SetDowntime;
import io.quorate.statemachine.ClusterState;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** Downtimes of whole clusters. They hold whoever the primary is, and for servers that join later. */
final class ClusterDowntimeResource {

    private final Finding finding;
    private final Changes changes;
    private final Ports ports;

    ClusterDowntimeResource(Finding finding, Changes changes, Ports ports) {
        this.finding = finding;
        this.changes = changes;
        this.ports = ports;
    }

    List<Endpoint> endpoints() {
        String downtime = "clusters/:cluster/downtime";
        return List.of(
                Endpoint.get(downtime, "The downtime of all of it")
                        .answers(ClusterDowntimeDocument.class)
                        .mayFail(UNKNOWN_CLUSTER, NOT_SET)
                        .by(this::shown),
                Endpoint.put(downtime, "Downtimes all of it: nothing in it is repaired unasked until then")
                        .takes(DowntimeRequest.class)
                        .answers(ClusterDowntimeDocument.class)
                        .mayFail(UNKNOWN_CLUSTER, REFUSED_BY_STATE)
                        .canBeTried()
                        .conditional()
                        .asks(this::begin),
                Endpoint.delete(downtime, "Ends it; its servers' own downtimes stay")
                        .answersNothing()
                        .mayFail(UNKNOWN_CLUSTER, REFUSED_BY_STATE)
                        .canBeTried()
                        .conditional()
                        .asks(this::end));
    }

    private Optional<ClusterDowntimeDocument> document(ClusterState state, ClusterView cluster) {
        return state.clusters()
                .of(cluster.name())
                .flatMap(ClusterBook.Entry::downtime)
                .filter(downtime -> downtime.isActiveAt(finding.now()))
                .map(ClusterDowntimeDocument::of);
    }

    private Reply shown(Call call) {
        ClusterView cluster = finding.cluster(call);
        return document(changes.state(), cluster)
                .map(Reply::of)
                .orElseThrow(() -> new Rejected(NOT_SET, "the cluster " + cluster.alias() + " has none"));
    }

    private CompletionStage<Reply> begin(Call call) {
        DowntimeRequest request = call.body(DowntimeRequest.class);
        Instant now = finding.now();
        ClusterDowntime downtime = new ClusterDowntime(
                Texts.owner(request.owner(), call, ports.readModel().node().hostname()),
                Texts.required("reason", request.reason()),
                now,
                Texts.end(request, now));
        return set(call, Optional.of(downtime));
    }

    private CompletionStage<Reply> end(Call call) {
        return set(call, Optional.empty());
    }

    private CompletionStage<Reply> set(Call call, Optional<ClusterDowntime> downtime) {
        ClusterView cluster = finding.cluster(call);
        call.requireUnchanged(document(changes.state(), cluster));
        String id = cluster.id().orElseThrow(() -> new Rejected(REFUSED_BY_STATE, cluster.whyItHasNoId()));
        return changes.make(
                call,
                new SetDowntime(id, downtime),
                (state, number) -> document(state, cluster).map(Reply::of).orElseGet(Reply::nothing));
    }
}
