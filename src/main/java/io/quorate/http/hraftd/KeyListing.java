package io.quorate.http.hraftd;

import akka.Done;
import akka.http.javadsl.model.HttpEntities;
import akka.http.javadsl.model.HttpResponse;
import akka.stream.javadsl.Source;
import akka.util.ByteString;
import io.quorate.consensus.log.LogUnavailable;
import io.quorate.consensus.statemachine.KeyValues;
import io.quorate.consensus.statemachine.KeyWrite;
import io.quorate.http.ApiResponse;
import io.quorate.service.api.HraftdJson;
import io.quorate.service.api.Json;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/** Serves {@code /hraftd/list}. A large response is rendered key by key as the client reads it. */
final class KeyListing {

    private static final int MAX_UNSTREAMED_CHARS = 256 * 1024;
    private static final int ENTRY_OVERHEAD_CHARS = 40;

    /**
     * A streamed listing keeps the listed keys and values in memory until they are sent, so both the number of such
     * streams and their duration are limited.
     */
    private static final int MAX_STREAMS = 8;

    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private final Semaphore streamPermits = new Semaphore(MAX_STREAMS);

    HttpResponse respond(KeyValues store, String prefix, int limit) {
        List<Map.Entry<String, KeyValues.Entry>> matchingEntries =
                store.withPrefix(prefix).entrySet().stream().limit(limit + 1L).toList();
        List<Map.Entry<String, KeyValues.Entry>> listedEntries =
                matchingEntries.subList(0, Math.min(limit, matchingEntries.size()));
        long estimatedChars = listedEntries.stream()
                .mapToLong(entry -> ENTRY_OVERHEAD_CHARS
                        + entry.getKey().length()
                        + entry.getValue().value().length())
                .sum();
        if (estimatedChars <= MAX_UNSTREAMED_CHARS) {
            return HraftdHandler.json(200, HraftdJson.list(store, prefix, limit));
        }
        if (!streamPermits.tryAcquire()) {
            throw new LogUnavailable(
                    MAX_STREAMS + " large listings are in progress; retry, or use a longer prefix or a lower limit");
        }
        // The timeout also releases the permit of a client that disconnected before the response began.
        Queue<Map.Entry<String, KeyValues.Entry>> unsentEntries = new ConcurrentLinkedQueue<>(listedEntries);
        CompletableFuture<Done> streamEnded = new CompletableFuture<>();
        var _ = streamEnded.orTimeout(TIMEOUT.toSeconds(), TimeUnit.SECONDS).whenComplete((done, failure) -> {
            unsentEntries.clear();
            streamPermits.release();
        });
        Source<ByteString, ?> body = Source.range(1, listedEntries.size())
                .map(position -> render(unsentEntries.remove()))
                .intersperse(
                        ByteString.fromString("{\"revision\":" + store.revision() + ",\"keys\":["),
                        ByteString.fromString(","),
                        ByteString.fromString("],\"more\":" + (matchingEntries.size() > limit) + "}"))
                .watchTermination((notUsed, termination) ->
                        termination.whenComplete((done, failure) -> streamEnded.complete(Done.done())));
        return HttpResponse.create().withEntity(HttpEntities.createChunked(ApiResponse.JSON, body));
    }

    private static ByteString render(Map.Entry<String, KeyValues.Entry> entry) {
        KeyWrite write = new KeyWrite(
                entry.getValue().version(),
                entry.getKey(),
                Optional.of(entry.getValue().value()));
        return ByteString.fromArrayUnsafe(Json.bytes(HraftdJson.keyChangeEvent(write)));
    }
}
