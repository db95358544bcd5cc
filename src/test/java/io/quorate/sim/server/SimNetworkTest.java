package io.quorate.sim.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.model.Instance;
import io.quorate.model.ProbeFailure;
import io.quorate.model.ReplicationChannel;
import io.quorate.model.ThreadState;
import io.quorate.sim.EventLoop;
import io.quorate.sim.SimTasks;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Tests the simulated faults that {@link ServerContract} cannot cause on real servers, such as partitions and power
 * loss.
 */
class SimNetworkTest {

    private static final Duration SECOND = Duration.ofSeconds(1);
    private static final Duration HOUR = Duration.ofHours(1);

    private final EventLoop loop = new EventLoop(1);
    private final SimTasks environmentTasks = loop.environmentTasks();
    private final SimTasks nodeTasks = loop.newProcess("node");
    private final SimNetwork network = new SimNetwork(environmentTasks, 1);
    private final SimGateways gateways = network.gateways("node", nodeTasks);
    private final SimClient client = network.addClient("app");

    @AfterEach
    void closeLoop() {
        loop.close();
    }

    @ParameterizedTest
    @EnumSource
    void aPartitionedReplicaAppearsToRunUntilItsNetTimeoutAndCatchesUpAfterReconnecting(Flavor flavor) {
        SimServer primary = network.addServer("db1", flavor);
        SimServer replica = addReplica("db2", primary);
        network.cut("db1", "db2");
        Write write = client.write(primary);

        environmentTasks.sleep(Duration.ofSeconds(58));
        assertThat(replica.isReplicating()).isTrue();
        environmentTasks.sleep(Duration.ofSeconds(2));
        assertThat(channel(replica).ioThread()).isEqualTo(ThreadState.CONNECTING);
        assertThat(channel(replica).ioError().isPresent()).isFalse();
        environmentTasks.sleep(Duration.ofSeconds(60));
        assertThat(channel(replica).ioError().number()).isEqualTo(2003);
        network.healAll();
        environmentTasks.sleep(Duration.ofSeconds(58));
        assertThat(replica.hasRowOf(write)).isFalse();
        environmentTasks.sleep(Duration.ofSeconds(2));

        assertThat(replica.hasRowOf(write)).isTrue();
    }

    @Test
    void aShortPartitionOnlyDelaysASemiSyncCommit() {
        SimServer primary = network.addServer("db1", Flavor.MYSQL);
        primary.enableSemiSyncSource(HOUR);
        addReplica("db2", primary).enableSemiSyncReplica();
        environmentTasks.sleep(SECOND);
        network.cut("db1", "db2");
        Write write = client.write(primary);
        environmentTasks.sleep(Duration.ofSeconds(5));
        assertThat(write.state()).isEqualTo(Write.State.PENDING);

        network.heal("db1", "db2");
        environmentTasks.sleep(SECOND);

        assertThat(write.wasAcknowledgedByReplicas()).isTrue();
        assertThat(write.receivers()).containsExactly("db2");
    }

    @Test
    void cuttingOneLinkLeavesTheOtherLinksWorking() throws ServerException {
        SimServer server = network.addServer("db1", Flavor.MYSQL);
        SimGateway gateway = gateways.forProbing(server.key());
        gateway.probe();

        network.cut("node", "db1");

        assertThat(gateway.probeWithoutBlocking().elapsed())
                .as("the read timeout")
                .hasSeconds(10);
        assertThat(gateway.probeWithoutBlocking().elapsed())
                .as("the connect timeout")
                .hasSeconds(2);
        assertThat(failureOf(gateway::probe)).isEqualTo(ProbeFailure.Kind.TIMEOUT);
        assertThat(network.gateways("other", environmentTasks)
                        .forProbing(server.key())
                        .probe())
                .isEqualTo(server.instance());
        assertThat(client.write(server).isAcknowledged()).isTrue();
        network.cut("app", "db1");
        assertThat(client.write(server).state()).isEqualTo(Write.State.REJECTED);
    }

