package io.quorate.http;

import akka.http.javadsl.model.HttpEntities;
import akka.http.javadsl.model.HttpResponse;
import akka.http.javadsl.model.MediaTypes;
import akka.http.javadsl.model.headers.RawHeader;
import akka.japi.Pair;
import akka.stream.javadsl.Source;
import akka.util.ByteString;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Holds the unsent server-sent events of all clients of one endpoint, up to a limit in bytes. An event that several
 * clients wait for is stored and counted once. When the limit is exceeded, the client that is furthest behind is
 * dropped and its backlog is freed.
 *
 * <p>Thread-safe. Publishers only enqueue; events are rendered on HTTP threads, outside the lock.
 */
public final class EventBuffers {

    private static final Duration HEARTBEAT = Duration.ofSeconds(5);

    /**
     * Events are sent in chunks of at most this size. This limits how much memory a stalled connection holds in
     * addition to these buffers.
     */
    private static final int CHUNK_BYTES = 8 * 1024;

    private static final int EVENT_OVERHEAD = 160;
    private static final int REFERENCE_BYTES = 8;

    private final long limit;
    private final Executor threads;
    private final Map<Object, Event> events = new HashMap<>();
    private final Set<Client> clients = new HashSet<>();
    private long used;

    public EventBuffers(long limit, Executor threads) {
        this.limit = limit;
        this.threads = threads;
    }

    /** A stream for one client; {@code onStart} runs before the greeting is sent. */
    public HttpResponse open(
            ByteString greeting, Supplier<ByteString> heartbeat, Consumer<Client> onStart, Consumer<Client> onEnd) {
        Client client = new Client(heartbeat);
        Source<ByteString, ?> body = Source.<Client, ByteString>unfoldAsync(
                        client, same -> same.next().thenApply(chunk -> chunk.map(bytes -> Pair.create(same, bytes))))
                .watchTermination((notUsed, ended) -> {
                    add(client);
                    onStart.accept(client);
                    return ended.whenComplete((done, failure) -> {
                        remove(client);
                        onEnd.accept(client);
                    });
                })
                .prepend(Source.single(greeting));
        return HttpResponse.create()
                .addHeader(RawHeader.create("Cache-Control", "no-cache"))
                .addHeader(RawHeader.create("X-Accel-Buffering", "no"))
                .withEntity(HttpEntities.createChunked(MediaTypes.TEXT_EVENT_STREAM.toContentType(), body));
    }

    /** Includes dropped clients whose connection is still open. */
    public synchronized int connections() {
        return clients.size();
    }

    synchronized long usedBytes() {
        return used;
    }

    private synchronized void add(Client client) {
        clients.add(client);
    }

    private synchronized void remove(Client client) {
        client.drop();
        clients.remove(client);
    }

    private void enforceLimit() {
        while (used > limit) {
            Collections.max(clients, Comparator.comparingLong(client -> client.backlog))
                    .drop();
        }
    }

    private static final class Event {
        final Object key;
        final int estimate;
        final Supplier<ByteString> renderer;
        long charged;
        int readers;
        private @Nullable ByteString rendered;

        Event(Object key, int estimate, Supplier<ByteString> renderer) {
            this.key = key;
            this.estimate = estimate;
            this.renderer = renderer;
        }

        synchronized ByteString bytes() {
            if (rendered == null) {
                rendered = renderer.get();
            }
            return rendered;
        }
    }

    /** One connection. Its fields are guarded by the enclosing instance. */
    public final class Client {
        private final Supplier<ByteString> heartbeat;
        private Deque<Event> queue = new ArrayDeque<>();
        private CompletableFuture<Boolean> wakeUp = CompletableFuture.completedFuture(true);
        private long backlog;
        private int sentOfFirst;
        private boolean isClosed;

        private Client(Supplier<ByteString> heartbeat) {
            this.heartbeat = heartbeat;
        }

        public boolean offer(String event) {
            return offer(event, event.length(), () -> ByteString.fromString(event));
        }

        /**
         * @param key identifies the event, so that clients can share one copy
         * @param size the estimated size in bytes, used until the event is rendered
         * @return false if the client has disconnected or was dropped
         */
        public boolean offer(Object key, int size, Supplier<ByteString> renderer) {
            synchronized (EventBuffers.this) {
                if (isClosed) {
                    return false;
                }
                Event event = events.computeIfAbsent(key, absent -> new Event(key, EVENT_OVERHEAD + size, renderer));
                event.readers++;
                queue.add(event);
                backlog += event.estimate;
                used += REFERENCE_BYTES;
                charge(event, event.estimate);
                wakeUp.complete(true);
                return !isClosed;
            }
        }

        /** Ends the stream after the queued events. */
        public void close() {
            synchronized (EventBuffers.this) {
                isClosed = true;
                wakeUp.complete(true);
            }
        }

        private void charge(Event event, long size) {
            used += Math.max(0, size - event.charged);
            event.charged = Math.max(size, event.charged);
            enforceLimit();
        }

        private void drop() {
            while (!queue.isEmpty()) {
                releaseFirst();
            }
            queue = new ArrayDeque<>();
            close();
        }

        private void releaseFirst() {
            Event event = queue.remove();
            sentOfFirst = 0;
            backlog -= event.estimate;
            used -= REFERENCE_BYTES;
            if (--event.readers == 0) {
                events.remove(event.key);
                used -= event.charged;
            }
        }

        /**
         * Returns the next chunk, or empty at the end of the stream. A heartbeat is sent only between events, never
         * between the chunks of one event.
         */
        private CompletionStage<Optional<ByteString>> next() {
            Event first;
            synchronized (EventBuffers.this) {
                first = queue.peek();
                if (first == null) {
                    return isClosed ? CompletableFuture.completedFuture(Optional.empty()) : awaitEvent();
                }
            }
            return CompletableFuture.completedFuture(chunkOf(first, first.bytes()));
        }

        private CompletionStage<Optional<ByteString>> awaitEvent() {
            wakeUp = new CompletableFuture<Boolean>().completeOnTimeout(false, HEARTBEAT.toSeconds(), TimeUnit.SECONDS);
            return wakeUp.thenComposeAsync(
                    woken -> woken ? next() : CompletableFuture.completedFuture(Optional.of(heartbeat.get())), threads);
        }

        private Optional<ByteString> chunkOf(Event first, ByteString bytes) {
            synchronized (EventBuffers.this) {
                if (queue.isEmpty()) {
                    // The client was dropped while the event was being rendered.
                    return Optional.empty();
                }
                // A copy, because a slice would keep the whole event in memory.
                byte[] chunk =
                        bytes.slice(sentOfFirst, sentOfFirst + CHUNK_BYTES).toArray();
                sentOfFirst += chunk.length;
                if (sentOfFirst == bytes.size()) {
                    releaseFirst();
                } else {
                    charge(first, (long) EVENT_OVERHEAD + bytes.size());
                }
                return Optional.of(ByteString.fromArrayUnsafe(chunk));
            }
        }
    }
}
