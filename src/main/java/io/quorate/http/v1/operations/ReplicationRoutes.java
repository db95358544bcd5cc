package io.quorate.http.v1.operations;

import io.quorate.api.Json;
import io.quorate.http.Answer;
import io.quorate.http.ApiRequest;
import io.quorate.http.BadRequest;
import io.quorate.http.routing.EndpointTable;
import io.quorate.operations.plan.server.DelayReplication;
import io.quorate.operations.plan.server.RenewAccount;
import io.quorate.operations.plan.server.ResetReplica;
import io.quorate.operations.plan.server.SkipQuery;
import io.quorate.operations.plan.server.StartReplica;
import io.quorate.operations.plan.server.StopReplica;
import io.quorate.operations.plan.server.StopReplicaNicely;
import io.quorate.operations.run.OperationReport.Concluded;
import io.quorate.service.port.Ports;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** The replication of one server: its threads, its delay, what stopped it. Old names are synonyms. */
public final class ReplicationRoutes {

    private final OperationEndpoints endpoints;
    private final Ports ports;

    public ReplicationRoutes(OperationEndpoints endpoints, Ports ports) {
        this.endpoints = endpoints;
        this.ports = ports;
    }

    public void add(EndpointTable table) {
        endpoints.add(
                (r, k) -> new StartReplica(k.own(), false),
                endpoints.instance("Replica started: %s"),
                both("start-replica/:host/:port"));
        endpoints.add(
                (r, k) -> new StopReplica(k.own()),
                endpoints.instance("Replica stopped: %s"),
                both("stop-replica/:host/:port"));
        endpoints.add(
                (r, k) -> new StopReplicaNicely(k.own(), limit(r)),
                endpoints.instance("Replica stopped nicely: %s"),
                both("stop-replica-nice/:host/:port"));
        endpoints.add(
                (r, k) -> new StartReplica(k.own(), true),
                endpoints.instance("Replica restarted: %s"),
                both("restart-replica/:host/:port"));
        endpoints.add(
                (r, k) -> new ResetReplica(k.own()),
                endpoints.instance("Replica reset on %s"),
                both("reset-replica/:host/:port"));
        endpoints.add(
                (r, k) -> new SkipQuery(k.own()), endpoints.instance("Query skipped on %s"), "skip-query/:host/:port");
        endpoints.add(
                (r, k) -> new DelayReplication(k.own(), seconds(r, "seconds")),
                ReplicationRoutes::delayed,
                "delay-replication/:host/:port/:seconds");
        endpoints.add(
                (r, k) -> new RenewAccount(k.own()),
                endpoints.instance("Replication credentials renewed on %s"),
                "change-master-credentials/:host/:port");
        for (String pattern : both("restart-replica-statements/:host/:port")) {
            table.change(pattern, this::restartStatements);
        }
    }

    /** The pattern, and the name it had when replicas were slaves. */
    static String[] both(String pattern) {
        return new String[] {pattern, pattern.replace("replica", "slave")};
    }

    private static Duration seconds(ApiRequest request, String name) {
        return Duration.ofSeconds(request.integer(name));
    }

    private static Duration limit(ApiRequest request) {
        String text = request.query("seconds");
        if (text.isEmpty()) {
            return StopReplicaNicely.USUAL_LIMIT;
        }
        Optional<Long> seconds = request.asInteger(text).filter(n -> n > 0 && n <= 86_400);
        return Duration.ofSeconds(seconds.orElseThrow(
                () -> new BadRequest("Invalid seconds: '" + text + "' is not a number from 1 to 86400")));
    }

    private static Answer delayed(Concluded ended, OperationEndpoints.Keys keys) {
        long seconds = ended.operation() instanceof DelayReplication done
                ? done.delay().toSeconds()
                : 0;
        return ended.isDone()
                ? Answer.ok("Replication delayed: " + keys.own() + " by " + seconds + " s", Json.number(seconds))
                : Answer.error(OperationEndpoints.failure(ended));
    }

    private CompletionStage<Answer> restartStatements(ApiRequest request) {
        return endpoints
                .keys(request)
                .thenCompose(keys -> ports.operations().questions().restartStatements(keys.own(), request.query("q")))
                .thenApply(checked -> checked.value()
                        .map(statements -> Answer.ok(
                                statements.size() + " statements",
                                statements.isEmpty() ? Json.nothing() : Json.strings(statements)))
                        .orElseGet(() -> Answer.error(checked.refusal()
                                .map(refusal -> refusal.sentence())
                                .orElse(""))));
    }
}
