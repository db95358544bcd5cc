package io.quorate.sim.cases;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.adapters.mysql.ReplicationThreads;
import io.quorate.config.hooks.HookPoint;
import io.quorate.consensus.statemachine.MetadataChange;
import io.quorate.consensus.statemachine.RecoveryChange.Acknowledge;
import io.quorate.control.diagnose.analysis.Diagnosis;
import io.quorate.control.observe.readmodel.FleetView;
import io.quorate.model.Downtime;
import io.quorate.model.Member;
import io.quorate.model.RecoveryRecord;
import io.quorate.sim.Simulation;
import io.quorate.sim.server.Flavor;
import io.quorate.sim.server.SimClient;
import io.quorate.sim.server.SimServer;
import io.quorate.sim.server.Write;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/** A simulated cluster whose first primary is named {@code primary}, with a write load on that server. */
final class SimCluster {

    /** Long enough for any diagnosis to be made, and for {@code PrimaryStallSeconds} to elapse. */
    static final Duration OBSERVATION_PERIOD = Duration.ofSeconds(15);

    /**
     * Shorter than a replica's connect retry interval and {@code replica_net_timeout}, so that a test cannot pass
     * merely because one of them expired.
     */
    private static final Duration WAIT_TIMEOUT = Duration.ofSeconds(30);

    private static final Duration WRITE_INTERVAL = Duration.ofMillis(100);

    private final Simulation sim;
    private final SimClient load;
    private int awaitedRecoveryCount;

    /** Adds the primary and these direct replicas. */
    SimCluster(Simulation sim, Flavor flavor, String... replicas) {
        this.sim = sim;
        sim.setFlavor(flavor);
        sim.addCluster("primary", replicas);
        this.load = sim.addLoad(WRITE_INTERVAL);
        load.useServer(sim.server("primary"));
    }

    SimCluster(Simulation sim, String... replicas) {
        this(sim, Flavor.MYSQL, replicas);
    }

    void await(String description, BooleanSupplier condition) {
        assertThat(sim.waitUntil(condition, WAIT_TIMEOUT))
                .as("timed out waiting for %s", description)
                .isTrue();
    }

    /** Waits until the next recovery has ended and run its hooks, and returns that recovery. */
    RecoveryRecord awaitRecovery() {
        int index = awaitedRecoveryCount++;
        await(
                "recovery " + awaitedRecoveryCount,
                () -> sim.recoveries().stream()
                        .skip(index)
                        .limit(1)
                        .anyMatch(recovery -> !recovery.isRunning() && !recovery.hasPendingHooks()));
        return sim.recoveries().get(index);
    }

    void awaitHook(HookPoint point) {
        await(point.key(), () -> sim.hooks().runs().stream().anyMatch(run -> run.point() == point));
    }

    /** Waits until the leader sees the server as reachable, with this many reachable and replicating replicas. */
    void awaitHealthy(String name, int replicaCount) {
        await(
                name + " with " + replicaCount + " replicas",
                () -> sim.leader()
                        .flatMap(leader -> leader.view().clusterOf(sim.key(name)))
                        .filter(cluster -> cluster.member(sim.key(name))
                                .filter(Member::isLastCheckValid)
                                .isPresent())
                        .filter(cluster -> cluster.topology().replicasOf(sim.key(name)).stream()
                                        .filter(replica -> replica.isLastCheckValid() && replica.isReplicating())
                                        .count()
                                == replicaCount)
                        .isPresent());
    }

    /**
     * Waits until probes of the server have failed for the given time. The first failed probe may begin one poll
     * interval after the fault.
     */
    void awaitFailingFor(String name, Duration duration) {
        await("failed probes of " + name + " for " + duration, () -> {
            var observation = member(name).observation();
            return observation
                    .failingSince()
                    .flatMap(since -> observation
                            .lastChecked()
                            .filter(lastChecked -> !lastChecked.isBefore(since.plus(duration))))
                    .isPresent();
        });
    }

