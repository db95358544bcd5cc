package io.quorate.http.v2.resources;

import static io.quorate.service.api.v2.ProblemCode.REFUSED_BY_STATE;
import static io.quorate.service.api.v2.ProblemCode.UNKNOWN_CLUSTER;
import static io.quorate.service.api.v2.ProblemCode.UNKNOWN_RECOVERY;

import io.quorate.consensus.statemachine.ReplicatedState;
import io.quorate.http.v2.Call;
import io.quorate.http.v2.Endpoint;
import io.quorate.http.v2.Reply;
import io.quorate.http.v2.RequestFields;
import io.quorate.service.Acknowledgements;
import io.quorate.service.FleetLookup;
import io.quorate.service.Recoveries;
import io.quorate.service.Rejected;
import io.quorate.service.api.v2.ChangeRequestDocuments.AcknowledgedCount;
import io.quorate.service.api.v2.ChangeRequestDocuments.AcknowledgementRequest;
import io.quorate.service.api.v2.ChangeRequestDocuments.AcknowledgementsRequest;
import io.quorate.service.api.v2.ChangeRequestDocuments.RecoverySettings;
import io.quorate.service.api.v2.RecoveryDocument;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** Acknowledgements of recoveries, and the global recovery switch. */
record AcknowledgementResource(FleetLookup fleet, Acknowledgements acknowledgements, Recoveries recoveries) {

    List<Endpoint> endpoints() {
        return List.of(
                Endpoint.get("recoveries/settings", "The global recovery switch")
                        .returns(RecoverySettings.class)
                        .handledBy(call -> Reply.of(settings(fleet.state()))),
                Endpoint.put("recoveries/settings", "Turns automatic recoveries on or off for all clusters")
                        .takes(RecoverySettings.class)
                        .returns(RecoverySettings.class)
                        .supportsDryRun()
                        .supportsConditionalRequests()
                        .handledAsyncBy(this::updateSettings),
                Endpoint.put("recoveries/:uid/acknowledgement", "Acknowledges a recovery")
                        .takes(AcknowledgementRequest.class)
                        .returns(RecoveryDocument.class)
                        .mayFailWith(UNKNOWN_RECOVERY, REFUSED_BY_STATE)
                        .supportsDryRun()
                        .handledAsyncBy(this::acknowledge),
                Endpoint.post("acknowledgements", "Acknowledges several recoveries")
                        .takes(AcknowledgementsRequest.class)
                        .returns(AcknowledgedCount.class)
                        .mayFailWith(UNKNOWN_CLUSTER)
                        .supportsDryRun()
                        .handledAsyncBy(this::acknowledgeSeveral));
    }

    private static RecoverySettings settings(ReplicatedState state) {
        return new RecoverySettings(!state.recoveries().areRecoveriesDisabled());
    }

    private CompletionStage<Reply> updateSettings(Call call) {
        RecoverySettings requestedSettings = call.body(RecoverySettings.class);
        call.requireUnchanged(Optional.of(settings(fleet.state())));
        return recoveries.setEnabled(call, requestedSettings.isEnabled()).thenApply(state -> Reply.of(settings(state)));
    }

    private CompletionStage<Reply> acknowledge(Call call) {
        AcknowledgementRequest request = call.body(AcknowledgementRequest.class);
        return acknowledgements
                .acknowledgeRecovery(call, call.path("uid"), ownerAndComment(call, request.owner(), request.comment()))
                .thenApply(recovery -> Reply.of(
                        RecoveryDocument.of(recovery, fleet.state().recoveries().stepsOf(recovery.uid()))));
    }

    private CompletionStage<Reply> acknowledgeSeveral(Call call) {
        AcknowledgementsRequest request = call.body(AcknowledgementsRequest.class);
        boolean isAllSelected = request.all().orElse(false);
        long scopeCount = (isAllSelected ? 1 : 0)
                + request.cluster().stream().count()
                + request.instance().stream().count();
        if (scopeCount != 1) {
            throw Rejected.invalidField(
                    "all",
                    "or 'cluster' or 'instance' is required; expected exactly one of them, but got " + scopeCount);
        }
        Acknowledgements.Note ownerAndComment = ownerAndComment(call, request.owner(), request.comment());
        return request.cluster()
                .map(clusterHint -> acknowledgements.acknowledgeCluster(call, clusterHint, ownerAndComment))
                .or(() -> request.instance()
                        .map(text -> acknowledgements.acknowledgeInstance(
                                call, fleet.parseKey("instance", text), ownerAndComment)))
                .orElseGet(() -> acknowledgements.acknowledgeAll(call, ownerAndComment))
                .thenApply(count -> Reply.of(new AcknowledgedCount(count)));
    }

    private Acknowledgements.Note ownerAndComment(Call call, Optional<String> owner, String comment) {
        return new Acknowledgements.Note(
                RequestFields.owner(owner, call, fleet), RequestFields.required("comment", comment));
    }
}
