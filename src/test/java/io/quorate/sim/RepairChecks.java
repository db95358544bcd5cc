package io.quorate.sim;

import io.quorate.config.keys.RepairKeys;
import io.quorate.consensus.statemachine.tags.TestTags;
import io.quorate.model.Maintenance;
import io.quorate.model.RepairProgress;
import io.quorate.model.ReplicationChannel;
import io.quorate.model.ServerStatus;
import io.quorate.model.ThreadState;
import io.quorate.model.copy.PendingCopy;
import io.quorate.sim.server.Flavor;
import io.quorate.sim.server.SimServer;
import io.quorate.sim.server.Statement;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Checks {@link Invariant#REPAIR} in one cluster. */
final class RepairChecks {

    /** A statement whose reply is lost blocks its repair until the connection times out. */
    private static final Duration REPAIR_TIMEOUT = Duration.ofMinutes(15);

    private final Simulation sim;
    private final ScenarioCluster cluster;
    private final Set<SimServer> deliberatelyStopped = new HashSet<>();
    private final Set<SimServer> backedUp = new HashSet<>();

    RepairChecks(Simulation sim, ScenarioCluster cluster) {
        this.sim = sim;
        this.cluster = cluster;
        sim.watchStatements(this::check);
    }

    void expectLeftStopped(SimServer replica) {
        deliberatelyStopped.add(replica);
    }

    void setBackupRunning(SimServer replica, boolean isRunning) {
        replica.setBackupLock(isRunning);
        if (isRunning) {
            sim.traceSetup("a backup begins on " + replica);
            backedUp.add(replica);
        } else {
            backedUp.remove(replica);
        }
    }

    boolean isOfRepair(Statement statement) {
        Maintenance lock =
                sim.state().metadata().maintenances().get(statement.server().key());
        return lock != null
                && lock.owner().equals("RepairReplication")
                && lock.isActiveAt(sim.clock().instant())
                && cluster.checked().contains(statement.server())
                // A fence does not wait for the lock of a repair.
                && !(statement.server().source().isEmpty()
                        && sim.state()
                                .recoveries()
                                .serverStatuses()
                                .isFenced(statement.server().key()))
                && cluster.checked().runningRecoveries().isEmpty();
    }

    private void check(Statement statement) {
        if (!isOfRepair(statement)) {
            return;
        }
        sim.recordCoverage(Coverage.REPAIR);
        SimServer replica = statement.server();
        if (backedUp.contains(replica)) {
            fail(statement + " during a backup");
        }
        ReplicationChannel channel = replica.instance().channel().orElseThrow();
        if (deliberatelyStopped.contains(replica) && channel.sqlThread() != ThreadState.STOPPED) {
            deliberatelyStopped.remove(replica);
        }
        if (deliberatelyStopped.contains(replica) && !replica.isApplierBroken()) {
            fail(statement + " after a deliberate stop");
        }
        boolean isStart = statement.kind() == Statement.Kind.START_REPLICATION;
        if (isStart
                && channel.ioThread() == ThreadState.STOPPED
                && sim.state().recoveries().serverStatuses().isFenced(channel.source())) {
            fail(statement + ", which connects to a fenced server");
        }
        boolean discardsRelayLogs = statement.kind() == Statement.Kind.CHANGE_SOURCE
                || (isStart
                        && replica.flavor() == Flavor.MARIADB
                        && channel.ioThread() == ThreadState.STOPPED
                        && channel.sqlThread() == ThreadState.STOPPED);
        if (discardsRelayLogs && !hasPrimaryRelayLogOf(replica)) {
            fail(statement + ", which discards writes that no primary has");
        }
    }

    private boolean hasPrimaryRelayLogOf(SimServer replica) {
        Set<Long> relayLog = replica.heldWrites();
        relayLog.removeAll(replica.rows().values());
        return cluster.primary().isWritable() && cluster.primary().heldWrites().containsAll(relayLog);
    }

    /** Blocks until each replica works, or Quorate has reported that it cannot repair the replica. */
    void awaitRepairedOrReported(List<SimServer> replicas) {
        if (!sim.waitUntil(() -> replicas.stream().allMatch(this::isSettled), REPAIR_TIMEOUT)) {
            fail(replicas.stream().filter(replica -> !isSettled(replica)).toList() + " are not repaired");
        }
    }

    /** A rejoin reports in the replica's status that it has run into an SQL error, or that only a copy would help. */
    private boolean hasReportedFailedRejoin(SimServer replica) {
        return (replica.source().equals(Optional.of(cluster.primary().key()))
                        || WholeCheck.lacksPurgedTransactions(replica, cluster.primary()))
                && sim.state()
                        .recoveries()
                        .serverStatuses()
                        .of(replica.key())
                        .filter(status -> status.isLeftBehind() && status.has(ServerStatus.Flag.REJOIN_REFUSED))
                        .isPresent();
    }

    /** The failover has reported it, and a repair would discard its transactions. */
    private boolean isLostAndAhead(SimServer replica) {
        return sim.state()
                        .recoveries()
                        .serverStatuses()
                        .of(replica.key())
                        .filter(ServerStatus::isLeftBehind)
                        .isPresent()
                && !cluster.primary().heldWrites().containsAll(replica.heldWrites());
    }

    /** Without a primary there is nothing to repair. */
    private boolean isSettled(SimServer replica) {
        SimServer primary = cluster.primary();
        Optional<RepairProgress> progress = Optional.ofNullable(
                        sim.tags(replica.name()).get(RepairProgress.TAG))
                .flatMap(text -> TestTags.parse(RepairProgress.class, text));
        return primary == replica
                || sim.state().recoveries().serverStatuses().isFenced(replica.key())
                || hasReportedFailedRejoin(replica)
                || TestTags.entryIn(sim.tags(replica.name()), PendingCopy.class)
                        .filter(copy -> copy.phase() == PendingCopy.Phase.FAILED)
                        .isPresent()
                || isLostAndAhead(replica)
                || !primary.isWritable()
                || deliberatelyStopped.contains(replica)
                || !cluster.checked().setting(RepairKeys.REPAIR_REPLICATION)
                || cluster.operator().hasRestrained(replica, sim.clock().nanoTime())
                || progress.filter(found -> found.state() == RepairProgress.State.FAILED)
                        .isPresent()
                || (replica.isReplicating()
                        && replica.source()
                                .map(sim.network()::server)
                                .filter(SimServer::isUp)
                                .isPresent());
    }

    private void fail(String detail) {
        sim.fail(new InvariantViolation(Invariant.REPAIR, detail));
    }
}
