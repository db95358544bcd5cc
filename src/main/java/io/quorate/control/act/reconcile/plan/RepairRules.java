package io.quorate.control.act.reconcile.plan;

import io.quorate.model.ClearedSuperReadOnly;
import io.quorate.model.GtidsOff;
import io.quorate.model.RecordEntry;
import io.quorate.model.RecordEntry.IsolationFence;
import io.quorate.model.RecordEntry.OriginalNetTimeout;
import io.quorate.model.RecordEntry.PendingSemiSync;
import io.quorate.model.RecordEntry.ReconnectIntent;
import io.quorate.model.RelaxedSyncing;
import io.quorate.model.intent.WritesToRestore;
import java.util.List;
import java.util.Optional;

/**
 * The background repairs, in order of precedence.
 *
 * <p>To add a repair, write a function from {@link ServerFacts} to a {@link ServerRepair} and list it in {@link Rule}
 * and {@link #nextRepair}. Most repairs are a {@link ServerRepair.RunOperation} and need no other code. A rule with
 * {@link Trigger#PROBE} runs for every probe in the fleet, so it must do its cheap tests (observation, status, tag)
 * before it looks up a topology or a policy.
 */
public final class RepairRules {

    /** The entries that mark a change that Quorate has yet to finish or undo. */
    public static final List<Class<? extends RecordEntry>> UNFINISHED_WORK = List.of(
            ReconnectIntent.class,
            OriginalNetTimeout.class,
            RelaxedSyncing.class,
            GtidsOff.class,
            ClearedSuperReadOnly.class,
            IsolationFence.class,
            PendingSemiSync.class,
            WritesToRestore.class);

    /** The event that causes a rule to be evaluated. */
    public enum Trigger {
        /** An observation of the server. The rule sees each observation at most once. */
        PROBE,
        /**
         * As {@link #PROBE}, for a rule that examines the whole cluster. In a large fleet, the observation of an
         * unchanged replica does not count; its primary is probed just as often.
         */
        CLUSTER_PROBE,
        /** An observation of the cluster's current primary, as recorded in the server's status. */
        PRIMARY_PROBE,
        /** Once a second, for a server with an entry of {@link #UNFINISHED_WORK} or an unfinished intent. */
        TIMER
    }

    /** A server has at most one running repair in each queue. */
    public enum Queue {
        /** Fencing has its own queue, because it must not wait for a lock, a recovery or a clone. */
        FENCE,
        /** An automatic rejoin occupies the other queue while it waits for these repairs. */
        DISCARD,
        OTHER
    }

    public enum Rule {
        FENCE(Queue.FENCE, Trigger.PROBE),
        RELEASE_IF_PRIMARY_AGAIN(Queue.FENCE, Trigger.PRIMARY_PROBE),
        DISCARD_HOLDER(Queue.OTHER, Trigger.PROBE),
        FINISH_RECONNECT(Queue.OTHER, Trigger.TIMER),
        RESTORE_NET_TIMEOUT(Queue.OTHER, Trigger.TIMER),
        RESTORE_SYNCING(Queue.OTHER, Trigger.TIMER),
        END_ISOLATION_FENCE(Queue.OTHER, Trigger.TIMER),
        CONVERGE(Queue.OTHER, Trigger.TIMER),
        UNDO(Queue.OTHER, Trigger.PROBE),
        RESTORE_GTIDS(Queue.OTHER, Trigger.TIMER),
        READ_RESTART(Queue.OTHER, Trigger.PROBE),
        CORRECT_COST(Queue.OTHER, Trigger.PROBE),
        /** Follows {@link #CORRECT_COST}, because the restart may have lost commits that the successor never had. */
        COMPARE_HISTORY(Queue.OTHER, Trigger.PROBE),
        CONFIRM_COMMITS(Queue.OTHER, Trigger.PROBE),
        RESTORE_SUPER_READ_ONLY(Queue.OTHER, Trigger.PROBE),
        REJOIN(Queue.OTHER, Trigger.PROBE),
        REQUIRED_GTIDS(Queue.OTHER, Trigger.PROBE),
        WRITABLE_REPLICA(Queue.OTHER, Trigger.PROBE),
        REPAIR_REPLICATION(Queue.OTHER, Trigger.PROBE),
        DROP_SEMI_SYNC_RECORD(Queue.OTHER, Trigger.PROBE),
        SEMI_SYNC(Queue.OTHER, Trigger.CLUSTER_PROBE),
        DISCARD(Queue.DISCARD, Trigger.PROBE);

        private final Queue queue;
        private final Trigger trigger;

        Rule(Queue queue, Trigger trigger) {
            this.queue = queue;
            this.trigger = trigger;
        }

        public Queue queue() {
            return queue;
        }

        public Trigger trigger() {
            return trigger;
        }
    }

    private RepairRules() {}

    /** The repair that the rule asks for; empty if the server is as intended, or must be left alone for now. */
    public static Optional<ServerRepair> nextRepair(Rule rule, ServerFacts facts) {
        return switch (rule) {
            case FENCE -> FenceRules.nextRepair(facts);
            case RELEASE_IF_PRIMARY_AGAIN -> FenceRules.releaseIfPrimaryAgain(facts);
            case FINISH_RECONNECT -> ReconnectRules.finishOrphanedReconnect(facts);
            case RESTORE_NET_TIMEOUT -> ReconnectRules.restoreNetTimeout(facts);
            case RESTORE_SYNCING -> SyncingRule.nextRepair(facts);
            case END_ISOLATION_FENCE -> IsolationRules.nextRepair(facts);
            case CONVERGE -> ConvergenceRule.nextRepair(facts);
            case UNDO -> PrimaryWritesRule.nextRepair(facts);
            case RESTORE_GTIDS -> GtidRestoreRule.nextRepair(facts);
            case COMPARE_HISTORY -> HistoryRule.nextRepair(facts);
            case READ_RESTART -> RejoinRules.readRestart(facts);
            case CORRECT_COST -> CostRule.nextRepair(facts);
            case CONFIRM_COMMITS -> CommitConfirmationRule.nextRepair(facts);
            case DISCARD_HOLDER -> DiscardRules.settleHolder(facts);
            case DISCARD -> DiscardRules.nextRepair(facts);
            case RESTORE_SUPER_READ_ONLY -> SuperReadOnlyRule.nextRepair(facts);
            case REJOIN -> RejoinRules.nextRepair(facts);
            case REQUIRED_GTIDS -> RequiredGtidsRule.nextRepair(facts);
            case WRITABLE_REPLICA -> WritableReplicaRule.nextRepair(facts);
            case REPAIR_REPLICATION -> ReplicationRepairRule.nextRepair(facts);
            case DROP_SEMI_SYNC_RECORD -> SemiSyncRules.dropObsoleteRecord(facts);
            case SEMI_SYNC -> SemiSyncRules.nextRepair(facts);
        };
    }
}
