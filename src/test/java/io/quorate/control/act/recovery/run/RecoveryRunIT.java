package io.quorate.control.act.recovery.run;

import static io.quorate.adapters.mysql.MySqlSettingsFixtures.withNameResolution;
import static io.quorate.adapters.mysql.jdbc.JdbcServerGatewaysFixtures.singleAccountGateways;
import static io.quorate.control.act.recovery.plan.RecoveryPolicyFixtures.withPrimaryFilter;
import static io.quorate.control.act.recovery.plan.RecoveryPolicyFixtures.withScope;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.adapters.hooks.HookResult;
import io.quorate.adapters.mysql.MySqlSettings;
import io.quorate.adapters.mysql.MySqlSettingsFixtures;
import io.quorate.adapters.mysql.ReplicationStatus;
import io.quorate.adapters.mysql.ServerGateway;
import io.quorate.adapters.mysql.ServerWriter;
import io.quorate.adapters.mysql.TestClaims;
import io.quorate.adapters.mysql.jdbc.JdbcServerGateways;
import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.base.concurrent.ThreadTasks;
import io.quorate.consensus.audit.Audit;
import io.quorate.control.act.recovery.plan.RecoveryPolicy;
import io.quorate.control.diagnose.policy.PoliciesFixtures;
import io.quorate.control.observe.readmodel.FakeLog;
import io.quorate.demo.sandbox.ReplicaSpec;
import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.SandboxTopology;
import io.quorate.demo.sandbox.ServerDistribution;
import io.quorate.demo.sandbox.TestServers;
import io.quorate.model.Annotations;
import io.quorate.model.ClusterFilter;
import io.quorate.model.FailureSummary;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Observation;
import io.quorate.model.ProbeFailure;
import io.quorate.model.RecoveryKind;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.Secret;
import io.quorate.model.Topology;
import io.quorate.model.Verdict;
import io.quorate.model.gtid.ErrantGtids;
import io.quorate.model.gtid.GtidSet;
import io.quorate.model.gtid.GtidSource;
import io.quorate.model.gtid.Lineage;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Kills primaries of real topologies and recovers them, without probing and diagnosis: those are tested elsewhere. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class RecoveryRunIT {

    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private final ExecutorService executor = Executors.newCachedThreadPool();
    private final JdbcServerGateways gateways = singleAccountGateways(settings(), InstantSource.system());

    @AfterAll
    void stop() {
        executor.shutdownNow();
    }

    /** MySQL 8.4 plus the versions of the other failover tests, because the recovery's statements differ by version. */
    static List<ServerDistribution> versions() {
        return Stream.concat(Stream.of(ServerDistribution.MYSQL_8_4), TestServers.failoverVersions().stream())
                .toList();
    }

    @ParameterizedTest
    @MethodSource("versions")
    void keepsAllReceivedTransactionsWhenThePrimaryIsKilledUnderLoad(ServerDistribution version) throws Exception {
        try (SandboxTopology servers = TestServers.topology(version).replicas(3).start()) {
            prepareTable(servers);
            Topology topology = probeAndMarkPrimaryFailed(servers);
            try (Writer writer = Writer.start(servers.primary(), executor)) {
                writer.awaitRows(200);
                servers.primary().kill();
            }
            List<GtidSet> receivedGtidSets = receivedGtids(servers.replicas());
            RecoveryRecord.Result result = recover(topology, servers, Optional.empty(), "SIGKILL " + version);
            SandboxServer successor = promotedServer(result, servers);
            assertThat(result.lostReplicas()).isEmpty();
            assertThat(receivedGtidSets)
                    .allMatch(set -> executedGtids(successor).contains(set));
            assertAllReplicasFollow(successor, servers);
        }
    }

    @ParameterizedTest
    @MethodSource("versions")
    void aReplicaThatIsBehindCatchesUpFromTheMostAdvancedBeforeItIsPromoted(ServerDistribution version)
            throws Exception {
        try (SandboxTopology servers = TestServers.topology(version).replicas(2).start()) {
            prepareTable(servers);
            SandboxServer laggingReplica = servers.server("replica1");
            laggingReplica.replication().stop();
            servers.primary().execute("INSERT INTO work.t (who) VALUES ('late'), ('later')");
            SandboxTopology.awaitCaughtUp(servers.server("replica2"), servers.primary(), TIMEOUT);
            laggingReplica.replication().start();
            laggingReplica.replication().stop();
            Topology topology = probeAndMarkPrimaryFailed(servers);
            servers.primary().kill();
            GtidSet mostAdvancedGtids = executedGtids(servers.server("replica2"));
            RecoveryRecord.Result result =
                    recover(topology, servers, Optional.of(laggingReplica.key()), "catch-up " + version);
            assertThat(result.successor()).contains(laggingReplica.key());
            assertThat(executedGtids(laggingReplica).contains(mostAdvancedGtids))
                    .isTrue();
            assertAllReplicasFollow(laggingReplica, servers);
        }
    }

    @ParameterizedTest
    @MethodSource("versions")
    void promotesNeitherADelayedNorAnErrantReplica(ServerDistribution version) throws Exception {
        try (SandboxTopology servers = TestServers.topology(version)
                .replica(ReplicaSpec.named("replica1"))
                .replica(ReplicaSpec.named("delayed").delayedBy(Duration.ofHours(1)))
                .replica(ReplicaSpec.named("errant").with("read-only=OFF", "loose-super-read-only=OFF"))
                .start()) {
            prepareTable(servers);
            boolean hasErrantGtids = !version.isMariaDb();
            if (hasErrantGtids) {
                servers.server("errant").execute("CREATE DATABASE errant");
            }
            servers.primary().execute("INSERT INTO work.t (who) VALUES ('last')");
            SandboxTopology.awaitCaughtUp(servers.server("replica1"), servers.primary(), TIMEOUT);
            SandboxTopology.awaitCaughtUp(servers.server("errant"), servers.primary(), TIMEOUT);
            Topology topology = probeAndMarkPrimaryFailed(servers);
            servers.primary().kill();
            RecoveryRecord.Result result =
                    recover(topology, servers, Optional.empty(), "delayed and errant " + version);
            assertThat(result.successor())
                    .hasValueSatisfying(key -> assertThat(key)
                            .isNotEqualTo(servers.server("delayed").key()));
            if (hasErrantGtids) {
                assertThat(result.successor())
                        .contains(servers.server("replica1").key());
            }
            assertThat(result.lostReplicas()).isEmpty();
            assertThat(servers.server("delayed").replication().source()).isEqualTo(result.successor());
        }
    }

    @ParameterizedTest
    @MethodSource("versions")
    void aHungPrimaryIsReplacedAndSetReadOnlyWhenItResumes(ServerDistribution version) throws Exception {
        try (SandboxTopology servers = TestServers.topology(version).replicas(3).start()) {
            prepareTable(servers);
            Topology topology = probeAndMarkPrimaryFailed(servers);
            servers.primary().pause();
            restartIoThreads(servers.replicas());
            RecoveryRecord.Result result = recover(topology, servers, Optional.empty(), "SIGSTOP " + version);
            SandboxServer successor = promotedServer(result, servers);
            assertAllReplicasFollow(successor, servers);
            servers.primary().resume();
            Awaitility.await().atMost(TIMEOUT).until(servers.primary()::reportsReadOnly);
        }
    }

    @ParameterizedTest
    @MethodSource("versions")
    void aReplicaThatHangsAfterItsProbeIsLostWithoutBlockingTheFailover(ServerDistribution version) throws Exception {
        try (SandboxTopology servers = TestServers.topology(version).replicas(3).start()) {
            prepareTable(servers);
            Topology topology = probeAndMarkPrimaryFailed(servers);
            SandboxServer hungReplica = servers.server("replica1");
            servers.primary().kill();
            hungReplica.pause();
            Instant startedAt = Instant.now();
            RecoveryRecord.Result result = recover(topology, servers, Optional.empty(), "hung replica " + version);
            assertThat(Duration.between(startedAt, Instant.now())).isLessThan(Duration.ofSeconds(40));
            assertThat(result.isSuccessful()).isTrue();
            assertThat(result.lostReplicas()).containsExactly(hungReplica.key());
        }
    }

    /** Restarts the I/O threads, as a forced reconnect does; the replicas report an error a second later. */
    private void restartIoThreads(List<SandboxServer> replicas) throws ServerException {
        for (SandboxServer replica : replicas) {
            try (ServerWriter gateway = gateways.forChanges(replica.key(), TestClaims.CLAIM)) {
                assertThat(gateway.reconnectReplication("", Duration.ofSeconds(1), () -> true))
                        .isFalse();
            }
        }
    }

    private RecoveryRecord.Result recover(
            Topology topology, SandboxTopology servers, Optional<InstanceKey> designatedSuccessor, String title) {
        InstanceKey failedPrimary = servers.primary().key();
        List<InstanceKey> replicas =
                topology.replicasOf(failedPrimary).stream().map(m -> m.key()).toList();
        FailureSummary failure = new FailureSummary(
                failedPrimary, "DeadMaster", "", List.of(), topology.name(), "", "", true, false, replicas, "");
        RecoveryRequest request = new RecoveryRequest(
                Incident.UID,
                failure,
                Optional.of(RecoveryKind.PRIMARY),
                topology,
                designatedSuccessor.isPresent(),
                designatedSuccessor,
                false,
                Optional.empty());
        FakeLog log = new FakeLog("n1", 7);
        RecoveryPolicy policy =
                withScope(RecoveryPolicy.DEFAULT, withPrimaryFilter(RecoveryPolicy.Scope.DEFAULT, ClusterFilter.ALL));
        RecoveryServices services = new RecoveryServices(
                "n1",
                log,
                gateways,
                (point, context, listener) -> HookResult.of(point, List.of()),
                PoliciesFixtures.uniform(policy),
                "mysql/master",
                new ThreadTasks(executor, InstantSource.system()),
                executor,
                new RecoveryActivity((phase, duration) -> {}),
                anyFailure -> Verdict.allowed(),
                Audit.NONE);
        RecoveryOutcome outcome = Incident.runnerOf(services)
                .start(request)
                .toCompletableFuture()
                .orTimeout(TIMEOUT.toSeconds(), TimeUnit.SECONDS)
                .join();
        System.out.println("--- " + title);
        log.steps(Incident.UID).forEach(System.out::println);
        return Incident.result(outcome);
    }

    private static SandboxServer promotedServer(RecoveryRecord.Result result, SandboxTopology servers) {
        assertThat(result.errors()).isEmpty();
        return servers.replicas().stream()
                .filter(s -> result.successor().equals(Optional.of(s.key())))
                .findFirst()
                .orElseThrow();
    }

    private static void assertAllReplicasFollow(SandboxServer successor, SandboxTopology servers) {
        successor.execute("INSERT INTO work.t (who) VALUES ('after')");
        for (SandboxServer replica : servers.replicas()) {
            if (!replica.equals(successor) && replica.replication().isRunning()) {
                assertThat(replica.replication().source()).contains(successor.key());
                SandboxTopology.awaitCaughtUp(replica, successor, TIMEOUT);
                assertThat(replica.queryOne("SELECT COUNT(*) FROM work.t"))
                        .isEqualTo(successor.queryOne("SELECT COUNT(*) FROM work.t"));
                assertThat(replica.queryOne("SELECT @@read_only")).contains("1");
            }
        }
    }

    private static void prepareTable(SandboxTopology servers) {
        servers.primary()
                .execute(
                        "CREATE DATABASE work",
                        "CREATE TABLE work.t (id INT AUTO_INCREMENT PRIMARY KEY, who VARCHAR(20))");
        servers.replicas().stream()
                .filter(replica -> replica.replication().isRunning())
                .filter(replica -> replica.queryOne("SELECT @@read_only").isPresent())
                .filter(RecoveryRunIT::isNotDelayed)
                .forEach(replica -> SandboxTopology.awaitCaughtUp(replica, servers.primary(), TIMEOUT));
    }

    private static boolean isNotDelayed(SandboxServer replica) {
        return replica.replication().status("SQL_Delay").equals(Optional.of("0"));
    }

    /** Probes every server, then marks the primary as failed. */
    private Topology probeAndMarkPrimaryFailed(SandboxTopology servers) throws ServerException {
        Instant now = Instant.now();
        Instance primary = probe(servers.primary());
        List<Observation> observations = new ArrayList<>();
        observations.add(Observation.unprobed(primary.key())
                .succeeded(primary, now, now)
                .failed(new ProbeFailure(ProbeFailure.Kind.REFUSED, "killed", false), now, now));
        for (SandboxServer server : servers.replicas()) {
            Instance replica = withErrantGtids(probe(server), primary);
            observations.add(Observation.unprobed(replica.key()).succeeded(replica, now, now));
        }
        return Topology.of(primary.key().toString(), observations, key -> Annotations.NONE);
    }

    private static Instance withErrantGtids(Instance replica, Instance primary) {
        Lineage lineage = GtidSource.parseUuid(primary.serverUuid())
                .map(uuid -> Lineage.none().withUuids(Set.of(uuid)))
                .orElse(Lineage.none());
        return ErrantGtids.of(
                        replica.gtid().executed().orElseThrow(),
                        primary.gtid().executed().orElseThrow(),
                        lineage.withServerIds(Set.of(primary.serverId())))
                .map(errant -> replica.withGtid(replica.gtid().withErrant(errant)))
                .orElse(replica);
    }

    private Instance probe(SandboxServer server) throws ServerException {
        try (ServerGateway gateway = gateways.forProbing(server.key())) {
            return gateway.probe();
        }
    }

    private List<GtidSet> receivedGtids(List<SandboxServer> replicas) throws ServerException {
        List<GtidSet> gtidSets = new ArrayList<>();
        for (SandboxServer replica : replicas) {
            try (ServerWriter gateway = gateways.forChanges(replica.key(), TestClaims.CLAIM)) {
                ReplicationStatus status = gateway.readStatus();
                status.executed().ifPresent(gtidSets::add);
                status.channels().forEach(c -> c.retrievedGtids().ifPresent(gtidSets::add));
            }
        }
        return gtidSets;
    }

    private GtidSet executedGtids(SandboxServer server) {
        try (ServerWriter gateway = gateways.forChanges(server.key(), TestClaims.CLAIM)) {
            return gateway.readStatus().executed().orElseThrow();
        } catch (ServerException e) {
            throw new AssertionError(e);
        }
    }

    /** Instance keys keep the address that was used to connect, because all servers have the same host name. */
    private static MySqlSettings settings() {
        MySqlSettings.NameResolution defaults = MySqlSettings.NameResolution.DEFAULT;
        return withNameResolution(
                MySqlSettingsFixtures.withAccount("quorate", Secret.of("quorate")),
                new MySqlSettings.NameResolution(
                        defaults.resolve(),
                        MySqlSettings.NameResolution.OwnNameSource.AS_CONNECTED,
                        defaults.rejectPattern(),
                        defaults.expiry(),
                        defaults.dnsTimeout(),
                        defaults.defaultPort()));
    }
}
