package io.quorate.sim;

import static io.quorate.control.act.recovery.plan.readiness.ReadinessEvaluatorFixtures.rules;

import io.quorate.app.control.ControlPlane;
import io.quorate.app.settings.AuditSettingsMapper;
import io.quorate.app.settings.Features;
import io.quorate.app.settings.PeerSettingsMapper;
import io.quorate.app.settings.ProbeSettingsMapper;
import io.quorate.config.Configuration;
import io.quorate.config.LiveConfiguration;
import io.quorate.config.keys.PublishingKeys;
import io.quorate.config.keys.RecoveryKeys;
import io.quorate.consensus.audit.Audit;
import io.quorate.consensus.audit.AuditTrail;
import io.quorate.consensus.log.Leadership;
import io.quorate.consensus.log.peer.PeerChannel;
import io.quorate.control.act.recovery.plan.readiness.Survival;
import io.quorate.control.act.recovery.run.RecoveryActivity;
import io.quorate.control.act.recovery.run.RecoveryServices;
import io.quorate.control.diagnose.policy.ClusterPolicy;
import io.quorate.control.diagnose.policy.ConfiguredPolicy;
import io.quorate.control.diagnose.policy.Policies;
import io.quorate.control.diagnose.policy.ReplicatedPolicies;
import io.quorate.control.diagnose.supervision.isolation.IsolationGuard;
import io.quorate.control.diagnose.supervision.peers.Agreement;
import io.quorate.control.diagnose.supervision.peers.Peers;
import io.quorate.control.observe.readmodel.ClusterNaming;
import io.quorate.control.observe.readmodel.ClusterView;
import io.quorate.control.observe.readmodel.FleetView;
import io.quorate.control.observe.readmodel.LiveReadModel;
import io.quorate.control.observe.readmodel.NodeFacts;
import io.quorate.control.observe.readmodel.ProbeSamples;
import io.quorate.health.findings.FindingSettings;
import io.quorate.health.findings.LiveFindings;
import io.quorate.health.readiness.ConfiguredFilters;
import io.quorate.health.readiness.LiveReadiness;
import io.quorate.model.InstanceKey;
import io.quorate.model.LastKnownServer;
import io.quorate.model.Observation;
import io.quorate.model.Verdict;
import io.quorate.model.nodes.NodesReport;
import io.quorate.model.nodes.PeerNode;
import io.quorate.service.Services;
import io.quorate.service.api.v2.ReadinessDocument;
import io.quorate.service.api.v2.ReadinessDocument.ReadinessSummary;
import io.quorate.service.local.NoServers;
import io.quorate.service.port.JobCommands;
import io.quorate.service.port.OperationCommands;
import io.quorate.service.port.Ports;
import io.quorate.service.port.ReadinessQueries;
import io.quorate.service.port.RecoveryCommands;
import io.quorate.sim.server.SimGateways;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;

/** One Quorate process, from its start to its crash: the real control plane and read model with simulated I/O. */
public final class SimNode {

    /** What a node needs from the rest of the simulation. */
    record Environment(
            EventLoop loop,
            SimRaft raft,
            SimPeers peers,
            SimHooks hooks,
            SimProxies proxies,
            Configuration configuration,
            int largeFleetSize,
            Optional<Path> dataDirectory) {}

    private final String name;
    private final SimTasks tasks;
    private final SimLog log;
    private final SimGateways gateways;
    private final SimProbers probers;
    private final LiveReadModel readModel;
    private final Policies policies;
    private final Optional<Peers> peers;
    private final ControlPlane controlPlane;
    private final Services services;

