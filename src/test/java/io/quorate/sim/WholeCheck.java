package io.quorate.sim;

import io.quorate.config.keys.DurabilityKeys;
import io.quorate.config.keys.RecoveryKeys;
import io.quorate.config.keys.RepairKeys;
import io.quorate.model.IncompleteData;
import io.quorate.model.RecordEntry.IsolationFence;
import io.quorate.model.RecordEntry.OriginalNetTimeout;
import io.quorate.model.RecordEntry.ReusedGtids;
import io.quorate.model.RelaxedSyncing;
import io.quorate.model.ServerStatus;
import io.quorate.model.copy.PendingCopy;
import io.quorate.model.findings.Finding;
import io.quorate.model.findings.FindingCode;
import io.quorate.model.findings.FindingSeverity;
import io.quorate.model.intent.WritesToRestore;
import io.quorate.sim.server.SimServer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Heals one cluster's faults and checks {@link Invariant#WHOLE}. Only the servers' data and the operator's choices can excuse
 * a defect. That Quorate has reported the defect is necessary, and never sufficient.
 */
final class WholeCheck {

    private static final List<String> UNFINISHED_WORK = List.of(
            StatementChecks.RECONNECT_TAG,
            OriginalNetTimeout.TAG,
            IsolationFence.TAG,
            WritesToRestore.TAG,
            RelaxedSyncing.TAG);

    private final Simulation sim;
    private final Faults faults;
    private final ScenarioCluster cluster;
    private final CheckedCluster checked;

    WholeCheck(Simulation sim, ScenarioCluster cluster) {
        this.sim = sim;
        this.faults = sim.faults();
        this.cluster = cluster;
        this.checked = cluster.checked();
    }

    /** Blocks until the cluster is whole, or rightly waits for a person. */
    void healAndAwait() {
        sim.traceSetup(cluster.name() + ": all faults heal");
        checked.servers().forEach(server -> faults.endOutage(server.name()));
        long deadline = sim.clock().nanoTime() + sim.invariants().settleTimeoutNanos();
        for (Optional<String> defect = findDefect(); defect.isPresent(); defect = findDefect()) {
            if (sim.clock().nanoTime() > deadline) {
                throw new InvariantViolation(
                        Invariant.WHOLE,
                        defect.get() + ": " + cluster.describeServers() + "; findings: "
                                + cluster.findings()
                                        .map(Finding::code)
                                        .distinct()
                                        .toList());
            }
            sim.sleep(Duration.ofSeconds(1));
        }
    }

    private Optional<String> findDefect() {
        if (sim.leader().isEmpty() || !checked.runningRecoveries().isEmpty()) {
            return Optional.of("a recovery is running, or there is no leader");
        }
        List<SimServer> writers = checked.untamperedServers().stream()
                .filter(SimServer::isWritable)
                .toList();
        if (writers.isEmpty() && checked.hasUnrecognizablePrimary()) {
            return Optional.empty();
        }
        if (writers.isEmpty()) {
            return (cluster.primary().isNewAtAddress()
                                    || needsPersonToOpen(cluster.primary())
                                    || hasCandidateWithUnexplainedWrites()
                                    || cluster.hasPrimaryDivergedFromCandidate())
                            && hasCriticalFinding()
                    ? Optional.empty()
                    : Optional.of("no server is writable");
        }
        if (writers.size() > 1) {
            return Optional.of("several servers are writable");
        }
        SimServer primary = writers.get(0);
        if (primary.source().isPresent()) {
            return Optional.of("the primary has a source");
        }
        for (SimServer server : checked.untamperedServers()) {
            Optional<String> defect = (server == primary || follows(server, primary))
                    ? findChangedSetting(server)
                    : explainAbsence(server, primary);
            if (defect.isPresent()) {
                return defect;
            }
        }
        return cluster.canCommit() || (lacksAcknowledgers(primary) && hasCriticalFinding())
                ? Optional.empty()
                : Optional.of("clients cannot commit");
    }

    /** A restarted primary is the operator's if the policy says so, or if opening it would give up another server's rows. */
    private boolean needsPersonToOpen(SimServer primary) {
        return faults.hasRestartedUnexpectedly(primary)
                && (!checked.setting(RecoveryKeys.RECOVER_NON_WRITEABLE_MASTER)
                        || faults.hasLostData(primary)
                        || cluster.findings()
                                .anyMatch(finding -> finding.is(FindingCode.FAILOVER_OFF)
                                        || finding.is(FindingCode.RECOVERY_UNACKNOWLEDGED)));
    }

    private boolean hasCandidateWithUnexplainedWrites() {
        return checked.servers().stream()
                .anyMatch(server -> faults.mayHaveReusedErrantGtids(server)
                        && (sim.state().recoveries().serverStatuses().isFenced(server.key())
                                || sim.tags(server.name()).containsKey(WritesToRestore.TAG))
                        && !cluster.primary().heldWrites().containsAll(server.heldWrites()));
    }

    private boolean follows(SimServer server, SimServer primary) {
        Optional<SimServer> source = server.source().flatMap(sim.network()::find);
        return server.isReplicating()
                && source.filter(other -> other == primary || other.source().isPresent())
                        .isPresent();
    }

    private Optional<String> explainAbsence(SimServer server, SimServer primary) {
        if (!needsPersonToAttach(server, primary)) {
            return Optional.of("the sound server " + server + " does not follow " + primary);
        }
        // A person must first decide about a primary that lacks the server's transactions.
        return faults.wasStopped(server)
                        || (faults.hasLostData(primary)
                                && cluster.findings()
                                        .anyMatch(finding -> finding.is(FindingCode.PRIMARY_IDENTITY_CHANGED)))
                        || cluster.findings()
                                .anyMatch(finding -> finding.server().equals(Optional.of(server.key())))
                ? Optional.empty()
                : Optional.of("no finding names " + server);
    }

