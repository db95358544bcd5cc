package io.quorate.control.observe.probing;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.DispatcherSelector;
import akka.actor.typed.SupervisorStrategy;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.Receive;
import io.quorate.adapters.mysql.ServerGateways;
import io.quorate.model.InstanceKey;
import io.quorate.model.Observation;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;

/**
 * Runs one {@link Prober} per monitored server. Each {@link Watch} message carries the whole set of servers, and
 * probers are started and stopped to match it. A request to probe an unwatched server also starts a prober, which stops
 * at the next {@code Watch} that omits the server.
 */
public final class ProberManager extends AbstractBehavior<ProberManager.Command> {

    public sealed interface Command {}

    /** Replaces the set of monitored servers. */
    public record Watch(Set<InstanceKey> keys) implements Command {
        public Watch {
            // Set.copyOf is slow for thousands of similar host names, whose hash codes are adjacent.
            keys = Collections.unmodifiableSet(new HashSet<>(keys));
        }
    }

    /** Probes these servers immediately. Servers without a prober are skipped. */
    public record ProbeNow(Set<InstanceKey> keys) implements Command {
        public ProbeNow {
            keys = Set.copyOf(keys);
        }
    }

    /** Probes the server immediately, whether or not it is watched, and replies with the result. */
    public record ProbeAndReply(InstanceKey key, ActorRef<Observation> replyTo) implements Command {}

    /** Like {@link ProbeAndReply}, but an unwatched server is not probed: the reply is {@link Observation#unprobed}. */
    public record ProbeIfWatched(InstanceKey key, ActorRef<Observation> replyTo) implements Command {}

    /** Another node has probed a server. */
    public record PeerResult(Observation result) implements Command {}

    /** Sets whether the server has replicas. A server with replicas is pinged between full probes. */
    public record SetSource(InstanceKey key, boolean isSource) implements Command {}

    /** Replaces the set of awaited servers, which must be probed as soon as they become reachable again. */
    public record SetAwaitedServers(Set<InstanceKey> keys) implements Command {
        public SetAwaitedServers {
            keys = Set.copyOf(keys);
        }
    }

    /** The configuration was reloaded. */
    public enum SettingsChanged implements Command {
        INSTANCE
    }

    private record ProberStopped(InstanceKey key) implements Command {}

    private static final Duration MIN_RESTART_BACKOFF = Duration.ofMillis(200);
    private static final Duration MAX_RESTART_BACKOFF = Duration.ofSeconds(30);
    private static final double RESTART_JITTER = 0.2;

    /**
     * If at most this many servers are added at once, they are probed immediately. If more are added, their first
     * probes are spread over time.
     */
    private static final int SPREAD_THRESHOLD = 100;

    private static final Duration SPREAD_PER_SERVER = Duration.ofMillis(10);

    /** A probe that began before a request cannot answer it, so a prober that is started for a request waits for it. */
    private static final Duration FIRST_REQUEST_WAIT = Duration.ofSeconds(1);

    private final ServerGateways gateways;
    private final ProbeServices services;
    private final Map<InstanceKey, ActorRef<Prober.Command>> probers = new HashMap<>();
    private final Set<InstanceKey> stoppingProbers = new HashSet<>();
    private long startedCount;
    private ProbeSettings appliedSettings;
    private Set<InstanceKey> watchedServers = Set.of();

    /** Read by probers when they start or restart. */
    private final Sources sources = new Sources();

    /** Read by probers when they start or restart. */
    private volatile Set<InstanceKey> awaitedServers = Set.of();

    private ProberManager(ActorContext<Command> context, ServerGateways gateways, ProbeServices services) {
        super(context);
        this.gateways = gateways;
        this.services = services;
        this.appliedSettings = services.settings().get();
    }

    public static Behavior<Command> create(ServerGateways gateways, ProbeServices services) {
        // A failure in handling one server must not stop the probing of the others.
        return Behaviors.supervise(Behaviors.<Command>setup(context -> new ProberManager(context, gateways, services)))
                .onFailure(SupervisorStrategy.resume());
    }

    @Override
    public Receive<Command> createReceive() {
        return newReceiveBuilder()
                .onMessage(Watch.class, this::onWatch)
                .onMessage(ProbeNow.class, this::onProbeNow)
                .onMessage(ProbeAndReply.class, this::onProbeAndReply)
                .onMessage(ProbeIfWatched.class, this::onProbeIfWatched)
                .onMessage(PeerResult.class, m -> tell(m.result().key(), new Prober.PeerResult(m.result())))
                .onMessage(SetSource.class, this::onSetSource)
                .onMessage(SetAwaitedServers.class, this::onSetAwaitedServers)
                .onMessage(SettingsChanged.class, m -> onSettingsChanged())
                .onMessage(ProberStopped.class, this::onProberStopped)
                .build();
    }

