package io.quorate.app.node;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.DispatcherSelector;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.AskPattern;
import io.quorate.adapters.mysql.ServerGateways;
import io.quorate.app.log.LogProvider;
import io.quorate.app.process.ProcessClock;
import io.quorate.app.settings.PeerSettingsMapper;
import io.quorate.app.settings.ProbeSettingsMapper;
import io.quorate.base.concurrent.PeriodicTask;
import io.quorate.config.LiveConfiguration;
import io.quorate.consensus.audit.Audit;
import io.quorate.consensus.log.Leadership;
import io.quorate.consensus.log.peer.PeerChannel;
import io.quorate.consensus.statemachine.ClusterRegistry;
import io.quorate.control.diagnose.supervision.peers.Peers;
import io.quorate.control.observe.probing.ActorProbers;
import io.quorate.control.observe.probing.ProbeQueue;
import io.quorate.control.observe.probing.ProbeServices;
import io.quorate.control.observe.probing.ProbeSettings;
import io.quorate.control.observe.probing.ProberManager;
import io.quorate.control.observe.probing.Probers;
import io.quorate.control.observe.probing.QueueDelayMeter;
import io.quorate.model.InstanceKey;
import io.quorate.model.Observation;
import io.quorate.model.RecoveryRecord;
import java.time.Duration;
import java.time.InstantSource;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Starts the probers and connects them to the other nodes. */
final class PeerWiring implements Peers.Host {

    static final DispatcherSelector SUPERVISION = DispatcherSelector.fromConfig("quorate.supervision");

    private static final Duration CHECK_TIMEOUT = Duration.ofSeconds(15);

    private final ActorContext<?> guardian;
    private final ActorSystem<?> system;
    private final LogProvider logProvider;
    private final InstantSource clock;
    private final PeerChannel channel;
    private final Peers peers;
    private final Supplier<ProbeSettings> settings;
    private final ProbeQueue queue;
    private volatile ActorRef<ProberManager.Command> proberManager;

    PeerWiring(
            ActorContext<?> guardian,
            LiveConfiguration liveConfiguration,
            LogProvider logProvider,
            Audit audit,
            InstantSource clock) {
        this.guardian = guardian;
        this.system = guardian.getSystem();
        this.logProvider = logProvider;
        this.clock = clock;
        this.proberManager = system.ignoreRef();
        this.settings = liveConfiguration.derive(ProbeSettingsMapper::settings);
        this.queue =
                new ProbeQueue(settings, executor("quorate.probe-io"), executor("quorate.ping-io"), System::nanoTime);
        this.channel = logProvider.startPeerChannel(guardian);
        this.peers = new Peers(channel, this, liveConfiguration.derive(PeerSettingsMapper::settings), audit, clock);
    }

    @Override
    public Executor resultExecutor() {
        return executor("quorate.peer-results");
    }

    PeerChannel channel() {
        return channel;
    }

    Peers peers() {
        return peers;
    }

    /** The node's guardian (its root actor) calls this once. */
    Probers startProbers(ServerGateways gateways, Consumer<Observation> sink, LiveConfiguration liveConfiguration) {
        ProbeServices services = new ProbeServices(
                sink,
                settings,
                queue,
                peers.probeSharing(),
                key -> logProvider.log().state().clusters().findByMember(key).map(ClusterRegistry.Entry::id),
                clock);
        proberManager = guardian.spawn(ProberManager.create(gateways, services), "fleet", SUPERVISION);
        liveConfiguration.onChange(() -> proberManager.tell(ProberManager.SettingsChanged.INSTANCE));
        peers.registerHandlers();
        PeriodicTask.schedule(Peers.TICK_INTERVAL, system, "The exchange with other nodes failed", peers::tick);
        return new ActorProbers(proberManager, system.scheduler());
    }

    /**
     * Starts to measure how long probe work waits inside this node, and passes the measurements to the probe queue.
     *
     * @param routingExecutor runs a task after the probe results that are already waiting to be routed to their
     *     supervisors
     */
    void startMeasuringProbeDelay(Executor routingExecutor) {
        Executor pingExecutor = executor("quorate.ping-io");
        QueueDelayMeter delayMeter = new QueueDelayMeter(
                task -> pingExecutor.execute(() -> routingExecutor.execute(task)), System::nanoTime);
        PeriodicTask.schedule(
                ProbeQueue.TICK, system, "Failed to start queued probes", () -> queue.tick(delayMeter.measure()));
    }

    @Override
    public boolean isOverloaded() {
        return queue.isOverloaded();
    }

    private Executor executor(String dispatcher) {
        return system.dispatchers().lookup(DispatcherSelector.fromConfig(dispatcher));
    }

    @Override
    public Leadership leadership() {
        return logProvider.log().leadership();
    }

    @Override
    public CompletionStage<Observation> probeServer(InstanceKey server) {
        return AskPattern.ask(
                proberManager,
                replyTo -> new ProberManager.ProbeIfWatched(server, replyTo),
                CHECK_TIMEOUT,
                system.scheduler());
    }

    @Override
    public void acceptPeerResult(Observation result) {
        proberManager.tell(new ProberManager.PeerResult(result));
    }

    @Override
    public boolean yieldLeadership() {
        if (logProvider.log().state().recoveries().recoveries().stream().anyMatch(RecoveryRecord::isRunning)) {
            return false;
        }
        logProvider.transferLeadership();
        return true;
    }

    @Override
    public boolean hasRunningWork() {
        return Peers.hasRunningWork(logProvider.log().state(), clock.instant());
    }

    @Override
    public void shiftClock(Duration offset) {
        if (!leadership().isLeader()
                || logProvider.log().state().recoveries().running().isEmpty()) {
            ProcessClock.requestShift(offset);
        }
    }
}
