package io.quorate.http.v1.operations;

import io.quorate.control.act.operations.plan.Operation;
import io.quorate.control.act.operations.plan.PlanningResult.Refusal;
import io.quorate.control.act.operations.plan.RefusalCode;
import io.quorate.control.act.operations.plan.gtid.InjectErrant;
import io.quorate.control.act.operations.plan.gtid.RestoreHistory;
import io.quorate.control.act.operations.plan.move.RepointReplicas;
import io.quorate.control.act.operations.plan.server.DelayReplication;
import io.quorate.control.act.operations.plan.server.EndQuery;
import io.quorate.control.act.operations.plan.server.FlushLogsUntil;
import io.quorate.control.act.operations.plan.server.PurgeLogs;
import io.quorate.control.act.operations.plan.server.StopReplicaNicely;
import io.quorate.control.act.operations.run.OperationReport;
import io.quorate.control.act.operations.run.OperationReport.RunResult;
import io.quorate.http.ApiRequest;
import io.quorate.http.ApiResponse;
import io.quorate.http.BadRequest;
import io.quorate.http.OrchestratorPhrases;
import io.quorate.http.routing.EndpointTable;
import io.quorate.http.v1.PathLookup;
import io.quorate.http.v1.TopologyRenderer;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.Observation;
import io.quorate.model.gtid.GtidSyntaxException;
import io.quorate.model.gtid.OracleGtidSet;
import io.quorate.service.FleetLookup;
import io.quorate.service.Services;
import io.quorate.service.api.Json;
import io.quorate.service.api.v1.KeyJson;
import io.quorate.service.api.v1.PreviewJson;
import io.quorate.service.catalog.OperationCatalog;
import io.quorate.service.catalog.OperationKind;
import io.quorate.service.catalog.OperationKind.Command;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;

/** The API v1 routes of the {@link OperationCatalog}. Each takes {@code dryRun=true} and {@code planId}. */
public record OperationRoutes(PathLookup lookup, TopologyRenderer topologyRenderer, Services services) {

    /**
     * The highest {@code limit} that a request may give for injecting empty transactions. It bounds how long one
     * request can keep the primary busy.
     */
    private static final int MAX_INJECTED_TRANSACTIONS = 100_000;

    public void addTo(EndpointTable table) {
        table.changeWithDryRun("add-replica/:clusterHint/:host/:port", this::addToCluster);
        for (OperationKind kind : OperationCatalog.ALL) {
            String targetPath = kind.targetRole()
                    .map(role -> "/:" + role + "Host/:" + role + "Port")
                    .orElse("");
            for (Command command : kind.commands()) {
                for (String name : command.names()) {
                    String pattern = name.contains("/")
                            ? name.replaceFirst("/", "/:host/:port/")
                            : name + "/:host/:port" + targetPath;
                    table.changeWithDryRun(pattern, request -> run(request, kind, command));
                }
            }
        }
    }

    private FleetLookup fleetFor(ApiRequest request, OperationKind kind, Command command) {
        return services.fleet().matching(kind.hostMatch(options(request, kind, command)));
    }

    private CompletionStage<ApiResponse> run(ApiRequest request, OperationKind kind, Command command) {
        return new PathLookup(fleetFor(request, kind, command))
                .instanceAndTarget(request)
                .thenCompose(keys -> run(request, kind, command, keys));
    }

    private CompletionStage<ApiResponse> run(
            ApiRequest request, OperationKind kind, Command command, PathLookup.InstanceAndTarget keys) {
        return services.run(request, parse(request, kind, command, keys), request.planId())
                .thenApply(report -> {
                    request.audit("operation", report.operation().describe());
                    if (report instanceof RunResult outcome) {
                        request.audit("errors", String.join("; ", outcome.errors()));
                    }
                    return toResponse(report, command, keys);
                });
    }

    /** Adds a replica below the cluster's primary. */
    private CompletionStage<ApiResponse> addToCluster(ApiRequest request) {
        OperationKind kind = OperationCatalog.named("add-replica");
        Command command = kind.commands().get(0);
        FleetLookup fleet = fleetFor(request, kind, command);
        InstanceKey primary = fleet.cluster(request.path("clusterHint")).topology().members().stream()
                .filter(member ->
                        member.instance().filter(server -> !server.isReadOnly()).isPresent())
                .filter(member -> member.depth() == 0)
                .map(Member::key)
                .findFirst()
                .orElseThrow(() -> new BadRequest("Cannot add a replica: the cluster has no writable primary"));
        InstanceKey requestedKey = lookup.literalKey(request, "host", "port");
        // A dry run discovers nothing, so it needs a known server.
        CompletionStage<InstanceKey> server =
                request.isDryRun() ? fleet.resolve(requestedKey) : fleet.resolvePossiblyNew(requestedKey);
        return server.thenCompose(key -> discoverIfUnknown(request, key))
                .thenCompose(key ->
                        run(request, kind, command, new PathLookup.InstanceAndTarget(key, Optional.of(primary))));
    }

