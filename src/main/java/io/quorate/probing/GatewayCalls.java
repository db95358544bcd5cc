package io.quorate.probing;

import io.quorate.model.Instance;
import io.quorate.model.ProbeFailure;
import io.quorate.mysql.ServerGateway;
import io.quorate.mysql.sql.ServerException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/** A prober's calls to its server, run where they may block. Safe for use by any thread; one call at a time. */
final class GatewayCalls {

    private final ServerGateway gateway;
    private final Executor routine;
    private final Executor urgent;

    GatewayCalls(ServerGateway gateway, Executor routine, Executor urgent) {
        this.gateway = gateway;
        this.routine = routine;
        this.urgent = urgent;
    }

    CompletionStage<Instance> probe(boolean isUrgent) {
        return CompletableFuture.supplyAsync(this::probeNow, isUrgent ? urgent : routine);
    }

    CompletionStage<Void> ping(Duration timeout, boolean isUrgent) {
        return CompletableFuture.runAsync(() -> pingNow(timeout), isUrgent ? urgent : routine);
    }

    Optional<Duration> silence() {
        return gateway.silence();
    }

    /** Gives up the connection, which breaks off a call under way. */
    void close() {
        urgent.execute(gateway::close);
    }

    private Instance probeNow() {
        try {
            return gateway.probe();
        } catch (ServerException e) {
            throw new CallFailed(e);
        }
    }

    private void pingNow(Duration timeout) {
        try {
            gateway.ping(timeout);
        } catch (ServerException e) {
            throw new CallFailed(e);
        }
    }

    /** What made a call fail, from the exception of its stage. */
    static ProbeFailure failureOf(@Nullable Throwable thrown) {
        Throwable cause =
                thrown instanceof CompletionException && thrown.getCause() != null ? thrown.getCause() : thrown;
        if (cause instanceof CallFailed failed) {
            return failed.reason().failure();
        }
        return new ProbeFailure(
                ProbeFailure.Kind.SERVER_ERROR, "the probe failed with an internal error: " + cause, false);
    }

    /** Carries a checked exception through a future. */
    private static final class CallFailed extends RuntimeException {
        private final transient ServerException reason;

        CallFailed(ServerException reason) {
            super(reason);
            this.reason = reason;
        }

        ServerException reason() {
            return reason;
        }
    }
}