    @Test
    void aMySqlPrimaryReusesGtidsAndDivergesIfItLostItsLastTransactions() {
        SimServer primary = network.addServer("db1", Flavor.MYSQL);
        SimServer replica = addReplica("db2", primary);
        Write lostWrite = client.write(primary);
        environmentTasks.sleep(SECOND);

        primary.powerOff();
        assertThat(failureOf(() -> gateways.forProbing(primary.key()).ping(SECOND)))
                .isEqualTo(ProbeFailure.Kind.TIMEOUT);
        primary.loseBinlogTail(1);
        primary.start(/* writable= */ true);
        Write writeWithReusedGtid = client.write(primary);
        environmentTasks.sleep(SECOND);
        assertThat(primary.instance().replicas())
                .as("the replica has not reconnected yet")
                .isEmpty();
        environmentTasks.sleep(Duration.ofSeconds(60));

        assertThat(writeWithReusedGtid.gtid()).isEqualTo(lostWrite.gtid());
        assertThat(replica.isReplicating()).isTrue();
        assertThat(replica.executed()).isEqualTo(primary.executed());
        assertThat(primary.rows()).containsOnlyKeys(writeWithReusedGtid.row());
        assertThat(replica.rows()).containsOnlyKeys(lostWrite.row());
        assertThat(primary.instance()
                        .gtid()
                        .binlogStart()
                        .orElseThrow()
                        .previousGtids()
                        .isEmpty())
                .isTrue();
    }

    @Test
    void aReceivedCommitIsLostIfARestartDiscardsTheRelayLog() {
        SimServer primary = network.addServer("db1", Flavor.MYSQL);
        SimServer replica = addReplica("db2", primary);
        replica.setApplyTime(HOUR);
        Write write = client.write(primary);
        environmentTasks.sleep(Duration.ofSeconds(3));
        assertThat(replica.hasReceived(write)).isTrue();
        assertThat(replica.instance().lag().seconds()).contains(3L);

        primary.kill();
        replica.powerOff();
        replica.loseRelayLog();
        replica.start(/* writable= */ false);

        assertThat(replica.hasReceived(write)).isFalse();
        assertThat(replica.isWritable()).isFalse();
        assertThat(replica.instance().uptime()).isZero();
    }

    @ParameterizedTest
    @EnumSource
    void theListenerRunsBeforeAStatementAndDecidesItsOutcome(StatementOutcome outcome) {
        SimServer server = network.addServer("db1", Flavor.MYSQL);
        List<String> observedStatements = new ArrayList<>();
        network.onStatement(statement -> {
            observedStatements.add(statement.node() + " " + statement.kind() + " "
                    + statement.server().isReadOnly());
            return outcome;
        });
        StatementExecution call = new StatementExecution();

        call.complete(() ->
                gateways.withTimeout(server.key(), SECOND).setReadOnly(/* withSuper= */ true, Duration.ofSeconds(30)));

        assertThat(observedStatements).containsExactly("node SET_READ_ONLY false");
        assertThat(server.isReadOnly())
                .isEqualTo(outcome == StatementOutcome.EXECUTE || outcome == StatementOutcome.LOSE_REPLY);
        if (outcome != StatementOutcome.EXECUTE) {
            assertThat(failureOf(call::throwIfFailed))
                    .isEqualTo(
                            outcome == StatementOutcome.FAIL
                                    ? ProbeFailure.Kind.SERVER_ERROR
                                    : ProbeFailure.Kind.TIMEOUT);
        }
    }

    @Test
    void aNodeThatCrashesDuringAReconnectLeavesTheThreadStoppedAndTheTimeoutLowered() {
        SimServer replica = addReplica("db2", network.addServer("db1", Flavor.MYSQL));
        network.onStatement(statement -> {
            if (statement.kind() == Statement.Kind.STOP_REPLICATION) {
                nodeTasks.crash();
            }
            return StatementOutcome.EXECUTE;
        });

        nodeTasks.execute(() -> new StatementExecution()
                .complete(() -> gateways.forOperations(replica.key()).reconnectReplication("", SECOND, () -> true)));
        environmentTasks.sleep(Duration.ofMinutes(1));

        assertThat(channel(replica).ioThread()).isEqualTo(ThreadState.STOPPED);
        assertThat(replica.netTimeoutSeconds()).isEqualTo(1);
    }

    @Test
    void aBackgroundClientMovesToTheNextWritableServer() {
        SimServer primary = network.addServer("db1", Flavor.MYSQL);
        SimServer replica = addReplica("db2", primary);
        client.writeEvery(Duration.ofMillis(100));
        environmentTasks.sleep(SECOND);

        primary.hang();
        replica.setReadOnly(false);
        environmentTasks.sleep(Duration.ofSeconds(10));

        List<Write> writes = network.writes();
        assertThat(writes)
                .filteredOn(write -> !write.isAcknowledged())
                .extracting(Write::state)
                .containsExactly(Write.State.UNKNOWN);
        assertThat(writes.get(writes.size() - 1).server()).isSameAs(replica);
    }

