package io.quorate.probing;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.PostStop;
import akka.actor.typed.PreRestart;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.BehaviorBuilder;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.TimerScheduler;
import io.quorate.model.Instance;
import io.quorate.model.Observation;
import io.quorate.mysql.ServerGateway;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Looks at one server: resting → probing or pulsing → resting. Owns the server's one probing connection; a call on it
 * runs on the blocking executor, never two at a time.
 *
 * <p>A server that others replicate from is <em>pulsed</em>: asked for a sign of life at the pulse period. A pulse that
 * fails is an observation at once, and the server is then tried at that rhythm until it answers a full probe or has
 * failed so long that the poll rhythm is enough. A full probe of a pulsed server that takes too long is broken off, for
 * it would hide a hang from the pulse. Of any other server it is told that its probe is still under way.
 *
 * <p>A server that is <em>awaited</em> is pinged while it is healthy and for as long as it fails, so that it is
 * probed within a fraction of a second of its return. That it still fails is told at the poll rhythm only.
 *
 * <p>With shared probing, another node's result can replace a regular probe ({@link PeerResults}).
 */
public final class Prober {

    private static final Duration BETWEEN_KNOCKS = Duration.ofMillis(200);

    /** What a prober is told. */
    public sealed interface Command {}

    /**
     * Probe as soon as the call under way has ended.
     *
     * @param replyTo told the observation of a probe that began after this was sent, or, when the prober stops first,
     *     the latest one
     */
    public record ProbeNow(Optional<ActorRef<Observation>> replyTo) implements Command {}

    /** Whether others replicate from the server. */
    public record SetPulsed(boolean isPulsed) implements Command {}

    /** Whether the server, once it fails, is to be seen as soon as it comes back. */
    public record SetAwaited(boolean isAwaited) implements Command {}

    /** Another node has probed the server. */
    record Offer(Observation result) implements Command {}

    /** Give up the connection and end. */
    public enum Stop implements Command {
        INSTANCE
    }

    private enum ProbeDue implements Command {
        INSTANCE
    }

    private enum PulseDue implements Command {
        INSTANCE
    }

    private record ProbeOverdue(long attempt) implements Command {}

    private record ProbeEnded(
            long attempt,
            Instant began,
            @Nullable Instance instance,
            @Nullable Throwable failure) implements Command {}

    private record PulseEnded(
            long attempt, Instant began, @Nullable Throwable failure) implements Command {}

    private final ActorContext<Command> context;
    private final TimerScheduler<Command> timers;
    private final GatewayCalls calls;
    private final Consumer<Observation> sink;
    private final Settings settings;
    private final InstantSource clock;
    private final ProbeSharing sharing;
    private final PeerResults peers;
    private long attempts;

    /** How many of the waiting requests are older than the running probe. */
    private int answerable;

    private Prober(
            ActorContext<Command> context,
            TimerScheduler<Command> timers,
            ServerGateway gateway,
            ProbeServices services) {
        this.context = context;
        this.timers = timers;
        this.calls = new GatewayCalls(gateway, services.routine(), services.urgent());
        this.sink = services.sink();
        this.settings = services.settings();
        this.clock = services.clock();
        this.sharing = services.sharing();
        this.peers = new PeerResults(sharing, settings.pollPeriod());
    }

    /**
     * A prober that probes at once, then at its rhythm.
     *
     * @param gateway owned from now on: closed when the prober ends
     * @param sink told each observation, from the prober's thread; must be quick
     * @param blocking where calls to the server run
     */
    public static Behavior<Command> create(
            ServerGateway gateway,
            Consumer<Observation> sink,
            Settings settings,
            Executor blocking,
            InstantSource clock) {
        return create(gateway, new ProbeServices(sink, settings, blocking, blocking, ProbeSharing.NONE, clock));
    }

    static Behavior<Command> create(ServerGateway gateway, ProbeServices services) {
        return Behaviors.setup(context -> Behaviors.withTimers(timers -> {
            Prober prober = new Prober(context, timers, gateway, services);
            ProberState state = ProberState.ofUnprobed(gateway.key());
            return prober.startProbe(state);
        }));
    }

    // ---- states

