package io.quorate.http.v2.resources;

import static io.quorate.service.api.v2.ProblemCode.REFUSED;
import static io.quorate.service.api.v2.ProblemCode.UNKNOWN_INSTANCE;
import static io.quorate.service.api.v2.ProblemCode.UNRESOLVABLE_NAME;

import io.quorate.control.act.operations.plan.Checked;
import io.quorate.control.act.operations.plan.PlanContext;
import io.quorate.control.act.operations.plan.PlanningResult.Refusal;
import io.quorate.control.act.operations.plan.move.Compatibility;
import io.quorate.http.v2.Call;
import io.quorate.http.v2.Endpoint;
import io.quorate.http.v2.QueryParameter;
import io.quorate.http.v2.Reply;
import io.quorate.model.InstanceKey;
import io.quorate.service.FleetLookup;
import io.quorate.service.Rejected;
import io.quorate.service.api.v2.QueryDocuments.CompatibilityDocument;
import io.quorate.service.api.v2.QueryDocuments.QueryResultDocument;
import io.quorate.service.port.Ports;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** Queries that help to prepare an operation, such as whether one server can replicate from another. */
final class ServerQueryResource {

    private static final QueryParameter SOURCE =
            QueryParameter.text("source", "host:port of the server to replicate from.");
    private static final QueryParameter BY_GTID =
            QueryParameter.flag("byGtid", "Also checks that GTID auto-positioning is possible.");
    private static final QueryParameter STATEMENT =
            QueryParameter.text("statement", "The statement to run while replication is stopped.");

    private final FleetLookup fleet;
    private final Ports ports;

    ServerQueryResource(FleetLookup fleet, Ports ports) {
        this.fleet = fleet;
        this.ports = ports;
    }

    List<Endpoint> endpoints() {
        return List.of(
                Endpoint.get("instances/:instance/compatibility", "Whether a server can replicate from another")
                        .takes(SOURCE, BY_GTID)
                        .returns(CompatibilityDocument.class)
                        .mayFailWith(UNKNOWN_INSTANCE, UNRESOLVABLE_NAME)
                        .handledAsyncBy(this::compatibility),
                Endpoint.get("instances/:instance/errant-logs", "The binary logs that contain errant transactions")
                        .returns(QueryResultDocument.class)
                        .mayFailWith(UNKNOWN_INSTANCE, UNRESOLVABLE_NAME, REFUSED)
                        .handledAsyncBy(call -> fleet.of(call)
                                .instance(call.path("instance"))
                                .thenCompose(knownServer -> linesReply(
                                        knownServer,
                                        ports.operations()
                                                .queries()
                                                .logsWithErrantTransactions(
                                                        knownServer.member().key())))),
                Endpoint.get(
                                "instances/:instance/restart-statements",
                                "The SQL that stops replication, runs a statement and restarts replication")
                        .takes(STATEMENT)
                        .returns(QueryResultDocument.class)
                        .mayFailWith(UNKNOWN_INSTANCE, UNRESOLVABLE_NAME, REFUSED)
                        .handledAsyncBy(call -> fleet.of(call)
                                .instance(call.path("instance"))
                                .thenCompose(knownServer -> linesReply(
                                        knownServer,
                                        ports.operations()
                                                .queries()
                                                .restartStatements(
                                                        knownServer.member().key(),
                                                        call.query(STATEMENT.name())
                                                                .orElse(""))))));
    }

    private static CompletionStage<Reply> linesReply(
            FleetLookup.KnownServer knownServer, CompletionStage<Checked<List<String>>> queryResult) {
        return queryResult
                .thenApply(Rejected::unwrap)
                .thenApply(lines -> Reply.of(
                        new QueryResultDocument(knownServer.member().key().toString(), lines)));
    }

    private CompletionStage<Reply> compatibility(Call call) {
        String source =
                call.query(SOURCE.name()).orElseThrow(() -> Rejected.invalidParameter(SOURCE.name(), "", "host:port"));
        return fleet.of(call)
                .instance(call.path("instance"))
                .thenCombine(fleet.of(call).resolveKey(SOURCE.name(), source), (knownServer, sourceKey) -> {
                    InstanceKey instance = knownServer.member().key();
                    PlanContext planContext = fleet.planContext(
                            instance,
                            fleet.requireKnownServer(sourceKey).member().key());
                    Optional<Refusal> incompatibility =
                            Compatibility.check(planContext, instance, sourceKey, call.isFlagSet(BY_GTID.name()));
                    return Reply.of(new CompatibilityDocument(
                            instance.toString(),
                            sourceKey.toString(),
                            incompatibility.isEmpty(),
                            incompatibility.map(refusal -> refusal.code().apiName()),
                            incompatibility.map(Refusal::message)));
                });
    }
}
