package io.quorate.health.findings;

import static io.quorate.model.Topologies.key;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.consensus.audit.Audit;
import io.quorate.consensus.log.Leadership;
import io.quorate.consensus.statemachine.Change;
import io.quorate.consensus.statemachine.ClusterChange;
import io.quorate.consensus.statemachine.MetadataChange;
import io.quorate.consensus.statemachine.RecoveryChange;
import io.quorate.control.act.recovery.plan.RecoveryPolicy;
import io.quorate.control.act.recovery.plan.RecoveryPolicy.RejoinMode;
import io.quorate.control.act.recovery.plan.RecoveryPolicyFixtures;
import io.quorate.control.act.recovery.plan.readiness.ReadinessEvaluatorFixtures;
import io.quorate.control.act.recovery.plan.readiness.ReadinessFixtures;
import io.quorate.control.diagnose.analysis.AnalysisChangelog;
import io.quorate.control.diagnose.analysis.AnalysisSettings;
import io.quorate.control.diagnose.analysis.AnalyzerFixtures;
import io.quorate.control.observe.readmodel.ClusterNaming;
import io.quorate.control.observe.readmodel.FakeLog;
import io.quorate.control.observe.readmodel.LiveReadModel;
import io.quorate.control.observe.readmodel.NodeFacts;
import io.quorate.control.observe.readmodel.PastRecoveries;
import io.quorate.control.observe.readmodel.ProbeSamples;
import io.quorate.health.readiness.ConfiguredFilters;
import io.quorate.health.readiness.LiveReadiness;
import io.quorate.model.Downtime;
import io.quorate.model.DurabilityPolicy;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.RecoveryKind;
import io.quorate.model.ServerStatus;
import io.quorate.model.Topologies;
import io.quorate.model.Topology;
import io.quorate.model.nodes.MemberHealth;
import io.quorate.model.nodes.NodesReport;
import io.quorate.model.nodes.ServiceHealth;
import io.quorate.service.local.NoServers;
import io.quorate.service.port.OperationCommands;
import io.quorate.service.port.Ports;
import io.quorate.service.port.ReadinessQueries;
import io.quorate.service.port.RecoveryCommands;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * A node's view of the cluster {@code shop}, with the real analysis, readiness check and findings, and without servers.
 * The cluster starts healthy, with {@code db1} as its primary.
 */
public final class TestFleet {

    public static final String HEALTHY = "db1 primary writable\n+ db2 read-only\n+ db3 read-only";
    public static final String DEAD_PRIMARY =
            "db1 primary refused failing=25s\n+ db2 read-only io-error\n+ db3 read-only io-error";

    public final FakeLog log = new FakeLog();
    public final Ports ports;

    /** A findings report reads the nodes' report once, and once more for each failover that it plans. */
    final AtomicInteger nodesReportCount = new AtomicInteger();

    /** Lets a test change the fleet while a report is being computed. */
    volatile Runnable onNodesReport = () -> {};

    private volatile RecoveryPolicy policy = ReadinessFixtures.RECOVER_ALL;
    volatile ServiceHealth health = ServiceHealth.SINGLE;
    volatile FindingSettings settings = FindingSettings.DEFAULTS;
    volatile Instant startedAt = Topologies.NOW.minusSeconds(3600);

    private volatile Instant now = Topologies.NOW;
    private final InstantSource clock = () -> now;
    private final LiveReadModel readModel = new LiveReadModel(
            log,
            ClusterNaming.NONE,
            () -> new NodeFacts("node1", "ab".repeat(32), "0.1", "quorate.db", startedAt, Optional.empty())
                    .withHealth(health.problems(), () -> health),
            new ProbeSamples(Duration.ofMinutes(2)),
            clock);

    public TestFleet() {
        ReadinessQueries readiness = new LiveReadiness(
                readModel,
                cluster -> ReadinessEvaluatorFixtures.rules(policy, AnalysisSettings.DEFAULT),
                () -> ConfiguredFilters.NONE,
                () -> {
                    nodesReportCount.incrementAndGet();
                    onNodesReport.run();
                    return NodesReport.NONE;
                },
                clock);
        NoServers noServers = new NoServers();
        Ports basePorts = new Ports(
                readModel,
                log,
                noServers,
                new ReadinessOnly(readiness),
                OperationCommands.NONE,
                noServers,
                clock,
                Optional.empty(),
                Audit.NONE);
        ports = basePorts.withFindings(new LiveFindings(basePorts, () -> settings));
        apply(new RecoveryChange.MigrateServerStatuses(now));
        apply(new ClusterChange.RegisterCluster(
                "db1:3306", "c-1", "shop", new TreeSet<>(List.of(key("db1"), key("db2"), key("db3")))));
        apply(new MetadataChange.SetAliasOverride("db1:3306", "shop"));
        observe(HEALTHY);
    }