    private Behavior<Command> onWatch(Watch watch) {
        watchedServers = watch.keys();
        probers.forEach((key, prober) -> {
            if (!watchedServers.contains(key) && stoppingProbers.add(key)) {
                prober.tell(Prober.Stop.INSTANCE);
            }
        });
        List<InstanceKey> addedServers =
                watchedServers.stream().filter(key -> !probers.containsKey(key)).toList();
        addedServers.forEach(key -> startProber(key, firstProbeDelay(key, addedServers.size())));
        return this;
    }

    /**
     * The delay of a server's first probe, which spreads first probes over the poll interval. The servers of a cluster
     * get the same delay, so that the cluster's whole topology becomes known at once.
     */
    private Duration firstProbeDelay(InstanceKey key, int addedCount) {
        long spreadMillis =
                Math.min(appliedSettings.pollPeriod().toMillis(), SPREAD_PER_SERVER.toMillis() * addedCount);
        return services.clusterIdLookup()
                .apply(key)
                .filter(id -> addedCount > SPREAD_THRESHOLD)
                .map(id -> Duration.ofMillis(new SplittableRandom(id.hashCode()).nextLong(spreadMillis)))
                .orElse(Duration.ZERO);
    }

    private Behavior<Command> onSettingsChanged() {
        ProbeSettings previousSettings = appliedSettings;
        appliedSettings = services.settings().get();
        if (!previousSettings.equals(appliedSettings)) {
            probers.values().forEach(prober -> prober.tell(Prober.Reschedule.INSTANCE));
        }
        return this;
    }

    private Behavior<Command> onProbeNow(ProbeNow request) {
        for (InstanceKey key : request.keys()) {
            ActorRef<Prober.Command> prober = probers.get(key);
            if (prober != null) {
                prober.tell(new Prober.ProbeNow(Optional.empty()));
            }
        }
        return this;
    }

    private Behavior<Command> onProbeAndReply(ProbeAndReply request) {
        if (stoppingProbers.remove(request.key())) {
            // The old prober is stopping, and its termination must not remove the new one.
            probers.remove(request.key());
        }
        ActorRef<Prober.Command> prober = probers.get(request.key());
        (prober == null ? startProber(request.key(), FIRST_REQUEST_WAIT) : prober)
                .tell(new Prober.ProbeNow(Optional.of(request.replyTo())));
        return this;
    }

    private Behavior<Command> onSetSource(SetSource message) {
        sources.setSource(message.key(), message.isSource());
        return tell(message.key(), new Prober.SetHasReplicas(message.isSource()));
    }

    private Behavior<Command> onProbeIfWatched(ProbeIfWatched probeIfWatched) {
        if (!watchedServers.contains(probeIfWatched.key())) {
            probeIfWatched.replyTo().tell(Observation.unprobed(probeIfWatched.key()));
            return this;
        }
        return tell(probeIfWatched.key(), new Prober.ProbeNow(Optional.of(probeIfWatched.replyTo())));
    }

    private Behavior<Command> tell(InstanceKey key, Prober.Command message) {
        Optional.ofNullable(probers.get(key)).ifPresent(prober -> prober.tell(message));
        return this;
    }

    private Behavior<Command> onSetAwaitedServers(SetAwaitedServers request) {
        Set<InstanceKey> previouslyAwaited = awaitedServers;
        awaitedServers = request.keys();
        previouslyAwaited.stream()
                .filter(key -> !awaitedServers.contains(key))
                .forEach(key -> tell(key, new Prober.SetWatchForReturn(false)));
        awaitedServers.stream()
                .filter(key -> !previouslyAwaited.contains(key))
                .forEach(key -> tell(key, new Prober.SetWatchForReturn(true)));
        return this;
    }

    private ActorRef<Prober.Command> startProber(InstanceKey key, Duration delay) {
        // A restart creates a new gateway, so that a broken gateway is not reused.
        Behavior<Prober.Command> behavior = Behaviors.supervise(Behaviors.<Prober.Command>setup(context -> {
                    context.getSelf().tell(new Prober.SetHasReplicas(sources.contains(key)));
                    context.getSelf().tell(new Prober.SetWatchForReturn(awaitedServers.contains(key)));
                    return Prober.create(gateways.forProbing(key), services, sources, delay);
                }))
                .onFailure(SupervisorStrategy.restartWithBackoff(
                        MIN_RESTART_BACKOFF, MAX_RESTART_BACKOFF, RESTART_JITTER));
        String name =
                "prober-" + URLEncoder.encode(key.toUriAuthority(), StandardCharsets.UTF_8) + "-" + ++startedCount;
        ActorRef<Prober.Command> prober = getContext().spawn(behavior, name, DispatcherSelector.sameAsParent());
        getContext().watchWith(prober, new ProberStopped(key));
        probers.put(key, prober);
        return prober;
    }

    private Behavior<Command> onProberStopped(ProberStopped proberStopped) {
        if (stoppingProbers.remove(proberStopped.key())) {
            probers.remove(proberStopped.key());
            if (watchedServers.contains(proberStopped.key())) {
                startProber(proberStopped.key(), Duration.ZERO);
            }
        }
        return this;
    }
}
