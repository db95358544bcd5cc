package io.quorate.http.v1.operations;

import io.quorate.api.Json;
import io.quorate.api.KeyJson;
import io.quorate.api.PreviewJson;
import io.quorate.http.Answer;
import io.quorate.http.ApiRequest;
import io.quorate.http.BadRequest;
import io.quorate.http.routing.EndpointTable;
import io.quorate.http.v1.Lookup;
import io.quorate.http.v1.Rendering;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.ServerStatus;
import io.quorate.operations.plan.Operation;
import io.quorate.operations.plan.Planned.Refusal;
import io.quorate.operations.plan.RefusalCode;
import io.quorate.operations.run.OperationReport;
import io.quorate.operations.run.OperationReport.Concluded;
import io.quorate.operations.run.OperationRequest;
import io.quorate.readmodel.ClusterView;
import io.quorate.readmodel.Heirs;
import io.quorate.service.port.Ports;
import io.quorate.statemachine.RecoveryHistory;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Endpoints that carry an operation out, one line for each: the pattern, how the request makes an operation, and the form
 * of the answer. Shared by all: {@code ?dryRun=true} shows what would be done, {@code ?planId=…} does what was shown.
 */
public final class OperationEndpoints {

    /** The servers in the path, with the names they are known under. */
    record Keys(InstanceKey own, Optional<InstanceKey> second) {

        /** Of a pattern that names two. */
        InstanceKey other() {
            return second.orElseThrow(() -> new IllegalStateException("the endpoint names one server"));
        }
    }

    /** Makes the operation that a request asks for. */
    @FunctionalInterface
    interface Maker {
        Operation of(ApiRequest request, Keys keys);
    }

    /** Makes the answer to an operation that was carried out. */
    @FunctionalInterface
    interface Form {
        Answer of(Concluded ended, Keys keys);
    }

    private final EndpointTable table;
    private final Ports ports;
    private final Lookup lookup;
    private final Rendering rendering;

    public OperationEndpoints(EndpointTable table, Ports ports, Lookup lookup, Rendering rendering) {
        this.table = table;
        this.ports = ports;
        this.lookup = lookup;
        this.rendering = rendering;
    }

    /** @param patterns all the names it has */
    void add(Maker maker, Form form, String... patterns) {
        for (String pattern : patterns) {
            table.changeOrShow(pattern, request -> answer(request, maker, form));
        }
    }

    /** For what only reads. */
    void ask(String pattern, EndpointTable.Ask handler) {
        table.ask(pattern, handler);
    }

    private CompletionStage<Answer> answer(ApiRequest request, Maker maker, Form form) {
        return keys(request).thenCompose(keys -> {
            Operation operation = maker.of(request, keys);
            OperationRequest asked = new OperationRequest(
                    operation,
                    request.caller().user(),
                    request.isDryRun(),
                    request.planId(),
                    Optional.of(request.id()));
            return ports.operations().run(asked).thenApply(report -> told(report, form, keys));
        });
    }

    CompletionStage<Keys> keys(ApiRequest request) {
        CompletionStage<InstanceKey> own = lookup.key(request);
        return own.thenCombine(second(request), Keys::new);
    }

    /** Who serves in the place of a server that was failed over. */
    InstanceKey heirOf(InstanceKey failed) {
        RecoveryHistory history = ports.readModel().state().recoveries();
        return history.servers()
                .of(failed)
                .filter(ServerStatus::isLeftBehind)
                .map(ServerStatus::primary)
                .or(() -> Heirs.of(failed, history.recoveries()))
                .orElseThrow(() -> new BadRequest("No recovery is known that put another server in the place of "
                        + failed + "; name the one it shall replicate from"));
    }

    private CompletionStage<Optional<InstanceKey>> second(ApiRequest request) {
        for (String name : new String[] {"below", "sibling"}) {
            if (request.has(name + "Host")) {
                return lookup.key(request, name + "Host", name + "Port").thenApply(Optional::of);
            }
        }
        return CompletableFuture.completedFuture(Optional.empty());
    }

    private static Answer told(OperationReport report, Form form, Keys keys) {
        if (report instanceof OperationReport.Refused refused) {
            Refusal refusal = refused.refusal();
            return refusal.code() == RefusalCode.OUTCOME_UNKNOWN
                    ? Answer.error("It is not known whether this took effect: " + refusal.sentence())
                    : Answer.error("Cannot " + report.operation().describe() + ": " + refusal.sentence());
        }
        if (report instanceof OperationReport.Previewed previewed) {
            return Answer.ok(
                    "Nothing was changed. To do this, repeat the request with planId="
                            + previewed.preview().planId() + " in place of dryRun",
                    PreviewJson.of(previewed.preview()));
        }
        return report instanceof Concluded ended
                ? form.of(ended, keys)
                : Answer.error(((OperationReport.Broken) report).reason());
    }

    // ---- forms

    /** One server was meant: all or nothing. Shows it as it is now; scripts print whatever comes with a failure: nothing. */
    Form instance(String done) {
        return (ended, keys) -> ended.isDone()
                ? Answer.ok(done.formatted(keys.own(), keys.second().orElse(keys.own())), instance(keys.own()))
                : Answer.error(failure(ended));
    }

    /** Many were meant: some may have failed. Shows those that were done. */
    Form moved(String done) {
        return (ended, keys) -> {
            List<InstanceKey> moved = ended.moved();
            boolean isInVain = moved.isEmpty() && !ended.errors().isEmpty();
            return isInVain
                    ? Answer.error(failure(ended))
                    : Answer.ok(count(done, ended, keys), Json.array(shown(moved), rendering.shown()));
        };
    }

    /** As {@link #moved}, for endpoints that show the new source alone. */
    Form movedBelow(String done) {
        return (ended, keys) -> ended.moved().isEmpty() && !ended.errors().isEmpty()
                ? Answer.error(failure(ended))
                : Answer.ok(
                        count(done, ended, keys),
                        KeyJson.of(keys.second().or(() -> ended.chosen()).orElse(keys.own())));
    }

    /** Also names those that were moved before it failed: they stay where they are. */
    static String failure(Concluded ended) {
        String moved = ended.moved().stream().map(InstanceKey::toString).collect(Collectors.joining(", "));
        return "Not done: " + ended.operation().describe() + ": " + String.join("; ", ended.errors())
                + (moved.isEmpty() ? "" : "; moved before, and left there: " + moved);
    }

    /** {@code 5 replicas of db1:3306 moved below db2:3306; 1 errors: [db7:3306: …]}. */
    static String count(String done, Concluded ended, Keys keys) {
        return done.formatted(ended.moved().size(), keys.own(), keys.second().orElse(keys.own())) + "; "
                + ended.errors().size() + " errors: [" + String.join("; ", ended.errors()) + "]";
    }

    private Json.Body instance(InstanceKey key) {
        return lookup.view()
                .clusterOf(key)
                .flatMap(cluster -> cluster.member(key)
                        .filter(member -> member.instance().isPresent())
                        .map(member -> rendering.instanceBody(cluster, member)))
                .orElseGet(() -> KeyJson.of(key));
    }

    private List<Rendering.Shown> shown(List<InstanceKey> keys) {
        return keys.stream()
                .flatMap(key -> lookup.view().clusterOf(key).stream().flatMap(cluster -> shown(cluster, key)))
                .toList();
    }

    private static Stream<Rendering.Shown> shown(ClusterView cluster, InstanceKey key) {
        Predicate<Member> isSeen = member -> member.instance().isPresent();
        return cluster.member(key).filter(isSeen).map(member -> new Rendering.Shown(cluster, member)).stream();
    }
}
