package io.quorate.jdbc;

import io.quorate.client.Route;
import io.quorate.client.ServerKey;
import io.quorate.jdbc.SimWorld.Health;
import io.quorate.jdbc.SimWorld.Server;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** Takes the servers through one episode after another, and announces their route as {@code DriverGroup} does. */
final class SimCluster {

    private static final long DRAIN_MILLIS = 2_000;
    private static final long HOLD_MILLIS = 7_000;

    private final SimWorld world;

    /** Without nodes, an operator changes the primary, and the driver has only its seeds. */
    private final boolean hasNodes;

    private final int lossPercent;
    private final List<Route> history = new ArrayList<>();
    private final Set<ServerKey> replicas = new TreeSet<>();
    private final Set<ServerKey> fenced = new TreeSet<>();
    private final Set<ServerKey> aborted = new TreeSet<>();
    private final Map<ServerKey, Long> drainingSince = new TreeMap<>();
    private final Map<ServerKey, Long> idleAt = new HashMap<>();

    private Server primary;
    private Optional<Server> successor = Optional.empty();
    private boolean isPrimaryConfirmed = true;
    private boolean hasLeader;
    private long epoch = 1;
    private long sequence;
    private long holdEnd;
    private long lastDelivery;
    private int episodesLeft;
    private boolean isCalm;

    SimCluster(SimWorld world, boolean hasNodes) {
        this.world = world;
        this.hasNodes = hasNodes;
        this.lossPercent = world.pick(List.of(0, 10, 70));
        this.primary = world.servers.get(0);
        world.servers.stream().skip(1).forEach(server -> replicas.add(server.key));
        world.feed.leader = (reported, servers) -> {
            if (!world.fault(10)) {
                world.after(1, () -> servers.forEach(server -> idleAt.merge(server, reported, Math::max)));
            }
        };
    }

    void start(int episodes, boolean hasLeaderAtFirst) {
        episodesLeft = episodes;
        hasLeader = hasNodes && hasLeaderAtFirst;
        if (hasLeader) {
            world.feed.deliver(route());
        }
        nextEpisode();
    }

    boolean isCalm() {
        return isCalm;
    }

    /** Tells the driver the truth, unless it already knows the primary. A hold must then expire. */
    void settle() {
        if (hasNodes && !world.feed.names(primary.key)) {
            elect();
        } else if (hasLeader && world.chance(10)) {
            world.log("the leader begins a hold, and is never heard again");
            holdEnd = world.millis() + HOLD_MILLIS;
            sequence++;
            world.feed.deliver(route());
        }
        if (world.feed.isHeld()) {
            world.coverage.add("hold left to expire");
        }
    }

    private void nextEpisode() {
        if (episodesLeft-- == 0) {
            isCalm = true;
            return;
        }
        List<Runnable> episodes = new ArrayList<>(List.of(this::takeOver, this::takeOver, this::drain, this::lag));
        if (world.hasFaults) {
            episodes.addAll(List.of(this::failOver, this::failOver, this::restart, this::cutLink, this::loseLeader));
        }
        world.after(world.duration(1_000), () -> {
            if (!hasLeader && world.chance(50)) {
                elect();
            }
            world.pick(episodes).run();
        });
    }

    private void takeOver() {
        Server old = primary;
        world.log("takeover from " + old.key);
        successor = Optional.of(anyReplica());
        holdEnd = world.millis() + HOLD_MILLIS;
        drainThen(old, () -> {
            if (world.fault(15)) {
                world.coverage.add("leader dies in the hold");
                hasLeader = false;
                endTakeover(old);
                return;
            }
            old.isWritable = false;
            hasLeader &= !world.fault(15);
            world.after(world.duration(hasLeader ? 200 : 40_000), () -> endTakeover(old));
        });
    }

    private void endTakeover(Server old) {
        endDrain(old);
        if (old.isWritable || world.chance(25)) {
            world.coverage.add("takeover rolled back");
            old.isWritable = true;
        } else {
            promote();
        }
        holdEnd = 0;
        successor = Optional.empty();
        publish();
        world.after(world.duration(200), () -> rejoin(old));
    }

    private void promote() {
        // A failover may choose again.
        primary = successor.filter(server -> !world.fault(20)).orElseGet(this::anyReplica);
        successor = Optional.empty();
        world.log(primary.key + " becomes the primary");
        primary.isWritable = true;
        isPrimaryConfirmed = true;
        replicas.remove(primary.key);
        endDrain(primary);
    }

