package io.quorate.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.model.Maintenance;
import io.quorate.model.RepairProgress;
import io.quorate.model.ReplicationChannel;
import io.quorate.model.ThreadState;
import io.quorate.mysql.ReplicationThreads;
import io.quorate.settings.DurabilityKeys;
import io.quorate.settings.RepairKeys;
import io.quorate.sim.Faults.Outage;
import io.quorate.sim.server.Flavor;
import io.quorate.sim.server.SimServer;
import io.quorate.sim.server.Statement;
import io.quorate.sim.server.StatementOutcome;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Threads, replicas, statements, nodes and the primary fail at random while {@code RepairReplication} is on. Every
 * statement of a repair is checked, and in the end each replica must work or be reported.
 */
class ReplicationRepairSeedsTest {

    private static final List<String> FAULTY_REPLICAS = List.of("db3", "db4", "db5");

    /** An operator stops this replica's SQL thread, and a backup runs on the other. */
    private static final String STOPPED = "db6";

    private static final String BACKED_UP = "db5";

    static LongStream seeds() {
        return LongStream.rangeClosed(1, Long.getLong("repair.seeds", 20));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void repairsAreSafeAndEveryReplicaEndsWorkingOrReported(long seed) {
        Simulation.run(seed, sim -> new Run(sim, new SplittableRandom(seed)).run());
    }

    private static final class Run {
        private final Simulation sim;
        private final SplittableRandom random;
        private final RepairScript script;
        private final List<String> violations = new ArrayList<>();
        private boolean isBackupRunning = true;

        Run(Simulation sim, SplittableRandom random) {
            this.sim = sim;
            this.random = random;
            this.script = new RepairScript(
                    sim, random.nextBoolean() ? Flavor.MARIADB : Flavor.MYSQL, "db2", "db3", "db4", "db5", "db6");
        }

        void run() {
            sim.configure(RepairKeys.GRACE_SECONDS, 5);
            sim.configure(DurabilityKeys.DURABILITY, random.nextInt(3) == 0 ? "lossless" : "unmanaged");
            for (String host : FAULTY_REPLICAS) {
                sim.server(host).setRetryLimit(2);
                sim.server(host).setConnectRetry(Duration.ofSeconds(1));
                sim.server(host).setNetTimeout(Duration.ofSeconds(4));
            }
            sim.start();
            sim.server(STOPPED).stopReplication(ReplicationThreads.SQL);
            sim.server(BACKED_UP).setBackupLock(true);
            sim.faults().beforeStatement(this::check, () -> {});
            int failoverRound = random.nextInt(12);
            for (int round = 0; round < 8; round++) {
                injectFault();
                sim.sleep(Duration.ofMillis(random.nextInt(100, 20_000)));
                if (round == failoverRound) {
                    sim.faults().kill("db1");
                    sim.awaitRecovery();
                    sim.faults()
                            .runAfter(
                                    Duration.ofSeconds(random.nextInt(60)),
                                    () -> sim.faults().endOutage("db1"));
                }
            }
            isBackupRunning = false;
            sim.server(BACKED_UP).setBackupLock(false);
            // A statement whose reply is lost blocks its repair until the connection times out.
            boolean isSettled = sim.waitUntil(() -> unsettledReplicas().isEmpty(), Duration.ofMinutes(15));

            assertThat(violations).isEmpty();
            assertThat(isSettled).as("%s are not repaired", unsettledReplicas()).isTrue();
        }

        private void injectFault() {
            Faults faults = sim.faults();
            String host = FAULTY_REPLICAS.get(random.nextInt(FAULTY_REPLICAS.size()));
            switch (random.nextInt(7)) {
                case 0 -> faults.atStep(random.nextInt(1, 12), () -> faults.crashLeader(Duration.ofSeconds(2)));
                case 1 ->
                    faults.onStatement(
                            this::isOfRepair,
                            random.nextBoolean() ? StatementOutcome.FAIL : StatementOutcome.LOSE_REPLY);
                case 2 -> {
                    sim.server(host).setLoginRefused(true);
                    faults.delayReceiver(host, Duration.ofSeconds(5));
                    faults.runAfter(
                            Duration.ofSeconds(random.nextInt(10, 40)),
                            () -> sim.server(host).setLoginRefused(false));
                }
                case 3 -> sim.server(host).setLockWaitTimeouts(random.nextInt(1, 3));
                case 4 -> faults.delayReceiver(host, Duration.ofSeconds(random.nextInt(15, 40)));
                default -> {
                    faults.beginOutage(host, random.nextBoolean() ? Outage.KILL : Outage.ISOLATE);
                    faults.runAfter(Duration.ofSeconds(random.nextInt(5, 50)), () -> faults.endOutage(host));
                }
            }
        }

        private boolean isOfRepair(Statement statement) {
            Maintenance lock =
                    sim.state().metadata().maintenances().get(statement.server().key());
            return lock != null
                    && lock.owner().equals("RepairReplication")
                    && sim.state().recoveries().running().isEmpty();
        }

        /** Always returns false, so that it sees every statement. */
        private boolean check(Statement statement) {
            if (!isOfRepair(statement)) {
                return false;
            }
            String host = statement.server().name();
            if (host.equals(BACKED_UP) && isBackupRunning) {
                violations.add(statement + " during a backup");
            }
            ReplicationChannel channel = script.channel(host);
            if (host.equals(STOPPED) && channel.sqlThread() == ThreadState.STOPPED) {
                violations.add(statement + " after a deliberate stop");
            }
            boolean isStart = statement.kind() == Statement.Kind.START_REPLICATION;
            if (isStart
                    && channel.ioThread() == ThreadState.STOPPED
                    && sim.state().recoveries().serverStatuses().isFenced(channel.source())) {
                violations.add(statement + ", which connects to a fenced server");
            }
            boolean discardsRelayLogs = statement.kind() == Statement.Kind.CHANGE_SOURCE
                    || (isStart
                            && statement.server().flavor() == Flavor.MARIADB
                            && channel.ioThread() == ThreadState.STOPPED
                            && channel.sqlThread() == ThreadState.STOPPED);
            if (discardsRelayLogs && !hasPrimaryAllWritesOf(statement.server())) {
                violations.add(statement + ", which discards writes that no primary has");
            }
            return false;
        }

        private boolean hasPrimaryAllWritesOf(SimServer replica) {
            return primary()
                    .filter(primary -> sim.network().writes().stream()
                            .filter(replica::hasReceived)
                            .allMatch(primary::hasRowOf))
                    .isPresent();
        }

        private Optional<SimServer> primary() {
            return sim.servers().stream().filter(SimServer::isWritable).findFirst();
        }

        private List<String> unsettledReplicas() {
            return FAULTY_REPLICAS.stream().filter(host -> !isSettled(host)).toList();
        }

        /** Without a primary there is nothing to repair. A failover reports the replicas that it leaves stopped. */
        private boolean isSettled(String host) {
            SimServer replica = sim.server(host);
            if (sim.faults().ongoingOutage(replica).isPresent()) {
                return false;
            }
            SimServer primary = primary().orElse(replica);
            Optional<RepairProgress> progress = script.progress(host);
            return primary == replica
                    || progress.filter(found -> found.state() == RepairProgress.State.FAILED)
                            .isPresent()
                    || (progress.isEmpty()
                            && replica.isReplicating()
                            && replica.source().equals(Optional.of(primary.key())));
        }
    }
}
