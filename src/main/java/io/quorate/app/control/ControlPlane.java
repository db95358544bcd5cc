package io.quorate.app.control;

import io.quorate.app.settings.HttpSettingsMapper;
import io.quorate.app.settings.ProxySettingsMapper;
import io.quorate.app.settings.SupervisionSettingsMapper;
import io.quorate.base.concurrent.Mailbox;
import io.quorate.base.concurrent.Scheduler;
import io.quorate.config.Configuration;
import io.quorate.config.LiveConfiguration;
import io.quorate.config.keys.DiscoveryKeys;
import io.quorate.config.keys.RecoveryKeys;
import io.quorate.consensus.log.ReplicatedLog;
import io.quorate.control.act.jobs.JobPlanning;
import io.quorate.control.act.jobs.JobRunner;
import io.quorate.control.act.jobs.JobServices;
import io.quorate.control.act.jobs.drill.DrillScheduler;
import io.quorate.control.act.operations.run.OperationServices;
import io.quorate.control.act.operations.run.Operations;
import io.quorate.control.act.reconcile.Reconciler;
import io.quorate.control.act.recovery.plan.takeover.TakeoverPolicy;
import io.quorate.control.act.recovery.run.RecoveryServices;
import io.quorate.control.act.recovery.run.control.RecoveryRunner;
import io.quorate.control.act.recovery.run.takeover.TakeoverConvergence;
import io.quorate.control.act.recovery.run.takeover.TakeoverService;
import io.quorate.control.diagnose.supervision.LastKnownTopology;
import io.quorate.control.diagnose.supervision.SupervisionServices;
import io.quorate.control.diagnose.supervision.Supervisors;
import io.quorate.control.diagnose.supervision.peers.Agreement;
import io.quorate.control.observe.discovery.ClusterIdAssigner;
import io.quorate.control.observe.probing.Probers;
import io.quorate.control.observe.readmodel.LiveReadModel;
import io.quorate.control.route.proxy.ClusterProxies;
import io.quorate.control.route.proxy.DriverRoutes;
import io.quorate.control.route.proxy.ProxyKind;
import io.quorate.control.route.proxy.control.ProxyController;
import io.quorate.health.readiness.IncompleteDataTags;
import io.quorate.health.readiness.LosslessEndRecorder;
import io.quorate.http.auth.CurrentRights;
import io.quorate.http.auth.UnixGroups;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.LastKnownServer;
import io.quorate.model.Member;
import io.quorate.model.Observation;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.users.RightsCheck;
import io.quorate.service.local.OperatorTakeovers;
import io.quorate.service.port.FindingQueries;
import io.quorate.service.port.JobCommands;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** The components of a node that decide on changes to servers and carry them out. Thread-safe; no method blocks. */
public final class ControlPlane {

    /**
     * The parts that differ between a real node and a simulated node.
     *
     * @param probers must pass every result to {@link #observe}
     * @param agreement gives the supervisors access to the nodes' votes on failures
     * @param isNodeAlive whether this node has heard from the given node recently
     * @param describeServer converts a probed server to the record that is stored as part of the last known topology
     * @param restoreServer is called with each stored record of the last known topology
     * @param largeFleetSize see {@link SupervisionServices}
     */
    public record Dependencies(
            RecoveryServices services,
            LiveConfiguration configuration,
            LiveReadModel readModel,
            Probers probers,
            Scheduler scheduler,
            Agreement agreement,
            Predicate<String> isNodeAlive,
            BiFunction<Instance, Instant, LastKnownServer> describeServer,
            Consumer<LastKnownServer> restoreServer,
            List<ProxyKind> proxyKinds,
            int largeFleetSize) {}

    private final Dependencies dependencies;
    private final LastKnownTopology lastKnownTopology;
    private final RecoveryRunner runner;
    private final OperationServices operationServices;
    private final Operations operations;
    private final TakeoverService takeovers;
    private final Reconciler reconciler;
    private final ProxyController proxies;

    /**
     * The reconciler has its own mailbox, so that the supervisors never wait for its repair rules when they route a
     * probe result.
     */
    private final Mailbox reconcilerMailbox;

    private final Supervisors supervisors;
    private final JobPlanning jobPlanning;
    private final JobRunner jobRunner;

    /** Set by {@link #startJobs}, because the findings are computed from the other components. */
    private volatile FindingQueries findings = FindingQueries.NONE;

    /** Connects the components. No server is monitored until {@link #start} is called. */
    public ControlPlane(Dependencies dependencies) {
        this.dependencies = dependencies;
        RecoveryServices services = dependencies.services();
        LiveConfiguration liveConfiguration = dependencies.configuration();
        Supplier<TakeoverPolicy> takeoverPolicy = OperatorTakeovers.policy(liveConfiguration);
        this.lastKnownTopology =
                new LastKnownTopology(services.log(), dependencies.describeServer(), dependencies.restoreServer());
        this.proxies = new ProxyController(
                services,
                dependencies.readModel(),
                liveConfiguration.derive(config -> ProxySettingsMapper.settings(config, dependencies.proxyKinds())),
                dependencies.proxyKinds());
        this.runner = new RecoveryRunner(
                services,
                TakeoverConvergence.factory(
                        takeoverPolicy,
                        key -> dependencies.readModel().lookupView().member(key).map(Member::observation)));
        RightsCheck rights = new CurrentRights(
                liveConfiguration.derive(HttpSettingsMapper::authentication),
                UnixGroups.SYSTEM,
                dependencies.readModel(),
                services.tasks());
        this.operationServices =
                OperationSetup.services(services, liveConfiguration, dependencies.readModel(), this::refresh, rights);
        this.operations = new Operations(operationServices);
        this.takeovers = new TakeoverService(services, runner, takeoverPolicy, this::refresh);
        this.reconciler = newReconciler();
        this.reconcilerMailbox = dependencies.scheduler().newMailbox("reconciler");
        this.supervisors = newSupervisors();
        JobServices jobServices = new JobServices(
                services,
                dependencies.readModel(),
                takeovers,
                this::refresh,
                cluster -> findings.ofCluster(cluster),
                JobSetup.definitions(this, dependencies),
                rights);
        this.jobPlanning = new JobPlanning(jobServices);
        this.jobRunner = new JobRunner(jobServices);
    }