    private boolean needsPersonToAttach(SimServer server, SimServer primary) {
        boolean isUnsound = !primary.heldWrites().containsAll(server.heldWrites())
                || server.hasNoOpMissingOn(primary)
                || server.isApplierBroken()
                || hasLostOwnWrites(server, primary)
                || looksReplaced(server)
                || (faults.hasLostData(server) && sim.tags(server.name()).containsKey(ReusedGtids.TAG))
                || wasRefusedAndHasLostData(server)
                || sim.tags(server.name()).containsKey(PendingCopy.TAG)
                || sim.tags(server.name()).containsKey(IncompleteData.TAG);
        boolean isLeftOutByPolicy =
                checked.setting(RecoveryKeys.AUTOMATIC_REJOIN).equals("never")
                        && (checked.hasBeenPrimary(server) || faults.hadOutage(server, 0))
                        && sim.state()
                                .recoveries()
                                .serverStatuses()
                                .of(server.key())
                                .filter(ServerStatus::isUnresolved)
                                .isPresent();
        boolean isRepairOff = server.isRejectedBySource()
                && faults.hasSourceLostData(server)
                && !checked.setting(RepairKeys.REPAIR_REPLICATION);
        return isUnsound
                || needsCopyOfBlockedPrimary(server, primary)
                || needsCopyThatNoPolicyPermits(server, primary)
                || isLeftOutByPolicy
                || isRepairOff
                || faults.isCutOffByOperator(server)
                || faults.wasStopped(server);
    }

    /** A clone waits for the donor's commits, and the policy makes those wait for a replica. A person must give up one of the two. */
    private boolean needsCopyOfBlockedPrimary(SimServer server, SimServer primary) {
        return lacksAcknowledgers(primary) && checked.blocksWrites() && lacksPurgedTransactions(server, primary);
    }

    /** Only a failed primary is erased automatically, and only if the policy says so. */
    private boolean needsCopyThatNoPolicyPermits(SimServer server, SimServer primary) {
        boolean mayBeErased = checked.hasBeenPrimary(server)
                && checked.setting(RecoveryKeys.AUTOMATIC_REJOIN).equals("rebuild");
        return !mayBeErased && (lacksPurgedTransactions(server, primary) || server.isRejectedForPurgedPosition());
    }

    static boolean lacksPurgedTransactions(SimServer server, SimServer primary) {
        return primary.instance()
                .gtid()
                .purged()
                .flatMap(purged -> server.instance().gtid().executed().filter(executed -> !executed.contains(purged)))
                .isPresent();
    }

    /** It would skip them as a replica, so it needs a new copy or another {@code server_id} in its option file. */
    private boolean hasLostOwnWrites(SimServer server, SimServer primary) {
        return faults.hasLostData(server)
                && sim.network().writes().stream()
                        .anyMatch(write ->
                                write.server() == server && primary.hasRowOf(write) && !server.hasRowOf(write));
    }

    /** A person has been told of its transactions. A later rejoin would end that report, although a crash has destroyed them. */
    private boolean wasRefusedAndHasLostData(SimServer server) {
        return faults.hasLostData(server)
                && sim.state()
                        .recoveries()
                        .serverStatuses()
                        .of(server.key())
                        .filter(status -> status.has(ServerStatus.Flag.REJOIN_REFUSED))
                        .isPresent();
    }

    /** A MariaDB server has no UUID, so one that has lost recorded transactions may be another server. */
    private boolean looksReplaced(SimServer server) {
        return faults.hasLostData(server)
                && cluster.findings()
                        .anyMatch(finding -> finding.is(FindingCode.SERVER_REPLACED)
                                && finding.server().equals(Optional.of(server.key())));
    }

    private Optional<String> findChangedSetting(SimServer server) {
        if (server.isOffline() || server.isNetTimeoutLowered()) {
            return Optional.of(server + " keeps offline_mode or a lowered replica_net_timeout");
        }
        if (sim.state().clusterIntents().changing(server.key()).isPresent()
                && !sim.tags(server.name()).containsKey(PendingCopy.TAG)) {
            return Optional.of(server + " keeps an entry in the intent");
        }
        return UNFINISHED_WORK.stream()
                .filter(sim.tags(server.name())::containsKey)
                .findFirst()
                .map(tag -> server + " keeps the tag " + tag);
    }

    /** Whether commits wait as the operator has configured: by the declared durability, or by the servers' own settings. */
    private boolean lacksAcknowledgers(SimServer primary) {
        return checked.setting(DurabilityKeys.DURABILITY).equals("unmanaged")
                ? cluster.hasLeftoverSemiSync()
                        || checked.servers().stream()
                                .anyMatch(server -> server != primary
                                        && (!follows(server, primary) || hasDivergedFrom(server, primary)))
                : checked.blocksWrites()
                        && !checked.canAcknowledge(
                                primary,
                                cluster.replicas().stream()
                                        .filter(replica -> !checked.isTampered(replica))
                                        .toList());
    }

    /** Such a replica skips the commits that have reused its GTIDs, and so never acknowledges them. */
    private boolean hasDivergedFrom(SimServer replica, SimServer primary) {
        return faults.hasLostData(primary) && sim.tags(replica.name()).containsKey(IncompleteData.TAG);
    }

    private boolean hasCriticalFinding() {
        return cluster.findings().anyMatch(finding -> finding.severity() == FindingSeverity.CRITICAL);
    }
}
