package io.quorate.http.v2.resources;

import static io.quorate.api.v2.ProblemCode.REFUSED_BY_STATE;
import static io.quorate.api.v2.ProblemCode.UNKNOWN_CLUSTER;
import static io.quorate.api.v2.ProblemCode.UNKNOWN_RECOVERY;

import io.quorate.api.v2.RecoveryDocument;
import io.quorate.api.v2.SettingRequests.Acknowledged;
import io.quorate.api.v2.SettingRequests.AcknowledgementRequest;
import io.quorate.api.v2.SettingRequests.AcknowledgementsRequest;
import io.quorate.api.v2.SettingRequests.RecoverySettings;
import io.quorate.http.Rejected;
import io.quorate.http.v2.Call;
import io.quorate.http.v2.Changes;
import io.quorate.http.v2.Endpoint;
import io.quorate.http.v2.Finding;
import io.quorate.http.v2.Reply;
import io.quorate.http.v2.Texts;
import io.quorate.model.RecoveryRecord;
import io.quorate.readmodel.ClusterRecoveries;
import io.quorate.service.port.Ports;
import io.quorate.statemachine.ClusterState;
import io.quorate.statemachine.RecoveryChange.Acknowledge;
import io.quorate.statemachine.RecoveryChange.Acknowledge.Scope;
import io.quorate.statemachine.RecoveryChange.SetRecoveriesDisabled;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** Saying that somebody has looked at recoveries, and the global switch. */
final class AcknowledgementResource {

    private final Finding finding;
    private final Changes changes;
    private final Ports ports;

    AcknowledgementResource(Finding finding, Changes changes, Ports ports) {
        this.finding = finding;
        this.changes = changes;
        this.ports = ports;
    }

    List<Endpoint> endpoints() {
        return List.of(
                Endpoint.get("recoveries/settings", "The global switch")
                        .answers(RecoverySettings.class)
                        .by(call -> Reply.of(settings(changes.state()))),
                Endpoint.put("recoveries/settings", "Turns automatic recoveries off or on, everywhere")
                        .takes(RecoverySettings.class)
                        .answers(RecoverySettings.class)
                        .canBeTried()
                        .conditional()
                        .asks(this::set),
                Endpoint.put("recoveries/:uid/acknowledgement", "Says that somebody has looked at it")
                        .takes(AcknowledgementRequest.class)
                        .answers(RecoveryDocument.class)
                        .mayFail(UNKNOWN_RECOVERY, REFUSED_BY_STATE)
                        .canBeTried()
                        .asks(this::acknowledge),
                Endpoint.post("acknowledgements", "Says that somebody has looked at several recoveries")
                        .takes(AcknowledgementsRequest.class)
                        .answers(Acknowledged.class)
                        .mayFail(UNKNOWN_CLUSTER)
                        .canBeTried()
                        .asks(this::acknowledgeAll));
    }

    private static RecoverySettings settings(ClusterState state) {
        return new RecoverySettings(!state.recoveries().areDisabled());
    }

    private CompletionStage<Reply> set(Call call) {
        RecoverySettings wanted = call.body(RecoverySettings.class);
        call.requireUnchanged(Optional.of(settings(changes.state())));
        return changes.make(
                call, new SetRecoveriesDisabled(!wanted.isEnabled()), (state, id) -> Reply.of(settings(state)));
    }

    private Acknowledge change(Call call, Scope scope, String comment, Optional<String> owner) {
        String node = ports.readModel().node().hostname();
        return new Acknowledge(
                scope, Texts.owner(owner, call, node), Texts.required("comment", comment), finding.now());
    }

    private CompletionStage<Reply> acknowledge(Call call) {
        AcknowledgementRequest request = call.body(AcknowledgementRequest.class);
        RecoveryRecord recovery = recovery(changes.state(), call.path("uid"));
        if (recovery.isRunning()) {
            throw new Rejected(
                    REFUSED_BY_STATE, "the recovery of " + recovery.failure().key() + " still runs");
        }
        return changes.make(
                call,
                change(call, new Scope(Scope.Kind.UID, recovery.uid()), request.comment(), request.owner()),
                (state, count) -> Reply.of(RecoveryDocument.of(recovery(state, recovery.uid()))));
    }

    private static RecoveryRecord recovery(ClusterState state, String uid) {
        return state.recoveries()
                .recovery(uid)
                .orElseThrow(() -> new Rejected(UNKNOWN_RECOVERY, "no recovery has the uid '" + uid + "'"));
    }

    private CompletionStage<Reply> acknowledgeAll(Call call) {
        AcknowledgementsRequest request = call.body(AcknowledgementsRequest.class);
        boolean all = request.all().orElse(false);
        long named = (all ? 1 : 0)
                + request.cluster().stream().count()
                + request.instance().stream().count();
        if (named != 1) {
            throw Texts.body("all", "or one of 'cluster' and 'instance' is needed; " + named + " of them are given");
        }
        List<RecoveryRecord> recoveries = changes.state().recoveries().recoveries();
        List<Scope> scopes = request.cluster()
                .map(name -> ofCluster(name, recoveries))
                .or(() -> request.instance()
                        .map(given -> finding.literal("instance", given))
                        .map(server -> ClusterRecoveries.toAcknowledge(server, recoveries)))
                .orElse(List.of(new Scope(Scope.Kind.ALL, "")));
        return changes.makeAll(
                call,
                scopes.stream()
                        .map(scope -> change(call, scope, request.comment(), request.owner()))
                        .toList(),
                count -> Reply.of(new Acknowledged(count)));
    }

    private List<Scope> ofCluster(String name, List<RecoveryRecord> recoveries) {
        List<Scope> scopes = ClusterRecoveries.toAcknowledge(name, finding.find(name), recoveries);
        if (scopes.isEmpty()) {
            throw new Rejected(UNKNOWN_CLUSTER, "no cluster, alias or known server is called '" + name + "'");
        }
        return scopes;
    }
}