    /** Completes with the name under which the server is monitored. A dry run discovers nothing. */
    private CompletionStage<InstanceKey> discoverIfUnknown(ApiRequest request, InstanceKey key) {
        request.setSubject(key);
        services.authorizer().requireOperator(request, key);
        return lookup.view().clusterOf(key).isPresent()
                ? CompletableFuture.completedFuture(key)
                : services.discovery()
                        .discover(request, key)
                        .thenApply(probe -> probe.map(Observation::key).orElse(key));
    }

    /** The source of a replica, or the current primary for a server that a failover left behind. */
    private InstanceKey sourceAfterRebuild(InstanceKey key) {
        boolean isLeftBehind = services.fleet()
                .state()
                .recoveries()
                .serverStatuses()
                .of(key)
                .filter(status -> status.isUnresolved())
                .isPresent();
        return lookup.view()
                .clusterOf(key)
                .filter(cluster -> !isLeftBehind)
                .flatMap(cluster -> cluster.topology().sourceOf(key))
                .map(Member::key)
                .orElseGet(() -> services.recoveries().successorOf(key));
    }

    /**
     * Builds the operation from the request. The listed operations have their own parameter names and defaults in API
     * v1. For all other operations, the query parameters are named after the options in the {@code OperationCatalog}.
     */
    private Operation parse(
            ApiRequest request, OperationKind kind, Command command, PathLookup.InstanceAndTarget keys) {
        InstanceKey key = keys.instance();
        return switch (kind.name()) {
            case "rejoin" ->
                kind.createOperation(
                        key,
                        keys.optionalTarget()
                                .or(() -> Optional.of(services.recoveries().successorOf(key))),
                        options(request, kind, command));
            case "repoint-replicas" ->
                new RepointReplicas(key, keys.optionalTarget().orElse(key), request.query("pattern"));
            case "stop-replica-nicely" ->
                new StopReplicaNicely(
                        key,
                        request.positiveQueryParameter("seconds", 86_400)
                                .map(Duration::ofSeconds)
                                .orElse(StopReplicaNicely.DEFAULT_TIMEOUT));
            case "delay-replication" -> new DelayReplication(key, delay(request));
            case "forget-errant" ->
                request.query("keep").isEmpty()
                        ? kind.createOperation(key, Optional.empty(), options(request, kind, command))
                        : restoreHistory(key, request.query("keep"));
            case "inject-errant" ->
                new InjectErrant(
                        key,
                        request.positiveQueryParameter("limit", MAX_INJECTED_TRANSACTIONS)
                                .map(Long::intValue)
                                .orElse(InjectErrant.DEFAULT_LIMIT));
            case "flush-logs-until" ->
                new FlushLogsUntil(key, request.path("logFile").strip());
            case "purge-logs" ->
                new PurgeLogs(
                        key,
                        Optional.of(request.path("logFile").strip()).filter(file -> !file.equals("latest")),
                        request.query("force").equals("true"));
            case "end-query" -> new EndQuery(key, request.integerPathParameter("process"));
            case "rebuild" ->
                kind.createOperation(
                        key,
                        keys.optionalTarget().or(() -> Optional.of(sourceAfterRebuild(key))),
                        options(request, kind, command));
            default -> kind.createOperation(key, keys.optionalTarget(), options(request, kind, command));
        };
    }

    private static Map<String, String> options(ApiRequest request, OperationKind kind, Command command) {
        Map<String, String> options = new HashMap<>(command.impliedOptions());
        if (kind.name().equals("rejoin")) {
            options.put("isCloned", String.valueOf(request.query("clone").equals("true")));
        }
        kind.options().forEach(option -> options.putIfAbsent(option.name(), request.query(option.name())));
        options.values().removeIf(String::isEmpty);
        return options;
    }

    private static Duration delay(ApiRequest request) {
        String text = request.path("seconds").strip();
        return request.parseInteger(text)
                .map(Duration::ofSeconds)
                .orElseThrow(() ->
                        new BadRequest("Invalid value provided for seconds: '" + text + "' is not a whole number"));
    }

