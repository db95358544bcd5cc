package io.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.adapters.mysql.WriteProbeFixtures;
import io.quorate.control.diagnose.analysis.Diagnosis;
import io.quorate.control.observe.readmodel.ClusterView;
import io.quorate.demo.sandbox.ReplicaSpec;
import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.SandboxTopology;
import io.quorate.demo.sandbox.ServerDistribution;
import io.quorate.demo.sandbox.ServerPool;
import io.quorate.demo.sandbox.TestServers;
import io.quorate.demo.sandbox.TopologyBuilder;
import io.quorate.model.DetectionRecord;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.Observation;
import io.quorate.model.PromotionRule;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.RecoveryStep;
import io.quorate.model.ServerStatus;
import io.quorate.model.gtid.GtidSet;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.awaitility.core.ConditionFactory;
import org.awaitility.core.ConditionTimeoutException;

/**
 * Real servers, a light write load on their primary, and a node that has discovered them all as healthy. The test
 * injects a failure and checks the result with {@link RecoveryAssertions}.
 */
final class FailoverFixture implements AutoCloseable {

    /**
     * Allows for a busy machine, and for the minute that MySQL may wait for the rest of a partially received
     * transaction. Apart from that case, a wait normally takes less than a tenth of this timeout.
     */
    private static final Duration TIMEOUT = Duration.ofSeconds(100);

    private final LogLines log = new LogLines();
    private final ServerPool.Lease lease;
    private final SandboxTopology servers;
    private final LocalNode node;
    private final WriteLoad load;
    private final InstanceKey originalPrimary;

    private FailoverFixture(ServerPool.Lease lease, Function<SandboxTopology, Map<String, ?>> settings) {
        this.lease = lease;
        this.servers = lease.servers();
        this.originalPrimary = servers.primary().key();
        this.load = WriteLoad.on(servers.primary());
        Map<String, ?> values = settings.apply(servers);
        boolean hasWriteProbe = values.containsKey("WriteProbeSeconds")
                || String.valueOf(values.get("Durability")).startsWith("lossless");
        if (hasWriteProbe && !values.containsKey("ObserveOnly")) {
            WriteProbeFixtures.prepare(servers.primary());
        }
        this.node = LocalNode.withSeeds(List.of(servers.replicas().get(0).key()), values);
    }

    /** Starts a primary with the replicas {@code replica1} and {@code replica2}, and a third replica named {@code low}
     * that replicates from {@code replica2}. */
    static FailoverFixture startThreeLevels(ServerDistribution distribution) {
        return start(
                distribution,
                builder -> builder.replicas(2).replica(ReplicaSpec.named("low").below("replica2")));
    }

    /** Starts a primary with the described replicas. */
    static FailoverFixture start(ServerDistribution distribution, UnaryOperator<TopologyBuilder> configureTopology) {
        return start(distribution, configureTopology, Map.of());
    }

    /** Starts the topology, and the node with these additional settings. */
    static FailoverFixture start(
            ServerDistribution distribution,
            UnaryOperator<TopologyBuilder> configureTopology,
            Map<String, ?> settings) {
        return startWithSettingsFor(distribution, configureTopology, servers -> settings);
    }

    /** Starts the topology, and the node with settings that depend on the started servers. */
    static FailoverFixture startWithSettingsFor(
            ServerDistribution distribution,
            UnaryOperator<TopologyBuilder> configureTopology,
            Function<SandboxTopology, Map<String, ?>> settings) {
        return startNode(TestServers.lease(configureTopology.apply(TestServers.topology(distribution))), settings);
    }

    /** Starts a topology that replicates by file and position. */
    static FailoverFixture startWithoutGtid(
            ServerDistribution distribution,
            UnaryOperator<TopologyBuilder> configureTopology,
            Map<String, ?> settings) {
        ServerPool.Lease lease = TestServers.lease(configureTopology.apply(TestServers.topology(distribution)));
        FilePositionReplication.convert(lease.servers());
        return startNode(lease, servers -> settings);
    }

    static FailoverFixture startNode(ServerPool.Lease lease, Function<SandboxTopology, Map<String, ?>> settings) {
        FailoverFixture fixture = new FailoverFixture(lease, settings);
        try {
            fixture.awaitDiscovery();
            return fixture;
        } catch (RuntimeException e) {
            fixture.close();
            throw e;
        }
    }

    private void awaitDiscovery() {
        awaitView(
                "all servers are discovered and healthy",
                cluster -> cluster.size() == servers.servers().size()
                        && cluster.topology().members().stream().allMatch(Member::isLastCheckValid)
                        && cluster.topology().members().stream()
                                        .filter(Member::isReplicating)
                                        .count()
                                == servers.replicas().size());
    }

    // ---- servers and node

    SandboxTopology servers() {
        return servers;
    }

