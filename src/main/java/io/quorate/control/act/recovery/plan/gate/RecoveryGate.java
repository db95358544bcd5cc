package io.quorate.control.act.recovery.plan.gate;

import io.quorate.base.text.ShellWord;
import io.quorate.model.FailureSummary;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.RecoveryKind;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.ServerStatus;
import io.quorate.model.Topology;
import io.quorate.model.Verdict;
import io.quorate.model.WallTime;
import io.quorate.model.claims.Claim;
import io.quorate.model.claims.ClaimPriority;
import io.quorate.model.intent.ClusterIntent;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * Decides whether a recovery may start. An operator's command is stopped only by a running recovery, a disabled
 * recovery type, observe-only mode or a fence on the server. An automatic recovery also obeys the global switch, the
 * cluster filters, downtime, maintenance, and the block period after an unacknowledged recovery.
 *
 * <p>The replicated state checks the block period again when the recovery is registered, because two nodes may pass
 * this gate at the same time.
 */
public final class RecoveryGate {

    /**
     * The result of {@link Gate#GLOBAL_SWITCH} on an observe-only node. This failure also blocks a recovery that an
     * operator requests.
     */
    public static final Check OBSERVE_ONLY = Check.fail(
            Gate.GLOBAL_SWITCH,
            "this node is in observe-only mode (ObserveOnly) and changes nothing",
            "ObserveOnly",
            "stop orchestrator, then remove ObserveOnly from every Quorate node and restart the nodes");

    private static final String BYPASSED_MESSAGE = "bypassed by an operator's command";

    private final FailureSummary failure;
    private final RecoveryKindRule kindRule;
    private final Topology topology;
    private final GateState gateState;
    private final Instant now;

    private RecoveryGate(
            FailureSummary failure, RecoveryKindRule kindRule, Topology topology, GateState gateState, Instant now) {
        this.failure = failure;
        this.kindRule = kindRule;
        this.topology = topology;
        this.gateState = gateState;
        this.now = now;
    }

    /** The part of the replicated state that the gate reads. */
    public record GateState(
            boolean areRecoveriesDisabled,
            List<RecoveryRecord> recoveries,
            Map<InstanceKey, ServerStatus> serverStatuses,
            Function<InstanceKey, Optional<ClusterIntent>> intentOf) {
        /** Without the intents, which matter only while a recovery has left work unfinished. */
        public GateState(
                boolean areRecoveriesDisabled,
                List<RecoveryRecord> recoveries,
                Map<InstanceKey, ServerStatus> serverStatuses) {
            this(areRecoveriesDisabled, recoveries, serverStatuses, key -> Optional.empty());
        }

        public GateState {
            recoveries = List.copyOf(recoveries);
        }

        /**
         * The state without the running recoveries that a recovery of the given kind pre-empts.
         */
        public GateState relevantTo(RecoveryKind requestedKind) {
            ClaimPriority priority = ClaimPriority.of(requestedKind);
            return new GateState(
                    areRecoveriesDisabled,
                    recoveries.stream()
                            .filter(r -> !r.isRunning() || !priority.preempts(ClaimPriority.of(r.kind())))
                            .toList(),
                    serverStatuses,
                    intentOf);
        }
    }

    /** Whether the recovery may start. The reason is the message of the first failed check. */
    public static Verdict evaluate(
            FailureSummary failure,
            RecoveryKindRule kindRule,
            Topology topology,
            GateState gateState,
            boolean isForced,
            Instant now) {
        return Check.firstFailed(checks(failure, kindRule, topology, gateState, isForced, now))
                .map(Check::message)
                .map(Verdict::refused)
                .orElseGet(Verdict::allowed);
    }

    /**
     * Runs all checks in order, including those after a failed one, so that an operator sees every obstacle at once.
     *
     * @param kindRule the kind of recovery, and the settings that allow it
     */
    public static List<Check> checks(
            FailureSummary failure,
            RecoveryKindRule kindRule,
            Topology topology,
            GateState gateState,
            boolean isForced,
            Instant now) {
        RecoveryGate gate = new RecoveryGate(failure, kindRule, topology, gateState, now);
        return isForced ? gate.checksForForcedRecovery() : gate.checksForAutomaticRecovery();
    }