    private static Operation restoreHistory(InstanceKey key, String gtidsToKeep) {
        try {
            return new RestoreHistory(key, OracleGtidSet.parse(gtidsToKeep));
        } catch (GtidSyntaxException e) {
            throw new BadRequest("Invalid value of the parameter keep: " + e.getMessage());
        }
    }

    private ApiResponse toResponse(OperationReport report, Command command, PathLookup.InstanceAndTarget keys) {
        if (report instanceof OperationReport.Refused refused) {
            Refusal refusal = refused.refusal();
            return refusal.code() == RefusalCode.OUTCOME_UNKNOWN
                    ? ApiResponse.error("It is not known whether this took effect: " + refusal.message())
                    : ApiResponse.error(OrchestratorPhrases.message(
                            refusal.causes(),
                            report.operation().name(),
                            "Cannot " + report.operation().describe() + ": " + refusal.message()));
        }
        if (report instanceof OperationReport.Previewed previewed) {
            return ApiResponse.ok(
                    "Nothing was changed. To run this plan, repeat the request with planId="
                            + previewed.preview().planId() + " in place of dryRun",
                    PreviewJson.of(previewed.preview()));
        }
        return report instanceof RunResult runResult
                ? runResultResponse(runResult, command, keys)
                : ApiResponse.error(((OperationReport.InterruptedRun) report).reason());
    }

    /**
     * Builds the response for an operation that has run. An operation on several replicas counts as successful if it
     * moved at least one replica. An error response has no {@code Details}, because scripts would print them.
     */
    private ApiResponse runResultResponse(RunResult runResult, Command command, PathLookup.InstanceAndTarget keys) {
        String errors = String.join("; ", runResult.errors());
        boolean succeeded = switch (command.result()) {
            case INSTANCE, DELAY -> runResult.isDone();
            case MOVED, NEW_SOURCE, PROMOTED ->
                !runResult.moved().isEmpty() || runResult.errors().isEmpty();
        };
        if (!succeeded) {
            String movedReplicas =
                    runResult.moved().stream().map(InstanceKey::toString).collect(Collectors.joining(", "));
            return ApiResponse.error("Not done: " + runResult.operation().describe() + ": " + errors
                    + (movedReplicas.isEmpty()
                            ? ""
                            : "; these replicas were already moved and were not moved back: " + movedReplicas));
        }
        InstanceKey key = keys.instance();
        String message = command.message()
                .formatted(
                        key,
                        keys.optionalTarget().orElse(key),
                        runResult.moved().size());
        String messageWithErrors = message + "; " + runResult.errors().size() + " errors: [" + errors + "]";
        return switch (command.result()) {
            case INSTANCE ->
                ApiResponse.ok(
                        message,
                        findProbedServer(key)
                                .map(server -> topologyRenderer.instanceBody(server.cluster(), server.member()))
                                .orElseGet(() -> KeyJson.of(key)));
            case MOVED -> {
                List<TopologyRenderer.ListedServer> movedReplicas = runResult.moved().stream()
                        .flatMap(replica -> findProbedServer(replica).stream())
                        .toList();
                yield ApiResponse.ok(messageWithErrors, Json.array(movedReplicas, topologyRenderer.serverWriter()));
            }
            case NEW_SOURCE ->
                ApiResponse.ok(
                        messageWithErrors,
                        KeyJson.of(keys.optionalTarget()
                                .or(runResult::selectedServer)
                                .orElse(key)));
            case PROMOTED ->
                ApiResponse.ok(
                        runResult
                                        .selectedServer()
                                        .map(chosenServer -> chosenServer + " ")
                                        .orElse("")
                                + messageWithErrors,
                        KeyJson.of(runResult.selectedServer().orElse(key)));
            case DELAY -> {
                long seconds = runResult.operation() instanceof DelayReplication delayOperation
                        ? delayOperation.delay().toSeconds()
                        : 0;
                yield ApiResponse.ok(message + " by " + seconds + " s", Json.number(seconds));
            }
        };
    }

    private Optional<TopologyRenderer.ListedServer> findProbedServer(InstanceKey key) {
        return lookup.view()
                .clusterOf(key)
                .flatMap(cluster -> cluster.member(key)
                        .filter(member -> member.instance().isPresent())
                        .map(member -> new TopologyRenderer.ListedServer(cluster, member)));
    }
}
