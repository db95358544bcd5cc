package io.quorate.probing;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.PostStop;
import akka.actor.typed.PreRestart;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.Receive;
import akka.actor.typed.javadsl.TimerScheduler;
import io.quorate.model.Observation;
import io.quorate.model.SharedParts;
import io.quorate.mysql.ServerGateway;
import java.time.Duration;
import java.util.Optional;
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
public final class Prober extends AbstractBehavior<Prober.Command> {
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

    private enum ProbeDue implements Command {
        INSTANCE
    }

    private enum PingDue implements Command {
        INSTANCE
    }

    /** The settings have changed. */
    enum Reschedule implements Command {
        INSTANCE
    }

    private enum Disconnected implements Command {
        INSTANCE
    }

    private enum ProbeOverdue implements Command {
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
    private final TimerScheduler<Command> timers;
    private final ProbeServices services;
    private final Sources sources;
    private final GatewayCalls calls;
    private final PeerResults peerResults;
    private final CallSchedule schedule;
    private ProberState state;
    private Phase phase = Phase.IDLE;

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

    private Prober(
            ActorContext<Command> context,
            TimerScheduler<Command> timers,
            ServerGateway gateway,
            ProbeServices services,
            Sources sources) {
        super(context);
        this.self = context.getSelf();
        this.timers = timers;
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
        return Behaviors.setup(context -> Behaviors.withTimers(timers -> {
            Prober prober = new Prober(context, timers, gateway, services, sources);
            if (delay.isZero()) {
                prober.startProbe();
            } else {
                timers.startSingleTimer(ProbeDue.INSTANCE, delay);
            }
            return prober;
        }));
    }

    @Override
    public Receive<Command> createReceive() {
        return newReceiveBuilder()
                .onMessage(CallEnded.class, this::onCallEnded)
                .onMessage(PingDue.class, m -> phase == Phase.IDLE ? startPing() : this)
                .onMessage(ProbeDue.class, m -> onProbeDue())
                .onMessage(ProbeNow.class, this::onProbeNow)
                .onMessage(PeerResult.class, this::onPeerResult)
                .onMessage(ProbeOverdue.class, m -> onProbeOverdue())
                .onMessage(Disconnected.class, m -> onDisconnected())
                .onMessage(SetHasReplicas.class, m -> onRoleChanged(state.withSource(m.hasReplicas())))
                .onMessage(SetWatchForReturn.class, m -> onRoleChanged(state.withAwaited(m.isAwaited())))
                .onMessage(Reschedule.class, m -> phase == Phase.PROBING ? this : scheduleProbe())
                .onMessage(Stop.class, m -> Behaviors.stopped())
                .onSignal(PreRestart.class, s -> onStop())
                .onSignal(PostStop.class, s -> onStop())
                .build();
    }

    private Behavior<Command> onRoleChanged(ProberState newState) {
        state = newState;
        if (phase != Phase.IDLE) {
            return reprioritize();
        }
        return state.isPinged() && state.observation().lastChecked().isEmpty() ? startProbe() : schedulePing();
    }