    private Behavior<Command> resting(ProberState state) {
        return receive(state)
                .onMessage(ProbeNow.class, m -> look(demand(state, m)))
                .onMessage(SetPulsed.class, m -> resting(armPulse(state.pulsed(m.isPulsed()))))
                .onMessage(SetAwaited.class, m -> resting(armPulse(state.awaited(m.isAwaited()))))
                .onMessage(ProbeDue.class, m -> look(state.wanting(Optional.empty())))
                .onMessage(PulseDue.class, m -> startPulse(state))
                .onMessage(Offer.class, m -> consider(m.result(), state))
                .onAnyMessage(m -> Behaviors.same())
                .build();
    }

    private Behavior<Command> probing(ProberState state, long attempt) {
        return receive(state)
                .onMessage(ProbeNow.class, m -> probing(demand(state, m), attempt))
                .onMessage(SetPulsed.class, m -> onPulsedWhileProbing(state, m, attempt))
                .onMessage(SetAwaited.class, m -> probing(state.awaited(m.isAwaited()), attempt))
                .onMessage(Offer.class, this::keep)
                .onMessage(ProbeOverdue.class, m -> onProbeOverdue(state, m, attempt))
                .onMessage(ProbeEnded.class, m -> m.attempt() == attempt ? onProbeEnded(state, m) : Behaviors.same())
                .onAnyMessage(m -> Behaviors.same())
                .build();
    }

    private Behavior<Command> pulsing(ProberState state, long attempt) {
        return receive(state)
                .onMessage(ProbeNow.class, m -> pulsing(demand(state, m), attempt))
                .onMessage(SetPulsed.class, m -> pulsing(state.pulsed(m.isPulsed()), attempt))
                .onMessage(SetAwaited.class, m -> pulsing(state.awaited(m.isAwaited()), attempt))
                .onMessage(ProbeDue.class, m -> pulsing(state.wanting(Optional.empty()), attempt))
                .onMessage(Offer.class, this::keep)
                .onMessage(PulseEnded.class, m -> m.attempt() == attempt ? onPulseEnded(state, m) : Behaviors.same())
                .onAnyMessage(m -> Behaviors.same())
                .build();
    }

    /** What every state handles alike; late answers, and timers of another state, are dropped. */
    private BehaviorBuilder<Command> receive(ProberState state) {
        return Behaviors.receive(Command.class)
                .onMessage(Stop.class, m -> Behaviors.stopped())
                .onSignal(PreRestart.class, s -> onEnd(state))
                .onSignal(PostStop.class, s -> onEnd(state));
    }

    // ---- results of other nodes

    private Behavior<Command> keep(Offer offer) {
        peers.offer(offer.result());
        return Behaviors.same();
    }

    private Behavior<Command> rest(ProberState state) {
        return peers.takeOffer().map(result -> consider(result, state)).orElseGet(() -> resting(state));
    }

    private Behavior<Command> consider(Observation result, ProberState state) {
        return switch (peers.useOf(result, state, clock.instant())) {
            case IGNORE -> resting(state);
            case PROBE -> startProbe(state);
            case ADOPT -> adopt(state.with(result));
        };
    }

    /** The ping keeps the connection open, so that an emergency probe does not find it closed or dropped by a firewall. */
    private Behavior<Command> adopt(ProberState state) {
        sink.accept(state.observation());
        return startPulse(peers.adopted(state) ? arm(state) : state);
    }

    // ---- probes

    private ProberState demand(ProberState state, ProbeNow request) {
        peers.demanded(clock.instant());
        return state.wanting(request.replyTo());
    }

    private boolean isUrgent(ProberState state) {
        return state.isPulsed() || state.isAwaited() || peers.isInDemand(clock.instant());
    }

    /**
     * A server that is pulsed or awaited, and fails, is asked for a sign of life first: that tells within the pulse's
     * time-out whether it still fails, where a full probe of a server that hangs would take seconds.
     */
    private Behavior<Command> look(ProberState state) {
        boolean isAskedFirst = state.isFailing() && (state.isPulsed() || state.isAwaited());
        return isAskedFirst ? startPulse(state) : startProbe(state);
    }

    private Behavior<Command> startProbe(ProberState state) {
        timers.cancelAll();
        long attempt = ++attempts;
        Instant began = clock.instant();
        answerable = state.waiting().size();
        context.pipeToSelf(
                calls.probe(isUrgent(state)), (instance, failure) -> new ProbeEnded(attempt, began, instance, failure));
        timers.startSingleTimer(new ProbeOverdue(attempt), settings.probeTimeout());
        return probing(state.attempting(began), attempt);
    }

