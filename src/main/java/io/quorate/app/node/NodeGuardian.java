package io.quorate.app.node;

import akka.Done;
import akka.actor.CoordinatedShutdown;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.DispatcherSelector;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import io.quorate.adapters.mysql.resolve.SystemNameService;
import io.quorate.app.control.ControlPlane;
import io.quorate.app.log.DataFileLogProvider;
import io.quorate.app.log.JoinFailure;
import io.quorate.app.log.Joiner;
import io.quorate.app.log.LogProvider;
import io.quorate.app.log.RaftLogProvider;
import io.quorate.app.log.SharedLogProvider;
import io.quorate.app.log.SingleLogProvider;
import io.quorate.app.migration.StartupImport;
import io.quorate.app.process.ErrorText;
import io.quorate.app.process.NodeIdentity;
import io.quorate.app.process.NodeMode;
import io.quorate.app.process.ProcessClock;
import io.quorate.app.settings.HttpSettingsMapper;
import io.quorate.config.Configuration;
import io.quorate.config.LiveConfiguration;
import io.quorate.config.keys.ClassificationKeys;
import io.quorate.config.keys.DiscoveryKeys;
import io.quorate.config.keys.RaftKeys;
import io.quorate.config.keys.TopologyKeys;
import io.quorate.consensus.audit.Audit;
import io.quorate.consensus.log.Leadership;
import io.quorate.consensus.log.NodeCluster;
import io.quorate.consensus.log.NodeClusterStatus;
import io.quorate.consensus.log.ReplicatedLog;
import io.quorate.control.act.recovery.run.control.RecoveryRunner;
import io.quorate.control.diagnose.supervision.Supervisors;
import io.quorate.control.observe.discovery.DiscoverySeeds;
import io.quorate.control.observe.readmodel.ClusterNaming;
import io.quorate.control.observe.readmodel.LiveReadModel;
import io.quorate.control.observe.readmodel.ProbeSamples;
import io.quorate.control.observe.readmodel.PublishingStatus;
import io.quorate.control.observe.readmodel.ReadModel;
import io.quorate.health.alerts.AlertService;
import io.quorate.health.metrics.Samples;
import io.quorate.http.server.HttpServer;
import io.quorate.model.InstanceKey;
import io.quorate.service.local.NoServers;
import io.quorate.service.port.LocalMember;
import io.quorate.service.port.OperationCommands;
import io.quorate.service.port.Ports;
import io.quorate.service.port.Telemetry;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The guardian, which is the root actor of a node. It starts the node's components in order, and stops the node with a
 * reason if an essential component stops.
 */
final class NodeGuardian {

    sealed interface Command {}

    private enum LogReady implements Command {
        INSTANCE
    }

    private record StartHttp(Ports ports) implements Command {}

    private record Listening(HttpServer server) implements Command {}

    private record BecameLeader(Supervisors supervisors, long epoch) implements Command {}

    private record CaughtUp(BecameLeader becameLeader, boolean isSuccessful) implements Command {}

    private record JoinTimeout(NodeCluster nodeCluster, Duration duration) implements Command {}

    private record Failed(String reason) implements Command {}

    /** When the node stops, requests that are in progress get this much time to finish. */
    private static final Duration HTTP_DRAIN_TIMEOUT = Duration.ofSeconds(3);

    /** When the node stops, recoveries that are in progress get this much time to finish and record their result. */
    private static final Duration RECOVERY_DRAIN_TIMEOUT = Duration.ofSeconds(2);

    private static final Duration RETRY_INTERVAL = Duration.ofMillis(200);

    private final ActorContext<Command> context;
    private final LiveConfiguration liveConfiguration;
    private final Configuration configuration;
    private final Lifecycle lifecycle;
    private final InstantSource clock = ProcessClock.get();
    private final NodeIdentity identity;
    private final LogProvider logProvider;
    private final ReplicatedLog log;
    private final NodeHealth health;
    private final StartupImport startupImport;
    private final NodeMode mode;
    private final ProbeSamples probeSamples;
    private final Samples metrics = new Samples();
    private volatile Optional<RecoveryRunner> recoveryRunner = Optional.empty();
    private Optional<AlertService> alerts = Optional.empty();
    private Optional<ControlPlane> controlPlane = Optional.empty();
    private Optional<Joiner> joiner = Optional.empty();
    private volatile Supplier<List<PublishingStatus>> publishingStatuses = List::of;

