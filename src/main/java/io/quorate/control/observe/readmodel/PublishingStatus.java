package io.quorate.control.observe.readmodel;

import java.time.Instant;
import java.util.Optional;

/**
 * The status of one external store, such as Consul, to which Quorate publishes the addresses of the primaries.
 *
 * @param store the store's display name
 * @param pendingEntries the number of entries still to be written
 * @param lastWritten when all pending entries had last been written; empty if never, or if this node is not the leader
 * @param failingSince when writes began to fail; empty if they succeed
 * @param error the latest error; empty if writes succeed
 */
public record PublishingStatus(
        String store,
        int pendingEntries,
        Optional<Instant> lastWritten,
        Optional<Instant> failingSince,
        Optional<String> error) {}
