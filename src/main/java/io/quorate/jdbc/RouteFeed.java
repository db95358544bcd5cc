package io.quorate.jdbc;

import io.quorate.client.ClientSettings;
import io.quorate.client.QuorateException;
import io.quorate.client.Route;
import io.quorate.client.RouteStream;
import java.net.URI;
import java.sql.SQLException;
import java.sql.SQLInvalidAuthorizationSpecException;
import java.sql.SQLNonTransientException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The thread that passes a cluster's routes to its {@link Router}, while the process has connections to the cluster. It
 * follows the leader's stream. If it cannot reach the leader, it polls another node.
 */
final class RouteFeed {

    private static final System.Logger LOG = System.getLogger("io.quorate.jdbc");

    private static final long FIRST_PAUSE_MILLIS = 50;
    private static final long MAX_PAUSE_MILLIS = 1_000;

    /** The nodes lock out a host that keeps sending a wrong token. */
    private static final long WRONG_TOKEN_PAUSE_MILLIS = 10_000;

    private static final long STOP_WAIT_MILLIS = 1_000;

    /** A stopped feed stays here, so that the next connection finds the last known servers. Guarded by the class. */
    private static final Map<NodeAccess, RouteFeed> FEEDS = new HashMap<>();

    private final NodeAccess access;
    private final Router router;
    private final Thread thread;
    private final CountDownLatch firstResult = new CountDownLatch(1);
    private final CountDownLatch stop = new CountDownLatch(1);

    /** The order in which to try the nodes. */
    private volatile List<URI> nodes;

    private volatile @Nullable RouteStream stream;
    private volatile @Nullable SQLException failure;
    private volatile boolean hasRoute;

    /** Guarded by the class. */
    private int users;

    private long pauseMillis = FIRST_PAUSE_MILLIS;

    private RouteFeed(NodeAccess access, Router router, List<URI> nodes) {
        this.access = access;
        this.router = router;
        this.nodes = nodes;
        this.thread = new Thread(this::run, "quorate-jdbc " + access.alias());
        thread.setDaemon(true);
    }

    /** The caller must call {@link #release} once. */
    static synchronized RouteFeed acquire(NodeAccess access) {
        RouteFeed feed = FEEDS.get(access);
        if (feed == null || feed.users == 0) {
            feed = feed == null
                    ? new RouteFeed(access, new Router(Router.Clock.SYSTEM), access.endpoints())
                    : new RouteFeed(access, feed.router, feed.nodes);
            FEEDS.put(access, feed);
            feed.thread.start();
        }
        feed.users++;
        return feed;
    }

