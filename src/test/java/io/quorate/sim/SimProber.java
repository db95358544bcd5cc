package io.quorate.sim;

import io.quorate.control.observe.probing.ProbeSettings;
import io.quorate.model.Instance;
import io.quorate.model.Observation;
import io.quorate.model.ProbeFailure;
import io.quorate.sim.server.Reply;
import io.quorate.sim.server.SimGateway;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Reports the same observations at the same times as {@code Prober}, but notices a closed connection only at the next ping. It uses no thread and never shares probe
 * results with other nodes. */
final class SimProber {

    private static final Duration AWAITED_SERVER_PING_INTERVAL = Duration.ofMillis(200);

    /** How often an unanswered call checks whether the server has resumed. */
    private static final Duration RECHECK_INTERVAL = Duration.ofMillis(100);

    private enum Phase {
        IDLE,
        PROBING,
        PINGING,
        STOPPED
    }

    private final SimTasks tasks;
    private final SimGateway gateway;
    private final ProbeSettings settings;
    private final Consumer<Observation> sink;
    private final List<CompletableFuture<Observation>> pendingResults = new ArrayList<>();
    private Observation observation;
    private Phase phase = Phase.IDLE;
    private Instant lastPingAt = Instant.MIN;
    private boolean isSource;
    private boolean isAwaitingReturn;
    private boolean isProbeRequested;
    private EventLoop.Event probeTimer;
    private EventLoop.Event pingTimer;

    SimProber(SimTasks tasks, SimGateway gateway, ProbeSettings settings, Consumer<Observation> sink) {
        this.tasks = tasks;
        this.gateway = gateway;
        this.settings = settings;
        this.sink = sink;
        this.observation = Observation.unprobed(gateway.key());
        startProbe();
    }

    void setSourceAndAwaitedFlags(boolean source, boolean awaitingReturn) {
        boolean isChanged = source != isSource || awaitingReturn != isAwaitingReturn;
        isSource = source;
        isAwaitingReturn = awaitingReturn;
        if (isChanged && phase == Phase.IDLE) {
            schedulePing();
        }
    }

    /** @param pendingResult receives the result of a probe that begins after this call */
    void requestProbe(CompletableFuture<Observation> pendingResult) {
        pendingResults.add(pendingResult);
        requestProbe();
    }

    void requestProbe() {
        isProbeRequested = true;
        if (phase == Phase.IDLE) {
            probeOrPing();
        }
    }

    void stop() {
        phase = Phase.STOPPED;
        completePendingResults(pendingResults.size());
    }

    private void probeOrPing() {
        if (isFailing() && needsPings()) {
            startPing();
        } else {
            startProbe();
        }
    }

    private void startProbe() {
        cancel(probeTimer);
        cancel(pingTimer);
        phase = Phase.PROBING;
        isProbeRequested = false;
        Instant startedAt = tasks.instant();
        int resultCount = pendingResults.size();
        observation = observation.withProbeStarted(startedAt);
        EventLoop.Event timeoutTimer = tasks.after(settings.probeTimeout(), () -> {
            if (phase == Phase.PROBING && !isSource) {
                sink.accept(observation);
            }
        });
        // A probe that exceeds its timeout is interrupted only if the server is a replication source.
        Supplier<Duration> maxWait = () -> isSource ? settings.probeTimeout() : SimTasks.NO_LIMIT;
        call(gateway::probeWithoutBlocking, startedAt, maxWait, reply -> {
            timeoutTimer.cancel();
            onProbeEnded(reply, startedAt, resultCount);
        });
    }

    private void onProbeEnded(Reply<Instance> reply, Instant startedAt, int resultCount) {
        report(
                reply.error() == null
                        ? observation.succeeded(reply.value(), startedAt, tasks.instant())
                        : observation.failed(reply.error().failure(), startedAt, tasks.instant(), lastPingAt));
        completePendingResults(resultCount);
        if (isProbeRequested) {
            probeOrPing();
        } else {
            scheduleProbe();
        }
    }

    private void startPing() {
        cancel(pingTimer);
        phase = Phase.PINGING;
        Instant startedAt = tasks.instant();
        call(
                () -> gateway.pingWithoutBlocking(settings.pingTimeout()),
                startedAt,
                settings::pingTimeout,
                reply -> onPingEnded(reply, startedAt));
    }

    private void onPingEnded(Reply<Boolean> reply, Instant startedAt) {
        if (reply.error() == null) {
            lastPingAt = startedAt;
        }
        boolean isKeepAlive = !needsPings() && !isFailing();
        if (reply.error() == null || isKeepAlive) {
            if (isFailing() || isProbeRequested) {
                startProbe();
                return;
            }
        } else if (isProbeRequested || shouldPingFrequently()) {
            report(observation.failed(reply.error().failure(), startedAt, tasks.instant(), lastPingAt));
            completePendingResults(pendingResults.size());
            isProbeRequested = false;
            scheduleProbe();
            return;
        }
        schedulePing();
    }

    private <T> void call(
            Supplier<Reply<T>> attempt, Instant startedAt, Supplier<Duration> maxWait, Consumer<Reply<T>> onReply) {
        Reply<T> reply = attempt.get();
        Duration delay = reply.elapsed();
        if (reply.error() != null && reply.error().failure().kind() == ProbeFailure.Kind.TIMEOUT) {
            Duration timeout = delay.compareTo(maxWait.get()) < 0 ? delay : maxWait.get();
            delay = timeout.minus(Duration.between(startedAt, tasks.instant()));
            if (delay.compareTo(RECHECK_INTERVAL) > 0) {
                scheduleUnlessStopped(RECHECK_INTERVAL, () -> call(attempt, startedAt, maxWait, onReply));
                return;
            }
        }
        scheduleUnlessStopped(delay, () -> {
            phase = Phase.IDLE;
            onReply.accept(reply);
        });
    }

    private void report(Observation newObservation) {
        observation = newObservation;
        sink.accept(newObservation);
    }

    private void completePendingResults(int count) {
        Observation result = observation;
        for (int i = 0; i < count; i++) {
            CompletableFuture<Observation> pendingResult = pendingResults.remove(0);
            tasks.after(Duration.ZERO, () -> pendingResult.complete(result));
        }
    }

    private void scheduleProbe() {
        cancel(probeTimer);
        probeTimer = scheduleUnlessStopped(settings.pollPeriod(), this::requestProbe);
        schedulePing();
    }

    private void schedulePing() {
        cancel(pingTimer);
        if (shouldPingFrequently()) {
            pingTimer = scheduleUnlessStopped(settings.minPingPeriod(), this::startPing);
        } else if (isAwaitingReturn && isFailing()) {
            pingTimer = scheduleUnlessStopped(AWAITED_SERVER_PING_INTERVAL, this::startPing);
        }
    }

    private boolean shouldPingFrequently() {
        return (isSource && observation.failedAttempts() <= settings.fastRetries())
                || (isAwaitingReturn && !isFailing());
    }

    private boolean needsPings() {
        return isSource || isAwaitingReturn;
    }

    private boolean isFailing() {
        return observation.failure().isPresent();
    }

    private EventLoop.Event scheduleUnlessStopped(Duration delay, Runnable action) {
        return tasks.after(delay, () -> {
            if (phase != Phase.STOPPED) {
                action.run();
            }
        });
    }

    private static void cancel(EventLoop.Event timer) {
        if (timer != null) {
            timer.cancel();
        }
    }
}
