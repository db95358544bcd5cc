package io.quorate.http.v2.resources;

import static io.quorate.service.api.v2.ProblemCode.NOT_RECOVERED;
import static io.quorate.service.api.v2.ProblemCode.UNKNOWN_CLUSTER;
import static io.quorate.service.api.v2.ProblemCode.UNKNOWN_DETECTION;
import static io.quorate.service.api.v2.ProblemCode.UNKNOWN_RECOVERY;
import static io.quorate.service.api.v2.ProblemCode.UNRESOLVABLE_NAME;

import io.quorate.consensus.statemachine.RecoveryHistory;
import io.quorate.control.observe.readmodel.BlockedRecovery;
import io.quorate.control.observe.readmodel.ClusterRecoveries;
import io.quorate.control.observe.readmodel.ClusterView;
import io.quorate.http.v2.Call;
import io.quorate.http.v2.Endpoint;
import io.quorate.http.v2.Paging;
import io.quorate.http.v2.QueryParameter;
import io.quorate.http.v2.Reply;
import io.quorate.model.DetectionRecord;
import io.quorate.model.FailureSummary;
import io.quorate.model.InstanceKey;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.RecoveryStep;
import io.quorate.service.FleetLookup;
import io.quorate.service.Recoveries;
import io.quorate.service.Rejected;
import io.quorate.service.api.v2.ChangeRequestDocuments.RecoveryRequest;
import io.quorate.service.api.v2.ChangeRequestDocuments.RecoveryResponse;
import io.quorate.service.api.v2.RecoveryDocument;
import io.quorate.service.api.v2.RecoveryDocument.BlockedDocument;
import io.quorate.service.api.v2.RecoveryDocument.DetectionDocument;
import io.quorate.service.api.v2.RecoveryDocument.StepDocument;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Lists detections and recoveries, newest first, and starts manual recoveries. */
record RecoveryResource(FleetLookup fleet, Recoveries recoveries) {

    private static final QueryParameter CLUSTER =
            QueryParameter.text("cluster", "Filters by a cluster's current or former name or alias.");
    private static final QueryParameter INSTANCE =
            QueryParameter.text("instance", "Filters by the failed or promoted server.");
    private static final QueryParameter ACKNOWLEDGED =
            QueryParameter.flag("acknowledged", "Filters by whether the recovery is acknowledged.");
    private static final QueryParameter STATE = QueryParameter.oneOf(
            "state",
            "Filters by state. An active recovery is one that currently blocks other recoveries.",
            "running",
            "ended",
            "active",
            "successful",
            "failed");

    List<Endpoint> endpoints() {
        return List.of(
                Endpoint.get("recoveries", "Recoveries, newest first")
                        .takes(CLUSTER, INSTANCE, STATE, ACKNOWLEDGED)
                        .returnsPage(RecoveryDocument.class)
                        .handledBy(this::recoveries),
                Endpoint.post("recoveries", "Recovers a failed server and waits for the result")
                        .takes(RecoveryRequest.class)
                        .returns(RecoveryResponse.class)
                        .mayFailWith(NOT_RECOVERED, UNRESOLVABLE_NAME)
                        .handledAsyncBy(this::recover),
                Endpoint.get("recoveries/blocked", "Recoveries that are blocked on this node")
                        .returnsPage(BlockedDocument.class)
                        .handledBy(this::listBlocked),
                Endpoint.get("recoveries/:uid", "One recovery")
                        .returns(RecoveryDocument.class)
                        .mayFailWith(UNKNOWN_RECOVERY)
                        .handledBy(this::oneRecovery),
                Endpoint.get("recoveries/:uid/steps", "A recovery's steps, oldest first")
                        .returnsPage(StepDocument.class)
                        .mayFailWith(UNKNOWN_RECOVERY)
                        .handledBy(this::steps),
                Endpoint.get("clusters/:cluster/recoveries", "A cluster's recoveries, newest first")
                        .takes(STATE, ACKNOWLEDGED)
                        .returnsPage(RecoveryDocument.class)
                        .mayFailWith(UNKNOWN_CLUSTER)
                        .handledBy(this::listForCluster),
                Endpoint.get("detections", "Detected failures, newest first")
                        .takes(CLUSTER, INSTANCE)
                        .returnsPage(DetectionDocument.class)
                        .handledBy(this::detections),
                Endpoint.get("detections/:id", "One detected failure")
                        .returns(DetectionDocument.class)
                        .mayFailWith(UNKNOWN_DETECTION)
                        .handledBy(this::detection));
    }

    private RecoveryHistory history() {
        return fleet.state().recoveries();
    }

    private RecoveryRecord recovery(Call call) {
        return FleetLookup.recovery(fleet.state(), call.path("uid"));
    }

    private Reply oneRecovery(Call call) {
        RecoveryRecord recovery = recovery(call);
        return Reply.of(RecoveryDocument.of(recovery, history().stepsOf(recovery.uid())));
    }

    private Reply recoveries(Call call) {
        FailureFilter failureFilter = failureFilter(call);
        return list(
                call,
                recovery -> failureFilter.matches(
                        cluster -> cluster.includes(recovery), recovery.failure(), recovery.successor()));
    }

