package io.quorate.readmodel;

import java.time.Instant;
import java.util.Optional;

/**
 * The state of publishing primaries to one external store.
 *
 * @param store the store's display name
 * @param pendingEntries the number of entries still to be written
 * @param lastWritten when the store was last up to date; empty if it never was, or this node is not the leader
 * @param failingSince when writes began to fail; empty if they succeed
 * @param error the latest error; empty if writes succeed
 */
public record PublishingStatus(
        String store,
        int pendingEntries,
        Optional<Instant> lastWritten,
        Optional<Instant> failingSince,
        Optional<String> error) {}
