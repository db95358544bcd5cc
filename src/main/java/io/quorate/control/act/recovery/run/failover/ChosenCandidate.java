package io.quorate.control.act.recovery.run.failover;

import io.quorate.control.act.operations.executor.PlanReport;
import io.quorate.control.act.recovery.plan.RecoveryPlan;
import io.quorate.model.InstanceKey;
import io.quorate.model.gtid.GtidSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The replica that is being promoted. */
final class ChosenCandidate {
    RecoveryPlan plan;

    /** Describes transactions that this candidate can no longer get; see {@link UnavailableTransactions}. */
    Optional<String> lossDescription = Optional.empty();

    /**
     * Describes transactions that the candidate lost in a restart after its promotion. It then remains the primary but
     * stays read-only, as after such a restart at any later time.
     */
    Optional<String> restartLoss = Optional.empty();

    /** Whether an interrupted recovery has chosen this candidate and reset its replication. */
    boolean isInherited;

    /** Whether its reset is still to come; see {@link DeferredReset}. */
    boolean keepsChannel;

    /** The candidate's GTIDs after the catch-up; empty before that, and without GTIDs. */
    Optional<GtidSet> executedGtids = Optional.empty();

    /** The replicas that the plan expected to stay ahead, and that hold nothing more than the candidate. */
    List<InstanceKey> overtakenReplicas = List.of();

    /** Whether the candidate may have become writable, by a statement without a reply or by a restart. */
    boolean mayBeWritable;

    /** Set if the candidate restarted writable during its promotion, and may have committed without semi-sync. */
    Optional<String> unprotectedWrites = Optional.empty();

    /** Every step of this attempt so far. */
    PlanReport stepsReport = new PlanReport(List.of(), Map.of());

    ChosenCandidate(RecoveryPlan plan) {
        this.plan = plan;
    }

    InstanceKey key() {
        return plan.successor();
    }
}