    private Reconciler newReconciler() {
        Configuration configuration = dependencies.configuration().current();
        return new Reconciler(
                dependencies.services(),
                new Reconciler.Settings(
                        configuration.duration(RecoveryKeys.AWAIT_FAILED_PRIMARY_HOURS),
                        configuration.get(RecoveryKeys.OBSERVE_ONLY),
                        dependencies.largeFleetSize()),
                dependencies.readModel(),
                operations::run,
                this::resume,
                dependencies.probers()::setAwaitedServers,
                dependencies.probers()::probeNow);
    }

    private void resume(RecoveryRecord recovery) {
        supervisors.resumeEnded(recovery);
    }

    private Supervisors newSupervisors() {
        LiveConfiguration liveConfiguration = dependencies.configuration();
        SupervisionServices supervisionServices = new SupervisionServices(
                dependencies.probers(),
                dependencies.readModel(),
                dependencies.readModel(),
                dependencies.services(),
                runner,
                reconciler.reconnects(),
                liveConfiguration.derive(c -> c.duration(DiscoveryKeys.UNSEEN_INSTANCE_FORGET_HOURS)),
                dependencies.services().tasks().instant(),
                dependencies.agreement(),
                dependencies.scheduler()::executeDeferred,
                dependencies.largeFleetSize());
        return Supervisors.start(
                supervisionServices,
                dependencies.scheduler().newMailbox("supervisors"),
                new Supervisors.Options(
                        liveConfiguration.derive(SupervisionSettingsMapper::discovery),
                        liveConfiguration.derive(SupervisionSettingsMapper::housekeeping),
                        dependencies.isNodeAlive(),
                        observation -> reconcilerMailbox.execute(() -> reconciler.observe(observation))));
    }

    private CompletionStage<Observation> refresh(InstanceKey server) {
        return supervisors.discover(server);
    }

    /** Starts to monitor the known servers. Call once, after the probers have been connected to {@link #observe}. */
    public void start() {
        ReplicatedLog log = dependencies.services().log();
        Scheduler scheduler = dependencies.scheduler();
        log.onApplied(lastKnownTopology::onApplied);
        lastKnownTopology.onApplied(log.state());
        log.onApplied(state -> supervisors.stateChanged());
        dependencies.configuration().onChange(supervisors::stateChanged);
        supervisors.stateChanged();
        reconcilerMailbox.repeat(Reconciler.TICK_INTERVAL, reconciler::tick);
        dependencies.configuration().onChange(proxies::startIfConfigured);
        proxies.startIfConfigured();
        ClusterIdAssigner.start(
                scheduler,
                log,
                dependencies.readModel(),
                dependencies.services().tasks());
        IncompleteDataTags.start(
                scheduler,
                dependencies.readModel(),
                log,
                new LosslessEndRecorder(
                        dependencies.services().gateways().releasedCommits(), dependencies.probers()::probeNow));
    }

    /** Lets this node run jobs while it is the leader, unless {@code ObserveOnly} is set. Call once. */
    public void startJobs(FindingQueries nodeFindings) {
        findings = nodeFindings;
        if (!dependencies.configuration().current().get(RecoveryKeys.OBSERVE_ONLY)) {
            jobRunner.start();
            DrillScheduler.start(
                    dependencies.scheduler(), dependencies.services(), dependencies.readModel(), jobPlanning);
        }
    }

    /**
     * Passes the result of a probe or ping to the supervisors.
     *
     * @return the result. If this process has never reached the server, the missing details are filled in from the last
     *     known topology.
     */
    public Observation observe(Observation result) {
        Observation enrichedObservation = lastKnownTopology.recordOrFillIn(result);
        supervisors.observe(enrichedObservation);
        return enrichedObservation;
    }

    /** Stops all jobs, recoveries, repairs and operations, so that none of them changes a server after this call. */
    public void stop() {
        jobRunner.stop();
        reconciler.stop();
        runner.stop();
        proxies.stop();
        operations.close();
    }

    public Supervisors supervisors() {
        return supervisors;
    }

    public RecoveryRunner runner() {
        return runner;
    }

    public Operations operations() {
        return operations;
    }

    public OperationServices operationServices() {
        return operationServices;
    }

    public JobCommands jobs() {
        return new JobSetup.Commands(
                jobPlanning,
                JobSetup.rejoinJob(this, dependencies),
                dependencies.services().tasks());
    }

    public ClusterProxies proxies() {
        return proxies;
    }

    public DriverRoutes drivers() {
        return proxies.drivers();
    }

    public TakeoverService takeovers() {
        return takeovers;
    }
}
