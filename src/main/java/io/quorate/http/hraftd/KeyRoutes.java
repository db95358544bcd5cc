package io.quorate.http.hraftd;

import akka.actor.typed.ActorSystem;
import akka.http.javadsl.model.HttpEntities;
import akka.http.javadsl.model.HttpHeader;
import akka.http.javadsl.model.HttpMethod;
import akka.http.javadsl.model.HttpMethods;
import akka.http.javadsl.model.HttpRequest;
import akka.http.javadsl.model.HttpResponse;
import akka.http.javadsl.model.headers.RawHeader;
import io.quorate.consensus.log.LogUnavailable;
import io.quorate.consensus.log.NodeCluster;
import io.quorate.consensus.log.OutcomeUnknown;
import io.quorate.consensus.log.ReplicatedLog;
import io.quorate.consensus.statemachine.KeyValueChange;
import io.quorate.consensus.statemachine.KeyValues;
import io.quorate.consensus.statemachine.Outcome;
import io.quorate.http.ApiResponse;
import io.quorate.http.BadRequest;
import io.quorate.http.BodyBudget;
import io.quorate.http.Caller;
import io.quorate.http.HttpSettings;
import io.quorate.http.HttpThreads;
import io.quorate.http.RequestBodies;
import io.quorate.http.RequestIds;
import io.quorate.http.routing.CallerNames;
import io.quorate.http.routing.LeaderProxy;
import io.quorate.service.Failures;
import io.quorate.service.api.HraftdJson;
import io.quorate.service.port.LocalMember;
import io.quorate.service.port.Ports;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Reads and writes keys. By default a read waits until this node has applied every acknowledged write. A write is
 * proposed to the local log, which forwards it to the leader, and is answered once this node has applied it.
 */
final class KeyRoutes {

    private static final Duration ELECTION_WAIT = Duration.ofSeconds(3);
    private static final long RETRY_MILLIS = 100;

    /** Carries the key's version after a read, and the new revision after a write. */
    static final String VERSION_HEADER = "X-Quorate-Version";

    private static final CompletionStage<HttpResponse> NOT_FOUND =
            CompletableFuture.completedFuture(HraftdHandler.status(404));

    private final ActorSystem<?> system;
    private final ReplicatedLog log;
    private final Optional<NodeCluster> nodeCluster;
    private final Optional<LeaderProxy> leaderProxy;
    private final KeyAudit audit;
    private final BodyBudget bodyBudget;
    private final KeyListing listing = new KeyListing();

    KeyRoutes(ActorSystem<?> system, HttpSettings settings, Ports ports, Optional<LeaderProxy> leaderProxy) {
        this.system = system;
        this.log = ports.log();
        this.nodeCluster = ports.localMember().map(LocalMember::nodeCluster);
        this.leaderProxy = leaderProxy;
        this.bodyBudget = new BodyBudget(
                system,
                Math.max(2L * KeyWrites.MAX_BODY_BYTES, Runtime.getRuntime().maxMemory() / 16));
        this.audit = new KeyAudit(
                ports.audit(),
                settings.registration().keyPrefix(),
                task -> system.scheduler().scheduleOnce(KeyAudit.WINDOW, task, system.executionContext()));
    }

    CompletionStage<HttpResponse> handle(HttpRequest request, HttpMethod method, String key, Caller caller) {
        if (method.equals(HttpMethods.GET)) {
            RequestBodies.discard(request, system);
            return key.isEmpty()
                    ? CompletableFuture.completedFuture(HraftdHandler.status(400))
                    : read(request, () -> readKey(key));
        }
        if (method.equals(HttpMethods.POST)) {
            return bodyBudget.read(
                    request,
                    KeyWrites.MAX_BODY_BYTES,
                    body -> write(request, caller, KeyWrites.parsePuts(request, body)));
        }
        RequestBodies.discard(request, system);
        if (!method.equals(HttpMethods.DELETE)) {
            return CompletableFuture.completedFuture(HraftdHandler.status(405));
        }
        return key.isEmpty()
                ? CompletableFuture.completedFuture(HraftdHandler.status(400))
                : write(request, caller, Optional.of(KeyWrites.parseDelete(request, key)));
    }

    /** All keys that begin with {@code ?prefix=}, with their versions; at most {@code ?limit=}. */
    CompletionStage<HttpResponse> list(HttpRequest request) {
        RequestBodies.discard(request, system);
        KeyQuery query = KeyQuery.of(request);
        String prefix = query.get("prefix").orElse("");
        int limit = query.limit();
        return read(
                request,
                () -> CompletableFuture.completedFuture(
                        listing.respond(log.state().keyValues(), prefix, limit)));
    }

    /** Reads from this node's state at the time of the call. */
    private interface LocalRead {
        CompletionStage<HttpResponse> execute();
    }

