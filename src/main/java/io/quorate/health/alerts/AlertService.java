package io.quorate.health.alerts;

import io.quorate.base.concurrent.PeriodicTask;
import io.quorate.consensus.log.Leadership;
import io.quorate.consensus.log.ReplicatedLog;
import io.quorate.consensus.log.peer.PeerChannel;
import io.quorate.consensus.statemachine.AlertState;
import io.quorate.consensus.statemachine.ReplicatedState;
import io.quorate.health.alerts.QuorumLossReporters.Stance;
import io.quorate.health.alerts.plan.AlertEngine;
import io.quorate.health.alerts.plan.Delivery;
import io.quorate.health.alerts.send.DeliveryException;
import io.quorate.model.Printable;
import io.quorate.model.alerts.AlertSettings;
import io.quorate.model.alerts.Notification;
import io.quorate.model.alerts.ReceiverStatus;
import io.quorate.model.alerts.ReceiverTestResult;
import io.quorate.model.findings.FindingsReport;
import io.quorate.service.port.AlertCommands;
import io.quorate.service.port.FindingQueries;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a node's {@link AlertEngine} on a thread of its own, which starts when the first receiver is configured. It only
 * reads what the rest of the node publishes, so no recovery ever waits for it.
 */
public final class AlertService implements AlertCommands, AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(AlertService.class);
    private static final Duration TICK_INTERVAL = Duration.ofSeconds(1);

    /** A node that has just started gets this long to find the leader, so that a restart sends no alert. */
    private static final Duration STARTUP_GRACE = Duration.ofMinutes(1);

    /**
     * What the rest of the node provides. No method blocks.
     *
     * @param caughtUp completes when a new leader has applied all that earlier leaders committed
     * @param hasLeader whether this node is the leader or in contact with it
     * @param hasPeers false for a single node
     */
    public record Host(
            ReplicatedLog log,
            Supplier<CompletionStage<Void>> caughtUp,
            BooleanSupplier hasLeader,
            boolean hasPeers,
            PeerChannel channel,
            InstantSource clock) {}

    private final Host host;
    private final long startNanos = System.nanoTime();
    private volatile AlertSettings settings;
    private volatile List<ReceiverStatus> statuses = List.of();
    private volatile Stance stance = Stance.UNABLE;
    private FindingQueries findings = FindingQueries.NONE;
    private @Nullable Loop loop;
    private @Nullable CompletableFuture<List<ReceiverTestResult>> runningTest;
    private boolean isRunning;

    public AlertService(Host host, AlertSettings settings) {
        this.host = host;
        this.settings = settings;
    }

    /** Separate from the constructor, because the findings include this service's {@link #statuses}. */
    public synchronized void start(FindingQueries findingQueries) {
        findings = findingQueries;
        isRunning = true;
        configure(settings);
    }

    /** Applies a reloaded configuration. */
    public synchronized void configure(AlertSettings newSettings) {
        settings = newSettings;
        if (isRunning && loop == null && !newSettings.receivers().isEmpty()) {
            loop = new Loop(findings, newSettings);
            loop.start();
        }
    }

    /** A request during a running test gets that test's results. */
    @Override
    public synchronized CompletionStage<List<ReceiverTestResult>> test() {
        if (runningTest == null || runningTest.isDone()) {
            runningTest = TestAlerts.send(settings, host.clock());
        }
        return runningTest.minimalCompletionStage();
    }

    @Override
    public List<ReceiverStatus> statuses() {
        return statuses;
    }

    @Override
    public synchronized void close() {
        isRunning = false;
        if (loop != null) {
            loop.thread.shutdownNow();
        }
    }

    private Duration now() {
        return Duration.ofNanos(System.nanoTime() - startNanos);
    }

    /** The state that only the thread {@code alerts} uses. */
    private final class Loop {
        private final ScheduledExecutorService thread = PeriodicTask.newDaemonScheduler("alerts");
        private final AlertEngine engine = new AlertEngine(host.hasPeers());
        private final QuorumLossReporters reporters = new QuorumLossReporters(host.channel(), () -> stance);
        private final Map<String, ReceiverWorker> workers = new HashMap<>();
        private final Map<String, String> loggedFailures = new HashMap<>();
        private final FindingQueries findingQueries;
        private AlertSettings appliedSettings;
        private long catchUpEpoch = Long.MIN_VALUE;
        private CompletableFuture<Void> catchUp = new CompletableFuture<>();
        private boolean isProposing;
        private boolean hasHadLeader;

        Loop(FindingQueries findingQueries, AlertSettings initialSettings) {
            this.findingQueries = findingQueries;
            this.appliedSettings = initialSettings;
        }

        void start() {
            var _ = thread.scheduleWithFixedDelay(
                    () -> logFailure(this::tick), 0, TICK_INTERVAL.toMillis(), TimeUnit.MILLISECONDS);
        }

        private void logFailure(Runnable task) {
            try {
                task.run();
            } catch (RuntimeException e) {
                LOG.warn("Alerting failed with an internal error: {}", e.toString(), e);
            }
        }

        private void tick() {
            applySettings();
            OptionalLong leaderEpoch = leaderEpoch();
            boolean hasLeader = host.hasLeader().getAsBoolean();
            hasHadLeader |= hasLeader;
            // A follower that has a leader sends nothing, so it need not compute the findings.
            boolean needsFindings = !appliedSettings.receivers().isEmpty() && (leaderEpoch.isPresent() || !hasLeader);
            FindingsReport report = (needsFindings ? findingQueries : FindingQueries.NONE).report();
            ReplicatedState state = host.log().state();
            long droppedBefore = engine.droppedCount();
            engine.observe(
                    new AlertEngine.Input(
                            appliedSettings,
                            leaderEpoch,
                            state.alertState(),
                            report,
                            state.recoveries().recoveries(),
                            isStarting() || reporters.leavesReportToPeer(hasLeader),
                            host.clock().instant()),
                    now());
            if (engine.droppedCount() > droppedBefore) {
                LOG.warn(
                        "Dropped {} old notifications, because too many are waiting for a receiver",
                        engine.droppedCount() - droppedBefore);
            }
            storeAndSend();
            stance = ownStance(hasLeader);
        }

        @SuppressWarnings("ReferenceEquality") // a reload with equal settings must still read the CA files again
        private void applySettings() {
            AlertSettings current = settings;
            if (current != appliedSettings) {
                appliedSettings = current;
                workers.values().forEach(ReceiverWorker::close);
                workers.clear();
            }
        }

        private boolean isStarting() {
            return !hasHadLeader && now().compareTo(STARTUP_GRACE) < 0;
        }

        private Stance ownStance(boolean hasLeader) {
            if (hasLeader) {
                return Stance.COVERED;
            }
            if (isStarting()
                    || statuses.isEmpty()
                    || statuses.stream().anyMatch(status -> status.failure().isPresent())) {
                return Stance.UNABLE;
            }
            return engine.isReportingQuorumLoss() ? Stance.COVERED : Stance.WILLING;
        }

        /** Empty unless this node is the leader and has the alert state that its predecessor stored. */
        private OptionalLong leaderEpoch() {
            Leadership leadership = host.log().leadership();
            if (!leadership.isLeader()) {
                return OptionalLong.empty();
            }
            if (leadership.epoch() != catchUpEpoch || catchUp.isCompletedExceptionally()) {
                catchUpEpoch = leadership.epoch();
                catchUp = host.caughtUp().get().toCompletableFuture();
            }
            return catchUp.isDone() && !catchUp.isCompletedExceptionally()
                    ? OptionalLong.of(catchUpEpoch)
                    : OptionalLong.empty();
        }

        private void storeAndSend() {
            AlertState stored = host.log().state().alertState();
            if (!isProposing && isStillLeader()) {
                engine.nextChange(stored).ifPresent(change -> {
                    CompletionStage<?> outcome = host.log().propose(change);
                    isProposing = true;
                    outcome.whenCompleteAsync((done, failure) -> logFailure(() -> onProposed(failure)), thread);
                });
            }
            for (Delivery delivery : engine.nextDeliveries(stored, now())) {
                var _ = workers.computeIfAbsent(
                                delivery.receiver().name(),
                                name -> new ReceiverWorker(delivery.receiver(), appliedSettings, host.clock()))
                        .send(delivery.notifications())
                        .thenAcceptAsync(failure -> logFailure(() -> onSent(delivery, failure)), thread);
            }
            statuses = engine.statuses();
        }

        private boolean isStillLeader() {
            Leadership leadership = host.log().leadership();
            return leadership.isLeader() && leadership.epoch() == catchUpEpoch;
        }

        /** After a failure, the next tick proposes the remaining difference again. */
        private void onProposed(@Nullable Throwable failure) {
            isProposing = false;
            if (failure == null) {
                storeAndSend();
            } else {
                LOG.debug("The state of alerts was not stored: {}", failure.toString());
            }
        }

        private void onSent(Delivery delivery, Optional<DeliveryException> failure) {
            String receiver = delivery.receiver().name();
            if (failure.isPresent() && !failure.get().isPartial()) {
                String reason = failure.get().reason();
                engine.onFailed(
                        delivery,
                        reason,
                        failure.get().retryAfter(),
                        now(),
                        host.clock().instant());
                if (!reason.equals(loggedFailures.put(receiver, reason))) {
                    LOG.warn("Cannot send alerts to the receiver {}, and will keep trying: {}", receiver, reason);
                }
            } else {
                engine.onDelivered(delivery, now());
                loggedFailures.remove(receiver);
                failure.ifPresent(e -> LOG.warn("Not all alerts reached the receiver {}: {}", receiver, e.reason()));
                delivery.notifications().stream()
                        .filter(notification -> !notification.isDelivered())
                        .forEach(this::logSent);
            }
            storeAndSend();
        }

        private void logSent(Notification notification) {
            LOG.info(
                    "Sent the alert {} to the receiver {} as {}",
                    Printable.escapeLine(notification.alert().id()),
                    notification.receiver(),
                    notification.status());
        }
    }
}
