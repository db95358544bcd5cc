package io.quorate.control.act.operations.executor;

import io.quorate.adapters.mysql.Clients;
import io.quorate.adapters.mysql.ServerGateway;
import io.quorate.adapters.mysql.ServerGateways;
import io.quorate.adapters.mysql.ServerWriter;
import io.quorate.adapters.mysql.SessionActivity;
import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.base.concurrent.Tasks;
import io.quorate.model.InstanceKey;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Ends a call whose request or reply the network has lost. The server answers pings meanwhile, so the call would wait for its
 * whole timeout. A second connection shows that the server is not working on it.
 */
public final class LostCallWatch implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(LostCallWatch.class);

    private static final Duration INTERVAL = Duration.ofSeconds(1);
    private static final Duration MIN_WAIT = Duration.ofMillis(500);

    /** The time for a reply that was sent just before the first reading, including one retransmission. */
    private static final Duration REPLY_TIME = Duration.ofMillis(400);

    private final ServerGateways gateways;
    private final Tasks tasks;
    private final Map<InstanceKey, Integer> counts = new ConcurrentHashMap<>();
    private final CompletableFuture<Boolean> closed = new CompletableFuture<>();

    public LostCallWatch(ServerGateways gateways, Tasks tasks) {
        this.gateways = gateways;
        this.tasks = tasks;
    }

    /** Watches the writer until this object is closed, and returns it. */
    public ServerWriter watch(ServerWriter writer) {
        tasks.scheduleUnless(closed, INTERVAL, () -> check(writer));
        return writer;
    }

    /** Counts only the calls whose session still existed, which rules out a restart. */
    int count(InstanceKey server) {
        return counts.getOrDefault(server, 0);
    }

    private void check(ServerWriter writer) {
        OptionalLong session = writer.sessionId();
        if (session.isPresent() && hasWaited(writer, MIN_WAIT)) {
            try (ServerGateway second = gateways.forProbing(writer.key())) {
                endIfLost(writer, session.getAsLong(), second.clients());
            } catch (ServerException e) {
                LOG.debug("Cannot tell whether {} is working on a call: {}", writer.key(), e.getMessage());
            }
        }
        watch(writer);
    }

    private void endIfLost(ServerWriter writer, long session, Clients clients) throws ServerException {
        long startedAt = tasks.nanoTime();
        Optional<SessionActivity> activity = clients.activityOf(session)
                .filter(found -> found == SessionActivity.IDLE || found == SessionActivity.GONE);
        if (activity.isEmpty()) {
            return;
        }
        tasks.sleep(REPLY_TIME);
        if (clients.activityOf(session).equals(activity)
                && hasWaited(writer, Duration.ofNanos(tasks.nanoTime() - startedAt))) {
            LOG.warn("A request to {} or its reply was lost; closing that connection", writer.key());
            if (activity.get() == SessionActivity.IDLE) {
                counts.merge(writer.key(), 1, Integer::sum);
            }
            writer.close();
        }
    }

    private static boolean hasWaited(ServerWriter writer, Duration time) {
        return writer.replyWaitTime().filter(wait -> wait.compareTo(time) >= 0).isPresent();
    }

    @Override
    public void close() {
        closed.complete(true);
    }
}