    private NodeGuardian(
            ActorContext<Command> context, LiveConfiguration liveConfiguration, NodeMode mode, Lifecycle lifecycle) {
        this.context = context;
        this.liveConfiguration = liveConfiguration;
        this.configuration = liveConfiguration.current();
        this.lifecycle = lifecycle;
        this.mode = mode;
        this.identity = new NodeIdentity(configuration, clock);
        LogProvider provider = switch (configuration.get(RaftKeys.LOG_MODE)) {
            case "raft" -> new RaftLogProvider(configuration);
            case "shared" ->
                new SharedLogProvider(
                        configuration, context.getSystem().settings().config(), identity, clock);
            default -> new SingleLogProvider(configuration, clock);
        };
        this.logProvider = DataFileLogProvider.wrap(provider, configuration, mode, clock);
        this.log = logProvider.log();
        this.health =
                new NodeHealth(liveConfiguration, logProvider, identity.facts(Optional.empty()), lifecycle.failure());
        this.startupImport = new StartupImport(
                configuration,
                log,
                logProvider::caughtUp,
                context.getSystem().dispatchers().lookup(DispatcherSelector.fromConfig("quorate.hook-io")),
                clock);
        this.probeSamples =
                new ProbeSamples(configuration.duration(DiscoveryKeys.DISCOVERY_COLLECTION_RETENTION_SECONDS));
    }

    /**
     * Futures that complete as the node starts and runs. {@code liveConfigReloader} never completes on a node that
     * monitors no servers.
     *
     * @param address the HTTP server's address
     * @param localMember completes with an empty value on a single node
     * @param failure completes with the reason before the node stops because of a failure
     */
    record Lifecycle(
            CompletableFuture<InetSocketAddress> address,
            CompletableFuture<ReadModel> readModel,
            CompletableFuture<Optional<LocalMember>> localMember,
            CompletableFuture<LiveConfigReloader> liveConfigReloader,
            CompletableFuture<String> failure) {

        Lifecycle() {
            this(
                    new CompletableFuture<>(),
                    new CompletableFuture<>(),
                    new CompletableFuture<>(),
                    new CompletableFuture<>(),
                    new CompletableFuture<>());
        }

        void fail(String reason) {
            failure.complete(reason);
            address.completeExceptionally(new IllegalStateException(reason));
            readModel.completeExceptionally(new IllegalStateException(reason));
        }
    }

    static Behavior<Command> create(LiveConfiguration configuration, NodeMode mode, Lifecycle lifecycle) {
        return Behaviors.setup(context -> {
            try {
                return new NodeGuardian(context, configuration, mode, lifecycle).openLog();
            } catch (IllegalArgumentException e) {
                lifecycle.fail(ErrorText.of(e));
                return Behaviors.stopped();
            }
        });
    }

    private Behavior<Command> openLog() {
        logProvider.open(context);
        context.pipeToSelf(
                logProvider.ready(), (state, e) -> e == null ? LogReady.INSTANCE : new Failed(ErrorText.of(e)));
        context.pipeToSelf(logProvider.failed(), (reason, e) -> new Failed(reason == null ? ErrorText.of(e) : reason));
        return Behaviors.receive(Command.class)
                .onMessage(LogReady.class, message -> startComponents())
                .onMessage(Failed.class, this::onFailed)
                .build();
    }

    private Behavior<Command> startComponents() {
        LiveReadModel readModel = new LiveReadModel(
                log,
                new ClusterNaming(new TreeMap<>(configuration.get(ClassificationKeys.CLUSTER_NAME_TO_ALIAS))),
                () -> health.facts().withStores(publishingStatuses.get()),
                probeSamples,
                clock);
        Ports ports = FindingsSetup.start(
                context.getSystem(),
                liveConfiguration,
                mode == NodeMode.ALL ? startMonitoring(readModel) : startKeyValueOnly(readModel));
        alerts.ifPresent(service -> service.start(ports.findings()));
        controlPlane.ifPresent(plane -> plane.startJobs(ports.findings()));
        if (mode == NodeMode.ALL
                && logProvider.localMember().isEmpty()
                && log.leadership().isLeader()) {
            // A single node is the leader at once, so it can finish the import of orchestrator's state before it
            // answers requests.
            context.pipeToSelf(
                    startupImport.run(), (done, failure) -> commandAfterImport(failure, new StartHttp(ports)));
        } else {
            startHttp(ports);
        }
        lifecycle.readModel().complete(readModel);
        return Behaviors.receive(Command.class)
                .onMessage(StartHttp.class, message -> {
                    startHttp(message.ports());
                    return Behaviors.same();
                })
                .onMessage(Listening.class, this::onListening)
                .onMessage(JoinTimeout.class, this::onJoinTimeout)
                .onMessage(BecameLeader.class, this::onBecameLeader)
                .onMessage(CaughtUp.class, this::onCaughtUp)
                .onMessage(Failed.class, this::onFailed)
                .build();
    }

