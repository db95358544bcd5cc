package io.quorate.http.hraftd;

import akka.http.javadsl.model.HttpHeader;
import akka.http.javadsl.model.HttpRequest;
import akka.http.javadsl.model.HttpResponse;
import akka.util.ByteString;
import io.quorate.consensus.log.LogUnavailable;
import io.quorate.consensus.log.ReplicatedLog;
import io.quorate.consensus.statemachine.KeyValues;
import io.quorate.consensus.statemachine.KeyWrite;
import io.quorate.http.EventBuffers;
import io.quorate.service.api.HraftdJson;
import io.quorate.service.api.Json;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;

/**
 * Streams key writes as server-sent events, in order and without gaps. An event's ID is its revision, and a client that
 * reconnects with its last ID receives the writes that it missed. If those are no longer in the history, the client
 * receives {@code reset} and must read all keys again. {@link EventBuffers} drops a client that does not keep up.
 */
final class KeyWatch {

    /**
     * Larger than the store's history of recent writes, so that a reconnecting client can receive that whole history
     * without being dropped.
     */
    private static final int BUFFER_BYTES = 16 * 1024 * 1024;

    private static final int MAX_WATCHERS = 1_000;
    private static final int MAX_REVISIONS_BETWEEN_EVENT_IDS = 500;

    private static final ByteString HEARTBEAT = ByteString.fromString(": still here\n\n");

    private final ReplicatedLog log;
    private final EventBuffers buffers;
    private final Map<EventBuffers.Client, Watcher> watchers = new ConcurrentHashMap<>();

    private record EventKey(long revision, String key, boolean isPut, boolean hasId) {}

    KeyWatch(ReplicatedLog log, Executor executor) {
        this.buffers = new EventBuffers(BUFFER_BYTES, executor);
        this.log = log;
        // The subscription lasts as long as the node, so it is never closed.
        log.onApplied(state -> {
            if (!watchers.isEmpty()) {
                KeyValues store = state.keyValues();
                watchers.values().forEach(watcher -> watcher.sendNewWrites(store));
            }
        });
    }

    HttpResponse open(HttpRequest request) {
        if (buffers.connectionCount() >= MAX_WATCHERS) {
            throw new LogUnavailable(MAX_WATCHERS
                    + " clients are already watching keys, which is the limit; close an existing watch first");
        }
        KeyQuery query = KeyQuery.of(request);
        long startRevision = request.getHeader("Last-Event-ID")
                .map(HttpHeader::value)
                .flatMap(KeyWatch::parseRevision)
                .or(query::fromRevision)
                .orElseGet(() -> log.state().keyValues().revision());
        String prefix = query.get("prefix").orElse("");
        return buffers.open(
                ByteString.fromString("retry: 1000\nevent: hello\nid: " + startRevision + "\ndata: {}\n\n"),
                () -> HEARTBEAT,
                client -> start(new Watcher(client, prefix, startRevision)),
                watchers::remove);
    }

    private static Optional<Long> parseRevision(String text) {
        try {
            return Optional.of(Long.parseLong(text.strip()));
        } catch (NumberFormatException e) {
            return Optional.empty();
        }
    }

    private void start(Watcher watcher) {
        watchers.put(watcher.client, watcher);
        watcher.sendNewWrites(log.state().keyValues());
    }

    /** The position of one client in the stream of writes. */
    private static final class Watcher {
        private final EventBuffers.Client client;
        private final String prefix;
        private long processedRevision;
        private long lastSentId;

        Watcher(EventBuffers.Client client, String prefix, long startRevision) {
            this.client = client;
            this.prefix = prefix;
            this.processedRevision = startRevision;
            this.lastSentId = startRevision;
        }

        synchronized void sendNewWrites(KeyValues store) {
            if (store.revision() <= processedRevision) {
                return;
            }
            Optional<List<KeyWrite>> newWrites = store.writesSince(processedRevision);
            processedRevision = store.revision();
            if (newWrites.isEmpty()) {
                client.offer("event: reset\ndata: {}\n\n");
                client.close();
                return;
            }
            List<KeyWrite> matchingWrites = newWrites.get().stream()
                    .filter(write -> write.key().startsWith(prefix))
                    .toList();
            for (int i = 0; i < matchingWrites.size(); i++) {
                boolean isLastOfItsRevision = i + 1 == matchingWrites.size()
                        || matchingWrites.get(i + 1).revision()
                                != matchingWrites.get(i).revision();
                if (!offer(matchingWrites.get(i), isLastOfItsRevision)) {
                    return;
                }
                lastSentId = isLastOfItsRevision ? matchingWrites.get(i).revision() : lastSentId;
            }
            if (processedRevision - lastSentId > MAX_REVISIONS_BETWEEN_EVENT_IDS) {
                // Send the current revision as an ID even to a client whose keys have not changed. Otherwise, when the
                // client reconnects, its last ID may be older than the history of writes.
                lastSentId = client.offer("id: " + processedRevision + "\n\n") ? processedRevision : lastSentId;
            }
        }

        /** Queues the write for the client. Returns false if the client has disconnected or was dropped. */
        private boolean offer(KeyWrite write, boolean hasId) {
            return client.offer(
                    new EventKey(write.revision(), write.key(), write.value().isPresent(), hasId),
                    write.key().length() + write.value().orElse("").length(),
                    () -> event(write, hasId));
        }

        /**
         * Renders the write as an event. Only the last event of a revision has an ID, so a client that has seen an ID
         * has received the whole revision.
         */
        private static ByteString event(KeyWrite write, boolean hasId) {
            return ByteString.fromString("event: " + (write.value().isPresent() ? "put" : "delete")
                            + (hasId ? "\nid: " + write.revision() : "") + "\ndata: ")
                    .concat(ByteString.fromArray(Json.bytes(HraftdJson.keyChangeEvent(write))))
                    .concat(ByteString.fromString("\n\n"));
        }
    }
}
