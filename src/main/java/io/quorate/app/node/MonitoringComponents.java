package io.quorate.app.node;

import akka.Done;
import akka.actor.CoordinatedShutdown;
import akka.actor.typed.DispatcherSelector;
import akka.actor.typed.javadsl.ActorContext;
import io.quorate.adapters.hooks.HookResult;
import io.quorate.adapters.hooks.HookSettings;
import io.quorate.adapters.mysql.Accounts;
import io.quorate.adapters.mysql.MySqlSettings;
import io.quorate.adapters.mysql.jdbc.JdbcServerGateways;
import io.quorate.adapters.mysql.resolve.NameService;
import io.quorate.app.control.ControlPlane;
import io.quorate.app.log.LogProvider;
import io.quorate.app.process.NodeIdentity;
import io.quorate.app.schedule.IsolationSchedule;
import io.quorate.app.schedule.PseudoGtidSchedule;
import io.quorate.app.schedule.TopologySnapshotSchedule;
import io.quorate.app.schedule.WriteProbeSchedule;
import io.quorate.app.settings.HookSettingsMapper;
import io.quorate.app.settings.MySqlSettingsMapper;
import io.quorate.app.settings.RaftSettingsMapper;
import io.quorate.app.settings.SupervisionSettingsMapper;
import io.quorate.base.concurrent.ActorScheduler;
import io.quorate.base.concurrent.PeriodicTask;
import io.quorate.base.concurrent.ThreadTasks;
import io.quorate.config.Configuration;
import io.quorate.config.CredentialSets;
import io.quorate.config.LiveConfiguration;
import io.quorate.config.hooks.HookPoint;
import io.quorate.config.keys.ClassificationKeys;
import io.quorate.config.keys.PublishingKeys;
import io.quorate.config.keys.RecoveryKeys;
import io.quorate.config.keys.TopologyKeys;
import io.quorate.consensus.audit.Audit;
import io.quorate.consensus.log.ReplicatedLog;
import io.quorate.control.act.operations.query.LiveServerQueries;
import io.quorate.control.act.operations.run.ErrantExport;
import io.quorate.control.act.operations.run.RequestRegistry;
import io.quorate.control.act.recovery.plan.readiness.IsolationFencing;
import io.quorate.control.act.recovery.plan.readiness.ReadinessEvaluator;
import io.quorate.control.act.recovery.plan.readiness.RewindForecast;
import io.quorate.control.act.recovery.run.RecoveryActivity;
import io.quorate.control.act.recovery.run.RecoveryServices;
import io.quorate.control.diagnose.policy.ClusterPolicy;
import io.quorate.control.diagnose.policy.ConfiguredPolicy;
import io.quorate.control.diagnose.policy.ReplicatedPolicies;
import io.quorate.control.diagnose.supervision.Supervisors;
import io.quorate.control.diagnose.supervision.health.HealthCheck;
import io.quorate.control.observe.probing.SchemaSurveys;
import io.quorate.control.observe.readmodel.ClusterView;
import io.quorate.control.observe.readmodel.LiveReadModel;
import io.quorate.control.observe.readmodel.ProbeSample;
import io.quorate.control.observe.readmodel.ProbeSamples;
import io.quorate.control.route.proxy.kinds.ProxyKinds;
import io.quorate.control.route.publishing.HostNames;
import io.quorate.control.route.publishing.external.PrimaryPublisher;
import io.quorate.health.alerts.AlertService;
import io.quorate.health.metrics.Samples;
import io.quorate.health.readiness.ConfiguredFilters;
import io.quorate.health.readiness.LiveReadiness;
import io.quorate.health.readiness.ObserverAudit;
import io.quorate.health.readiness.UnmatchedFilterReporter;
import io.quorate.model.Observation;
import io.quorate.model.ProbeFailure;
import io.quorate.service.local.FleetDiscovery;
import io.quorate.service.local.IdempotentRequests;
import io.quorate.service.local.LimitedDiscovery;
import io.quorate.service.local.LocalOperationCommands;
import io.quorate.service.local.OperatorRecovery;
import io.quorate.service.local.OperatorTakeovers;
import io.quorate.service.port.FindingQueries;
import io.quorate.service.port.LocalMember;
import io.quorate.service.port.Ports;
import io.quorate.service.port.TokenUses;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The components that monitor servers: connections, probes, supervision with its recoveries, and operations. The node's
 * guardian (its root actor) starts them once, and their actors become its children.
 */
