package io.quorate.sim;

import io.quorate.adapters.mysql.ReplicationThreads;
import io.quorate.config.keys.RepairKeys;
import io.quorate.model.RepairProgress;
import io.quorate.model.ReplicationChannel;
import io.quorate.model.ThreadState;
import io.quorate.sim.server.Flavor;
import io.quorate.sim.server.SimClient;
import io.quorate.sim.server.SimServer;
import io.quorate.sim.server.Statement;
import io.quorate.sim.server.Write;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** A simulated cluster with {@code RepairReplication}, and the faults that the setting repairs. */
final class RepairScript {

    static final Duration GRACE_PERIOD = Duration.ofSeconds(RepairKeys.GRACE_SECONDS.defaultValue());

    /** Long enough for several attempts. */
    static final Duration LONG_WAIT = Duration.ofMinutes(3);

    private final Simulation sim;
    private final SimClient load;
    private final List<Statement> statements = new ArrayList<>();

    /** Adds the primary {@code db1} and its replicas under load. The caller starts the simulation. */
    RepairScript(Simulation sim, Flavor flavor, String... replicas) {
        this.sim = sim;
        sim.setFlavor(flavor);
        sim.configure(RepairKeys.REPAIR_REPLICATION, true);
        sim.addCluster("db1", replicas);
        this.load = sim.addLoad(Duration.ofMillis(500));
        sim.faults()
                .beforeStatement(
                        statement -> {
                            statements.add(statement);
                            return false;
                        },
                        () -> {});
    }

    static RepairScript start(Simulation sim, Flavor flavor) {
        RepairScript script = new RepairScript(sim, flavor, "db2", "db3");
        sim.start();
        return script;
    }

    /** The statements with which Quorate has changed the server, until {@link Simulation#settle}. */
    List<Statement> statementsOn(String host) {
        return statements.stream()
                .filter(statement -> statement.server().name().equals(host))
                .toList();
    }

    List<Statement.Kind> changesOf(String host) {
        return statementsOn(host).stream().map(Statement::kind).toList();
    }

    ReplicationChannel channel(String host) {
        return sim.server(host).instance().channel().orElseThrow();
    }

    Optional<RepairProgress> progress(String host) {
        return sim.state().recordOf(sim.key(host)).get(RepairProgress.class);
    }

    RepairProgress awaitState(String host, RepairProgress.State state) {
        for (int round = 0; round < 3; round++) {
            if (sim.waitUntil(
                    () -> progress(host).filter(found -> found.state() == state).isPresent(), LONG_WAIT)) {
                return progress(host).orElseThrow();
            }
        }
        throw new AssertionError("The repair of " + host + " is not " + state + ": " + progress(host));
    }

    void awaitRepaired(String host) {
        SimServer replica = sim.server(host);
        sim.await(
                "the repair of " + host,
                () -> replica.isReplicating()
                        && replica.isReadOnly()
                        && progress(host).isEmpty());
    }

    /**
     * Makes the replica's I/O thread give up. On MySQL the source refuses the login, because a forced reconnect would
     * restart a thread that gave up on a network error, whatever the policy.
     */
    void exhaustConnectionAttempts(String host) {
        SimServer replica = sim.server(host);
        if (replica.flavor() == Flavor.MYSQL) {
            exhaustLogins(host);
            return;
        }
        String source = replica.source().orElseThrow().host();
        replica.setNetTimeout(Duration.ofSeconds(4));
        sim.network().cut(host, source);
        awaitLastConnectionAttempt(replica);
        sim.network().heal(host, source);
    }

    void exhaustLogins(String host) {
        SimServer replica = sim.server(host);
        replica.setLoginRefused(true);
        replica.stopReplication(ReplicationThreads.IO);
        replica.startReplication(ReplicationThreads.IO);
        awaitLastConnectionAttempt(replica);
        replica.setLoginRefused(false);
    }

    private void awaitLastConnectionAttempt(SimServer replica) {
        replica.setRetryLimit(2);
        replica.setConnectRetry(Duration.ofSeconds(2));
        sim.await("the last connection attempt", () -> channel(replica.name()).ioThread() == ThreadState.STOPPED);
    }

    void timeOutOnLock(String host, int times) {
        sim.server(host).setLockWaitTimeouts(times);
        sim.await("a lock wait timeout", () -> channel(host).sqlThread() == ThreadState.STOPPED);
    }

    /** Inserts a row on the replica, and then the same row on {@code db1}. */
    void causeConflict(String host) {
        sim.faults().writeErrantTransaction(host);
        List<Write> writes = sim.network().writes();
        sim.network()
                .addClient("conflicting")
                .write(sim.server("db1"), writes.get(writes.size() - 1).row());
        sim.await("the conflict", sim.server(host)::isApplierBroken);
    }

    void stopLoad() {
        load.stop();
        sim.sleep(Duration.ofSeconds(1));
    }

    /** Fails {@code db1} over to {@code db2} while {@code db3} is down, and starts {@code db3} again. */
    void loseReplicaInFailover() {
        loseReplicaInFailover(Duration.ofSeconds(10));
    }

    void loseReplicaInFailover(Duration outage) {
        sim.faults().kill("db3");
        sim.sleep(Duration.ofSeconds(6));
        sim.faults().kill("db1");
        sim.awaitRecovery();
        sim.sleep(outage);
        sim.faults().endOutage("db3");
    }
}
