package io.quorate.jdbc;

import io.quorate.client.Route;
import io.quorate.client.ServerKey;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** What the driver believes about a cluster, from all announcements and seeds so far. Guarded by its {@link Router}. */
final class KnownRoute {

    /** Why a server counts as the primary, from the weakest to the strongest reason. */
    private enum Evidence {
        SEED,
        FOLLOWER,
        PRESUMED_BY_LEADER,
        CONFIRMED_BY_LEADER
    }

    /** Longer than any hold that a node asks for. */
    private static final Duration MAX_HOLD = Duration.ofSeconds(25);

    /** No leader stays outdated for this long. Its epoch is lower because the nodes were set up again. */
    private static final Duration OUTDATED_LIMIT = Duration.ofSeconds(10);

    private final Router.Clock clock;

    /** The leader's newest route. A follower's route takes its place only until there is one. */
    private @Nullable Route latest;

    private @Nullable ServerKey primary;
    private Evidence evidence = Evidence.SEED;
    private List<ServerKey> readers = List.of();
    private long holdEnd;
    private @Nullable Long outdatedSince;

    KnownRoute(Router.Clock clock) {
        this.clock = clock;
    }

    /** Returns whether the route has become the latest. If not, it may still name a primary where none was known. */
    boolean accept(Route next) {
        if (!next.isAuthoritative() && hasHeardLeader()) {
            choosePrimary(next);
            return false;
        }
        if (next.isAuthoritative() && isOutdated(next)) {
            return false;
        }
        latest = next;
        outdatedSince = null;
        holdEnd = clock.nanoTime() + Math.min(next.hold().toNanos(), MAX_HOLD.toNanos());
        choosePrimary(next);
        readers = next.readers().isEmpty()
                ? readers.stream()
                        .filter(reader -> !isFenced(reader)
                                && !isAborted(reader)
                                && !next.draining().contains(reader))
                        .toList()
                : next.readers();
        return true;
    }

    private boolean isOutdated(Route next) {
        if (latest == null || !next.isOlderThan(latest)) {
            return false;
        }
        outdatedSince = Objects.requireNonNullElse(outdatedSince, clock.nanoTime());
        return clock.nanoTime() - outdatedSince < OUTDATED_LIMIT.toNanos();
    }

    /** A node that has not seen any primary writable gives no reason to leave the last one, unless it is fenced. */
    private void choosePrimary(Route next) {
        Evidence presumption = next.isAuthoritative() ? Evidence.PRESUMED_BY_LEADER : Evidence.FOLLOWER;
        if (primary != null
                && next.fenced().contains(primary)
                && (next.isAuthoritative() || !isStrongerThan(presumption))) {
            primary = null;
        }
        if (next.primary().isPresent()) {
            primary = next.primary().get();
            evidence = Evidence.CONFIRMED_BY_LEADER;
        } else {
            next.presumedPrimary().ifPresent(server -> presume(server, presumption));
        }
    }

    private void presume(ServerKey server, Evidence reason) {
        if (!isFenced(server) && !isStrongerThan(reason)) {
            primary = server;
            evidence = reason;
        }
    }

    private boolean isStrongerThan(Evidence other) {
        return primary != null && evidence.compareTo(other) > 0;
    }

    /** The leader's word that there is no primary rules out the seeds. */
    boolean needsSeed() {
        return primary == null && !hasHeardLeader();
    }

    void useSeed(ServerKey server) {
        if (needsSeed()) {
            presume(server, Evidence.SEED);
        }
    }

    /** A server that a node has named stays the primary. */
    void dropSeed(ServerKey server) {
        if (evidence == Evidence.SEED && server.equals(primary)) {
            primary = null;
        }
    }

    private boolean hasHeardLeader() {
        return latest != null && latest.isAuthoritative();
    }

    boolean doubtsLeader() {
        return outdatedSince != null;
    }

    @Nullable
    ServerKey primary() {
        return primary;
    }

    @Nullable
    ServerKey successor() {
        return latest == null ? null : latest.successor().orElse(null);
    }

    List<ServerKey> readers() {
        return readers;
    }

    boolean isFenced(ServerKey server) {
        return latest != null && latest.fenced().contains(server);
    }

    boolean isAborted(ServerKey server) {
        return latest != null && latest.aborted().contains(server);
    }

    /** Stays true when the hold expires without a word from the leader. */
    boolean isHoldAnnounced() {
        return latest != null && !latest.hold().isZero();
    }

    /** Zero without a hold. */
    long remainingHoldNanos() {
        return isHoldAnnounced() ? Math.max(0, holdEnd - clock.nanoTime()) : 0;
    }
}
