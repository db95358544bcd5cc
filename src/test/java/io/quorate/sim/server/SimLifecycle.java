package io.quorate.sim.server;

import io.quorate.adapters.mysql.ServerLifecycle;
import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.model.ServerVersion;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** {@code RESTART} on a simulated server, and what a restart hook does. */
public final class SimLifecycle implements ServerLifecycle.Writer {

    public static final Duration RESTART_TIME = Duration.ofSeconds(4);

    /** How a server behaves in a planned restart. Tests set the fields. */
    public static final class Behavior {
        public boolean hasShutdownPrivilege = true;
        public boolean isSupervised = true;
        public boolean comesBack = true;
        public boolean startsWritable;
        public Duration bufferPoolLoadTime = Duration.ZERO;
        private int restarts;
        private boolean wasRestartedAsPrimary;

        /** Whether a planned restart has hit the server after its promotion. A running hook cannot be recalled. */
        public boolean wasRestartedAsPrimary() {
            return wasRestartedAsPrimary;
        }

        /** The number of planned restarts so far. */
        public int restarts() {
            return restarts;
        }
    }

    private final Connection connection;

    SimLifecycle(Connection connection) {
        this.connection = connection;
    }

    /** Stops the server, and starts it after {@link #RESTART_TIME}, optionally with another version. */
    public static void restart(SimServer server, Optional<String> version) {
        server.network.eventQueue.applyChange(() -> restartNow(server, version));
    }

    private static void restartNow(SimServer server, Optional<String> version) {
        Behavior behavior = server.restartBehavior();
        behavior.restarts++;
        behavior.wasRestartedAsPrimary |= server.source().isEmpty();
        server.trace("shuts down for a planned restart");
        server.kill();
        version.ifPresent(text -> server.view.setVersion(
                ServerVersion.parse(text, server.flavor().version().comment())));
        server.network.eventQueue.scheduleAfter(RESTART_TIME.toNanos(), () -> {
            if (behavior.comesBack && !server.isRunning()) {
                server.start(behavior.startsWritable);
            }
        });
    }

    @Override
    public long startTime() throws ServerException {
        return connection.read(SimLifecycle::startTime);
    }

    private static long startTime(SimServer server) {
        return TimeUnit.NANOSECONDS.toSeconds(server.startedAt);
    }

    @Override
    public boolean mayRestart() throws ServerException {
        return connection.read(server -> server.restartBehavior().hasShutdownPrivilege);
    }

    @Override
    public void restartIfStartedAt(long startTime) throws ServerException {
        connection.change(Statement.Kind.RESTART, "RESTART", server -> {
            if (server.isMariaDb()) {
                throw server.error(1064, "You have an error in your SQL syntax");
            }
            if (!server.restartBehavior().isSupervised) {
                throw server.error(3707, "Restart server failed (mysqld is not managed by supervisor process).");
            }
            if (startTime(server) == startTime) {
                server.schedule(Duration.ofMillis(20).toNanos(), () -> restartNow(server, Optional.empty()));
            }
        });
    }

    @Override
    public boolean isLoadingBufferPool() throws ServerException {
        return connection.read(server -> server.now() - server.startedAt
                < server.restartBehavior().bufferPoolLoadTime.toNanos());
    }
}