    private Ports startMonitoring(LiveReadModel readModel) {
        List<ActorRef<Void>> replicatedLogActors = context.getChildren();
        MonitoringComponents monitoringComponents = new MonitoringComponents(
                context,
                liveConfiguration,
                logProvider,
                startupImport.logWithDeferredDiscovery(),
                readModel,
                probeSamples,
                metrics,
                new SystemNameService(),
                clock);
        Ports ports = monitoringComponents.start();
        recoveryRunner = Optional.of(monitoringComponents.controlPlane().runner());
        monitoringComponents.startHealthChecks(health, ports);
        // Stop the node if any monitoring actor stops. The node would otherwise keep answering requests, but never fail
        // over a primary.
        context.getChildren().stream()
                .filter(child -> !replicatedLogActors.contains(child))
                .forEach(child -> context.watchWith(
                        child,
                        new Failed("the component '" + child.path().name()
                                + "' stopped after an internal error; restart the node")));
        controlPlane = Optional.of(monitoringComponents.controlPlane());
        alerts = Optional.of(monitoringComponents.alerts());
        logProvider.onProbingStarted(ports.operations().queries());
        publishingStatuses = monitoringComponents.publisher()::status;
        lifecycle.liveConfigReloader().complete(monitoringComponents.liveConfigReloader());
        CoordinatedShutdown.get(context.getSystem())
                .addTask(CoordinatedShutdown.PhaseActorSystemTerminate(), "publishing", () -> {
                    monitoringComponents.publisher().close();
                    return CompletableFuture.completedFuture(Done.getInstance());
                });
        log.onCurrentAndFutureLeadership(
                leadership -> onLeadership(monitoringComponents.controlPlane().supervisors(), leadership));
        return ports;
    }

    private Ports startKeyValueOnly(LiveReadModel readModel) {
        NoServers noServers = new NoServers();
        Executor blockingExecutor =
                context.getSystem().dispatchers().lookup(DispatcherSelector.fromConfig("quorate.hook-io"));
        Audit audit = NodeAudit.of(configuration, log, readModel, clock, blockingExecutor);
        Ports ports = new Ports(
                readModel,
                log,
                noServers,
                noServers,
                OperationCommands.NONE,
                noServers,
                clock,
                logProvider.localMember(),
                audit);
        health.start(context.getSystem(), ports, Optional.empty(), List.of());
        return ports;
    }

    /** Runs on a thread of the replicated log, not in this actor, so it only sends the actor a message. */
    private void onLeadership(Supervisors supervisors, Leadership leadership) {
        if (leadership.isLeader()) {
            context.getSelf().tell(new BecameLeader(supervisors, leadership.epoch()));
        }
    }

    /** A new leader resumes the previous leader's work only after it has caught up with the log. */
    private Behavior<Command> onBecameLeader(BecameLeader becameLeader) {
        context.pipeToSelf(
                logProvider.caughtUp().thenCompose(done -> startupImport.run()),
                (done, failure) -> commandAfterImport(failure, new CaughtUp(becameLeader, failure == null)));
        return Behaviors.same();
    }

    private static Command commandAfterImport(@Nullable Throwable failure, Command next) {
        return Optional.ofNullable(failure)
                .flatMap(StartupImport::fatalErrorMessage)
                .<Command>map(Failed::new)
                .orElse(next);
    }

    private Behavior<Command> onCaughtUp(CaughtUp caughtUp) {
        BecameLeader becameLeader = caughtUp.becameLeader();
        if (caughtUp.isSuccessful()) {
            becameLeader.supervisors().onLeaderCaughtUp(becameLeader.epoch());
            proposeSeeds(becameLeader.epoch());
        } else if (log.leadership().epoch() == becameLeader.epoch()) {
            context.scheduleOnce(RETRY_INTERVAL, context.getSelf(), becameLeader);
        }
        return Behaviors.same();
    }