    SimNode(SimTasks tasks, SimGateways gateways, Environment environment) {
        Configuration configuration = environment.configuration();
        this.name = tasks.toString();
        this.tasks = tasks;
        this.gateways = gateways;
        this.log = environment.raft().join(name, tasks);
        gateways.followLeadership(() -> log.leadership().ownEpoch());
        this.probers = new SimProbers(tasks, gateways, ProbeSettingsMapper.settings(configuration), this::observe);
        NodeFacts facts = new NodeFacts(name, name, "simulated", "memory", tasks.instant(), Optional.empty());
        this.readModel = new LiveReadModel(
                log, new ClusterNaming(new TreeMap<>()), () -> facts, new ProbeSamples(Duration.ZERO), tasks);
        ConfiguredPolicy configuredPolicy = new ConfiguredPolicy(configuration, configuration.explicitKeyNames(), name);
        this.policies =
                new ReplicatedPolicies(() -> configuredPolicy, () -> log.state().clusters());
        this.peers = startVoting(environment);
        RecoveryServices recoveryServices = new RecoveryServices(
                name,
                log,
                gateways,
                environment.hooks().forNode(tasks),
                policies,
                configuration.get(PublishingKeys.KV_CLUSTER_MASTER_PREFIX),
                tasks,
                tasks,
                new RecoveryActivity((phase, duration) -> {}),
                failure -> this.peers
                        .map(votingPeers -> votingPeers.checkFailure(failure))
                        .orElseGet(Verdict::allowed),
                AuditTrail.of(
                        AuditSettingsMapper.settings(configuration),
                        log,
                        server -> "",
                        tasks,
                        tasks,
                        task -> tasks.schedule(AuditTrail.BATCH_DELAY, task)));
        this.controlPlane = new ControlPlane(new ControlPlane.Dependencies(
                recoveryServices,
                LiveConfiguration.fixed(configuration, Features.configEnvironment()),
                readModel,
                probers,
                new SimScheduler(environment.loop(), tasks),
                peers.map(Peers::agreement).orElse(Agreement.NONE),
                environment.raft()::isConnected,
                (server, seenAt) -> LastKnownServer.of(server, seenAt, List.of(), List.of()),
                server -> {},
                List.of(environment.proxies().forNode(tasks)),
                environment.largeFleetSize()));
        controlPlane.start();
        this.services = newServices(recoveryServices, configuredPolicy);
        controlPlane.startJobs(services.ports().findings());
        log.onCurrentAndFutureLeadership(this::onLeadership);
        environment
                .dataDirectory()
                .ifPresent(directory -> guardIsolation(recoveryServices, environment.raft(), directory));
    }

    private void guardIsolation(RecoveryServices recoveryServices, SimRaft raft, Path directory) {
        IsolationGuard guard = new IsolationGuard(
                recoveryServices,
                Simulation.dataCenterOf(name),
                () -> readModel.lookupView().clusters().stream()
                        .filter(cluster -> recoveryServices
                                .policies()
                                .of(cluster.name())
                                .fencesIsolatedPrimary(cluster.name(), cluster.alias()))
                        .map(ClusterView::topology)
                        .toList(),
                () -> Optional.of(Duration.ZERO).filter(contactAge -> raft.hasLeaderContact(name)),
                directory.resolve(name + "-isolation-fences.properties"));
        tasks.every(IsolationGuard.TICK_INTERVAL, guard::tick);
    }

    private Services newServices(RecoveryServices recoveryServices, ConfiguredPolicy policy) {
        NoServers noServers = new NoServers();
        Ports ports = new Ports(
                readModel,
                log,
                noServers,
                new Commands(),
                OperationCommands.NONE,
                noServers,
                tasks,
                Optional.empty(),
                recoveryServices.audit());
        return new Services(
                ports.withFindings(new LiveFindings(ports, () -> FindingSettings.DEFAULTS)),
                new Services.Options(
                        InstanceKey.DEFAULT_PORT,
                        Duration.ZERO,
                        Duration.ZERO,
                        recoveryServices.keyValuePrefix(),
                        policy));
    }