    private List<Check> checksForForcedRecovery() {
        boolean isFenced = Optional.ofNullable(gateState.serverStatuses().get(failure.key()))
                .filter(ServerStatus::isFenced)
                .isPresent();
        return List.of(
                checkRunningRecovery(),
                checkRecoveryKindEnabled(),
                kindRule.isObserveOnly() ? OBSERVE_ONLY : Check.notReached(Gate.GLOBAL_SWITCH, BYPASSED_MESSAGE),
                Check.notReached(Gate.CLUSTER_FILTER, BYPASSED_MESSAGE),
                Check.notReached(Gate.DOWNTIME, BYPASSED_MESSAGE),
                Check.notReached(Gate.MAINTENANCE, BYPASSED_MESSAGE),
                isFenced ? checkNotReplaced() : Check.notReached(Gate.REPLACED, BYPASSED_MESSAGE),
                Check.notReached(Gate.EARLIER_RECOVERY, BYPASSED_MESSAGE));
    }

    private List<Check> checksForAutomaticRecovery() {
        return List.of(
                checkRunningRecovery(),
                checkRecoveryKindEnabled(),
                checkGlobalSwitch(),
                checkClusterFilter(),
                checkDowntime(),
                checkMaintenance(),
                checkNotReplaced(),
                checkEarlierRecovery());
    }

    private Check checkRunningRecovery() {
        return gateState.recoveries().stream()
                .filter(r -> r.isRunning() && Claim.covers(r, failure.clusterName(), failure.key()))
                .findFirst()
                .map(r -> Check.fail(
                        Gate.RUNNING_RECOVERY,
                        describe(r) + " is running",
                        "",
                        "wait for that recovery to finish; to see its progress, run: quorate-client recovery-steps "
                                + r.id()))
                .orElseGet(() -> Check.pass(Gate.RUNNING_RECOVERY, "no other recovery is running", ""));
    }

    private Check checkRecoveryKindEnabled() {
        return kindRule.mayStart()
                .objection()
                .map(rejectionReason -> Check.fail(Gate.KIND_SWITCH, rejectionReason, kindRule.settingName(), ""))
                .orElseGet(() -> Check.pass(
                        Gate.KIND_SWITCH,
                        "this recovery type is enabled",
                        kindRule.filter().isPresent() ? "" : kindRule.settingName()));
    }

    private Check checkGlobalSwitch() {
        if (kindRule.isObserveOnly()) {
            return OBSERVE_ONLY;
        }
        return gateState.areRecoveriesDisabled()
                ? Check.fail(
                        Gate.GLOBAL_SWITCH,
                        "recoveries are disabled; enable-global-recoveries allows them again",
                        "disable-global-recoveries",
                        "quorate-client enable-global-recoveries")
                : Check.pass(Gate.GLOBAL_SWITCH, "recoveries are enabled", "disable-global-recoveries");
    }

    private Check checkClusterFilter() {
        if (kindRule.filter().isEmpty()) {
            return Check.pass(Gate.CLUSTER_FILTER, "this recovery type needs no filter", "");
        }
        Optional<String> matchingEntry = kindRule.matchingFilterEntry(failure.clusterName(), failure.clusterAlias());
        if (kindRule.isSetByClusterPolicy()) {
            return matchingEntry.isPresent()
                    ? Check.pass(Gate.CLUSTER_FILTER, "enabled by the cluster policy", kindRule.settingName())
                    : Check.fail(
                            Gate.CLUSTER_FILTER,
                            "the policy of the cluster " + failure.clusterName() + aliasSuffix()
                                    + " switches automatic recovery off (" + kindRule.settingName() + ")",
                            kindRule.settingName(),
                            "quorate-client policy " + clusterArgument() + " set " + kindRule.settingName() + "=true");
        }
        return matchingEntry
                .map(entry ->
                        Check.pass(Gate.CLUSTER_FILTER, "'" + entry + "' covers the cluster", kindRule.settingName()))
                .orElseGet(() -> Check.fail(
                        Gate.CLUSTER_FILTER,
                        "no filter for automatic recovery covers the cluster " + failure.clusterName() + aliasSuffix()
                                + " (" + kindRule.settingName() + ")",
                        kindRule.settingName(),
                        "quorate-client policy " + clusterArgument() + " set " + kindRule.policySettingName()
                                + "=true; or add \""
                                + clusterArgument() + "\" to " + kindRule.settingName()
                                + " on every node, and reload the nodes (SIGHUP)"));
    }

