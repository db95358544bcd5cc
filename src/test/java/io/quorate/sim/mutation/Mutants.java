package io.quorate.sim.mutation;

import io.quorate.mutation.Patch;
import io.quorate.sim.Invariant;
import java.util.List;
import java.util.stream.LongStream;

/**
 * The deliberate bugs that the simulation must detect. The number in each entry is the seed that last caught the bug. A
 * bug needs two patches if two separate guards prevent it.
 */
public final class Mutants {

    static final String GATE = "control/act/gate/erase/ErasureGate";

    private static final String DONOR_RULES = "control/act/operations/plan/provision/DonorRules";
    private static final String FAILOVER = "control/act/recovery/run/failover/PrimaryFailover";
    private static final String FAILED_PRIMARY = "control/act/recovery/run/failover/FailedPrimary";
    private static final String LOSSLESS_END = "model/LosslessEnd";
    private static final String QUORUM = "control/act/recovery/plan/failover/AcknowledgerQuorum";
    private static final String TAKEOVER = "control/act/recovery/run/takeover/PlannedTakeover";

    static final List<Mutant> ALL = List.of(
            new Mutant(
                    "A recovery does not check the leader's lease",
                    Invariant.LEASE,
                    92,
                    new Patch("control/act/recovery/run/RecoveryContext", "lease.and(cancellation)", "cancellation")),
            new Mutant(
                    "The leader kills no stale session",
                    Invariant.LATE_STATEMENT,
                    43,
                    new Patch("adapters/mysql/WriterSessions", "session.kill(id);", "")),
            new Mutant(
                    "A failover changes servers before its intent is in the Raft log",
                    Invariant.INTENT,
                    6,
                    new Patch(FAILOVER, "FailoverAborted.throwIfInterrupted(intentWriter.awaitCommit());", "")),
            new Mutant(
                    "An old primary that returns is not fenced",
                    Invariant.FENCE,
                    15,
                    new Patch(
                            "control/act/reconcile/plan/FenceRules",
                            "Optional.of(new ServerRepair.EnforceFence(status, server, wasMadeWritableWithoutRestart))",
                            "Optional.empty()")),
            new Mutant(
                    "A failover does not check that the candidate has all transactions",
                    Invariant.COMPLETE_SUCCESSOR,
                    61,
                    new Patch(
                            FAILOVER,
                            "instanceof Verdict.Objection shortfall) {",
                            "instanceof Verdict.Objection shortfall && key == null) {")),
            new Mutant(
                    "A failover ignores that the primary came back",
                    Invariant.HEALTHY_PRIMARY_KEPT,
                    30,
                    new Patch(FAILED_PRIMARY, "return Verdict.refused(evidence);", "return Verdict.allowed();")),
            new Mutant(
                    "An aborted failover does not restart replication on the replicas",
                    Invariant.CONVERGENCE,
                    94,
                    new Patch(
                            "control/act/recovery/plan/converge/ThreadStart",
                            "if (!startsIo && !startsSql) {",
                            "if (isBack || (!startsIo && !startsSql)) {")),
            new Mutant(
                    "A takeover does not set the primary read-only",
                    Invariant.SINGLE_WRITER,
                    3,
                    new Patch(
                            "control/act/recovery/plan/takeover/TakeoverSteps",
                            "new Step.SetReadOnly(primary.key(), true, true, timeout),",
                            ""),
                    new Patch(
                            "control/act/gate/WriteGate",
                            "return other.readStatus().isReadOnly()",
                            "return other.readStatus() != null")),
            new Mutant(
                    "A takeover does not wait for the target to catch up",
                    Invariant.COMPLETE_SUCCESSOR,
                    38,
                    new Patch(TAKEOVER, "catchUp(executed, outage);", "new Cutover(executed, Optional.empty());")),
            new Mutant(
                    "The candidate for promotion copies no missing transactions from the other replicas",
                    Invariant.COMPLETE_SUCCESSOR,
                    71,
                    new Patch(
                            "control/act/recovery/plan/failover/CatchUp",
                            "obtainableAmount(donor, reachedProgress) > 0",
                            "obtainableAmount(donor, reachedProgress) < 0")),
            new Mutant(
                    "Readiness ignores that semi-sync can fall back to asynchronous replication",
                    Invariant.READINESS,
                    377,
                    new Patch(
                            "control/act/recovery/plan/readiness/LossForecast",
                            "mayFallBack ? MaxLoss",
                            "false ? MaxLoss")),
            new Mutant(
                    "An interrupted recovery is not resumed",
                    Invariant.RECOVER,
                    11,
                    new Patch(
                            "control/act/recovery/run/control/InterruptedRecoveries", "resume.accept(recovery);", "")),
            new Mutant(
                    "A stalled primary is treated like a dead one",
                    Invariant.HEALTHY_PRIMARY_KEPT,
                    218,
                    new Patch(
                            "control/diagnose/analysis/StallPolicy",
                            "failure.kind() == ProbeFailure.Kind.TIMEOUT",
                            "false")),
            new Mutant(
                    "A lossless failover promotes although too many acknowledging replicas are in doubt",
                    Invariant.LOSSLESS,
                    465,
                    new Patch(
                            QUORUM,
                            "doubts.size() + unknownClients < count",
                            "doubts.size() + unknownClients <= count")),
            new Mutant(
                    "A lossless failover ignores that an acknowledging replica has restarted",
                    Invariant.LOSSLESS,
                    45,
                    new Patch(QUORUM, "Restarts.mayHaveStartedAfter(replica.observation(), probedAt)", "false"),
                    new Patch(QUORUM, "RestartedReplicas.of(failure).replicaKeys().contains(key)", "false")),
            new Mutant(
                    "A new primary takes writes before it waits for replicas",
                    Invariant.LOSSLESS,
                    6,
                    new Patch(
                            "control/act/recovery/plan/SemiSyncRoles",
                            "Side.SOURCE, count() > 0",
                            "Side.SOURCE, false")),
            new Mutant(
                    "A former primary that restarts writable stays writable",
                    Invariant.FENCE,
                    14,
                    new Patch(
                            "control/act/reconcile/plan/FenceRules",
                            "FormerPrimaries.hasRestartedWritable(facts.state(), observation)",
                            "false")),
            new Mutant(
                    "Semi-sync is not maintained during a downtime",
                    Invariant.DO_NO_HARM,
                    50,
                    new Patch(
                            "control/act/reconcile/plan/SemiSyncRules",
                            "!facts.policy(topology).scope().isObserveOnly()",
                            "topology.downtimeAt(facts.now()).isEmpty()")),
            new Mutant(
                    "A read-only primary is not reported",
                    Invariant.OUTAGE_REPORTED,
                    73,
                    new Patch(
                            "health/findings/ServerRules", "readOnlyPrimary(instance).ifPresent(findings::add);", "")),
            new Mutant(
                    "The advice for blocked commits changes nothing",
                    Invariant.ADVICE,
                    25,
                    new Patch(
                            "health/findings/DurabilityFindings",
                            "\"onTooFewReplicas=continue\"",
                            "\"onTooFewReplicas=block\"")),
            new Mutant(
                    "A failover does not pre-empt a takeover",
                    Invariant.RECOVER,
                    44,
                    new Patch("control/act/recovery/run/control/RecoveryLifecycle", "context.preempt(reason);", "")),
            new Mutant(
                    "Readiness forecasts a refusal for a stopped SQL thread that the failover starts",
                    Invariant.READINESS,
                    22686,
                    new Patch(
                            "control/act/recovery/plan/failover/FreezeSteps",
                            "ReplicationChannel channel = keepsRelayLogsByStarting(candidate)",
                            "ReplicationChannel channel = false")),
            new Mutant(
                    "An operation takes no lock",
                    Invariant.CLAIM,
                    2,
                    new Patch(
                            "control/act/operations/run/OperationRun",
                            "return isWithinMaintenance(scope)",
                            "return true")),
            new Mutant(
                    "A server rejoins despite errant transactions",
                    Invariant.TABLES_AGREE,
                    43,
                    new Patch("control/act/operations/plan/move/Rejoin", ".check(RejoinChecks::checkNotAhead)", ""),
                    new Patch(
                            "control/act/operations/plan/move/Rejoin",
                            "!RejoinChecks.isStoppedWithWaitingCommits(pair)",
                            "false")),
            withoutGateCheck(
                    "The gate erases a server for another server at its source's address",
                    Invariant.COPY_CAN_FINISH,
                    252870,
                    "permit::checkSameSource"),
            withoutGateCheck(
                    "The gate erases another server at the same address",
                    Invariant.ERASURE_PERMITTED,
                    419,
                    "permit::checkSameServer"),
            withoutGateCheck(
                    "The gate erases a server that has committed since the request",
                    Invariant.UNIQUE_ROWS_SAVED,
                    2728,
                    "permit::checkSameGtids"),
            withoutGateCheck(
                    "The gate lets a policy erase any server at the failed primary's address",
                    Invariant.ERASURE_PERMITTED,
                    112,
                    "automatic::checkIsFailedServer"),
            withoutGateCheck(
                    "The gate lets a policy erase after an unsuccessful recovery",
                    Invariant.ERASURE_PERMITTED,
                    342,
                    "automatic::checkRecoverySucceeded"),
            new Mutant(
                    "The gate erases a server that replicates",
                    Invariant.ERASED_SERVER_UNUSED,
                    52,
                    new Patch("control/act/gate/erase/UsageRules", "isLastCheck && !erasure.isPurge();", "false;")),
            withoutGateCheck(
                    "The gate erases a writable server", Invariant.ERASED_SERVER_UNUSED, 8, "usage::checkConditions"),
            withoutGateCheck(
                    "The gate erases a server that has replicas",
                    Invariant.ERASED_SERVER_UNUSED,
                    2,
                    "usage::checkNoReplicas"),
            withoutGateCheck(
                    "The gate erases the donor of a running copy",
                    Invariant.ERASED_SERVER_UNUSED,
                    29,
                    "usage::checkNotDonor"),
            new Mutant(
                    "The gate erases a server with several sources",
                    Invariant.ERASED_SERVER_UNUSED,
                    201,
                    new Patch(
                            "control/act/gate/erase/UsageRules",
                            "default -> erasure.copy().isPresent();",
                            "default -> false;")),
            withoutGateCheck(
                    "The gate erases rows without --erase",
                    Invariant.ERASURE_PERMITTED,
                    67,
                    "permit::checkEmptyUnlessConfirmed"),
            withoutGateCheck("The gate ignores relay logs", Invariant.UNIQUE_ROWS_SAVED, 89, "loss::checkRelayLogs"),
            withoutGateCheck(
                    "The gate ignores transactions that the export does not cover",
                    Invariant.UNIQUE_ROWS_SAVED,
                    545,
                    "loss::checkExported"),
            withoutGateCheck(
                    "The gate does not check the donor again", Invariant.COPY_CAN_FINISH, 294, "loss::checkDonor"),
            withoutGateCheck(
                    "The gate admits a rewind of what cannot be undone",
                    Invariant.NO_EXCEPTION,
                    3_000_005,
                    "rewind::checkReversible"),
            withoutGateCheck(
                    "The gate admits a rewind without proof or confirmation",
                    Invariant.ERASURE_PERMITTED,
                    3_000_037,
                    "rewind::checkProvedOrConfirmed"),
            new Mutant(
                    "Any restart proves that the commits still waited",
                    Invariant.ERASURE_PERMITTED,
                    4_000_047,
                    new Patch(LOSSLESS_END, "(wereReleased || hasDiedWaiting) && includes", "includes"),
                    new Patch(LOSSLESS_END, "if (ending == LogEnding.SHUTDOWN", "if (false"),
                    // A false cost would end the run before the rewind.
                    new Patch(
                            "control/act/reconcile/plan/CostRule",
                            "LosslessEnd.wereUnacknowledged(returned, missing, primary)",
                            "io.quorate.model.Evidence.UNKNOWN")),
            new Mutant(
                    "A cost ignores how the old primary's waits ended",
                    Invariant.COST,
                    4_000_008,
                    new Patch(
                            "control/act/reconcile/plan/CostRule",
                            "LosslessEnd.wereUnacknowledged(returned, missing, primary)",
                            "io.quorate.model.Evidence.PROVEN")),
            new Mutant(
                    "A server is promoted before its discarded GTIDs are retired",
                    Invariant.DISCARDED_GTID_UNUSED,
                    4_000_033,
                    new Patch("model/health/ServerVerdict", "server.annotations().mayReissueGtids()", "false"),
                    new Patch("control/act/reconcile/plan/DiscardRules", "return commits > 0 &&", "return false &&")),
            new Mutant(
                    "The gate does not run again before the destructive statement",
                    Invariant.ERASED_SERVER_UNUSED,
                    226,
                    new Patch(GATE, "return check(current, /* isLastCheck= */ true);", "return Optional.empty();")),
            new Mutant(
                    "A server that lacks rows is a donor, and its copy gets no tag",
                    Invariant.COPY_COMPLETE,
                    46,
                    new Patch(
                            "model/health/ServerVerdict",
                            "if (text.isPresent()) {",
                            "if (text.isPresent() && !(use == Use.COPY"
                                    + " && (condition.isFilter() || condition == Condition.GAP"
                                    + " || condition == Condition.COPY_PENDING))) {"),
                    new Patch(
                            "control/act/operations/run/CopyDoubts",
                            "recordOf(copy.donor()).get(IncompleteData.class)",
                            "Optional.empty()")),
            new Mutant(
                    "A server whose commits are blocked is a donor",
                    Invariant.COPY_CAN_FINISH,
                    210,
                    new Patch(DONOR_RULES, ".and(() -> canFinish(donor))", "")));

    private static Mutant withoutGateCheck(String bug, Invariant invariant, long seed, String check) {
        return new Mutant(bug, invariant, seed, new Patch(GATE, ".or(" + check + ")", ""));
    }

    private Mutants() {}

    /** The seeds that catch the bugs. They are among the fixed seeds of every build. */
    public static LongStream seeds() {
        return ALL.stream().mapToLong(Mutant::seed);
    }
}