    SandboxServer server(String name) {
        return servers.server(name);
    }

    SandboxServer server(InstanceKey key) {
        return servers.servers().stream()
                .filter(server -> server.key().equals(key))
                .findFirst()
                .orElseThrow();
    }

    SandboxServer primary() {
        return servers.primary();
    }

    LocalNode node() {
        return node;
    }

    OperatorClient operator() {
        return node.operator();
    }

    WriteLoad load() {
        return load;
    }

    /** All running servers that are not read-only. */
    List<SandboxServer> writableServers() {
        return servers.servers().stream()
                .filter(SandboxServer::isRunning)
                .filter(server -> !ServerInspector.of(server).isReadOnly())
                .toList();
    }

    // ---- operator actions

    /** Stops replication on these replicas and waits until the node has seen that. */
    void stopReplicas(List<SandboxServer> replicas) {
        replicas.forEach(replica -> replica.replication().stop());
        replicas.forEach(replica -> awaitThat("the node sees that " + replica + " is stopped")
                .until(() -> !member(replica).isReplicating()));
    }

    /** Stops the I/O thread. The replica still applies its relay log. */
    static void stopIoThread(SandboxServer replica) {
        boolean usesReplicaKeyword = !replica.distribution().isMariaDb() && replica.version() >= 80_022;
        replica.execute("STOP " + (usesReplicaKeyword ? "REPLICA" : "SLAVE") + " IO_THREAD");
    }

    void setPromotionRule(String replica, PromotionRule rule) {
        operator().setPromotionRule(server(replica).key(), rule.apiName());
    }

    /** Makes this replica and the primary replicate from each other, and waits until the node sees the pair. */
    SandboxServer makeCoPrimary(String replica) {
        SandboxServer coPrimary = server(replica);
        operator().command("make-co-master/" + coPrimary.key().host() + "/" + coPrimary.port());
        awaitView(
                "the node sees both co-primaries",
                view -> view.member(coPrimary.key()).filter(Member::isCoPrimary).isPresent()
                        && view.member(originalPrimary)
                                .filter(Member::isCoPrimary)
                                .isPresent());
        return coPrimary;
    }

    // ---- replica contents

    /** The GTIDs that each replica has received. Call this after their source has died. */
    Map<SandboxServer, GtidSet> receivedGtids(List<SandboxServer> replicas) {
        Map<SandboxServer, GtidSet> gtidsByReplica = new HashMap<>();
        replicas.forEach(replica ->
                gtidsByReplica.put(replica, ServerInspector.of(replica).receivedGtids()));
        return gtidsByReplica;
    }

    /** Waits until the load has written this many more rows. */
    void awaitMoreRows(int count) {
        load.awaitMoreRows(count);
    }

    // ---- the node's view and recoveries

    static ConditionFactory awaitThat(String description) {
        return await(description).atMost(TIMEOUT).pollInterval(Duration.ofMillis(25));
    }

    /** The node's view of the original primary's cluster; empty until the node has discovered the cluster. */
    Optional<ClusterView> view() {
        return node.readModel().view().clusterOf(originalPrimary);
    }

    void awaitView(String description, Predicate<ClusterView> condition) {
        awaitThat(description).until(() -> view().filter(condition).isPresent());
    }

    /** Waits, because a server is briefly missing from the view while it moves to another cluster. */
    Member member(SandboxServer server) {
        Supplier<Optional<Member>> lookup = () -> node.readModel().view().member(server.key());
        return lookup.get()
                .or(() -> awaitThat(server + " is in the view").until(lookup::get, Optional::isPresent))
                .orElseThrow();
    }

    List<RecoveryRecord> recoveries() {
        return node.readModel().state().recoveries().recoveries();
    }

    List<DetectionRecord> detections() {
        return node.readModel().state().recoveries().detections();
    }

    /** Waits for the nth recovery to end. On timeout, the error lists the diagnoses and the recovery steps. */
    RecoveryRecord awaitRecovery(int recoveryNumber) {
        try {
            awaitThat("recovery " + recoveryNumber + " ends")
                    .until(() -> recoveries().size() >= recoveryNumber
                            && !recoveries().get(recoveryNumber - 1).isRunning());
        } catch (ConditionTimeoutException e) {
            throw new AssertionError(
                    "%s; diagnoses %s; recoveries %s"
                            .formatted(
                                    e.getMessage(),
                                    diagnoses(),
                                    recoveries().stream().map(this::steps).toList()),
                    e);
        }
        return recoveries().get(recoveryNumber - 1);
    }

    RecoveryRecord awaitRecovery() {
        return awaitRecovery(1);
    }