public final class MonitoringComponents {

    private static final Logger LOG = LoggerFactory.getLogger(MonitoringComponents.class);

    private final ActorContext<?> context;
    private final LiveConfiguration liveConfiguration;
    private final Configuration configuration;
    private final LogProvider logProvider;
    private final ReplicatedLog log;
    private final LiveReadModel readModel;
    private final ProbeSamples probeSamples;
    private final Samples metrics;
    private final InstantSource clock;
    private final ReplicatedPolicies policies;
    private final JdbcServerGateways gateways;
    private final HostNames hostNames;
    private final Audit audit;
    private final PeerWiring peerWiring;
    private final PrimaryPublisher publisher;
    private final AlertService alerts;
    private final List<HealthCheck> healthChecks = new ArrayList<>();
    private volatile @Nullable ControlPlane controlPlane;
    private volatile @Nullable LiveConfigReloader liveConfigReloader;

    public MonitoringComponents(
            ActorContext<?> context,
            LiveConfiguration liveConfiguration,
            LogProvider logProvider,
            ReplicatedLog log,
            LiveReadModel readModel,
            ProbeSamples probeSamples,
            Samples metrics,
            NameService nameService,
            InstantSource clock) {
        this.context = context;
        this.liveConfiguration = liveConfiguration;
        this.configuration = liveConfiguration.current();
        this.logProvider = logProvider;
        this.log = log;
        this.readModel = readModel;
        this.probeSamples = probeSamples;
        this.metrics = metrics;
        this.clock = clock;
        this.policies = new ReplicatedPolicies(
                liveConfiguration.derive(c -> new ConfiguredPolicy(c, c.explicitKeyNames(), NodeIdentity.hostname())),
                () -> log.state().clusters());
        this.gateways = new JdbcServerGateways(
                MySqlSettingsMapper.settings(configuration),
                new PolicyAccounts(
                        liveConfiguration.derive(c -> new Accounts.Account(
                                c.get(TopologyKeys.MYSQL_TOPOLOGY_USER), c.get(TopologyKeys.MYSQL_TOPOLOGY_PASSWORD))),
                        liveConfiguration.derive(current -> CredentialSets.accounts(current, Accounts.Account::new)),
                        policies,
                        readModel),
                () -> log.state().metadata().hostnameOverrides(),
                nameService,
                clock);
        if (!configuration.get(RecoveryKeys.OBSERVE_ONLY)) {
            gateways.followLeadership(() -> log.leadership().ownEpoch());
        }
        Supplier<MySqlSettings> mysql = liveConfiguration.derive(MySqlSettingsMapper::settings);
        liveConfiguration.onChange(() -> gateways.configure(mysql.get()));
        this.hostNames = new ResolverHostNames(gateways.resolver(), executor("quorate.probe-io"));
        this.audit = NodeAudit.of(configuration, log, readModel, clock, executor("quorate.hook-io"));
        this.peerWiring = new PeerWiring(context, liveConfiguration, logProvider, audit, clock);
        this.publisher = PrimaryPublisher.start(configuration, log, readModel, hostNames, clock);
        this.alerts =
                AlertsSetup.create(context.getSystem(), liveConfiguration, logProvider, peerWiring.channel(), clock);
    }

