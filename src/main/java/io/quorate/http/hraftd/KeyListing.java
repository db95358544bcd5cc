package io.quorate.http.hraftd;

import akka.Done;
import akka.http.javadsl.model.HttpEntities;
import akka.http.javadsl.model.HttpResponse;
import akka.stream.javadsl.Source;
import akka.util.ByteString;
import io.quorate.api.HraftdJson;
import io.quorate.api.Json;
import io.quorate.http.ApiResponse;
import io.quorate.log.LogUnavailable;
import io.quorate.statemachine.KeyValues;
import io.quorate.statemachine.KeyWrite;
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
    private static final int CHARS_AROUND_ENTRY = 40;

    /**
     * A streamed listing keeps the listed keys and values in memory until they are sent, so both the number of such
     * streams and their duration are limited.
     */
    private static final int MAX_STREAMS = 8;

    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private final Semaphore streams = new Semaphore(MAX_STREAMS);

    HttpResponse of(KeyValues store, String prefix, int limit) {
        List<Map.Entry<String, KeyValues.Entry>> found =
                store.withPrefix(prefix).entrySet().stream().limit(limit + 1L).toList();
        List<Map.Entry<String, KeyValues.Entry>> listed = found.subList(0, Math.min(limit, found.size()));
        long chars = listed.stream()
                .mapToLong(entry -> CHARS_AROUND_ENTRY
                        + entry.getKey().length()
                        + entry.getValue().value().length())
                .sum();
        if (chars <= MAX_UNSTREAMED_CHARS) {
            return HraftdHandler.json(200, HraftdJson.list(store, prefix, limit));
        }
        if (!streams.tryAcquire()) {
            throw new LogUnavailable(MAX_STREAMS + " large listings are in progress; retry, or use a longer prefix or a lower limit");
        }
        // The timeout also frees the slot of a client that disconnected before the response began.
        Queue<Map.Entry<String, KeyValues.Entry>> unsent = new ConcurrentLinkedQueue<>(listed);
        CompletableFuture<Done> ended = new CompletableFuture<>();
        var unused = ended.orTimeout(TIMEOUT.toSeconds(), TimeUnit.SECONDS).whenComplete((done, failure) -> {
            unsent.clear();
            streams.release();
        });
        Source<ByteString, ?> body = Source.range(1, listed.size())
                .map(position -> render(unsent.remove()))
                .intersperse(
                        ByteString.fromString("{\"revision\":" + store.revision() + ",\"keys\":["),
                        ByteString.fromString(","),
                        ByteString.fromString("],\"more\":" + (found.size() > limit) + "}"))
                .watchTermination((notUsed, end) -> end.whenComplete((done, failure) -> ended.complete(Done.done())));
        return HttpResponse.create().withEntity(HttpEntities.createChunked(ApiResponse.JSON, body));
    }

    private static ByteString render(Map.Entry<String, KeyValues.Entry> entry) {
        KeyWrite write = new KeyWrite(
                entry.getValue().version(),
                entry.getKey(),
                Optional.of(entry.getValue().value()));
        return ByteString.fromArrayUnsafe(Json.bytes(HraftdJson.writeEvent(write)));
    }
}
