package io.quorate.http.hraftd;

import akka.actor.typed.ActorSystem;
import akka.http.javadsl.model.HttpEntities;
import akka.http.javadsl.model.HttpHeader;
import akka.http.javadsl.model.HttpMethod;
import akka.http.javadsl.model.HttpMethods;
import akka.http.javadsl.model.HttpRequest;
import akka.http.javadsl.model.HttpResponse;
import akka.http.javadsl.model.headers.RawHeader;
import io.quorate.api.HraftdJson;
import io.quorate.http.Answer;
import io.quorate.http.BadRequest;
import io.quorate.http.Bodies;
import io.quorate.http.BodyBudget;
import io.quorate.http.Caller;
import io.quorate.http.HttpThreads;
import io.quorate.http.RequestIds;
import io.quorate.http.Settings;
import io.quorate.http.routing.Callers;
import io.quorate.http.routing.LeaderProxy;
import io.quorate.log.Group;
import io.quorate.log.LogUnavailable;
import io.quorate.log.OutcomeUnknown;
import io.quorate.log.ReplicatedLog;
import io.quorate.service.Failures;
import io.quorate.service.port.LocalMember;
import io.quorate.service.port.Ports;
import io.quorate.statemachine.KeyValueChange;
import io.quorate.statemachine.KeyValues;
import io.quorate.statemachine.Outcome;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Keys over HTTP. A read is answered from this node's memory by the thread that brought it; a write goes to the log of
 * this node, which has the leader carry it out, and is answered once it is applied here.
 */
final class KeyRoutes {

    /** The key's version with a read, the write's revision with a write. */
    static final String VERSION = "X-Quorate-Version";

    private static final CompletionStage<HttpResponse> NOT_FOUND =
            CompletableFuture.completedFuture(Hraftd.status(404));

    private final ActorSystem<?> system;
    private final ReplicatedLog log;
    private final Optional<Group> group;
    private final Optional<LeaderProxy> toLeader;
    private final KeyAudit audit;
    private final BodyBudget bodies;
    private final KeyListing listing = new KeyListing();

    KeyRoutes(ActorSystem<?> system, Settings settings, Ports ports, Optional<LeaderProxy> toLeader) {
        this.system = system;
        this.log = ports.log();
        this.group = ports.seat().map(LocalMember::group);
        this.toLeader = toLeader;
        this.bodies = new BodyBudget(
                system,
                Math.max(2L * KeyWrites.LONGEST_BODY, Runtime.getRuntime().maxMemory() / 16));
        this.audit = new KeyAudit(
                ports.audit(),
                settings.registering().keyPrefix(),
                task -> system.scheduler().scheduleOnce(KeyAudit.WINDOW, task, system.executionContext()));
    }

    CompletionStage<HttpResponse> handle(HttpRequest request, HttpMethod method, String key, Caller caller) {
        if (method.equals(HttpMethods.GET)) {
            Bodies.discard(request, system);
            return key.isEmpty()
                    ? CompletableFuture.completedFuture(Hraftd.status(400))
                    : read(request, () -> one(key));
        }
        if (method.equals(HttpMethods.POST)) {
            return bodies.read(
                    request, KeyWrites.LONGEST_BODY, body -> write(request, caller, KeyWrites.puts(request, body)));
        }
        Bodies.discard(request, system);
        if (!method.equals(HttpMethods.DELETE)) {
            return CompletableFuture.completedFuture(Hraftd.status(405));
        }
        return key.isEmpty()
                ? CompletableFuture.completedFuture(Hraftd.status(400))
                : write(request, caller, Optional.of(KeyWrites.delete(request, key)));
    }

    /** All keys that begin with {@code ?prefix=}, with their versions; at most {@code ?limit=}. */
    CompletionStage<HttpResponse> list(HttpRequest request) {
        Bodies.discard(request, system);
        KeyQuery query = KeyQuery.of(request);
        String prefix = query.get("prefix").orElse("");
        int limit = query.limit();
        return read(
                request,
                () -> CompletableFuture.completedFuture(listing.of(log.state().keyValues(), prefix, limit)));
    }

    /** Answers from the state as it is when asked. */
    private interface Look {
        CompletionStage<HttpResponse> now();
    }

    private CompletionStage<HttpResponse> read(HttpRequest request, Look look) {
        Optional<String> query = request.getUri().rawQueryString();
        if (query.isEmpty() || group.isEmpty()) {
            return look.now();
        }
        String consistency = KeyQuery.of(request).get("consistency").orElse("stale");
        return switch (consistency) {
            case "stale" -> look.now();
            case "leader" -> leaders(request, look);
            case "linearizable" ->
                group.get().readBarrier().thenComposeAsync(reached -> look.now(), HttpThreads.requests(system));
            default ->
                throw new BadRequest(
                        "consistency '" + consistency + "' is unknown; expected stale, leader or linearizable");
        };
    }

    /** The copy of the node that leads now. */
    private CompletionStage<HttpResponse> leaders(HttpRequest request, Look look) {
        if (group.map(Group::leadsNow).orElse(true)) {
            return look.now();
        }
        if (log.leadership().isLeader()) {
            throw new LogUnavailable("this node cannot confirm its leadership; retry");
        }
        return toLeader.map(leader -> leader.pass(request, false)).orElseGet(look::now);
    }

    private CompletionStage<HttpResponse> one(String key) {
        KeyValues.Entry entry = log.state().keyValues().entry(key).orElse(null);
        if (entry == null) {
            return NOT_FOUND;
        }
        return CompletableFuture.completedFuture(HttpResponse.create()
                .addHeader(version(entry.version()))
                .withEntity(HttpEntities.create(Answer.JSON, HraftdJson.pair(key, entry.value()))));
    }

    private static HttpHeader version(long version) {
        return RawHeader.create(VERSION, Long.toString(version));
    }

    /** @param change empty when there is nothing to write */
    private CompletionStage<HttpResponse> write(HttpRequest request, Caller caller, Optional<KeyValueChange> change) {
        if (change.isEmpty()) {
            return CompletableFuture.completedFuture(Hraftd.EMPTY);
        }
        Optional<String> id = RequestIds.chosen(request);
        CompletionStage<Outcome> outcome =
                id.isPresent() ? log.propose(change.get(), id.get()) : log.propose(change.get());
        return outcome.whenComplete((done, failure) -> audit(request, caller, change.get(), done, failure))
                .thenApply(done -> done.fold(
                        revision -> Hraftd.EMPTY.addHeader(version(revision)),
                        reason -> Hraftd.json(409, HraftdJson.failed(reason))));
    }

    /** A write that certainly changed nothing is not audited. */
    private void audit(
            HttpRequest request,
            Caller caller,
            KeyValueChange change,
            @Nullable Outcome outcome,
            @Nullable Throwable failure) {
        boolean isUnknown = failure != null && Failures.cause(failure) instanceof OutcomeUnknown;
        if (isUnknown || outcome instanceof Outcome.Done) {
            audit.record(
                    request.method().equals(HttpMethods.DELETE) ? "delete-key" : "put-key",
                    keysOf(change),
                    Callers.direct(request, caller),
                    isUnknown ? "outcome unknown" : "done");
        }
    }

    /** One request either puts or deletes. */
    private static Collection<String> keysOf(KeyValueChange change) {
        if (change instanceof KeyValueChange.WriteKeyValues write) {
            return write.puts().isEmpty() ? write.deletes() : write.puts().keySet();
        }
        return change instanceof KeyValueChange.PutKeyValues put ? put.pairs().keySet() : List.of();
    }
}