    private CompletionStage<HttpResponse> read(HttpRequest request, LocalRead localRead) {
        if (nodeCluster.isEmpty()) {
            return localRead.execute();
        }
        String consistency = KeyQuery.of(request).get("consistency").orElse("linearizable");
        return switch (consistency) {
            case "stale" -> localRead.execute();
            case "leader" -> readOnLeader(request, localRead);
            case "linearizable" ->
                readBarrier(nodeCluster.get(), System.nanoTime() + ELECTION_WAIT.toNanos())
                        .exceptionally(failure -> {
                            throw new LogUnavailable("this node cannot confirm that its keys are current ("
                                    + Failures.cause(failure).getMessage()
                                    + "); retry, or add ?consistency=stale to accept an outdated value");
                        })
                        .thenComposeAsync(_ -> localRead.execute(), HttpThreads.requestExecutor(system));
            default ->
                throw new BadRequest(
                        "consistency '" + consistency + "' is unknown; expected stale, leader or linearizable");
        };
    }

    /** Tries again until the deadline, so that an election only delays a read. */
    private static CompletionStage<Void> readBarrier(NodeCluster nodes, long deadlineNanos) {
        return nodes.readBarrier()
                .exceptionallyComposeAsync(
                        failure -> System.nanoTime() - deadlineNanos < 0
                                ? readBarrier(nodes, deadlineNanos)
                                : CompletableFuture.failedFuture(failure),
                        CompletableFuture.delayedExecutor(RETRY_MILLIS, TimeUnit.MILLISECONDS));
    }

    /** Reads locally if this node is the leader, and otherwise forwards the request to the leader. */
    private CompletionStage<HttpResponse> readOnLeader(HttpRequest request, LocalRead localRead) {
        if (nodeCluster.map(NodeCluster::holdsLeaderLease).orElse(true)) {
            return localRead.execute();
        }
        if (log.leadership().isLeader()) {
            throw new LogUnavailable("this node cannot confirm its leadership; retry");
        }
        return leaderProxy
                .map(proxy -> proxy.forward(request, /* isChange= */ false))
                .orElseGet(localRead::execute);
    }

    private CompletionStage<HttpResponse> readKey(String key) {
        KeyValues.Entry entry = log.state().keyValues().entry(key).orElse(null);
        if (entry == null) {
            return NOT_FOUND;
        }
        return CompletableFuture.completedFuture(HttpResponse.create()
                .addHeader(versionHeader(entry.version()))
                .withEntity(HttpEntities.create(ApiResponse.JSON, HraftdJson.keyValuePair(key, entry.value()))));
    }

    private static HttpHeader versionHeader(long version) {
        return RawHeader.create(VERSION_HEADER, Long.toString(version));
    }

    /** @param change empty when there is nothing to write */
    private CompletionStage<HttpResponse> write(HttpRequest request, Caller caller, Optional<KeyValueChange> change) {
        if (change.isEmpty()) {
            return CompletableFuture.completedFuture(HraftdHandler.EMPTY_RESPONSE);
        }
        if (keysOf(change.get()).contains(KeyValues.STORE_ID_KEY)) {
            throw new BadRequest("Quorate sets the key " + KeyValues.STORE_ID_KEY
                    + " itself; leave that key out. Nothing was changed");
        }
        Optional<String> id = RequestIds.fromClient(request);
        CompletionStage<Outcome> outcome =
                id.isPresent() ? log.propose(change.get(), id.get()) : log.propose(change.get());
        return outcome.whenComplete(
                        (writeOutcome, failure) -> audit(request, caller, change.get(), writeOutcome, failure))
                .thenApply(writeOutcome -> writeOutcome.fold(
                        revision -> HraftdHandler.EMPTY_RESPONSE.addHeader(versionHeader(revision)),
                        reason -> HraftdHandler.json(409, HraftdJson.failed(reason))));
    }

    /**
     * Audits a write that succeeded or whose outcome is unknown. A write that certainly changed nothing is not audited.
     */
    private void audit(
            HttpRequest request,
            Caller caller,
            KeyValueChange change,
            @Nullable Outcome outcome,
            @Nullable Throwable failure) {
        boolean isOutcomeUnknown = failure != null && Failures.cause(failure) instanceof OutcomeUnknown;
        if (isOutcomeUnknown || outcome instanceof Outcome.Done) {
            audit.record(
                    request.method().equals(HttpMethods.DELETE) ? "delete-key" : "put-key",
                    keysOf(change),
                    CallerNames.ofDirectRequest(request, caller),
                    isOutcomeUnknown ? "outcome unknown" : "done");
        }
    }

    /** Returns the keys that the change affects. A request either puts keys or deletes keys, never both. */
    private static Collection<String> keysOf(KeyValueChange change) {
        if (change instanceof KeyValueChange.WriteKeyValues write) {
            return write.puts().isEmpty() ? write.deletes() : write.puts().keySet();
        }
        return change instanceof KeyValueChange.PutKeyValues put ? put.pairs().keySet() : List.of();
    }
}
