package io.quorate.control.act.reconcile.plan;

import io.quorate.consensus.statemachine.Change;
import io.quorate.control.act.operations.plan.Operation;
import io.quorate.control.act.recovery.plan.semisync.SemiSyncGoal;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.LosslessEnd;
import io.quorate.model.RecordEntry;
import io.quorate.model.RecordEntry.IsolationFence;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.RepairProgress;
import io.quorate.model.ReplicationChannel;
import io.quorate.model.ServerStatus;
import io.quorate.model.Topology;
import io.quorate.model.UncomparedGtids;
import io.quorate.model.gtid.GtidSet;
import io.quorate.model.intent.ClusterIntent;
import io.quorate.model.intent.ServerIntent;
import io.quorate.model.intent.WritesToRestore;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.Set;

/**
 * A repair that a rule requests for one server. The facts on which the rule based its decision may be outdated, so the
 * code that carries out the repair checks them again.
 */
public sealed interface ServerRepair {

    /**
     * A repair of a server that a recovery has fenced or left behind. The repair is dropped if the server's status has
     * changed since.
     */
    sealed interface FenceRepair extends ServerRepair {
        ServerStatus status();
    }

    /**
     * Sets a fenced server read-only.
     *
     * @param wasChangedBySql whether an SQL statement, rather than a restart, made the server writable
     */
    record EnforceFence(ServerStatus status, Instance server, boolean wasChangedBySql) implements FenceRepair {}

    /** @param messageSuffix appended to the server's name to form the timeline entry; empty for no entry */
    record ChangeStatus(ServerStatus status, ServerStatus.Event event, String messageSuffix) implements FenceRepair {}

    /**
     * Decides the status of a primary whose recovery ended without a successor.
     *
     * @param candidateFence the candidate's status, if Quorate enforces a fence on it
     * @param toPause the primary, if a silent candidate is a reason only to pause its writes, and not to fence it
     */
    record ResolveUnfinishedFailover(
            ServerStatus status,
            boolean candidateHasReplicas,
            Optional<ServerStatus> candidateFence,
            Optional<Instance> toPause)
            implements ServerRepair {}

    /** Sets a primary read-only without fencing it. Its tag lets the writes resume. */
    record PauseWrites(ServerStatus status, Instance server) implements FenceRepair {}

    /** Records that the server replicates again, and disables {@code offline_mode} if Quorate enabled it. */
    record RecordRejoin(ServerStatus status, InstanceKey source) implements FenceRepair {}

    /** Ends the fence of a server that an operator has made the primary again. */
    record ReleasePrimary(ServerStatus status) implements FenceRepair {}

    /** Finishes a forced reconnect that another process began. */
    record FinishReconnect(InstanceKey replica, ReplicationChannel channel) implements ServerRepair {}

    /** @param entry holds the original timeout, and is removed afterwards */
    record RestoreNetTimeout(InstanceKey replica, RecordEntry entry, long seconds) implements ServerRepair {}

    /** Makes a primary writable again after an isolated Quorate node fenced it, unless a failover replaced it. */
    record EndIsolationFence(InstanceKey primary, IsolationFence fence, Topology cluster) implements ServerRepair {}

    /**
     * Makes one attempt to bring a server to its entry in the intent.
     *
     * @param mayHoldUpCommits whether the wanted source may lack an acknowledging replica, and this server would be one
     */
    record Converge(InstanceKey key, ClusterIntent intent, boolean mayHoldUpCommits) implements ServerRepair {
        public ServerIntent entry() {
            return intent.server(key).orElseThrow();
        }
    }

    /** Records how a failed primary's binary log ends before its restart. Changes no server. */
    record ReadRestart(InstanceKey server, LosslessEnd end) implements ServerRepair {}

    /**
     * Finds out whether a successor has the transactions that its former primary wrote after a restart. Changes no server.
     *
     * @param shared the GTIDs since that restart which both servers have
     * @param others the servers that may hold transactions which the restart has lost
     */
    record CompareRestart(
            Instance server, InstanceKey successor, GtidSet shared, Instant failedAt, Set<InstanceKey> others)
            implements ServerRepair {}

    /** Compares a replica's transactions with its primary's. Changes no server. */
    record CompareReplica(InstanceKey replica, InstanceKey primary, UncomparedGtids entry) implements ServerRepair {}

    /** Changes only the replicated state. */
    record Commit(Change change) implements ServerRepair {}

    /**
     * Attaches a former primary or lost replica to the current primary once the server is reachable again.
     *
     * @param replicatesFromFailedPrimary whether it has reconnected to a primary that was replaced, and must be stopped first
     * @param deadline no clone starts after this time
     * @param isAfterRestart whether a restart may have removed the reason for an earlier refusal
     */
    record RejoinServer(
            ServerStatus status, boolean replicatesFromFailedPrimary, Instant deadline, boolean isAfterRestart)
            implements ServerRepair {}

    /**
     * Brings the semi-sync settings of a source and its replicas to the goal.
     *
     * @param canWait whether the work may be left to a later probe while many other clusters are worked on
     */
    record MaintainSemiSync(SemiSyncGoal goal, Topology topology, boolean canWait) implements ServerRepair {}

    /**
     * Makes one attempt to repair a replica, unless a backup holds a lock on it.
     *
     * @param progress the progress before this attempt
     * @param retryDelay the minimum time until the rule's next repair of this server, if the attempt is not made
     */
    record RepairReplication(ReplicaRepair operation, RepairProgress progress, Duration retryDelay)
            implements ServerRepair {}

    record StoreRepairProgress(InstanceKey replica, RepairProgress progress) implements ServerRepair {}

    /**
     * Runs the repair only once the rule has returned the same subject at each evaluation for the whole period. A new
     * leader starts the period again.
     */
    record AfterGracePeriod(String subject, Duration period, ServerRepair repair) implements ServerRepair {}

    /** Completes or rolls back a takeover, or completes a failover, that ended while one of its servers did not answer. */
    record ResumeRecovery(RecoveryRecord recovery, Duration retryDelay) implements ServerRepair {}

    /** Records a finished undo in the timeline, and removes its entry. */
    record FinishUndo(InstanceKey server, WritesToRestore undo, String message) implements ServerRepair {}

    /**
     * Runs an operation, which locks the server, probes it again and gives way to recoveries.
     *
     * @param lockOwner the owner of the lock
     * @param retryDelay the minimum time until the rule's next repair of this server
     * @param onSuccess runs after the operation has succeeded
     */
    record RunOperation(
            Operation operation,
            String lockOwner,
            Duration retryDelay,
            LogMessages messages,
            Optional<ServerRepair> onSuccess)
            implements ServerRepair {}

    /**
     * What to log for each outcome of an operation.
     *
     * @param logsSuccessAsWarning whether to log a success as a warning, because an operator should still check the
     *     server
     * @param refusalMessage the message for a refusal; the reason is appended
     */
    record LogMessages(
            String successMessage, boolean logsSuccessAsWarning, String refusalMessage, String failureMessage) {}
}
