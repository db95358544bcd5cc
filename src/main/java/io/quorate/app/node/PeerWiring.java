package io.quorate.app.node;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.DispatcherSelector;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.AskPattern;
import io.quorate.app.log.LogProvider;
import io.quorate.audit.Audit;
import io.quorate.concurrent.PeriodicTask;
import io.quorate.config.Configuration;
import io.quorate.config.LiveConfiguration;
import io.quorate.config.mapping.ToPeers;
import io.quorate.config.mapping.ToProbing;
import io.quorate.log.Leadership;
import io.quorate.model.InstanceKey;
import io.quorate.model.Observation;
import io.quorate.model.RecoveryRecord;
import io.quorate.mysql.ServerGateways;
import io.quorate.probing.Fleet;
import io.quorate.probing.ProbeServices;
import io.quorate.supervision.peers.Peers;
import java.time.Duration;
import java.time.InstantSource;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/** Starts the probers and connects them to the other nodes. */
final class PeerWiring implements Peers.Host {

    private static final Duration CHECK_LIMIT = Duration.ofSeconds(15);

    private final ActorContext<?> guardian;
    private final ActorSystem<?> system;
    private final LogProvider provider;
    private final InstantSource clock;
    private final Peers peers;
    private volatile ActorRef<Fleet.Command> fleet;

    PeerWiring(
            ActorContext<?> guardian, LiveConfiguration live, LogProvider provider, Audit audit, InstantSource clock) {
        this.guardian = guardian;
        this.system = guardian.getSystem();
        this.provider = provider;
        this.clock = clock;
        this.fleet = system.ignoreRef();
        this.peers = new Peers(provider.peers(guardian), this, live.part(ToPeers::settings), audit, clock);
    }

    Peers peers() {
        return peers;
    }

    /** To be called once, by the guardian. */
    ActorRef<Fleet.Command> startFleet(
            ServerGateways gateways, Consumer<Observation> sink, Configuration configuration) {
        ProbeServices services = new ProbeServices(
                sink,
                ToProbing.settings(configuration),
                executor("quorate.probe-io"),
                executor("quorate.ping-io"),
                peers.sharing(),
                clock);
        fleet = guardian.spawn(Fleet.create(gateways, services), "fleet");
        peers.serve();
        PeriodicTask.each(Peers.TICK, system, "The exchange with other nodes failed", peers::tick);
        return fleet;
    }

    private Executor executor(String dispatcher) {
        return system.dispatchers().lookup(DispatcherSelector.fromConfig(dispatcher));
    }

    @Override
    public Leadership leadership() {
        return provider.log().leadership();
    }

    @Override
    public CompletionStage<Observation> check(InstanceKey server) {
        return AskPattern.ask(fleet, replyTo -> new Fleet.Check(server, replyTo), CHECK_LIMIT, system.scheduler());
    }

    @Override
    public void offer(Observation result) {
        fleet.tell(new Fleet.Offer(result));
    }

    @Override
    public boolean yieldLeadership() {
        if (provider.log().state().recoveries().recoveries().stream().anyMatch(RecoveryRecord::isRunning)) {
            return false;
        }
        provider.handOver();
        return true;
    }
}