    private void startHttp(Ports ports) {
        Telemetry telemetry;
        try {
            telemetry = TelemetrySetup.start(context.getSystem(), liveConfiguration, ports, metrics);
        } catch (IOException | IllegalArgumentException e) {
            context.getSelf().tell(new Failed("cannot listen on JmxListenAddress: " + ErrorText.of(e)));
            return;
        }
        context.pipeToSelf(
                HttpServer.start(context.getSystem(), HttpSettingsMapper.settings(configuration), ports, telemetry),
                (server, e) -> e == null
                        ? new Listening(server)
                        : new Failed("cannot listen on " + HttpSettingsMapper.describeListenAddress(configuration)
                                + ": " + ErrorText.of(e)));
    }

    private Behavior<Command> onListening(Listening listening) {
        HttpServer server = listening.server();
        liveConfiguration.onChange(
                () -> server.updateSettings(HttpSettingsMapper.settings(liveConfiguration.current())));
        CoordinatedShutdown.get(context.getSystem())
                .addTask(CoordinatedShutdown.PhaseBeforeServiceUnbind(), "leadership", this::transferLeadership);
        CoordinatedShutdown.get(context.getSystem())
                .addTask(
                        CoordinatedShutdown.PhaseServiceUnbind(),
                        "http",
                        () -> server.stop(HTTP_DRAIN_TIMEOUT).thenApply(done -> Done.getInstance()));
        CoordinatedShutdown.get(context.getSystem())
                .addTask(CoordinatedShutdown.PhaseServiceStop(), "recoveries", this::awaitRecoveries);
        context.getLog().info("Listening on {}", server.localAddress());
        if (server.localAddress() instanceof InetSocketAddress tcp) {
            lifecycle.address().complete(tcp);
        } else {
            lifecycle
                    .address()
                    .completeExceptionally(new IllegalStateException(
                            "the node has no TCP address, because it listens on a Unix socket: "
                                    + server.localAddress()));
        }
        lifecycle.localMember().complete(logProvider.localMember());
        logProvider.localMember().filter(LocalMember::isRaft).ifPresent(localMember -> {
            joiner = Joiner.start(configuration, localMember.nodeCluster(), mode);
            Duration joinTimeout = configuration.duration(RaftKeys.RAFT_JOIN_TIMEOUT_SECONDS);
            if (!joinTimeout.isZero()) {
                context.scheduleOnce(
                        joinTimeout, context.getSelf(), new JoinTimeout(localMember.nodeCluster(), joinTimeout));
            }
        });
        return Behaviors.same();
    }

    /**
     * Transfers leadership at shutdown. Recoveries in progress first get a moment to finish, so that the next leader
     * need not resume them.
     */
    private CompletionStage<Done> transferLeadership() {
        return awaitRecoveries()
                .thenCompose(ignored -> logProvider.transferLeadership())
                .thenApply(done -> Done.getInstance());
    }

    private CompletionStage<Done> awaitRecoveries() {
        return recoveryRunner
                .map(RecoveryRunner::allEnded)
                .orElseGet(() -> CompletableFuture.completedFuture(null))
                .toCompletableFuture()
                .thenApply(ignored -> Done.getInstance())
                .completeOnTimeout(Done.getInstance(), RECOVERY_DRAIN_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
    }

    private void proposeSeeds(long epoch) {
        NavigableSet<InstanceKey> seeds = new TreeSet<>();
        for (String seed : configuration.get(DiscoveryKeys.DISCOVERY_SEEDS)) {
            InstanceKey.parse(seed, configuration.get(TopologyKeys.DEFAULT_INSTANCE_PORT))
                    .ifPresent(seeds::add);
        }
        ActorSystem<?> system = context.getSystem();
        new DiscoverySeeds(
                        seeds,
                        log,
                        retry -> system.scheduler().scheduleOnce(RETRY_INTERVAL, retry, system.executionContext()))
                .propose(epoch);
    }

    /**
     * Stops the node if it has still not joined a Raft cluster. The timeout applies only to the first join: a node that
     * has joined may be without a leader indefinitely.
     */
    private Behavior<Command> onJoinTimeout(JoinTimeout timeout) {
        NodeClusterStatus status = timeout.nodeCluster().status();
        boolean hasJoined = status.term() > 0 && (status.leader().isPresent() || status.appliedIndex() > 0);
        return hasJoined
                ? Behaviors.same()
                : onFailed(new Failed(JoinFailure.message(configuration, status.self(), timeout.duration(), joiner)));
    }

    private Behavior<Command> onFailed(Failed failed) {
        context.getLog().error("The node is stopping: {}", failed.reason());
        lifecycle.fail(failed.reason());
        return Behaviors.stopped();
    }
}