    void awaitMoreRows(int count) {
        int targetCount = acknowledgedWrites().size() + count;
        await(count + " more rows", () -> acknowledgedWrites().size() >= targetCount);
    }

    /** Stops the write load, and waits for the rows that are still on their way to the replicas. */
    void stopLoad() {
        load.stop();
        sim.sleep(Duration.ofMillis(500));
    }

    /** Writes rows that the given replicas do not receive, kills the primary, and restarts those replicas' threads. */
    void killPrimaryWithLaggingReplicas(String... laggingReplicas) {
        writeRowsNotReplicatedTo(laggingReplicas);
        sim.faults().kill("primary");
        startReplication(laggingReplicas);
    }

    /** Stops the I/O threads of these replicas, writes some rows and ends the load. */
    void writeRowsNotReplicatedTo(String... laggingReplicas) {
        Stream.of(laggingReplicas).forEach(name -> sim.server(name).stopReplication(ReplicationThreads.IO));
        awaitMoreRows(20);
        stopLoad();
    }

    /** Returns once the leader has seen that the replicas are stopped. */
    void stopReplication(String... replicas) {
        Stream.of(replicas).forEach(sim.faults()::stopReplica);
        await(
                "a probe of the stopped replicas",
                () -> Stream.of(replicas).noneMatch(name -> member(name).isReplicating()));
    }

    void startReplication(String... replicas) {
        Stream.of(replicas).forEach(name -> sim.server(name).startReplication(ReplicationThreads.BOTH));
    }

    /**
     * Disconnects the replicas from the source within seconds, as a firewall rule would. The Quorate nodes can
     * still reach the source.
     */
    void disconnectReplicas(String source, String... replicas) {
        for (String name : replicas) {
            sim.network().cut(name, source);
            sim.server(name).setNetTimeout(Duration.ofSeconds(1));
            sim.server(name).stopReplication(ReplicationThreads.IO);
        }
        startReplication(replicas);
    }

    void beginDowntime(String name) {
        Instant now = sim.clock().instant();
        sim.commit(new MetadataChange.BeginDowntime(
                new Downtime(sim.key(name), "tester", "upgrade", now, now.plus(Duration.ofHours(1)))));
    }

    void endDowntime(String name) {
        sim.commit(new MetadataChange.EndDowntime(sim.key(name)));
    }

    boolean isDowntimed(String name) {
        return sim.state().metadata().downtimes().containsKey(sim.key(name));
    }

    void acknowledgeAll() {
        sim.commit(new Acknowledge(
                new Acknowledge.Scope(Acknowledge.Scope.Kind.ALL, ""),
                "tester",
                "acknowledged by the test",
                sim.clock().instant()));
    }

    /** The leader's view. Does not wait, so there must be a leader. */
    FleetView view() {
        return sim.leader().orElseThrow().view();
    }

    Member member(String name) {
        return view().member(sim.key(name)).orElseThrow();
    }

    /** Waits until the server has this diagnosis, and its {@code actionability().reason()} contains the text. */
    Diagnosis awaitDiagnosis(String name, String code, String reason) {
        await(
                code + " of " + name + " with the reason '" + reason + "'",
                () -> diagnosis(name, code, reason).isPresent());
        return diagnosis(name, code, reason).orElseThrow();
    }

    private Optional<Diagnosis> diagnosis(String name, String code, String reason) {
        return view().clusters().stream()
                .flatMap(cluster -> cluster.diagnoses().stream())
                .filter(diagnosis -> diagnosis.key().equals(sim.key(name))
                        && diagnosis.code().apiName().equals(code)
                        && diagnosis.actionability().reason().contains(reason))
                .findFirst();
    }

    /** The running servers that are not read-only. */
    List<String> writableServers() {
        return sim.servers().stream()
                .filter(server -> server.isRunning() && !server.isReadOnly())
                .map(SimServer::name)
                .toList();
    }

    List<Write> acknowledgedWrites() {
        return sim.network().writes().stream().filter(Write::isAcknowledged).toList();
    }