    /** Waits until the recovery's hooks have run and its last step is recorded, and returns the final record. */
    RecoveryRecord awaitHooksFinished(RecoveryRecord recovery) {
        awaitThat("the hooks of recovery " + recovery.id() + " have finished")
                .until(() -> !currentRecord(recovery).hasPendingHooks()
                        && steps(recovery).stream().anyMatch(step -> step.startsWith("recovery finished")));
        return currentRecord(recovery);
    }

    private RecoveryRecord currentRecord(RecoveryRecord recovery) {
        return node.readModel().state().recoveries().recovery(recovery.uid()).orElseThrow();
    }

    List<String> steps(RecoveryRecord recovery) {
        return node.readModel().state().recoveries().stepsOf(recovery.uid()).stream()
                .map(RecoveryStep::message)
                .toList();
    }

    RecoveryAssertions assertThatRecovery(RecoveryRecord recovery) {
        return new RecoveryAssertions(this, recovery);
    }

    /** Waits until the server has this diagnosis, and its explanation of why Quorate does or does not act contains
     * {@code reason}. */
    void awaitDiagnosis(SandboxServer server, String code, String reason) {
        awaitThat(server + " is diagnosed " + code)
                .untilAsserted(() -> assertThat(diagnoses()).anySatisfy(diagnosis -> {
                    assertThat(diagnosis.key()).isEqualTo(server.key());
                    assertThat(diagnosis.code().apiName()).isEqualTo(code);
                    assertThat(diagnosis.actionability().reason()).contains(reason);
                }));
    }

    List<Diagnosis> diagnoses() {
        return node.readModel().view().clusters().stream()
                .flatMap(cluster -> cluster.diagnoses().stream())
                .toList();
    }

    /** Waits for a log line that contains all these parts. */
    void awaitLogged(String... parts) {
        awaitThat("the expected line is logged")
                .untilAsserted(() -> assertThat(log.lines())
                        .anySatisfy(line -> assertThat(line).contains(parts)));
    }

    void assertNotLogged(String part) {
        assertThat(log.lines()).noneSatisfy(line -> assertThat(line).contains(part));
    }

    /** Waits until each server has been probed this many more times, successfully or not. */
    void awaitProbeRounds(int rounds) {
        ProbeRoundCounter counter = new ProbeRoundCounter();
        awaitThat(rounds + " rounds of probes have passed").until(() -> {
            view().ifPresent(counter::observe);
            return counter.rounds() >= rounds;
        });
    }

    /** Waits until the node sees this server as reachable, with this many reachable and replicating replicas. */
    void awaitHealthy(SandboxServer source, int replicaCount) {
        awaitThat(source + " is seen with " + replicaCount + " replicas")
                .until(() -> node.readModel()
                        .view()
                        .clusterOf(source.key())
                        .map(ClusterView::topology)
                        .filter(topology -> topology.member(source.key())
                                .filter(Member::isLastCheckValid)
                                .isPresent())
                        .filter(topology -> topology.replicasOf(source.key()).stream()
                                        .filter(Member::isLastCheckValid)
                                        .filter(Member::isReplicating)
                                        .count()
                                == replicaCount)
                        .isPresent());
    }

    /**
     * Waits until probes of the server have failed continuously for this long. Callers pass a duration much longer
     * than the node needs for a diagnosis.
     */
    void awaitFailingFor(SandboxServer server, Duration duration) {
        awaitThat("probes of " + server + " fail for " + duration).until(() -> {
            Observation observation = member(server).observation();
            return observation.failingSince().isPresent()
                    && observation.lastChecked().isPresent()
                    && Duration.between(
                                            observation.failingSince().get(),
                                            observation.lastChecked().get())
                                    .compareTo(duration)
                            >= 0;
        });
    }

    /** Asserts that no recovery was started and that the replicas are unchanged. */
    void assertNothingWasDone() {
        assertThat(recoveries()).as("recoveries").isEmpty();
        assertReplicasUntouched();
    }

    /**
     * Asserts that each replica is read-only and replicates directly from the original primary. Only for two-level
     * topologies.
     */
    void assertReplicasUntouched() {
        for (SandboxServer replica : servers.replicas()) {
            assertThat(ServerInspector.of(replica).isReadOnly())
                    .as("read_only of " + replica)
                    .isTrue();
            assertThat(replica.replication().source())
                    .as("source of " + replica)
                    .contains(originalPrimary);
        }
    }

    @Override
    public void close() {
        log.close();
        load.close();
        node.close();
        lease.close();
    }

    /** Until then, the policy's own attempt may hold the server's lock. */
    void awaitRejoinRefused(SandboxServer server) {
        awaitThat("the policy has given up")
                .until(() -> node().readModel()
                        .state()
                        .recoveries()
                        .serverStatuses()
                        .of(server.key())
                        .filter(status -> status.has(ServerStatus.Flag.REJOIN_REFUSED))
                        .isPresent());
    }
}
