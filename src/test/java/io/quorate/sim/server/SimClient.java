package io.quorate.sim.server;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** An application that inserts rows. Its methods do not block. */
public final class SimClient {

    private static final long WRITE_TIMEOUT_NANOS = Duration.ofSeconds(5).toNanos();

    private final SimNetwork network;
    private final String name;
    private @Nullable SimServer server;
    private boolean isPinned;
    private Predicate<SimServer> isKnown = candidate -> true;
    private @Nullable Supplier<Optional<SimServer>> proxy;
    private @Nullable Write lastWrite;
    private long lastSentAt;
    /** Increased to cancel the background writes. */
    private int generation;

    SimClient(SimNetwork network, String name) {
        this.network = network;
        this.name = name;
    }

    /** Inserts a new row. The client waits for the reply without a time limit. */
    public Write write(SimServer target) {
        return send(target, null);
    }

    /**
     * Inserts the given row. A replica that already has the row stops with error 1062. Pass a negative row
     * number, which cannot collide with a generated row.
     */
    public Write write(SimServer target, long row) {
        return send(target, row);
    }

    private Write send(SimServer target, @Nullable Long row) {
        network.eventQueue.advance();
        Write write = network.newWrite(target, name, row);
        target.receive(write);
        network.eventQueue.markChanged();
        return write;
    }

    /** Writes in the background, one row at a time, and gives up on a write after five seconds. */
    public void writeEvery(Duration interval) {
        network.eventQueue.applyChange(() -> scheduleWrite(interval.toNanos(), ++generation));
    }

    public void stop() {
        network.eventQueue.applyChange(() -> generation++);
    }

    /** Sends all background writes to this server. */
    public void useServer(SimServer target) {
        network.eventQueue.advance();
        server = target;
        isPinned = true;
    }

    /** The default mode: the client uses one server until a write fails, then picks any reachable writable server. */
    public void useAnyWritable() {
        network.eventQueue.advance();
        isPinned = false;
    }

    /** Limits the servers that the client picks, for example to one cluster. */
    public void pickOnly(Predicate<SimServer> condition) {
        isKnown = condition;
    }

    /** Sends each background write to the server that a proxy names at that time, or nowhere. */
    public void useProxy(Supplier<Optional<SimServer>> route) {
        proxy = route;
    }

    private void scheduleWrite(long interval, int expectedGeneration) {
        network.eventQueue.scheduleAfter(interval, () -> {
            if (generation == expectedGeneration) {
                writeNext();
                scheduleWrite(interval, expectedGeneration);
            }
        });
    }

    private void writeNext() {
        if (lastWrite != null && lastWrite.state() == Write.State.PENDING) {
            if (network.eventQueue.now() - lastSentAt < WRITE_TIMEOUT_NANOS) {
                return;
            }
            lastWrite.end(Write.State.UNKNOWN);
        }
        if (proxy != null) {
            server = proxy.get().orElse(null);
        } else if (!isPinned && (server == null || (lastWrite != null && !lastWrite.isAcknowledged()))) {
            List<SimServer> writableServers = network.servers().stream()
                    .filter(isKnown)
                    .filter(candidate ->
                            candidate.isUp() && candidate.isWritable() && !network.isCut(name, candidate.name()))
                    .toList();
            server = writableServers.isEmpty()
                    ? null
                    : writableServers.get(network.random.nextInt(writableServers.size()));
        }
        if (server != null) {
            lastSentAt = network.eventQueue.now();
            lastWrite = write(server);
        }
    }
}