    private final class Commands implements RecoveryCommands {
        @Override
        public CompletionStage<ManualRecoveryResult> recover(
                InstanceKey failed, Optional<InstanceKey> candidate, boolean skipHooks) {
            throw new UnsupportedOperationException("use Simulation.recover");
        }

        @Override
        public JobCommands jobs() {
            return controlPlane.jobs();
        }

        @Override
        public ReadinessQueries readinessQueries() {
            return liveReadiness();
        }
    }

    private void observe(Observation result) {
        peers.map(Peers::probeSharing).ifPresent(sharing -> {
            sharing.assignRole(result, /* isSource= */ false);
            sharing.onProbed(result);
        });
        controlPlane.observe(result);
    }

    private void onLeadership(Leadership leadership) {
        if (leadership.isLeader()) {
            tasks.after(Duration.ofMillis(2), () -> controlPlane.supervisors().onLeaderCaughtUp(leadership.epoch()));
        }
    }

    /** Empty unless {@code FailureAgreement} is {@code quorum}: only then do peer messages affect a recovery. */
    private Optional<Peers> startVoting(Environment environment) {
        if (!environment.configuration().get(RecoveryKeys.FAILURE_AGREEMENT).equals("quorum")) {
            return Optional.empty();
        }
        var settings = PeerSettingsMapper.settings(environment.configuration());
        PeerChannel channel = environment.peers().join(name, tasks);
        Peers peers = new Peers(channel, new Voter(environment.raft(), channel), () -> settings, Audit.NONE, tasks);
        peers.registerHandlers();
        tasks.every(Peers.TICK_INTERVAL, peers::tick);
        return Optional.of(peers);
    }

    private final class Voter implements Peers.Host {
        private final SimRaft raft;
        private final PeerChannel channel;

        Voter(SimRaft raft, PeerChannel channel) {
            this.raft = raft;
            this.channel = channel;
        }

        @Override
        public Leadership leadership() {
            return log.leadership();
        }

        @Override
        public CompletionStage<Observation> probeServer(InstanceKey server) {
            return probers.probe(server);
        }

        @Override
        public void acceptPeerResult(Observation result) {
            throw new IllegalStateException("the simulation does not share probes");
        }

        @Override
        public boolean hasRunningWork() {
            return Peers.hasRunningWork(log.state(), tasks.instant());
        }

        @Override
        public boolean yieldLeadership() {
            boolean isIdle = log.state().recoveries().running().isEmpty();
            if (isIdle) {
                raft.transferTo(channel.nodes().stream()
                        .filter(node -> node.isActive() && !node.id().equals(name))
                        .map(PeerNode::id)
                        .findFirst()
                        .orElse(name));
            }
            return isIdle;
        }
    }

    public String name() {
        return name;
    }

    public ControlPlane controlPlane() {
        return controlPlane;
    }

    public FleetView view() {
        return readModel.view();
    }

    /** The result of the {@code readiness} command on this node. */
    public ReadinessSummary readiness(ClusterView cluster) {
        return liveReadiness()
                .readiness(cluster)
                .map(ReadinessDocument::summary)
                .orElseThrow();
    }

    List<Survival> survival(ClusterView cluster, NodesReport nodes) {
        return liveReadiness(nodes).survival(cluster);
    }

    private LiveReadiness liveReadiness() {
        return liveReadiness(NodesReport.NONE);
    }

    private LiveReadiness liveReadiness(NodesReport nodes) {
        return new LiveReadiness(
                readModel,
                cluster -> {
                    ClusterPolicy policy = policies.of(cluster.name());
                    return rules(policy.recovery(), policy.analysis());
                },
                () -> ConfiguredFilters.NONE,
                () -> nodes,
                tasks);
    }

    /** The use cases for jobs, findings and metadata. Discovery and operations are not connected. */
    public Services services() {
        return services;
    }

    public SimTasks tasks() {
        return tasks;
    }

    SimLog log() {
        return log;
    }

    void crash() {
        tasks.crash();
        gateways.closeAll();
    }
}