    @Test
    void anUnchangedServerReusesItsProbeResult() throws ServerException {
        SimServer server = network.addServer("db1", Flavor.MYSQL);
        SimGateway gateway = gateways.forProbing(server.key());
        Instance firstProbeResult = gateway.probeWithoutBlocking().get();
        assertThat(gateway.probeWithoutBlocking().get()).isSameAs(firstProbeResult);

        client.write(server);

        assertThat(gateway.probeWithoutBlocking().get().gtid()).isNotEqualTo(firstProbeResult.gtid());
    }

    @Test
    void anUnmodelledCallFailsAndIsRecorded() {
        SimGateway gateway =
                gateways.forOperations(network.addServer("db1", Flavor.MYSQL).key());

        assertThatThrownBy(() -> gateway.killQuery(1)).isInstanceOf(UnmodelledCall.class);
        assertThatThrownBy(() -> gateway.resetReplication("named")).isInstanceOf(UnmodelledCall.class);
        assertThat(network.unmodelledCalls()).hasSize(2);
    }

    /** The model advances lazily, so the result must not depend on how often a test reads the model. */
    @ParameterizedTest
    @EnumSource
    void aRunWithRandomFaultsIsReproducibleAndLosesNoAcknowledgedWrite(Flavor flavor) {
        for (long seed = 0; seed < 20; seed++) {
            assertThat(runWithFaults(flavor, seed, /* readsBetweenFaults= */ true))
                    .as("seed " + seed)
                    .isEqualTo(runWithFaults(flavor, seed, /* readsBetweenFaults= */ false));
        }
    }

    private static List<String> runWithFaults(Flavor flavor, long seed, boolean readsBetweenFaults) {
        try (EventLoop loop = new EventLoop(seed)) {
            SimNetwork network = new SimNetwork(loop.environmentTasks(), seed);
            List<String> trace = new ArrayList<>();
            network.onEvent(trace::add);
            SimServer primary = network.addServer("db0", flavor);
            primary.enableSemiSyncSource(Duration.ofSeconds(3));
            for (int i = 1; i < 4; i++) {
                SimServer replica = network.addServer("db" + i, flavor);
                replica.setReadOnly(true);
                replica.enableSemiSyncReplica();
                replica.setNetTimeout(Duration.ofSeconds(4));
                replica.setConnectRetry(SECOND);
                replica.replicateFrom(network.servers().get(i / 3));
            }
            SimClient client = network.addClient("app");
            client.writeEvery(Duration.ofMillis(100));
            RandomGenerator random = new SplittableRandom(seed);
            for (int step = 0; step < 60; step++) {
                injectFault(network, random);
                loop.environmentTasks().sleep(Duration.ofMillis(random.nextInt(500)));
                if (readsBetweenFaults) {
                    network.servers().forEach(SimServer::instance);
                }
                loop.environmentTasks().sleep(Duration.ofMillis(random.nextInt(500)));
            }
            client.stop();
            network.healAll();
            network.servers().forEach(server -> resumeOrRestart(server, primary));
            loop.environmentTasks().sleep(Duration.ofMinutes(1));

            for (SimServer server : network.servers()) {
                assertThat(server.rows()).as("seed %d, %s", seed, server).isEqualTo(primary.rows());
                assertThat(server.executed()).isEqualTo(primary.executed());
            }
            assertThat(network.writes())
                    .filteredOn(Write::isAcknowledged)
                    .isNotEmpty()
                    .allMatch(primary::hasRowOf);
            trace.add(primary.rows().toString());
            return trace;
        }
    }

    private static void injectFault(SimNetwork network, RandomGenerator random) {
        SimServer server = network.servers().get(random.nextInt(4));
        switch (random.nextInt(12)) {
            case 0 -> server.kill();
            case 1 -> server.powerOff();
            case 2 -> server.hang();
            case 3 -> network.cut(server.name(), "db" + random.nextInt(4));
            case 4, 5 -> network.healAll();
            default -> resumeOrRestart(server, network.servers().get(0));
        }
    }

    private static void resumeOrRestart(SimServer server, SimServer primary) {
        if (server.isRunning()) {
            server.resume();
        } else {
            server.start(server.equals(primary));
        }
    }

    private SimServer addReplica(String host, SimServer source) {
        SimServer replica = network.addServer(host, source.flavor());
        replica.setReadOnly(true);
        replica.replicateFrom(source);
        environmentTasks.sleep(SECOND);
        return replica;
    }

    private static ReplicationChannel channel(SimServer replica) {
        return replica.instance().channel().orElseThrow();
    }

    private static ProbeFailure.Kind failureOf(StatementExecution.Effect call) {
        return catchThrowableOfType(ServerException.class, call::apply)
                .failure()
                .kind();
    }
}
