package io.quorate.model.health;

import io.quorate.model.InstanceKey;
import io.quorate.model.gtid.GtidSet;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/** The waiting commits that this node's fences have released after they had disconnected the clients. Thread-safe. */
public final class ReleasedCommits {

    /** Longer than any failover. */
    private static final Duration RETENTION = Duration.ofDays(1);

    /** No client has seen a transaction succeed that is in {@code after} but not in {@code committedBefore}. */
    public record Release(InstanceKey server, Instant at, GtidSet committedBefore, GtidSet after) {}

    private final Queue<Release> releases = new ConcurrentLinkedQueue<>();

    public void add(Release release) {
        releases.removeIf(earlier -> earlier.at().plus(RETENTION).isBefore(release.at()));
        releases.add(release);
    }

    /** Oldest first. */
    public List<Release> of(InstanceKey server) {
        return releases.stream()
                .filter(release -> release.server().equals(server))
                .toList();
    }
}
