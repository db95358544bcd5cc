package io.quorate.control.observe.probing;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.PostStop;
import akka.actor.typed.PreRestart;
import akka.actor.typed.Signal;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import io.quorate.adapters.mysql.ServerGateway;
import io.quorate.base.concurrent.ActorTimer;
import io.quorate.model.Observation;
import io.quorate.model.SharedParts;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Probes one server, over a single connection that this actor owns. Calls run on a blocking executor, one at a time.
 *
 * <p>A <em>source</em> (a server with replicas) is pinged between full probes. A failed ping is reported immediately.
 * The server is then retried at the ping interval until a full probe succeeds. After {@link ProbeSettings#fastRetries}
 * failures, it is retried only at the poll interval. An overdue full probe of a source is interrupted, because no ping
 * can detect a hang while the probe occupies the connection. For any other server, an overdue probe is reported as
 * still running.
 *
 * <p>A server is <em>awaited</em> if its return after a failure must be noticed at once, as for a fenced former
 * primary. An awaited server is pinged both while it is healthy and for as long as it fails, so that it is probed
 * within a fraction of a second of its return. While it keeps failing, the failure is reported once per poll interval.
 *
 * <p>With shared probing, another node's result can replace a regular probe ({@link PeerResults}).
 */
public final class Prober {
    private static final Logger LOG = LoggerFactory.getLogger(Prober.class);

    /**
     * The delay between a closed connection and the next ping. It gives a dying server time to close its port, and its
     * replicas time to notice.
     */
    private static final Duration PING_DELAY_AFTER_DISCONNECT = Duration.ofMillis(10);

    public sealed interface Command {}

    /**
     * Requests a probe as soon as the running call has ended.
     *
     * @param replyTo receives the result of a probe that began after this message was sent, or the latest observation
     *     if the prober stops first
     */
    public record ProbeNow(Optional<ActorRef<Observation>> replyTo) implements Command {}

    /** Sets whether the server has replicas. */
    public record SetHasReplicas(boolean hasReplicas) implements Command {}

    /** Sets whether the server's return after a failure must be noticed immediately. */
    public record SetWatchForReturn(boolean isAwaited) implements Command {}

    /** Another node has probed the server. */
    record PeerResult(Observation result) implements Command {}

    /** Closes the connection and stops the prober. */
    public enum Stop implements Command {
        INSTANCE
    }

    private record TimerExpired(Runnable task) implements Command {}

    /** The settings have changed. */
    enum Reschedule implements Command {
        INSTANCE
    }

    private enum Disconnected implements Command {
        INSTANCE
    }

    /**
     * A call to the server has ended.
     *
     * @param caller identifies the prober instance that made the call, so that results from before a restart of this
     *     actor are ignored
     */
    private record CallEnded(GatewayCalls caller, GatewayCalls.Result result) implements Command {}

    private enum Phase {
        IDLE,
        PROBING,
        PINGING
    }

    private final ActorRef<Command> self;
    /** During a probe, its timeout; otherwise the start of the next regular probe. */
    private final ActorTimer probeTimer;

    private final ActorTimer pingTimer;
    private final Runnable onProbeDue = this::onProbeDue;
    private final Runnable onPingDue = this::onPingDue;
    private final Runnable disconnectListener;
    private final ProbeServices services;
    private final Sources sources;
    private final GatewayCalls calls;
    private final PeerResults peerResults;
    private final CallSchedule schedule;
    private ProberState state;
    private Phase phase = Phase.IDLE;

    /** The start of the last ping that the server answered. */
    private Instant lastPingAt = Instant.MIN;

    /**
     * How many of the waiting requests arrived before the running probe began. Only those requests are answered with
     * its result.
     */
    private int answerableRequestCount;

    private boolean isDisconnected;
    private boolean isReportedOverdue;

    /** Whether the running probe was interrupted to free its thread. That is not a failure of the server. */
    private boolean isPreempted;

    /** Whether the running probe is the repeat of a probe that was interrupted to free its thread. */
    private boolean isRetryAfterPreemption;

    private Prober(ActorContext<Command> context, ServerGateway gateway, ProbeServices services, Sources sources) {
        ActorRef<Command> actor = context.getSelf();
        Executor mailbox = task -> actor.tell(new TimerExpired(task));
        this.self = actor;
        this.probeTimer = new ActorTimer(context.getSystem(), mailbox);
        this.pingTimer = new ActorTimer(context.getSystem(), mailbox);
        this.disconnectListener = () -> actor.tell(Disconnected.INSTANCE);
        this.services = services;
        this.sources = sources;
        this.calls = new GatewayCalls(gateway, services.queue(), services.clock());
        this.peerResults = new PeerResults(services.sharing(), services.settings());
        this.schedule = new CallSchedule(services, sources, peerResults);
        this.state = ProberState.ofUnprobed(gateway.key());
    }

    /**
     * Creates a prober whose first probe is delayed.
     *
     * @param delay the time until the first probe. The probe starts earlier if it is requested, or if the server turns
     *     out to be a source or a fenced server
     */
    static Behavior<Command> create(ServerGateway gateway, ProbeServices services, Sources sources, Duration delay) {
        return Behaviors.setup(context -> {
            Prober prober = new Prober(context, gateway, services, sources);
            if (delay.isZero()) {
                prober.startProbe();
            } else {
                prober.probeTimer.start(delay, prober.onProbeDue);
            }
            return Behaviors.receive((_, command) -> prober.onCommand(command), (_, signal) -> prober.onSignal(signal));
        });
    }

    /** A receive builder would give each of thousands of probers its own list of handlers. */
    private Behavior<Command> onCommand(Command command) {
        if (command instanceof CallEnded callEnded) {
            onCallEnded(callEnded);
        } else if (command instanceof TimerExpired timer) {
            timer.task().run();
        } else if (command instanceof PeerResult peerResult) {
            onPeerResult(peerResult);
        } else if (command instanceof ProbeNow request) {
            onProbeNow(request);
        } else if (command instanceof Disconnected) {
            onDisconnected();
        } else if (command instanceof SetHasReplicas role) {
            onRoleChanged(state.withSource(role.hasReplicas()));
        } else if (command instanceof SetWatchForReturn role) {
            onRoleChanged(state.withAwaited(role.isAwaited()));
        } else if (command instanceof Reschedule && phase != Phase.PROBING) {
            scheduleProbe();
        }
        return command instanceof Stop ? Behaviors.stopped() : Behaviors.same();
    }

    private void onRoleChanged(ProberState newState) {
        state = newState;
        if (phase != Phase.IDLE) {
            reprioritize();
        } else if (state.isPinged() && state.observation().lastChecked().isEmpty()) {
            startProbe();
        } else {
            schedulePing();
        }
    }

    private void onCallEnded(CallEnded callEnded) {
        if (!callEnded.caller().equals(calls)) {
            return;
        }
        calls.onCallEnded();
        Phase previousPhase = phase;
        phase = Phase.IDLE;
        isDisconnected = false;
        schedule.onCallEnded(callEnded.result(), /* wasProbe= */ previousPhase == Phase.PROBING);
        if (previousPhase == Phase.PROBING) {
            onProbeEnded(callEnded.result());
        } else {
            onPingEnded(callEnded.result());
        }
    }

    private void report(Observation observation) {
        if (settings().limits().logsDeadInstances()) {
            if (observation.failure().isPresent() && (!state.isFailing() || !state.isPinged())) {
                LOG.info(
                        "Attempt {} to reach {} failed: {}",
                        observation.failedAttempts(),
                        observation.key(),
                        observation.failure().get().message());
            } else if (observation.failure().isEmpty() && state.isFailing()) {
                LOG.info("{} is reachable again", observation.key());
            }
        }
        sources.recordObservation(observation);
        services.sink().accept(observation);
        state = state.withObservation(observation);
    }

    // ---- results of other nodes

    private void onPeerResult(PeerResult peerResult) {
        peerResults.offer(peerResult.result());
        if (phase == Phase.IDLE) {
            applyPeerResult();
        }
    }

    private void applyPeerResult() {
        peerResults.takePendingResult().ifPresent(this::handlePeerResult);
    }

    private void handlePeerResult(Observation result) {
        switch (peerResults.decide(result, state, services.clock().instant())) {
            case IGNORE -> {}
            case PROBE -> startProbe();
            case ADOPT -> adoptPeerResult(result);
        }
    }

    /**
     * Uses another node's result instead of probing. The server is still pinged to keep the connection open, so that an
     * emergency probe does not find it closed or dropped by a firewall.
     */
    private void adoptPeerResult(Observation result) {
        report(SharedParts.of(result, state.observation()));
        if (peerResults.onResultAdopted(state)) {
            scheduleProbe();
        }
        if (schedule.isKeepAliveDue(state)) {
            startPing();
        }
    }

    // ---- probes

    private void onProbeDue() {
        if (schedule.postponesProbe(state)) {
            probeTimer.start(settings().pollPeriod(), onProbeDue);
            return;
        }
        requestProbe(Optional.empty());
    }

    private void onProbeNow(ProbeNow request) {
        peerResults.recordOnDemandProbe(services.clock().instant());
        requestProbe(request.replyTo());
    }

    private void requestProbe(Optional<ActorRef<Observation>> replyTo) {
        state = state.withRequest(replyTo);
        if (phase == Phase.IDLE) {
            probeOrPing();
        } else {
            reprioritize();
        }
    }

    /**
     * Starts a probe. A failing source or awaited server is pinged first, because a full probe of a hung server would
     * take seconds.
     */
    private void probeOrPing() {
        if (state.isFailing() && state.isPinged()) {
            startPing();
        } else {
            startProbe();
        }
    }

    private void startProbe() {
        pingTimer.cancel();
        phase = Phase.PROBING;
        answerableRequestCount = state.waitingRequesters().size();
        isReportedOverdue = false;
        state = state.withProbeStarted(services.clock().instant());
        calls.probe(priority(), result -> self.tell(new CallEnded(calls, result)));
        probeTimer.start(settings().probeTimeout(), this::onProbeOverdue);
    }

    private void onProbeOverdue() {
        reprioritize();
        // A probe of a distant server takes many round trips, so the timeout applies to each reply and not to the whole
        // probe.
        Duration remaining = settings().probeTimeout().minus(calls.replyWaitTime());
        if (remaining.toMillis() > 0) {
            probeTimer.start(remaining, this::onProbeOverdue);
            return;
        }
        probeTimer.start(settings().probeTimeout(), this::onProbeOverdue);
        if (state.isSource()) {
            calls.disconnect();
            return;
        }
        if (!isReportedOverdue && !isRetryAfterPreemption) {
            // Report the probe as still running, so that a recovery of this replica's source does not wait for the
            // answer.
            isReportedOverdue = true;
            services.sink()
                    .accept(calls.runningSince()
                            .map(state.observation()::withProbeStarted)
                            .orElse(state.observation()));
        }
        if (!isRetryAfterPreemption && calls.shouldYieldThread()) {
            isPreempted = true;
            calls.disconnect();
        }
    }

    private void onProbeEnded(GatewayCalls.Result result) {
        probeTimer.cancel();
        isRetryAfterPreemption = isPreempted && result.failure().isPresent();
        isPreempted = false;
        if (isRetryAfterPreemption) {
            startProbe();
            return;
        }
        Observation observation = result.applyTo(state.observation(), lastPingAt);
        if (peerResults.onLocalProbe(observation, state)) {
            report(observation);
            state.waitingRequesters().subList(0, answerableRequestCount).forEach(replyTo -> replyTo.tell(observation));
            state = state.withoutAnsweredRequests(answerableRequestCount);
            if (state.isProbeRequested()) {
                probeOrPing();
                return;
            }
        }
        scheduleProbe();
        applyPeerResult();
    }

    // ---- pings

    private void onDisconnected() {
        isDisconnected = true;
        if (phase != Phase.IDLE) {
            reprioritize();
            return;
        }
        pingTimer.start(PING_DELAY_AFTER_DISCONNECT, onPingDue);
    }

    private void onPingDue() {
        if (phase == Phase.IDLE) {
            startPing();
        }
    }

    private void startPing() {
        pingTimer.cancel();
        phase = Phase.PINGING;
        calls.ping(settings().pingTimeout(), priority(), result -> self.tell(new CallEnded(calls, result)));
    }

    private void onPingEnded(GatewayCalls.Result result) {
        services.sharing().onPinged(state.observation().key(), result.failure().isEmpty());
        if (result.failure().isEmpty()) {
            lastPingAt = result.startedAt();
        }
        // A failed keep-alive ping of a replica is not reported, because a replica is allowed more time to answer than
        // the ping timeout.
        boolean isKeepAlive = !state.isPinged() && !state.isFailing();
        if (result.failure().isEmpty() || isKeepAlive) {
            if (state.isFailing() || state.isProbeRequested()) {
                startProbe();
                return;
            }
        } else if (state.isProbeRequested() || schedule.shouldPingFrequently(state)) {
            report(result.applyTo(state.observation(), lastPingAt));
            state.waitingRequesters().forEach(replyTo -> replyTo.tell(state.observation()));
            state = state.withoutRequests();
            scheduleProbe();
            return;
        }
        schedulePing();
        applyPeerResult();
    }

    // ---- scheduling

    private void reprioritize() {
        calls.raisePriority(priority());
    }

    private Priority priority() {
        return schedule.priority(state, isDisconnected, isRetryAfterPreemption);
    }

    private void scheduleProbe() {
        probeTimer.start(schedule.probeDelay(state), onProbeDue);
        schedulePing();
    }

    private void schedulePing() {
        Optional<Duration> delay = schedule.pingDelay(state, isDisconnected);
        if (delay.isEmpty()) {
            pingTimer.cancel();
            return;
        }
        pingTimer.start(delay.get(), onPingDue);
        if (schedule.shouldPingFrequently(state)) {
            calls.onDisconnect(disconnectListener);
        }
    }

    private ProbeSettings settings() {
        return services.settings().get();
    }

    private Behavior<Command> onSignal(Signal signal) {
        if (signal instanceof PreRestart || signal instanceof PostStop) {
            onStop();
        }
        return Behaviors.same();
    }

    private void onStop() {
        probeTimer.cancel();
        pingTimer.cancel();
        services.sharing().forget(state.observation().key());
        calls.close();
        state.waitingRequesters().forEach(replyTo -> replyTo.tell(state.observation()));
    }
}
