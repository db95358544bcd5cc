package io.quorate.jdbc;

import static io.quorate.jdbc.DriverInvariant.DRAIN;
import static io.quorate.jdbc.DriverInvariant.OUTDATED;
import static io.quorate.jdbc.DriverInvariant.REPLACED;

import io.quorate.client.Route;
import io.quorate.client.ServerKey;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Passes routes to the router, and judges the driver by what it has been told, which may differ from the truth. */
final class SimFeed {

    /** Just under the time after which the driver believes a leader that stays outdated. */
    private static final long DOUBT_MILLIS = 9_000;

    private final SimWorld world;
    private final Set<ServerKey> reportedIdle = new HashSet<>();

    /** Gets the driver's reports. */
    Router.Reporter leader = (sequence, servers) -> {};

    private @Nullable Route newest;
    private @Nullable ServerKey primary;
    private long holdEnd;
    private long holds;
    private long outdatedSince = -1;

    SimFeed(SimWorld world) {
        this.world = world;
    }

    void deliver(Route route) {
        if (!route.isAuthoritative()) {
            world.log("follower says " + route);
            world.router.accept(route, (sequence, servers) -> {});
        } else if (newest != null && route.isOlderThan(newest)) {
            deliverOutdated(route);
        } else {
            deliverCurrent(route);
        }
    }

    private void deliverOutdated(Route route) {
        outdatedSince = outdatedSince < 0 ? world.millis() : outdatedSince;
        if (world.millis() - outdatedSince < DOUBT_MILLIS) {
            world.log("outdated " + route);
            world.coverage.add("outdated route");
            List<Object> before = observe();
            world.router.accept(route, (sequence, servers) -> OUTDATED.require(false, "the driver answered"));
            OUTDATED.require(observe().equals(before), "the driver followed an outdated route");
        }
    }

    private List<Object> observe() {
        return List.of(
                world.router.describeWait(),
                world.connections.stream().filter(open -> open.link.isAborted()).count());
    }

    private void deliverCurrent(Route route) {
        world.log("leader says " + route);
        newest = route;
        outdatedSince = -1;
        reportedIdle.clear();
        primary = route.primary().orElse(primary == null || route.fenced().contains(primary) ? null : primary);
        holdEnd = world.millis() + route.hold().toMillis();
        if (isHeld()) {
            holds++;
            world.connections.forEach(open -> open.isCheckedSinceHold = false);
        }
        world.router.accept(route, this::report);
        for (FakeConnection open : world.connections) {
            REPLACED.require(
                    open.link.isAborted()
                            || !isReplaced(open.link)
                            || (!open.hasSentStatement && route.successor().equals(Optional.of(open.link.server))),
                    "a link to " + open.link.server + " lives");
        }
    }

    private boolean isReplaced(Link link) {
        return link.role != Link.Role.SEED
                && ((newest != null && newest.fenced().contains(link.server))
                        || (link.role == Link.Role.WRITER && primary != null && !link.server.equals(primary)));
    }

    private void report(long sequence, List<ServerKey> servers) {
        world.log("driver reports idle " + servers);
        reportedIdle.addAll(servers);
        for (FakeConnection open : world.connections) {
            DRAIN.require(
                    !(open.hasKnownWork() && servers.contains(open.link.server) && isDrained(open.link)),
                    open.link.server + " was reported idle with open work");
        }
        leader.reportIdle(sequence, servers);
    }

    /** A primary is drained only of its writers, and only by a hold. */
    private boolean isDrained(Link link) {
        return newest != null
                && (link.role == Link.Role.WRITER
                        ? !newest.hold().isZero()
                        : !link.server.equals(primary) && newest.primary().isPresent());
    }

    void checkStatementMayRun(Link link) {
        REPLACED.require(!isReplaced(link), "a statement went to the replaced " + link.server);
        DRAIN.require(
                !(reportedIdle.contains(link.server) && isDrained(link) && (link.role == Link.Role.READER || isHeld())),
                "a statement went to " + link.server + ", which was reported idle");
    }

    boolean isHeld() {
        return world.millis() < holdEnd;
    }

    /** The number of announcements with a hold so far. */
    long holds() {
        return holds;
    }

    boolean names(ServerKey server) {
        return server.equals(primary);
    }
}
