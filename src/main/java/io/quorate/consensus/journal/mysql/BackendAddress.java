package io.quorate.consensus.journal.mysql;

import io.quorate.base.dns.NameLookups;
import java.net.InetAddress;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Resolves the backend's host name. While DNS fails, the addresses of the last successful login are used. Thread-safe.
 */
final class BackendAddress {

    private static final NameLookups LOOKUPS = new NameLookups();

    /** The longest wait for DNS when there are addresses to fall back to. */
    private static final Duration LOOKUP_TIMEOUT = Duration.ofSeconds(1);

    /**
     * The addresses to connect to.
     *
     * @param requiredServer the server that the login must reach. Present only for cached addresses, because they may
     *     have been reassigned to another server
     */
    record Route(List<InetAddress> addresses, Optional<String> requiredServer) {

        boolean hasSameAddresses(Route other) {
            return addresses.containsAll(other.addresses) && other.addresses.containsAll(addresses);
        }
    }

    private final String host;
    private volatile Optional<Route> lastSuccessfulRoute = Optional.empty();

    BackendAddress(String host) {
        this.host = host;
    }

    Route resolve(Duration timeout) throws SQLException, InterruptedException {
        Optional<Route> fallback = lastSuccessfulRoute;
        long timeoutNanos = fallback.isPresent() ? LOOKUP_TIMEOUT.toNanos() : timeout.toNanos();
        try {
            return new Route(LOOKUPS.addresses(host).get(timeoutNanos, TimeUnit.NANOSECONDS), Optional.empty());
        } catch (ExecutionException | TimeoutException e) {
            String reason = e instanceof TimeoutException ? "DNS does not answer" : "the name does not resolve";
            return fallback.orElseThrow(() -> new SQLException(
                    "cannot find " + host + ": " + reason + "; check MySQLOrchestratorHost", "08001", e));
        }
    }

    /**
     * Remembers the addresses of a successful login. Throws if the login used cached addresses and reached a different
     * server than before.
     */
    void verifyAndRemember(Route route, Optional<ServerThread> thread) throws SQLException {
        Optional<String> server = thread.map(ServerThread::server);
        if (route.requiredServer().isPresent() && !route.requiredServer().equals(server)) {
            throw new SQLException(
                    host + " does not resolve, and its last known address now belongs to another server", "08001");
        }
        lastSuccessfulRoute = server.map(name -> new Route(route.addresses(), server));
    }
}
