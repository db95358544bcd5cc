package io.quorate.consensus.statemachine;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.quorate.model.InstanceKey;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.pcollections.TreePMap;

/**
 * The operations on servers and their results, so that a repeated request gets the earlier result instead of running
 * again. Limited by age and by count.
 *
 * @param entries by request ID
 */
public record OperationRegistry(SortedMap<String, Entry> entries) {

    /** How long a finished operation is kept. The IDs of other kinds of request are remembered equally long. */
    static final Duration RETENTION = Duration.ofHours(1);

    /** How long an operation is kept if it never finishes because its node died. */
    static final Duration UNFINISHED_RETENTION = Duration.ofDays(1);

    /** Beyond this count the oldest entries are dropped, finished operations first. */
    static final int MAX_ENTRIES = 1_000;

    public static final OperationRegistry EMPTY = new OperationRegistry(TreePMap.empty());

    /**
     * A started operation.
     *
     * @param description a description, such as "relocate db2:3306 below db3:3306"
     * @param digest a hash of the request, used to detect a different request that reuses the ID
     * @param node the node that runs the operation
     * @param result empty while the operation runs; stays empty if the operation's node died
     * @param updatedAt when the operation started or, once finished, when it ended
     */
    public record Entry(
            @JsonProperty("what") String description,
            String digest,
            String node,
            @JsonProperty("touchedAt") Instant updatedAt,
            @JsonProperty("ending") Optional<OperationResult> result) {

        Entry withResult(OperationResult outcome, Instant at) {
            return new Entry(description, digest, node, at, Optional.of(outcome));
        }

        private boolean isRetainedAt(Instant now) {
            Duration retention = result.isPresent() ? RETENTION : UNFINISHED_RETENTION;
            return now.isBefore(updatedAt.plus(retention));
        }
    }

    /**
     * The result of an operation.
     *
     * @param moved the servers that now replicate from the intended source
     * @param skipped the servers that were skipped, with the reasons
     * @param failed the servers whose steps did not all succeed, with their resulting state
     * @param selectedServer the server that the planner selected, if it had to select one
     * @param internalError an internal error, if one occurred
     * @param recoveryUid the UID of the requested recovery or takeover, whose record has the details; empty for other
     *     operations and in states stored by older versions
     */
    public record OperationResult(
            List<InstanceKey> moved,
            @JsonProperty("left") SortedMap<InstanceKey, String> skipped,
            SortedMap<InstanceKey, String> failed,
            @JsonProperty("chosen") Optional<InstanceKey> selectedServer,
            @JsonProperty("broken") Optional<String> internalError,
            @JsonProperty("recovery") Optional<String> recoveryUid) {

        /** The result of an operation other than a recovery or takeover. */
        public OperationResult(
                List<InstanceKey> moved,
                SortedMap<InstanceKey, String> skipped,
                SortedMap<InstanceKey, String> failed,
                Optional<InstanceKey> selectedServer,
                Optional<String> internalError) {
            this(moved, skipped, failed, selectedServer, internalError, Optional.empty());
        }

        /** The result of a recovery or takeover. It holds only the UID of the recovery record. */
        public static OperationResult ofRecovery(String uid) {
            return new OperationResult(
                    List.of(), new TreeMap<>(), new TreeMap<>(), Optional.empty(), Optional.empty(), Optional.of(uid));
        }

        private static final int MAX_MESSAGE_LENGTH = 600;

        public OperationResult {
            moved = List.copyOf(moved);
            skipped = truncate(skipped);
            failed = truncate(failed);
        }

        private static SortedMap<InstanceKey, String> truncate(SortedMap<InstanceKey, String> messages) {
            SortedMap<InstanceKey, String> truncatedMessages = new TreeMap<>(messages);
            truncatedMessages.replaceAll((key, text) ->
                    text.length() <= MAX_MESSAGE_LENGTH ? text : text.substring(0, MAX_MESSAGE_LENGTH - 1) + "…");
            return PersistentCollections.map(truncatedMessages);
        }
    }

    public OperationRegistry {
        entries = PersistentCollections.map(entries);
    }

    public Optional<Entry> find(String requestId) {
        return Optional.ofNullable(entries.get(requestId));
    }

    OperationRegistry with(String requestId, Entry entry) {
        return new OperationRegistry(ServerMetadata.plus(entries, requestId, entry)).withinSizeLimit();
    }

    OperationRegistry without(String requestId) {
        return new OperationRegistry(ServerMetadata.minus(entries, requestId));
    }

    private OperationRegistry withinSizeLimit() {
        return entries.size() <= MAX_ENTRIES
                ? this
                : entries.entrySet().stream()
                        .min(Comparator.comparing((Map.Entry<String, Entry> e) ->
                                        e.getValue().result().isEmpty())
                                .thenComparing(e -> e.getValue().updatedAt())
                                .thenComparing(Map.Entry::getKey))
                        .map(oldest -> without(oldest.getKey()))
                        .orElse(this);
    }

    /** Returns this instance if no entry has expired. */
    OperationRegistry withoutExpired(Instant now) {
        Predicate<Entry> isRetained = entry -> entry.isRetainedAt(now);
        if (entries.values().stream().allMatch(isRetained)) {
            return this;
        }
        TreeMap<String, Entry> remaining = new TreeMap<>(entries);
        remaining.values().removeIf(isRetained.negate());
        return new OperationRegistry(remaining);
    }
}
