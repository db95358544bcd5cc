package io.quorate.operations.executor;

import io.quorate.model.InstanceKey;
import io.quorate.mysql.ServerGateway;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** One {@link CallWatchdog} for each server that a step calls, such as the replica and its new source. */
final class StepWatchdogs implements AutoCloseable {

    private final ServerStepsRun.Shared shared;
    private final Duration limit;
    private final Map<InstanceKey, CallWatchdog> watchdogs = new ConcurrentHashMap<>();

    StepWatchdogs(ServerStepsRun.Shared shared, Duration stepTimeout) {
        this.shared = shared;
        this.limit = stepTimeout.plus(shared.timeouts().grace());
    }

    /** Watches the connection until {@link #close}, unless it is watched already. Does not block. */
    void watch(InstanceKey server, ServerGateway connection) {
        watchdogs.computeIfAbsent(
                server,
                key -> CallWatchdog.start(
                        connection,
                        shared.connections().openForPing(key),
                        shared.tasks(),
                        shared.timeouts().pingInterval(),
                        limit));
    }

    @Override
    public void close() {
        watchdogs.values().forEach(CallWatchdog::close);
    }
}