    private Reply listForCluster(Call call) {
        ClusterView cluster = fleet.of(call).cluster(call.path("cluster"));
        ClusterRecoveries clusterRecoveries = ClusterRecoveries.of(
                cluster.topology(), cluster.alias(), history().recoveries());
        return list(call, clusterRecoveries::includes);
    }

    private Reply list(Call call, Predicate<RecoveryRecord> filter) {
        Instant now = fleet.now();
        Optional<String> state = call.query(STATE.name());
        Optional<Boolean> acknowledged = call.query(ACKNOWLEDGED.name()).map("true"::equals);
        List<RecoveryRecord> matchingRecords = history().recoveries().stream()
                .filter(filter)
                .filter(recovery -> state.isEmpty() || isInState(recovery, state.get(), now))
                .filter(recovery -> acknowledged.isEmpty()
                        || acknowledged.get() == recovery.acknowledgement().isPresent())
                .toList();
        Map<String, List<RecoveryStep>> steps =
                history().steps().stream().collect(Collectors.groupingBy(RecoveryStep::recoveryUid));
        return Paging.newestFirst(
                call,
                matchingRecords,
                RecoveryRecord::id,
                recovery -> RecoveryDocument.of(recovery, steps.getOrDefault(recovery.uid(), List.of())));
    }

    private static boolean isInState(RecoveryRecord recovery, String state, Instant now) {
        return switch (state) {
            case "running" -> recovery.isRunning();
            case "ended" -> !recovery.isRunning();
            case "active" -> recovery.isActiveAt(now);
            case "successful" ->
                recovery.result().map(RecoveryRecord.Result::isSuccessful).orElse(false);
            default -> recovery.result().map(result -> !result.isSuccessful()).orElse(false);
        };
    }

    /** The cluster and instance filters of a request for recoveries or detections. */
    private interface FailureFilter {
        boolean matches(
                Predicate<ClusterRecoveries> isIncluded, FailureSummary failure, Optional<InstanceKey> successor);
    }

    private FailureFilter failureFilter(Call call) {
        Optional<String> cluster = call.query(CLUSTER.name());
        Optional<ClusterRecoveries> currentClusterRecoveries = cluster.flatMap(fleet.of(call)::findCluster)
                .map(view -> ClusterRecoveries.of(
                        view.topology(), view.alias(), history().recoveries()));
        Optional<InstanceKey> instance = call.query(INSTANCE.name()).map(text -> fleet.parseKey(INSTANCE.name(), text));
        return (isIncluded, failure, successor) -> {
            boolean matchesCluster = cluster.isEmpty()
                    || matchesClusterNameOrAlias(failure, cluster.get())
                    || currentClusterRecoveries.filter(isIncluded).isPresent();
            boolean matchesInstance =
                    instance.isEmpty() || instance.get().equals(failure.key()) || instance.equals(successor);
            return matchesCluster && matchesInstance;
        };
    }

    private static boolean matchesClusterNameOrAlias(FailureSummary failure, String name) {
        return failure.clusterName().equals(name) || failure.clusterAlias().equals(name);
    }

    private Reply steps(Call call) {
        RecoveryRecord recovery = recovery(call);
        return Paging.byNumber(
                call,
                history().stepsOf(recovery.uid()),
                step -> step.id(),
                step -> StepDocument.of(recovery.startedAt(), step));
    }

    private Reply listBlocked(Call call) {
        return Paging.byName(
                call,
                fleet.view().blockedRecoveries(fleet.now()),
                (BlockedRecovery blocked) -> blocked.failedServer().toString(),
                BlockedDocument::of);
    }

    private Reply detections(Call call) {
        FailureFilter failureFilter = failureFilter(call);
        List<DetectionRecord> matchingRecords = history().detections().stream()
                .filter(detection -> failureFilter.matches(
                        cluster -> cluster.includes(detection), detection.failure(), Optional.empty()))
                .toList();
        return Paging.newestFirst(call, matchingRecords, DetectionRecord::id, DetectionDocument::of);
    }

    private Reply detection(Call call) {
        String id = call.path("id");
        return history().detections().stream()
                .filter(detection -> Long.toString(detection.id()).equals(id))
                .findFirst()
                .map(detection -> Reply.of(DetectionDocument.of(detection)))
                .orElseThrow(() -> new Rejected(UNKNOWN_DETECTION, "no detection has the id '" + id + "'"));
    }

    private CompletionStage<Reply> recover(Call call) {
        RecoveryRequest request = call.body(RecoveryRequest.class);
        CompletionStage<Optional<InstanceKey>> candidate = fleet.resolveOptionalKey("candidate", request.candidate());
        return fleet.resolveKey("instance", request.instance())
                .thenCombine(
                        candidate,
                        (failedKey, candidateKey) -> recoveries.recover(
                                call,
                                failedKey,
                                candidateKey,
                                request.skipHooks().orElse(false)))
                .thenCompose(stage -> stage)
                .thenApply(outcome -> outcome.promoted()
                        .map(key -> Reply.of(new RecoveryResponse(key.toString(), outcome.message())))
                        .orElseThrow(() -> new Rejected(NOT_RECOVERED, outcome.message())));
    }
}
