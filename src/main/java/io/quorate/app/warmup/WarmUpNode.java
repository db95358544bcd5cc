package io.quorate.app.warmup;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigObject;
import io.quorate.adapters.mysql.simulated.SimulatedNetwork;
import io.quorate.app.log.LogProvider;
import io.quorate.app.log.WarmUpLogProvider;
import io.quorate.app.node.MonitoringComponents;
import io.quorate.app.process.LogSuppressionFilter;
import io.quorate.app.process.ProcessClock;
import io.quorate.app.process.Version;
import io.quorate.app.settings.Features;
import io.quorate.config.Configuration;
import io.quorate.config.LiveConfiguration;
import io.quorate.config.WarmUpConfiguration;
import io.quorate.consensus.log.ReplicatedLog;
import io.quorate.consensus.log.SingleNodeLog;
import io.quorate.control.observe.readmodel.ClusterNaming;
import io.quorate.control.observe.readmodel.LiveReadModel;
import io.quorate.control.observe.readmodel.NodeFacts;
import io.quorate.control.observe.readmodel.ProbeSamples;
import io.quorate.control.observe.readmodel.ReadModel;
import io.quorate.health.metrics.Samples;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * A temporary node for the failover warm-up. It runs {@link MonitoringComponents} with their own actor system,
 * configuration, in-memory log, metrics and simulated network. It receives no object from the real node, so it cannot
 * affect that node.
 */
final class WarmUpNode implements AutoCloseable {

    /**
     * How long the warm-up's log events stay suppressed after it has ended, because the timers of a recovery can
     * still fire after the actor system has stopped.
     */
    private static final Duration LOG_FILTER_REMOVAL_DELAY = Duration.ofMinutes(1);

    private static final String AKKA_CONFIG = """
            akka {
              daemonic = on
              jvm-exit-on-fatal-error = off
              jvm-shutdown-hooks = off
              loggers = []
              loglevel = OFF
              stdout-loglevel = OFF
              persistence.journal.plugin = akka.persistence.journal.inmem
              persistence.snapshot-store.plugin = akka.persistence.no-snapshot-store
              actor.default-dispatcher {
                executor = thread-pool-executor
                thread-pool-executor.fixed-pool-size = 4
                # A callback after shutdown makes Akka start a new pool, whose threads exit only after this timeout.
                thread-pool-executor.keep-alive-time = 1s
              }
            }
            """;

    private final String name = "warm-up-" + UUID.randomUUID();
    private final InstantSource clock = ProcessClock.get();
    private final Configuration configuration = WarmUpConfiguration.create();
    private final SimulatedNetwork network = new SimulatedNetwork();
    private final LogProvider provider = new WarmUpLogProvider(name, new SingleNodeLog(name, clock));
    private final ProbeSamples probeSamples = new ProbeSamples(Duration.ofMinutes(1));
    private final Samples metrics = new Samples();
    private final LogSuppressionFilter logFilter = LogSuppressionFilter.install(name);
    private final LiveReadModel readModel;
    private final ActorSystem<Boolean> system;

    /** Returns before the node has started. */
    WarmUpNode() {
        NodeFacts facts = new NodeFacts(name, name, Version.text(), "memory", clock.instant(), Optional.empty());
        readModel =
                new LiveReadModel(provider.log(), new ClusterNaming(new TreeMap<>()), () -> facts, probeSamples, clock);
        provider.log()
                .onApplied(state ->
                        state.recoveries().recoveries().forEach(recovery -> logFilter.addIdentifier(recovery.uid())));
        system = ActorSystem.create(Behaviors.setup(this::openLog), name, akkaConfig());
    }

    /**
     * Builds the Akka configuration, in which the dispatchers share one small thread pool. Only
     * {@code quorate.procedures} keeps its own pool, because its tasks wait for each other and must not be queued. All
     * thread names start with this node's name, which is how the {@link LogSuppressionFilter} recognizes them.
     */
    private static Config akkaConfig() {
        Config defaults = ConfigFactory.load();
        Map<String, String> aliases = new HashMap<>();
        defaults.getObject("quorate").forEach((key, value) -> {
            if (value instanceof ConfigObject section && section.containsKey("executor") && !key.equals("procedures")) {
                aliases.put("quorate." + key, "akka.actor.default-dispatcher");
            }
        });
        return ConfigFactory.parseString(AKKA_CONFIG)
                .withFallback(ConfigFactory.parseMap(aliases))
                .withFallback(defaults);
    }

    private Behavior<Boolean> openLog(ActorContext<Boolean> guardian) {
        provider.open(guardian);
        guardian.pipeToSelf(provider.ready(), (state, failure) -> failure == null);
        return Behaviors.receiveMessage(isOpen -> isOpen ? startMonitoring(guardian) : Behaviors.stopped());
    }

    private Behavior<Boolean> startMonitoring(ActorContext<Boolean> guardian) {
        MonitoringComponents monitoringComponents = new MonitoringComponents(
                guardian,
                LiveConfiguration.fixed(configuration, Features.configEnvironment()),
                provider,
                provider.log(),
                readModel,
                probeSamples,
                metrics,
                network,
                clock);
        guardian.getSystem().getWhenTerminated().thenRun(monitoringComponents.publisher()::close);
        monitoringComponents.start();
        return Behaviors.ignore();
    }

    /** The DNS domain of the simulated servers' host names. */
    String domain() {
        return name + ".invalid";
    }

    SimulatedNetwork network() {
        return network;
    }

    ReplicatedLog log() {
        return provider.log();
    }

    ReadModel readModel() {
        return readModel;
    }

    @Override
    public void close() {
        system.terminate();
        CompletableFuture.delayedExecutor(LOG_FILTER_REMOVAL_DELAY.toMillis(), TimeUnit.MILLISECONDS)
                .execute(logFilter::close);
    }
}