    private Behavior<Command> onCallEnded(CallEnded callEnded) {
        if (!callEnded.caller().equals(calls)) {
            return this;
        }
        calls.onCallEnded();
        Phase previousPhase = phase;
        phase = Phase.IDLE;
        isDisconnected = false;
        schedule.onCallEnded(callEnded.result(), /* wasProbe= */ previousPhase == Phase.PROBING);
        return previousPhase == Phase.PROBING ? onProbeEnded(callEnded.result()) : onPingEnded(callEnded.result());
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

    private Behavior<Command> onPeerResult(PeerResult peerResult) {
        peerResults.offer(peerResult.result());
        return phase == Phase.IDLE ? applyPeerResult() : this;
    }

    private Behavior<Command> applyPeerResult() {
        return peerResults.takePendingResult().map(this::handlePeerResult).orElse(this);
    }

    private Behavior<Command> handlePeerResult(Observation result) {
        return switch (peerResults.decide(result, state, services.clock().instant())) {
            case IGNORE -> this;
            case PROBE -> startProbe();
            case ADOPT -> adoptPeerResult(result);
        };
    }

    /**
     * Uses another node's result instead of probing. The server is still pinged to keep the connection open, so that an
     * emergency probe does not find it closed or dropped by a firewall.
     */
    private Behavior<Command> adoptPeerResult(Observation result) {
        report(SharedParts.of(result, state.observation()));
        if (peerResults.onResultAdopted(state)) {
            scheduleProbe();
        }
        return schedule.isKeepAliveDue(state) ? startPing() : this;
    }

    // ---- probes

    private Behavior<Command> onProbeDue() {
        if (phase == Phase.PROBING) {
            return this;
        }
        if (schedule.postponesProbe(state)) {
            timers.startSingleTimer(ProbeDue.INSTANCE, settings().pollPeriod());
            return this;
        }
        return requestProbe(Optional.empty());
    }

    private Behavior<Command> onProbeNow(ProbeNow request) {
        peerResults.recordOnDemandProbe(services.clock().instant());
        return requestProbe(request.replyTo());
    }

    private Behavior<Command> requestProbe(Optional<ActorRef<Observation>> replyTo) {
        state = state.withRequest(replyTo);
        return phase == Phase.IDLE ? probeOrPing() : reprioritize();
    }

    /**
     * Starts a probe. A failing source or awaited server is pinged first, because a full probe of a hung server would
     * take seconds.
     */
    private Behavior<Command> probeOrPing() {
        return state.isFailing() && state.isPinged() ? startPing() : startProbe();
    }

    private Behavior<Command> startProbe() {
        timers.cancelAll();
        phase = Phase.PROBING;
        answerableRequestCount = state.waitingRequesters().size();
        isReportedOverdue = false;
        state = state.withProbeStarted(services.clock().instant());
        calls.probe(priority(), result -> self.tell(new CallEnded(calls, result)));
        timers.startSingleTimer(ProbeOverdue.INSTANCE, settings().probeTimeout());
        return this;
    }

    private Behavior<Command> onProbeOverdue() {
        // A probe of a distant server takes many round trips, so the timeout applies to each reply and not to the whole
        // probe.
        Duration remaining = settings().probeTimeout().minus(calls.replyWaitTime());
        if (remaining.toMillis() > 0) {
            timers.startSingleTimer(ProbeOverdue.INSTANCE, remaining);
            return this;
        }
        timers.startSingleTimer(ProbeOverdue.INSTANCE, settings().probeTimeout());
        if (state.isSource()) {
            calls.disconnect();
            return this;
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
        return this;
    }

    private Behavior<Command> onProbeEnded(GatewayCalls.Result result) {
        timers.cancel(ProbeOverdue.INSTANCE);
        isRetryAfterPreemption = isPreempted && result.failure().isPresent();
        isPreempted = false;
        if (isRetryAfterPreemption) {
            return startProbe();
        }
        Observation observation = result.applyTo(state.observation());
        if (peerResults.onLocalProbe(observation, state)) {
            report(observation);
            state.waitingRequesters().subList(0, answerableRequestCount).forEach(replyTo -> replyTo.tell(observation));
            state = state.withoutAnsweredRequests(answerableRequestCount);
            if (state.isProbeRequested()) {
                return probeOrPing();
            }
        }
        scheduleProbe();
        return applyPeerResult();
    }

    // ---- pings

    private Behavior<Command> onDisconnected() {
        isDisconnected = true;
        if (phase != Phase.IDLE) {
            return reprioritize();
        }
        timers.startSingleTimer(PingDue.INSTANCE, PING_DELAY_AFTER_DISCONNECT);
        return this;
    }

    private Behavior<Command> startPing() {
        timers.cancel(PingDue.INSTANCE);
        phase = Phase.PINGING;
        calls.ping(settings().pingTimeout(), priority(), result -> self.tell(new CallEnded(calls, result)));
        return this;
    }

    private Behavior<Command> onPingEnded(GatewayCalls.Result result) {
        services.sharing().onPinged(state.observation().key(), result.failure().isEmpty());
        // A failed keep-alive ping of a replica is not reported, because a replica is allowed more time to answer than
        // the ping timeout.
        boolean isKeepAlive = !state.isPinged() && !state.isFailing();
        if (result.failure().isEmpty() || isKeepAlive) {
            if (state.isFailing() || state.isProbeRequested()) {
                return startProbe();
            }
        } else if (state.isProbeRequested() || schedule.shouldPingFrequently(state)) {
            report(result.applyTo(state.observation()));
            state.waitingRequesters().forEach(replyTo -> replyTo.tell(state.observation()));
            state = state.withoutRequests();
            return scheduleProbe();
        }
        schedulePing();
        return applyPeerResult();
    }

    // ---- scheduling

    private Behavior<Command> reprioritize() {
        calls.raisePriority(priority());
        return this;
    }

    private Priority priority() {
        return schedule.priority(state, isDisconnected, isRetryAfterPreemption);
    }

    private Behavior<Command> scheduleProbe() {
        timers.startSingleTimer(ProbeDue.INSTANCE, schedule.probeDelay(state));
        return schedulePing();
    }

    private Behavior<Command> schedulePing() {
        Optional<Duration> delay = schedule.pingDelay(state, isDisconnected);
        if (delay.isEmpty()) {
            timers.cancel(PingDue.INSTANCE);
            return this;
        }
        timers.startSingleTimer(PingDue.INSTANCE, delay.get());
        if (schedule.shouldPingFrequently(state)) {
            calls.onDisconnect(() -> self.tell(Disconnected.INSTANCE));
        }
        return this;
    }

    private ProbeSettings settings() {
        return services.settings().get();
    }

    private Behavior<Command> onStop() {
        services.sharing().forget(state.observation().key());
        calls.close();
        state.waitingRequesters().forEach(replyTo -> replyTo.tell(state.observation()));
        return this;
    }
}
