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

    private static final Duration DEFAULT_HEARTBEAT_INTERVAL = Duration.ofSeconds(5);

    /**
     * Events are sent in chunks of at most this size. This limits how much memory a stalled connection holds in
     * addition to these buffers.
     */
    private static final int CHUNK_BYTES = 8 * 1024;

    private static final int EVENT_OVERHEAD_BYTES = 160;
    private static final int REFERENCE_BYTES = 8;

    private final long limitBytes;
    private final Supplier<Duration> heartbeatDelay;
    private final Executor executor;
    private final Map<Object, Event> events = new HashMap<>();
    private final Set<Client> clients = new HashSet<>();
    private long bufferedBytes;

    public EventBuffers(long limitBytes, Executor executor) {
        this(limitBytes, () -> DEFAULT_HEARTBEAT_INTERVAL, executor);
    }

    /** @param heartbeatDelay how long a client that has nothing to read now waits for a heartbeat */
    public EventBuffers(long limitBytes, Supplier<Duration> heartbeatDelay, Executor executor) {
        this.limitBytes = limitBytes;
        this.heartbeatDelay = heartbeatDelay;
        this.executor = executor;
    }

    /** @param data one line */
    public static ByteString format(String event, ByteString data) {
        return ByteString.fromString("event: " + event + "\ndata: ")
                .concat(data)
                .concat(ByteString.fromString("\n\n"));
    }

    /** Opens a stream for one client. {@code onStart} runs before the first event, {@code greeting}, is sent. */
    public HttpResponse open(
            ByteString greeting, Supplier<ByteString> heartbeat, Consumer<Client> onStart, Consumer<Client> onEnd) {
        Client client = new Client(heartbeat);
        Source<ByteString, ?> body = Source.<Client, ByteString>unfoldAsync(
                        client,
                        currentClient -> currentClient
                                .nextChunk()
                                .thenApply(chunk -> chunk.map(bytes -> Pair.create(currentClient, bytes))))
                .watchTermination((notUsed, termination) -> {
                    add(client);
                    onStart.accept(client);
                    return termination.whenComplete((done, failure) -> {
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
    public synchronized int connectionCount() {
        return clients.size();
    }

    synchronized long usedBytes() {
        return bufferedBytes;
    }

    private synchronized void add(Client client) {
        clients.add(client);
    }

    private synchronized void remove(Client client) {
        client.drop();
        clients.remove(client);
    }

    private void enforceLimit() {
        while (bufferedBytes > limitBytes) {
            Collections.max(clients, Comparator.comparingLong(client -> client.backlogBytes))
                    .drop();
        }
    }

    private static final class Event {
        final Object key;
        final int estimatedBytes;
        final Supplier<ByteString> renderer;
        long accountedBytes;
        int waitingClients;
        private @Nullable ByteString renderedBytes;

        Event(Object key, int estimatedBytes, Supplier<ByteString> renderer) {
            this.key = key;
            this.estimatedBytes = estimatedBytes;
            this.renderer = renderer;
        }

        synchronized ByteString bytes() {
            if (renderedBytes == null) {
                renderedBytes = renderer.get();
            }
            return renderedBytes;
        }
    }

    /** One connection. Its fields are guarded by the enclosing instance. */
    public final class Client {
        private final Supplier<ByteString> heartbeat;
        private Deque<Event> queue = new ArrayDeque<>();
        private CompletableFuture<Boolean> wakeUpSignal = CompletableFuture.completedFuture(true);
        private long backlogBytes;
        private int firstEventBytesSent;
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
                Event event =
                        events.computeIfAbsent(key, newKey -> new Event(key, EVENT_OVERHEAD_BYTES + size, renderer));
                event.waitingClients++;
                queue.add(event);
                backlogBytes += event.estimatedBytes;
                bufferedBytes += REFERENCE_BYTES;
                raiseAccountedSize(event, event.estimatedBytes);
                wakeUpSignal.complete(true);
                return !isClosed;
            }
        }

        /** Ends the stream after the queued events. */
        public void close() {
            synchronized (EventBuffers.this) {
                isClosed = true;
                wakeUpSignal.complete(true);
            }
        }

        private void raiseAccountedSize(Event event, long size) {
            bufferedBytes += Math.max(0, size - event.accountedBytes);
            event.accountedBytes = Math.max(size, event.accountedBytes);
            enforceLimit();
        }

        private void drop() {
            while (!queue.isEmpty()) {
                releaseFirstEvent();
            }
            queue = new ArrayDeque<>();
            close();
        }

        private void releaseFirstEvent() {
            Event event = queue.remove();
            firstEventBytesSent = 0;
            backlogBytes -= event.estimatedBytes;
            bufferedBytes -= REFERENCE_BYTES;
            if (--event.waitingClients == 0) {
                events.remove(event.key);
                bufferedBytes -= event.accountedBytes;
            }
        }

        /**
         * Returns the next chunk, or empty at the end of the stream. A heartbeat is sent only between events, never
         * between the chunks of one event.
         */
        private CompletionStage<Optional<ByteString>> nextChunk() {
            Event firstEvent;
            synchronized (EventBuffers.this) {
                firstEvent = queue.peek();
                if (firstEvent == null) {
                    return isClosed ? CompletableFuture.completedFuture(Optional.empty()) : awaitEvent();
                }
            }
            return CompletableFuture.completedFuture(chunkOf(firstEvent, firstEvent.bytes()));
        }

        private CompletionStage<Optional<ByteString>> awaitEvent() {
            wakeUpSignal = new CompletableFuture<Boolean>()
                    .completeOnTimeout(false, heartbeatDelay.get().toNanos(), TimeUnit.NANOSECONDS);
            return wakeUpSignal.thenComposeAsync(
                    wasSignalled -> wasSignalled
                            ? nextChunk()
                            : CompletableFuture.completedFuture(Optional.of(heartbeat.get())),
                    executor);
        }

        private Optional<ByteString> chunkOf(Event firstEvent, ByteString bytes) {
            synchronized (EventBuffers.this) {
                if (queue.isEmpty()) {
                    // The client was dropped while the event was being rendered.
                    return Optional.empty();
                }
                // A copy, because a slice would keep the whole event in memory.
                byte[] chunk = bytes.slice(firstEventBytesSent, firstEventBytesSent + CHUNK_BYTES)
                        .toArray();
                firstEventBytesSent += chunk.length;
                if (firstEventBytesSent == bytes.size()) {
                    releaseFirstEvent();
                } else {
                    raiseAccountedSize(firstEvent, (long) EVENT_OVERHEAD_BYTES + bytes.size());
                }
                return Optional.of(ByteString.fromArrayUnsafe(chunk));
            }
        }
    }
}
