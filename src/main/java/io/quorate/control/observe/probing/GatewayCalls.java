package io.quorate.control.observe.probing;

import io.quorate.adapters.mysql.ServerGateway;
import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.model.Instance;
import io.quorate.model.Observation;
import io.quorate.model.ProbeFailure;
import io.quorate.model.SharedParts;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Runs a prober's calls to its server through the {@link ProbeQueue}, one at a time. Use only from the prober's thread.
 */
final class GatewayCalls {
    /**
     * The outcome of a call.
     *
     * @param startedAt when the call left the queue, because time spent waiting in this node is not part of a server's
     *     failure
     * @param instance present after a successful probe
     */
    record Result(Instant startedAt, Instant endedAt, Optional<Instance> instance, Optional<ProbeFailure> failure) {
        Observation applyTo(Observation previous, Instant lastPingAt) {
            return failure.map(cause -> previous.failed(cause, startedAt, endedAt, lastPingAt))
                    .orElseGet(() ->
                            SharedParts.of(previous.succeeded(instance.orElseThrow(), startedAt, endedAt), previous));
        }
    }

    private interface Call {
        Optional<Instance> run() throws ServerException;
    }

    private final ServerGateway gateway;
    private final ProbeQueue queue;
    private final InstantSource clock;
    private Optional<ProbeQueue.Ticket> ticket = Optional.empty();
    private volatile Optional<Instant> runningSince = Optional.empty();

    GatewayCalls(ServerGateway gateway, ProbeQueue queue, InstantSource clock) {
        this.gateway = gateway;
        this.queue = queue;
        this.clock = clock;
    }

    void probe(Priority priority, Consumer<Result> onEnd) {
        submit(priority, () -> Optional.of(gateway.probe()), onEnd);
    }

    void ping(Duration timeout, Priority priority, Consumer<Result> onEnd) {
        submit(
                priority,
                () -> {
                    gateway.ping(timeout);
                    return Optional.empty();
                },
                onEnd);
    }

    private void submit(Priority priority, Call call, Consumer<Result> onEnd) {
        ticket = Optional.of(queue.submit(priority, () -> onEnd.accept(run(call))));
    }

    private Result run(Call call) {
        Instant startedAt = clock.instant();
        runningSince = Optional.of(startedAt);
        ProbeFailure failure;
        try {
            Optional<Instance> instance = call.run();
            return new Result(startedAt, clock.instant(), instance, Optional.empty());
        } catch (ServerException e) {
            failure = e.failure();
        } catch (RuntimeException | Error e) {
            failure = new ProbeFailure(
                    ProbeFailure.Kind.SERVER_ERROR, "the probe failed with an internal error: " + e, false);
        } finally {
            runningSince = Optional.empty();
        }
        return new Result(startedAt, clock.instant(), Optional.empty(), Optional.of(failure));
    }

    /** Drops what the ended call still holds, which every young collection would copy until the next call. */
    void onCallEnded() {
        ticket = Optional.empty();
    }

    void raisePriority(Priority priority) {
        ticket.ifPresent(currentTicket -> queue.raisePriority(currentTicket, priority));
    }

    boolean shouldYieldThread() {
        return ticket.filter(queue::shouldYieldThread).isPresent();
    }

    /** When the current call began to run; empty while the call is queued, and once it has ended. */
    Optional<Instant> runningSince() {
        return runningSince;
    }

    /** How long the call has waited for the server's reply or for name resolution. */
    Duration replyWaitTime() {
        return gateway.replyWaitTime()
                .or(() -> runningSince.map(since -> Duration.between(since, clock.instant())))
                .orElse(Duration.ZERO);
    }

    void onDisconnect(Runnable listener) {
        gateway.onDisconnect(listener);
    }

    /** Closes the connection, which interrupts a running call. */
    void disconnect() {
        queue.submit(Priority.IMMEDIATE, gateway::close);
    }

    void close() {
        ticket.ifPresent(queue::cancel);
        disconnect();
    }
}
