package io.quorate.model.proxies;

import io.quorate.model.InstanceKey;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * What a node tells the JDBC drivers of one cluster. Each announcement is complete, so a driver may miss some.
 *
 * @param isAuthoritative whether the leader's check decided the route. Otherwise it is one node's view, and serves only
 *     a driver that knows nothing better
 * @param epoch the leadership in which the announcement was made
 * @param sequence increases with each change within the epoch
 * @param primary the server for writes, once the leader has seen it writable
 * @param presumedPrimary the primary according to the latest probes, while {@code primary} is empty
 * @param successor the server that is about to be promoted. A driver may log in to it, but sends it no work
 * @param fenced former primaries, which a driver must not keep using
 * @param hold how much longer new transactions on the primary wait; zero without a hold
 * @param draining a driver reports when its work on one of these servers has ended, as far as the route forbids it
 * @param aborted a driver aborts its work on these servers, as far as the route forbids it
 */
public record Announcement(
        boolean isAuthoritative,
        long epoch,
        long sequence,
        Optional<InstanceKey> primary,
        Optional<InstanceKey> presumedPrimary,
        Optional<InstanceKey> successor,
        List<InstanceKey> readers,
        List<InstanceKey> fenced,
        Duration hold,
        List<InstanceKey> draining,
        List<InstanceKey> aborted) {

    public Announcement {
        readers = List.copyOf(readers);
        fenced = List.copyOf(fenced);
        draining = List.copyOf(draining);
        aborted = List.copyOf(aborted);
    }
}