    void setDurability(DurabilityPolicy durability) {
        policy = RecoveryPolicyFixtures.withDurability(policy, durability);
    }

    void setRejoinMode(RejoinMode mode) {
        policy = RecoveryPolicyFixtures.withLostServers(
                policy, RecoveryPolicyFixtures.withRejoinMode(policy.lostServers(), mode));
    }

    public Instant now() {
        return now;
    }

    public void advance(Duration duration) {
        now = now.plus(duration);
    }

    public void apply(Change change) {
        assertThat(log.propose(change).toCompletableFuture().join().isDone())
                .as("%s", change)
                .isTrue();
    }

    /** Analyzes and publishes a topology in the format of {@link Topologies}. */
    public void observe(String topologyText) {
        observe(Topologies.parse(topologyText, now));
    }

    void observe(Topology probed) {
        Topology topology = Topology.of(
                probed.name(),
                probed.members().stream().map(Member::observation).toList(),
                log.state().annotationsIn(probed.name()));
        readModel.publish(
                topology,
                AnalyzerFixtures.analyze(topology, AnalysisSettings.DEFAULT, now),
                AnalysisChangelog.EMPTY,
                Map.of());
    }

    /** Adds another cluster, whose primary {@code p<number>} is dead. */
    public void losePrimary(int number, String dataCenter) {
        observe("p%1$d primary refused failing=25s dc=%2$s\n+ r%1$d read-only io-error\n+ s%1$d read-only io-error"
                .formatted(number, dataCenter));
    }

    public void beginDowntime(String host) {
        apply(new MetadataChange.BeginDowntime(
                new Downtime(key(host), "alice", "disk swap", now, now.plusSeconds(600))));
    }

    /** Fails {@code db1} over to {@code db2} and returns the recovery's UID. {@code db1} stays down. */
    public String failOver() {
        observe(DEAD_PRIMARY);
        return completeFailover(new PastRecoveries(log).addRunning(RecoveryKind.PRIMARY, "db1"));
    }

    String completeFailover(String uid) {
        new PastRecoveries(log).complete(uid, "db2");
        apply(new ClusterChange.RenameCluster("db1:3306", "db2:3306", "shop"));
        apply(new MetadataChange.BeginDowntime(
                Downtime.lostInRecovery(key("db1"), "node1", now, now.plusSeconds(86_400))));
        observe("db2 primary writable gtid=1-905\n+ db3 read-only gtid=1-905");
        observe("db1 refused failing=25s");
        return uid;
    }

    /** Lets {@code db1} return after {@link #failOver} and confirms its fence. */
    public void returnFormerPrimary(String recoveryUid, String keywords) {
        apply(new RecoveryChange.SetServerStatus(recoveryUid, key("db1"), ServerStatus.Event.FENCED, now, "fenced"));
        advance(Duration.ofSeconds(5));
        observe("db1 " + keywords);
    }

    public void turnFailoverOff() {
        policy = RecoveryPolicy.DEFAULT;
    }

    public void acknowledgeAll() {
        apply(new RecoveryChange.Acknowledge(
                new RecoveryChange.Acknowledge.Scope(RecoveryChange.Acknowledge.Scope.Kind.ALL, ""),
                "alice",
                "seen",
                now));
    }

    /** Makes this node the only one of three that is running. */
    public void loseQuorum() {
        log.setLeadership(Leadership.NONE);
        health = new ServiceHealth(
                List.of(
                        new MemberHealth("node1", true, false, true, true, Optional.of(List.of())),
                        new MemberHealth("node2", false, false, true, false, Optional.empty()),
                        new MemberHealth("node3", false, false, true, false, Optional.empty())),
                true);
    }

    private record ReadinessOnly(ReadinessQueries readinessQueries) implements RecoveryCommands {
        @Override
        public CompletionStage<ManualRecoveryResult> recover(
                InstanceKey failed, Optional<InstanceKey> candidate, boolean skipHooks) {
            return CompletableFuture.failedFuture(new UnsupportedOperationException("this fleet has no servers"));
        }
    }
}