    private Check checkDowntime() {
        Optional<Check> clusterDowntime = topology.downtimeAt(now)
                .map(downtime -> Check.fail(
                        Gate.DOWNTIME,
                        "the whole cluster is downtimed: " + downtime.reason() + ", until "
                                + WallTime.text(downtime.ends()),
                        "begin-cluster-downtime",
                        "quorate-client end-cluster-downtime " + clusterArgument()));
        return clusterDowntime
                .or(() -> failedMember()
                        .flatMap(m -> m.annotations().ownDowntimeAt(now))
                        .map(downtime -> Check.fail(
                                Gate.DOWNTIME,
                                failure.key() + " is downtimed: " + downtime.reason() + ", until "
                                        + WallTime.text(downtime.ends()),
                                "begin-downtime",
                                "quorate-client end-downtime " + ShellWord.of(failure.key()))))
                .orElseGet(() -> Check.pass(Gate.DOWNTIME, failure.key() + " has no downtime", "begin-downtime"));
    }

    private Check checkMaintenance() {
        return failedMember()
                        .filter(m -> m.annotations().isInOperatorMaintenanceAt(now))
                        .isPresent()
                ? Check.fail(
                        Gate.MAINTENANCE,
                        failure.key() + " is in maintenance",
                        "begin-maintenance",
                        "quorate-client end-maintenance " + ShellWord.of(failure.key()))
                : Check.pass(Gate.MAINTENANCE, failure.key() + " is not in maintenance", "begin-maintenance");
    }

    private Check checkNotReplaced() {
        return new ReplacedServerCheck(failure, kindRule.kind(), topology, gateState).run();
    }

    private Check checkEarlierRecovery() {
        return gateState.recoveries().stream()
                .filter(r -> !r.isRunning() && r.isActiveAt(now) && isBlocking(r))
                .findFirst()
                .map(r -> Check.fail(
                        Gate.EARLIER_RECOVERY,
                        r.kind().replacesPrimary() && r.successor().equals(Optional.of(failure.key()))
                                ? failure.key() + " was promoted by " + describe(r)
                                        + ", which blocks another failover until "
                                        + WallTime.text(r.activeUntil())
                                        + " unless it is acknowledged"
                                : describe(r) + " blocks further recoveries until " + WallTime.text(r.activeUntil())
                                        + " unless it is acknowledged",
                        r.hasShortBlockPeriod() ? "" : "RecoveryPeriodBlockSeconds",
                        "quorate-client ack-cluster-recoveries " + clusterArgument()
                                + " --reason \"seen\"; or wait for the block period to end in "
                                + Duration.between(now, r.activeUntil()).toSeconds() + " s"))
                .orElseGet(() -> Check.pass(
                        Gate.EARLIER_RECOVERY, "no earlier recovery blocks this one", "RecoveryPeriodBlockSeconds"));
    }

    private Optional<Member> failedMember() {
        return topology.member(failure.key());
    }

    private boolean isBlocking(RecoveryRecord recovery) {
        return recovery.blocks(kindRule.kind(), failure.key(), failure.clusterName())
                && !new FailoverAllowance(
                                kindRule.failoversPerHour(),
                                topology,
                                gateState.recoveries(),
                                gateState.serverStatuses().values(),
                                now)
                        .endsBlockOf(recovery, failure.key());
    }

    static String describe(RecoveryRecord recovery) {
        return "recovery " + recovery.id() + " of " + recovery.failure().key() + " ("
                + recovery.failure().analysis() + ")";
    }

    private String aliasSuffix() {
        String alias = failure.clusterAlias();
        return alias.isEmpty() || alias.equals(failure.clusterName()) ? "" : ", alias '" + alias + "'";
    }

    /** The cluster as an argument of a suggested command. An alias can hold any text, so only a plain alias is used. */
    private String clusterArgument() {
        return ShellWord.isPlain(failure.clusterAlias()) ? failure.clusterAlias() : ShellWord.of(failure.clusterName());
    }
}