    /** Asserts that the recovery succeeded, and returns its successor. */
    SimServer successorOf(RecoveryRecord recovery) {
        assertThat(recovery.result().orElseThrow().isSuccessful()).as("success").isTrue();
        return sim.network().server(recovery.successor().orElseThrow());
    }

    /** Asserts that the successor is the only writable server and has no source, and that the replicas get its rows. */
    void assertReplicasFollowSuccessor(RecoveryRecord recovery, String... replicas) {
        SimServer newPrimary = successorOf(recovery);
        assertThat(newPrimary.isWritable())
                .as("whether %s is writable", newPrimary)
                .isTrue();
        assertThat(newPrimary.source()).as("source of %s", newPrimary).isEmpty();
        Write testWrite = load.write(newPrimary);
        await("a commit on " + newPrimary, testWrite::isAcknowledged);
        for (String name : replicas) {
            SimServer replica = sim.server(name);
            if (replica != newPrimary) {
                await("the new row on " + name, () -> replica.hasRowOf(testWrite));
                assertRunningAndReadOnly(replica);
                assertThat(replica.rows()).as("rows of %s", name).isEqualTo(newPrimary.rows());
                assertThat(newPrimary.executed().contains(replica.executed()))
                        .as("whether %s has only GTIDs of %s", name, newPrimary)
                        .isTrue();
            }
        }
        assertThat(sim.servers())
                .filteredOn(server -> server.isUp() && server.isWritable())
                .containsExactly(newPrimary);
    }

    /** Asserts that the replicas have this source, and receive all rows of the running load. */
    void assertReplicateFrom(String source, String... replicas) {
        awaitMoreRows(20);
        List<Write> writes = acknowledgedWrites();
        for (String name : replicas) {
            SimServer replica = sim.server(name);
            assertThat(replica.source()).as("source of %s", name).contains(sim.key(source));
            await("all rows on " + name, () -> writes.stream().allMatch(replica::hasRowOf));
            assertRunningAndReadOnly(replica);
        }
    }

    private static void assertRunningAndReadOnly(SimServer replica) {
        assertThat(replica.isReplicating()).as("whether %s replicates", replica).isTrue();
        assertThat(replica.isReadOnly()).as("read_only of %s", replica).isTrue();
    }

    void assertRecordedFailure(RecoveryRecord recovery, String failedHost, String... codes) {
        assertThat(recovery.failure().key()).isEqualTo(sim.key(failedHost));
        assertThat(recovery.failure().analysis()).isIn(List.of(codes));
        assertThat(recovery.failure().evidence()).isNotEmpty();
        assertThat(sim.timeline(recovery)).isNotEmpty();
    }

    void assertDowntimedAsLost(String... servers) {
        for (String name : servers) {
            assertThat(sim.state().metadata().downtimes())
                    .hasEntrySatisfying(
                            sim.key(name),
                            downtime -> assertThat(downtime.reason()).isEqualTo(Downtime.LOST_IN_RECOVERY));
        }
    }

    /** Asserts that no replica was promoted or moved, and that an error contains the text. */
    void assertRefused(RecoveryRecord recovery, String reason) {
        assertThat(recovery.successor()).as("successor").isEmpty();
        assertThat(recovery.result().orElseThrow().errors())
                .anySatisfy(error -> assertThat(error).contains(reason));
        assertReplicasUntouched();
    }

    void assertWarningLogged(String... parts) {
        assertThat(sim.trace())
                .as("log lines with %s", List.of(parts))
                .anyMatch(line -> line.contains(" WARN ") && Stream.of(parts).allMatch(line::contains));
    }

    void assertNothingWasDone() {
        assertThat(sim.recoveries()).as("recoveries").isEmpty();
        assertReplicasUntouched();
    }

    void assertReplicasUntouched() {
        assertThat(sim.servers())
                .filteredOn(server -> !server.name().equals("primary"))
                .allSatisfy(replica -> {
                    assertThat(replica.isReadOnly())
                            .as("read_only of %s", replica)
                            .isTrue();
                    assertThat(replica.source()).as("source of %s", replica).contains(sim.key("primary"));
                });
    }
}