    private void failOver() {
        Server old = primary;
        // A primary that only the nodes cannot reach stays writable for the driver.
        old.health = world.pick(hasNodes ? List.of(Health.values()) : List.of(Health.DOWN, Health.HUNG));
        world.log("failover from " + old.key + ", which is " + old.health);
        world.coverage.add("failover from a primary that is " + old.health);
        if (old.health == Health.DOWN) {
            world.kill(old);
        }
        world.after(world.duration(5_000), () -> {
            successor = Optional.of(anyReplica());
            if (world.chance(50)) {
                publish();
            }
            fenced.add(old.key);
            if (world.chance(50)) {
                isPrimaryConfirmed = false;
                publish();
                askFollower();
            }
            world.after(world.duration(3_000), () -> {
                promote();
                aborted.add(old.key);
                publish();
                boolean staysDead = episodesLeft == 0 && world.chance(50);
                world.after(world.duration(40_000), () -> {
                    if (staysDead) {
                        world.kill(old);
                        nextEpisode();
                    } else {
                        restartThenRejoin(old);
                    }
                });
            });
        });
    }

    private void drain() {
        Server replica = anyReplica();
        world.log("drain of " + replica.key);
        replicas.remove(replica.key);
        publish();
        drainThen(replica, () -> restartThenRejoin(replica));
    }

    /** Sends the reads to the primary. */
    private void lag() {
        replicas.clear();
        publish();
        world.after(world.duration(1_000), () -> rejoin(anyReplica()));
    }

    private void restart() {
        Server server = world.pick(world.servers);
        server.health = Health.HUNG;
        world.after(world.chance(50) ? 0 : world.duration(20_000), () -> restartThenRejoin(server));
    }

    private void cutLink() {
        if (!world.connections.isEmpty()) {
            world.pick(world.connections).cut();
        }
        nextEpisode();
    }

    private void loseLeader() {
        hasLeader = false;
        askFollower();
        nextEpisode();
    }

    private void restartThenRejoin(Server server) {
        world.kill(server);
        server.isWritable = server.equals(primary);
        world.after(world.duration(world.hasFaults ? 10_000 : 500), () -> {
            server.health = Health.UP;
            rejoin(server);
        });
    }

    private void rejoin(Server server) {
        fenced.remove(server.key);
        if (!server.equals(primary)) {
            replicas.add(server.key);
        }
        endDrain(server);
        publish();
        nextEpisode();
    }

    private Server anyReplica() {
        return world.pick(
                world.servers.stream().filter(server -> !server.equals(primary)).toList());
    }

    private void drainThen(Server server, Runnable next) {
        endDrain(server);
        drainingSince.put(server.key, sequence + 1);
        publish();
        awaitIdle(server.key, sequence, world.millis() + DRAIN_MILLIS, next);
    }

    private void awaitIdle(ServerKey server, long since, long deadline, Runnable next) {
        if (idleAt.getOrDefault(server, 0L) >= since) {
            next.run();
        } else if (world.millis() < deadline) {
            world.after(10, () -> awaitIdle(server, since, deadline, next));
        } else {
            world.coverage.add("drain deadline");
            aborted.add(server);
            publish();
            world.after(world.duration(20), next);
        }
    }

    private void endDrain(Server server) {
        drainingSince.remove(server.key);
        aborted.remove(server.key);
    }

    private void elect() {
        hasLeader = hasNodes;
        epoch++;
        publish();
    }

    /** A follower's view may be of any age. */
    private void askFollower() {
        if (!history.isEmpty()) {
            Route old = world.pick(history);
            Route route = followerRoute(old.primary(), old.readers(), old.fenced());
            world.after(world.duration(1_000), () -> world.feed.deliver(route));
        }
    }

    static Route followerRoute(Optional<ServerKey> presumed, List<ServerKey> readers, List<ServerKey> fenced) {
        return new Route(
                /* isAuthoritative= */ false,
                0,
                0,
                Optional.empty(),
                presumed,
                Optional.empty(),
                readers,
                fenced,
                Duration.ZERO,
                List.of(),
                List.of());
    }

    private void publish() {
        sequence++;
        if (!hasLeader) {
            return;
        }
        Route route = route();
        if (world.fault(15)) {
            Route repeated = world.pick(history);
            world.after(world.duration(3_000), () -> world.feed.deliver(repeated));
        }
        if (world.fault(10)) {
            world.after(world.duration(5_000), () -> world.feed.deliver(route));
        } else if (!world.fault(lossPercent)) {
            lastDelivery = Math.max(lastDelivery, world.millis() + world.random.nextInt(4));
            world.after(lastDelivery - world.millis(), () -> world.feed.deliver(route));
        }
    }

    private Route route() {
        Optional<ServerKey> writer = Optional.of(primary.key).filter(key -> isPrimaryConfirmed);
        List<ServerKey> readers = replicas.isEmpty() ? writer.stream().toList() : List.copyOf(replicas);
        Route route = new Route(
                /* isAuthoritative= */ true,
                epoch,
                sequence,
                writer,
                Optional.empty(),
                successor.map(server -> server.key),
                readers,
                List.copyOf(fenced),
                Duration.ofMillis(Math.max(0, holdEnd - world.millis())),
                List.copyOf(drainingSince.keySet()),
                List.copyOf(aborted));
        history.add(route);
        return route;
    }
}
