package io.quorate.control.act.operations.executor;

import io.quorate.adapters.mysql.ServerGateway;
import io.quorate.model.InstanceKey;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** One {@link CallWatchdog} for each server that a step calls, such as the replica and its new source. */
final class StepWatchdogs implements AutoCloseable {

    private final ServerStepsRun.Context context;
    private final Duration callTimeout;
    private final Map<InstanceKey, CallWatchdog> watchdogs = new ConcurrentHashMap<>();

    StepWatchdogs(ServerStepsRun.Context context, Duration stepTimeout) {
        this.context = context;
        this.callTimeout = stepTimeout.plus(context.timeouts().grace());
    }

    /** Watches the connection until {@link #close}, unless it is watched already. Does not block. */
    void watch(InstanceKey server, ServerGateway connection) {
        watchdogs.computeIfAbsent(
                server,
                key -> CallWatchdog.start(
                        connection,
                        () -> context.connections().openForPing(key),
                        context.tasks(),
                        context.timeouts().pingInterval(),
                        callTimeout));
    }

    @Override
    public void close() {
        watchdogs.values().forEach(CallWatchdog::close);
    }
}