    /** The probe may have been overdue for long, as long as nobody replicated from the server. */
    private Behavior<Command> onPulsedWhileProbing(ProberState state, SetPulsed set, long attempt) {
        if (set.isPulsed() && !state.isPulsed()) {
            timers.startSingleTimer(new ProbeOverdue(attempt), settings.probeTimeout());
        }
        return probing(state.pulsed(set.isPulsed()), attempt);
    }

    private Behavior<Command> onProbeOverdue(ProberState state, ProbeOverdue overdue, long attempt) {
        // A probe of a distant server takes many round trips, so only a single late reply counts.
        Duration left = calls.silence().map(settings.probeTimeout()::minus).orElse(Duration.ZERO);
        if (overdue.attempt() == attempt && left.toMillis() > 0) {
            timers.startSingleTimer(overdue, left);
        } else if (overdue.attempt() == attempt && state.isPulsed()) {
            calls.close();
        } else if (overdue.attempt() == attempt) {
            // A recovery of its source must not wait for one that does not answer in time.
            sink.accept(state.observation());
        }
        return Behaviors.same();
    }

    private Behavior<Command> onProbeEnded(ProberState state, ProbeEnded ended) {
        Instant now = clock.instant();
        Instance instance = ended.instance();
        Observation observation = instance != null
                ? state.observation().seen(instance, ended.began(), now)
                : state.observation().failed(GatewayCalls.failureOf(ended.failure()), ended.began(), now);
        if (!peers.probed(observation, state)) {
            return rest(arm(state));
        }
        sink.accept(observation);
        state.waiting().subList(0, answerable).forEach(replyTo -> replyTo.tell(observation));
        ProberState next = state.with(observation).answered(answerable);
        return state.isProbeWanted() ? look(next) : rest(arm(next.served()));
    }

    // ---- pulses

    private Behavior<Command> startPulse(ProberState state) {
        timers.cancel(PulseDue.INSTANCE);
        long attempt = ++attempts;
        Instant began = clock.instant();
        context.pipeToSelf(
                calls.ping(settings.pulseTimeout(), isUrgent(state)),
                (done, failure) -> new PulseEnded(attempt, began, failure));
        return pulsing(state, attempt);
    }

    private Behavior<Command> onPulseEnded(ProberState state, PulseEnded ended) {
        sharing.pinged(state.observation().key(), ended.failure() == null);
        // A replica gets more time to answer than a ping allows.
        boolean isKeepAlive = !state.isPulsed() && !state.isAwaited() && !state.isFailing();
        if (ended.failure() == null || isKeepAlive) {
            return state.isFailing() || state.isProbeWanted() ? startProbe(state) : rest(armPulse(state));
        }
        if (!state.isProbeWanted() && !isEager(state)) {
            return rest(armPulse(state));
        }
        Observation observation =
                state.observation().failed(GatewayCalls.failureOf(ended.failure()), ended.began(), clock.instant());
        sink.accept(observation);
        state.waiting().forEach(replyTo -> replyTo.tell(observation));
        return resting(arm(state.with(observation).served()));
    }

    // ---- rhythm

    private ProberState arm(ProberState state) {
        timers.startSingleTimer(ProbeDue.INSTANCE, peers.untilNextProbe(state));
        return armPulse(state);
    }

    private boolean isEager(ProberState state) {
        return (state.isPulsed() && state.failures() <= settings.eagerRetries())
                || (state.isAwaited() && !state.isFailing());
    }

    private ProberState armPulse(ProberState state) {
        if (isEager(state)) {
            timers.startSingleTimer(PulseDue.INSTANCE, settings.pulsePeriod());
        } else if (state.isAwaited() && state.isFailing()) {
            timers.startSingleTimer(PulseDue.INSTANCE, BETWEEN_KNOCKS);
        } else {
            timers.cancel(PulseDue.INSTANCE);
        }
        return state;
    }

    private Behavior<Command> onEnd(ProberState state) {
        sharing.forget(state.observation().key());
        calls.close();
        state.waiting().forEach(replyTo -> replyTo.tell(state.observation()));
        return Behaviors.same();
    }
}