    /** Starts the components, and returns the interfaces ({@code Ports}) through which HTTP and JMX use them. */
    public Ports start() {
        Supplier<HookSets> hooks = liveConfiguration.derive(this::loadHookSets);
        RecoveryServices recoveryServices = recoveryServices(new CurrentHooks(hooks));
        ControlPlane newControlPlane = startControlPlane(recoveryServices);
        Supervisors supervisors = newControlPlane.supervisors();
        peerWiring.startMeasuringProbeDelay(supervisors::runAfterQueuedObservations);
        WriteProbeSchedule.start(
                liveConfiguration,
                context.getSystem(),
                log,
                readModel,
                policies,
                gateways,
                supervisors,
                executor("quorate.operation-io"),
                clock);
        PseudoGtidSchedule.start(configuration, context.getSystem(), newControlPlane.operationServices(), readModel);
        Executor pingExecutor = executor("quorate.ping-io");
        healthChecks.addAll(MonitoringHealthChecks.ofProbes(
                task -> pingExecutor.execute(() -> supervisors.runAfterQueuedObservations(task)), peerWiring));
        healthChecks.add(MonitoringHealthChecks.ofClocks(peerWiring.peers()::report));
        healthChecks.addAll(
                ResourceChecks.ofThisProcess(() -> log.state().fleet().known().size()));
        LiveReadiness readiness = startReadiness(recoveryServices, hooks);
        if (isObserveOnly()) {
            LOG.warn("ObserveOnly is set: this node changes no server, runs no hook and publishes no key");
            PeriodicTask.schedule(
                    ObserverAudit.CHECK_INTERVAL,
                    context.getSystem(),
                    "Observe-only audit failed",
                    new ObserverAudit(readModel, readiness, audit)::recordConclusions);
        } else {
            startIsolationChecks(recoveryServices);
            healthChecks.add(MonitoringHealthChecks.ofHooks(hooks, liveConfiguration, recoveryServices.hookExecutor()));
        }
        TopologySnapshotSchedule.start(configuration, context.getSystem(), log, readModel, clock);

        LiveConfigReloader reloader =
                new LiveConfigReloader(liveConfiguration, audit, executor("quorate.operation-io"));
        liveConfigReloader = reloader;
        return new Ports(
                readModel,
                log,
                new LimitedDiscovery(
                        new FleetDiscovery(
                                supervisors,
                                liveConfiguration.derive(SupervisionSettingsMapper::discovery),
                                executor("quorate.http")),
                        executor("quorate.http")),
                new OperatorRecovery(
                        supervisors,
                        new OperatorTakeovers(newControlPlane.takeovers(), recoveryServices.tasks()),
                        readiness,
                        newControlPlane.jobs(),
                        new IdempotentRequests(
                                new RequestRegistry(log, clock, logProvider.node()), recoveryServices.tasks()),
                        Optional.empty()),
                new LocalOperationCommands(
                        newControlPlane.operations(),
                        newControlPlane.operationServices().policySupplier(),
                        new LiveServerQueries(newControlPlane.operationServices(), executor("quorate.http-io"))),
                new ResolverHostNames(gateways.resolver(), executor("quorate.http-io")),
                clock,
                logProvider.localMember(),
                audit,
                reloader,
                FindingQueries.NONE,
                alerts,
                new TokenUses(),
                newControlPlane.drivers());
    }

    /** The caller must start the service with the node's findings. */
    AlertService alerts() {
        return alerts;
    }

    private boolean isObserveOnly() {
        return configuration.get(RecoveryKeys.OBSERVE_ONLY);
    }

    private void startIsolationChecks(RecoveryServices recoveryServices) {
        logProvider
                .localMember()
                .filter(LocalMember::isRaft)
                .ifPresent(member -> IsolationSchedule.start(
                        configuration, context.getSystem(), recoveryServices, readModel, member));
    }

    /** Starts the node's health checks, including those of these components. Call after {@link #start}. */
    void startHealthChecks(NodeHealth health, Ports ports) {
        health.start(context.getSystem(), ports, Optional.of(peerWiring.channel()), healthChecks);
    }

    /** The caller must close the publisher when the node stops. */
    public PrimaryPublisher publisher() {
        return publisher;
    }

    /** Available after {@link #start}. */
    LiveConfigReloader liveConfigReloader() {
        return requireStarted(liveConfigReloader);
    }

    /** Available after {@link #start}. */
    ControlPlane controlPlane() {
        return requireStarted(controlPlane);
    }

    private static <T> T requireStarted(@Nullable T component) {
        if (component == null) {
            throw new IllegalStateException("the monitoring components have not been started yet");
        }
        return component;
    }

    private ControlPlane startControlPlane(RecoveryServices recoveryServices) {
        ControlPlane newControlPlane = new ControlPlane(new ControlPlane.Dependencies(
                recoveryServices,
                liveConfiguration,
                readModel,
                peerWiring.startProbers(gateways, this::onProbed, liveConfiguration),
                new ActorScheduler(context, PeerWiring.SUPERVISION),
                peerWiring.peers().agreement(),
                this::isNodeAlive,
                gateways::remember,
                gateways::restore,
                ProxyKinds.ALL,
                Supervisors.LARGE_FLEET_SIZE));
        controlPlane = newControlPlane;
        // Stop recoveries and operations explicitly. They are not actors, so they would otherwise outlive the actor
        // system.
        CoordinatedShutdown.get(context.getSystem())
                .addTask(CoordinatedShutdown.PhaseBeforeActorSystemTerminate(), "control-plane", () -> {
                    newControlPlane.stop();
                    return CompletableFuture.completedFuture(Done.getInstance());
                });
        context.getSystem().getWhenTerminated().thenRun(newControlPlane::stop);
        newControlPlane.start();
        return newControlPlane;
    }