    void release() {
        synchronized (RouteFeed.class) {
            if (--users > 0) {
                return;
            }
            if (!router.knowsPrimary()) {
                FEEDS.remove(access);
            }
            stop.countDown();
        }
        RouteStream current = stream;
        if (current != null) {
            current.close();
        }
        try {
            thread.join(STOP_WAIT_MILLIS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /**
     * Waits until the nodes have been asked once.
     *
     * @param loginSeconds the login timeout, or 0
     * @throws SQLException if the nodes refuse, or if none answers and no server is known
     */
    Router awaitRouter(boolean hasSeeds, int loginSeconds) throws SQLException {
        try {
            // Known servers get half of the time.
            boolean knowsServers = hasSeeds || router.knowsPrimary();
            long millis = loginSeconds <= 0 ? Long.MAX_VALUE : loginSeconds * (knowsServers ? 500L : 1_000L);
            if (!firstResult.await(millis, TimeUnit.MILLISECONDS) && !knowsServers) {
                throw SqlErrors.noServer("no node answered within the login timeout for " + access, null);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw SqlErrors.noServer("interrupted while asking for " + access, e);
        }
        SQLException problem = failure;
        if (!hasRoute && problem != null && (isRefusal(problem) || !(hasSeeds || router.knowsPrimary()))) {
            throw problem;
        }
        return router;
    }

    private void run() {
        try {
            while (stop.getCount() > 0) {
                long pause = askNodes();
                firstResult.countDown();
                var _ = stop.await(ThreadLocalRandom.current().nextLong(pause / 2, pause), TimeUnit.MILLISECONDS);
            }
        } catch (InterruptedException e) {
            LOG.log(System.Logger.Level.WARNING, "Interrupted; no longer following {0}", access);
        } finally {
            firstResult.countDown();
        }
    }

    /** Returns the pause before the next attempt, in milliseconds. */
    private long askNodes() {
        pauseMillis = Math.min(2 * pauseMillis, MAX_PAUSE_MILLIS);
        try {
            ClientSettings settings = access.load();
            try (RouteStream newStream = new RouteStream(settings, access.alias())) {
                stream = newStream;
                if (stop.getCount() > 0) {
                    followOrPoll(newStream);
                }
            }
        } catch (SQLException e) {
            fail(e);
            return e instanceof SQLInvalidAuthorizationSpecException ? WRONG_TOKEN_PAUSE_MILLIS : pauseMillis;
        } catch (RuntimeException e) {
            fail(SqlErrors.noServer("cannot follow " + access + ": " + e, e));
        }
        return pauseMillis;
    }

    private void followOrPoll(RouteStream source) throws SQLException {
        List<URI> order = nodes;
        for (URI node : order) {
            boolean[] wasLeader = {false};
            try {
                source.follow(node, route -> {
                    wasLeader[0] = true;
                    pauseMillis = FIRST_PAUSE_MILLIS;
                    moveNode(node, 0);
                    accept(route, source::reportIdle);
                    if (router.doubtsLeader()) {
                        pauseMillis = MAX_PAUSE_MILLIS;
                        source.close();
                    }
                });
            } catch (QuorateException e) {
                LOG.log(System.Logger.Level.DEBUG, "No stream from {0}: {1}", node, e.getMessage());
            }
            if (wasLeader[0]) {
                if (stop.getCount() > 0) {
                    // It may hang, and is the least likely to be the next leader.
                    moveNode(node, order.size() - 1);
                }
                return;
            }
        }
        poll(source, order);
    }

    private void poll(RouteStream source, List<URI> order) throws SQLException {
        List<QuorateException> failures = new ArrayList<>();
        for (URI node : order) {
            try {
                accept(source.read(node), (sequence, servers) -> {});
                return;
            } catch (QuorateException e) {
                failures.add(e);
            }
        }
        for (QuorateException refusal : failures) {
            if (refusal instanceof QuorateException.NotAllowed) {
                throw SqlErrors.notAllowed(refusal.getMessage() + " Set " + Option.TOKEN.key + " or "
                        + Option.TOKEN_FILE.key + " to an API token with the role viewer, or "
                        + Option.USER.key + " and " + Option.PASSWORD.key + " for basic authentication.");
            }
            if (refusal instanceof QuorateException.Refused) {
                throw SqlErrors.badSetting("the nodes have no route for " + access + ": " + refusal.getMessage()
                        + ". The URL's path is /ALIAS/DATABASE; quorate-client clusters-alias lists the aliases.");
            }
        }
        throw SqlErrors.noServer(
                "no node answers: "
                        + failures.stream().map(Throwable::getMessage).collect(Collectors.joining("; "))
                        + ". Check the nodes' addresses and " + Option.TLS.key + ". With " + Option.SEEDS.key
                        + ", an application can start without a node.",
                null);
    }

    private void moveNode(URI node, int position) {
        List<URI> order = new ArrayList<>(nodes);
        Collections.rotate(order, position - order.indexOf(node));
        nodes = List.copyOf(order);
    }

    private void accept(Route route, Router.Reporter reporter) {
        if (stop.getCount() == 0) {
            return;
        }
        router.accept(route, reporter);
        if (failure != null) {
            LOG.log(System.Logger.Level.INFO, "Following {0} again", access);
        }
        hasRoute = true;
        failure = null;
        firstResult.countDown();
    }

    private void fail(SQLException problem) {
        SQLException previous = failure;
        if (stop.getCount() > 0 && (previous == null || isRefusal(previous) != isRefusal(problem))) {
            LOG.log(System.Logger.Level.WARNING, "Not following {0}. {1}", access, problem.getMessage());
        }
        failure = problem;
    }

    private static boolean isRefusal(SQLException problem) {
        return problem instanceof SQLNonTransientException;
    }
}