    private boolean isNodeAlive(String node) {
        return logProvider.localMember().stream()
                .flatMap(localMember -> localMember.nodeCluster().status().members().stream())
                .anyMatch(member -> member.id().equals(node) && member.active());
    }

    private LiveReadiness startReadiness(RecoveryServices recoveryServices, Supplier<HookSets> hooks) {
        Supplier<ConfiguredFilters> filters = liveConfiguration.derive(ConfiguredFilters::of);
        UnmatchedFilterReporter.start(context.getSystem(), readModel, filters);
        SchemaSurveys surveys = new SchemaSurveys(gateways, recoveryServices.tasks());
        PeriodicTask.schedule(
                SchemaSurveys.CHECK_INTERVAL,
                context.getSystem(),
                "Reading the tables of the primaries failed",
                () -> surveys.check(readModel.view().clusters().stream()
                        .map(ClusterView::topology)
                        .toList()));
        return new LiveReadiness(
                readModel,
                cluster -> {
                    ClusterPolicy policy = recoveryServices.policies().of(cluster.name());
                    return new ReadinessEvaluator.Rules(
                            policy.recovery(),
                            policy.analysis(),
                            hooks.get().missingShellWarning(),
                            !liveConfiguration
                                    .current()
                                    .get(ClassificationKeys.REPLICATION_LAG_QUERY)
                                    .isEmpty(),
                            IsolationFencing.of(
                                    policy.fencesIsolatedPrimary(cluster.name(), cluster.alias()),
                                    RaftSettingsMapper.isRaftMode(liveConfiguration.current())),
                            new RewindForecast.Inputs(
                                    surveys.of(cluster.topology()),
                                    liveConfiguration
                                            .current()
                                            .hasHooks(
                                                    HookPoint.COPY,
                                                    cluster.settings().getOrDefault("hookSet", "")),
                                    ErrantExport.canWriteIn(
                                            policy.values().get(RecoveryKeys.ERRANT_TRANSACTIONS_DIRECTORY))));
                },
                filters,
                peerWiring.peers()::report,
                clock);
    }

    private HookSets loadHookSets(Configuration c) {
        HookSettings defaultHooks = HookSettingsMapper.settings(c);
        // Log only a missing shell. Errors in the hook commands were already reported when the configuration was read.
        defaultHooks.warnings().stream()
                .filter(finding -> finding.startsWith("ProcessesShellCommand"))
                .forEach(LOG::warn);
        return HookSets.of(defaultHooks, c);
    }

    private RecoveryServices recoveryServices(CurrentHooks hooks) {
        return new RecoveryServices(
                logProvider.node(),
                log,
                gateways,
                isObserveOnly()
                        ? (point, values, listener) -> HookResult.of(point, List.of())
                        : publisher.wrap(new TimedHooks(hooks, metrics)),
                policies,
                configuration.get(PublishingKeys.KV_CLUSTER_MASTER_PREFIX),
                new ThreadTasks(executor("quorate.procedures"), clock),
                executor("quorate.hook-io"),
                new RecoveryActivity(metrics::recordPhase),
                peerWiring.peers()::checkFailure,
                audit);
    }

    /**
     * Receives every probe result. The control plane exists by then: the probers start before it, but they probe
     * nothing until it assigns servers to them.
     */
    private void onProbed(Observation result) {
        Observation observation = controlPlane().observe(result);
        if (observation.observer().isEmpty()) {
            metrics.recordProbe(observation);
            probeSamples.add(new ProbeSample(
                    observation.lastChecked().orElseGet(clock::instant),
                    observation.key(),
                    observation.latency(),
                    observation.latency(),
                    Duration.ZERO,
                    observation.failure().map(ProbeFailure::message)));
        }
    }

    private Executor executor(String dispatcher) {
        return context.getSystem().dispatchers().lookup(DispatcherSelector.fromConfig(dispatcher));
    }
}
