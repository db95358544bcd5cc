package io.quorate.control.act.recovery.plan.readiness;

import io.quorate.base.text.ShellWord;
import io.quorate.control.act.recovery.plan.CandidateVerdict;
import io.quorate.control.act.recovery.plan.RecoveryPolicy;
import io.quorate.control.act.recovery.plan.adjustment.Adjustment;
import io.quorate.control.act.recovery.plan.failover.PrimaryFailure;
import io.quorate.control.act.recovery.plan.failover.ProbeSkew;
import io.quorate.control.act.recovery.plan.gate.Check;
import io.quorate.control.act.recovery.plan.gate.Gate;
import io.quorate.control.act.recovery.plan.gate.RecoveryGate;
import io.quorate.control.diagnose.analysis.Actionability;
import io.quorate.control.diagnose.analysis.AnalysisMemory;
import io.quorate.control.diagnose.analysis.AnalysisSettings;
import io.quorate.control.diagnose.analysis.Analyzer;
import io.quorate.control.diagnose.analysis.Diagnosis;
import io.quorate.control.diagnose.analysis.DiagnosisCode;
import io.quorate.control.diagnose.analysis.Facts;
import io.quorate.control.diagnose.analysis.ServerRole;
import io.quorate.model.Annotations;
import io.quorate.model.FailureSummary;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.Privileges;
import io.quorate.model.ProbeFailure;
import io.quorate.model.RecoveryKind;
import io.quorate.model.ServerGrant;
import io.quorate.model.Topology;
import io.quorate.model.intent.RequiredGtids;
import io.quorate.model.nodes.NodesReport;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Runs the real and simulated failures of one cluster through every check that a recovery must pass. */
public final class ReadinessEvaluator {

    private static final String NO_RECOVERY_REASON = "no recovery would run in any case";

    private final Rules rules;
    private final ClusterSnapshot snapshot;
    private final GroupMemberLookup groupMembers;

    public ReadinessEvaluator(Rules rules, ClusterSnapshot snapshot, GroupMemberLookup groupMembers) {
        this.rules = rules;
        this.snapshot = snapshot;
        this.groupMembers = groupMembers;
    }

    /**
     * Finds the other members of a failed server's replication group. Once they have elected a new primary, they appear
     * as a separate cluster.
     */
    @FunctionalInterface
    public interface GroupMemberLookup {
        /** Returns the topology with the members to which the failed member's replicas could be moved. */
        Topology withGroupMembers(Topology topology, InstanceKey failed);
    }

    /**
     * The operator's settings for the cluster.
     *
     * @param hookProblem why the hooks that can veto a failover cannot run; empty if they can
     * @param hasLagQuery whether {@code ReplicationLagQuery} is set, so that a replica's lag is known without its
     *     source
     */
    public record Rules(
            RecoveryPolicy policy,
            AnalysisSettings analysis,
            Optional<String> hookProblem,
            boolean hasLagQuery,
            IsolationFencing isolation,
            RewindForecast.Inputs rewind) {}

    /**
     * The current state of the cluster and of the Quorate nodes.
     *
     * @param leader the leading node; empty if none is known
     * @param required the transactions that the cluster's intent requires of a primary
     */
    public record ClusterSnapshot(
            Topology topology,
            String alias,
            String domain,
            List<Diagnosis> diagnoses,
            RecoveryGate.GateState gateState,
            Optional<String> leader,
            Instant now,
            NodesReport nodes,
            Optional<RequiredGtids> required) {
        public ClusterSnapshot {
            diagnoses = List.copyOf(diagnoses);
        }
    }

    Rules rules() {
        return rules;
    }

    public ClusterSnapshot snapshot() {
        return snapshot;
    }

    /** An evaluator for the same cluster after these servers have died. */
    ReadinessEvaluator withoutServers(List<InstanceKey> servers) {
        Topology topology = snapshot.topology();
        for (InstanceKey server : servers) {
            topology = SimulatedFailure.of(server, topology, rules.hasLagQuery(), snapshot.now());
        }
        return new ReadinessEvaluator(
                rules,
                new ClusterSnapshot(
                        topology,
                        snapshot.alias(),
                        snapshot.domain(),
                        snapshot.diagnoses(),
                        snapshot.gateState(),
                        snapshot.leader(),
                        snapshot.now(),
                        snapshot.nodes(),
                        snapshot.required()),
                groupMembers);
    }

    /** One forecast per current diagnosis, omitting diagnoses that contain only warnings. */
    public List<ReadinessForecast> currentFailures() {
        return snapshot.diagnoses().stream()
                .filter(diagnosis -> diagnosis.code() != DiagnosisCode.NO_PROBLEM)
                .map(diagnosis -> evaluate(diagnosis, snapshot.topology(), /* isSimulated= */ false))
                .toList();
    }

    /** The forecast for the server's current diagnosis; empty if it has none, or only warnings. */
    public Optional<ReadinessForecast> currentFailureOf(InstanceKey server) {
        return snapshot.diagnoses().stream()
                .filter(diagnosis -> diagnosis.key().equals(server) && diagnosis.code() != DiagnosisCode.NO_PROBLEM)
                .findFirst()
                .map(diagnosis -> evaluate(diagnosis, snapshot.topology(), /* isSimulated= */ false));
    }

    /** The forecast if the server died now. For an unreachable server, the forecast of its real failure. */
    public ReadinessForecast forecastFailureOf(Member member) {
        return snapshot.diagnoses().stream()
                .filter(d -> d.key().equals(member.key()) && !member.isLastCheckValid())
                .findFirst()
                .map(diagnosis -> evaluate(diagnosis, snapshot.topology(), /* isSimulated= */ false))
                .orElseGet(() -> simulateFailure(member.key(), snapshot.topology()));
    }

    /**
     * Which server would take the writes if this primary died. A replication group decides that itself, so the
     * recovery of the primary's asynchronous replicas is left out; {@link #forecastFailureOf} has it.
     */
    public ReadinessForecast forecastSuccessionOf(Member primary) {
        if (!isInGroup(primary)) {
            return forecastFailureOf(primary);
        }
        Topology group = Topology.of(
                snapshot.topology().name(),
                snapshot.topology().members().stream()
                        .filter(ReadinessEvaluator::isInGroup)
                        .map(Member::observation)
                        .toList(),
                key -> snapshot.topology().member(key).map(Member::annotations).orElse(Annotations.NONE));
        return simulateFailure(primary.key(), group);
    }

    static boolean isInGroup(Member server) {
        return server.instance().flatMap(Instance::group).isPresent();
    }

    private ReadinessForecast simulateFailure(InstanceKey key, Topology topology) {
        Topology simulatedTopology =
                SimulatedFailure.of(key, ProbeSkew.compensate(topology, key), rules.hasLagQuery(), snapshot.now());
        AnalysisMemory memory = AnalysisMemory.startingAt(Instant.EPOCH).updatedWith(simulatedTopology);
        Diagnosis diagnosis = Analyzer.diagnoseServer(
                simulatedTopology.member(key).orElseThrow(),
                simulatedTopology,
                rules.analysis(),
                memory,
                snapshot.now());
        boolean isHandledByGroup = diagnosis.code() == DiagnosisCode.NO_PROBLEM
                && diagnosis.facts().isGroupMember()
                && !snapshot.topology().member(key).orElseThrow().isLastCheckValid();
        return evaluate(diagnosis, simulatedTopology, !isHandledByGroup);
    }

    private ReadinessForecast evaluate(Diagnosis diagnosis, Topology topology, boolean isSimulated) {
        SuccessorForecast successorForecast = recoveryKind(diagnosis)
                .map(kind -> SuccessorForecast.of(
                        kind,
                        plannerInput(kind, diagnosis.key(), topology, isSimulated),
                        rules.policy(),
                        snapshot.gateState().recoveries(),
                        snapshot.now()))
                .orElseGet(() -> SuccessorForecast.none(NO_RECOVERY_REASON));
        List<Check> checks = new ArrayList<>();
        checks.add(checkHasAutomaticRecovery(diagnosis, isSimulated));
        checks.add(checkEvidence(diagnosis, isSimulated));
        checks.add(checkIgnoredHost(diagnosis));
        checks.addAll(runRecoveryGateChecks(diagnosis, topology));
        checks.add(
                recoveryKind(diagnosis).isPresent()
                        ? checkLeader()
                        : Check.notReached(Gate.LEADER, NO_RECOVERY_REASON));
        checks.add(
                recoveryKind(diagnosis).isPresent()
                        ? AgreementCheck.of(diagnosis, isSimulated, snapshot.nodes())
                        : Check.notReached(Gate.AGREEMENT, NO_RECOVERY_REASON));
        checks.add(successorForecast.check());
        checks.add(checkPrivileges(successorForecast));
        checks.add(checkHooks(diagnosis));
        return new ReadinessForecast(diagnosis, isSimulated, checks, successorForecast);
    }

    private PrimaryFailure plannerInput(RecoveryKind kind, InstanceKey failed, Topology topology, boolean isSimulated) {
        PrimaryFailure failure =
                new PrimaryFailure(topologyForRecovery(kind, failed, topology), failed, Optional.empty());
        return isSimulated
                ? failure
                : failure.withReprobedPositionsFromTopology()
                        .withStoppedByRecovery(replicasChangedByRunningFailover(failed))
                        .withRequired(snapshot.required())
                        .withRecentTakeovers(
                                snapshot.gateState().recoveries(),
                                snapshot.gateState().serverStatuses());
    }

    /** Their stopped threads and interim sources are no reason for doubt. */
    private List<InstanceKey> replicasChangedByRunningFailover(InstanceKey failed) {
        return snapshot.gateState().recoveries().stream()
                .filter(recovery ->
                        recovery.isRunning() && recovery.failure().key().equals(failed))
                .flatMap(recovery -> recovery.intent().stream())
                .flatMap(intent -> Stream.concat(intent.stoppedReplicas().stream(), intent.successor().stream()))
                .toList();
    }

    private Topology topologyForRecovery(RecoveryKind kind, InstanceKey failed, Topology topology) {
        return kind == RecoveryKind.GROUP_MEMBER ? groupMembers.withGroupMembers(topology, failed) : topology;
    }

    /**
     * The kind of recovery for the diagnosis. A reachable primary that cannot write or refuses clients is replaced only
     * if that is enabled.
     */
    private Optional<RecoveryKind> recoveryKind(Diagnosis diagnosis) {
        boolean shouldReplacePrimary = switch (diagnosis.code()) {
            case PRIMARY_CANNOT_WRITE -> rules.analysis().replacesPrimaryThatCannotWrite();
            case REFUSES_CLIENTS ->
                diagnosis.facts().serverRole() == ServerRole.PRIMARY
                        && !rules.analysis().refusalTimeout().isZero();
            default -> false;
        };
        return shouldReplacePrimary
                ? Optional.of(RecoveryKind.PRIMARY)
                : diagnosis.code().recovery();
    }

    private Check checkHasAutomaticRecovery(Diagnosis diagnosis, boolean isSimulated) {
        if (diagnosis.code() == DiagnosisCode.NO_PROBLEM && diagnosis.facts().isGroupMember()) {
            return checkGroup(diagnosis, isSimulated);
        }
        if (isSimulated && diagnosis.code() == DiagnosisCode.NO_PROBLEM) {
            return Check.pass(Gate.KIND, "no recovery would be needed", "");
        }
        String code = diagnosis.code().apiName();
        Optional<ProbeFailure> probeError = diagnosis.facts().failure().filter(failure -> !failure.isUnreachable());
        if (recoveryKind(diagnosis).isEmpty() && probeError.isPresent()) {
            return notKnownToBeDeadCheck(code, probeError.get());
        }
        Optional<Member> serverThatHidesReplicas = snapshot.topology()
                .member(diagnosis.key())
                .filter(server -> diagnosis.code() == DiagnosisCode.DEAD_PRIMARY_WITHOUT_REPLICAS)
                .filter(MissingGrants::hidesReplicas);
        if (serverThatHidesReplicas.isPresent()) {
            return hiddenReplicasCheck(serverThatHidesReplicas.get());
        }
        boolean isDeadPrimary =
                !diagnosis.facts().isReachable() && diagnosis.facts().isPrimary();
        return recoveryKind(diagnosis).isPresent()
                ? Check.pass(Gate.KIND, code + " has an automatic recovery", "")
                : Check.fail(
                        Gate.KIND,
                        code + " has no automatic recovery: " + diagnosis.code().meaning(),
                        "",
                        isDeadPrimary && !diagnosis.facts().replicaKeys().isEmpty()
                                ? "to fail over anyway, run: quorate-client force-master-failover "
                                        + ShellWord.of(diagnosis.key())
                                : "");
    }

    private Check checkGroup(Diagnosis diagnosis, boolean isSimulated) {
        String outcome = diagnosis.facts().isPrimary()
                ? "Group Replication elects a new primary if a majority of members remains"
                : "its replication group continues if a majority of members remains";
        if (!isSimulated) {
            return Check.unknown(Gate.KIND, outcome, "");
        }
        int otherMembers = snapshot.topology()
                .instance(diagnosis.key())
                .flatMap(Instance::group)
                .map(group -> group.members().size())
                .orElse(0);
        return otherMembers >= 2
                ? Check.pass(Gate.KIND, outcome, "")
                : Check.fail(
                        Gate.KIND,
                        "its replication group would have no majority left",
                        "",
                        "give the group at least three members");
    }

    private static Check hiddenReplicasCheck(Member server) {
        String privileges = String.join(", ", MissingGrants.of(server));
        return Check.fail(
                Gate.KIND,
                "no replica is known, because the topology account may not list them: it lacks " + privileges + " on "
                        + server.key(),
                "MySQLTopologyUser",
                "GRANT " + ServerGrant.PROCESS.mySqlNames() + ", " + privileges
                        + " ON *.* to that account on the primary");
    }

    /**
     * The failed check for a probe error that does not mean "unreachable". A server that rejects Quorate's account, for
     * example, is alive.
     */
    private static Check notKnownToBeDeadCheck(String code, ProbeFailure probeError) {
        return Check.fail(
                Gate.KIND,
                code + " is not recovered: the server is not known to be dead: " + probeError.message(),
                "",
                probeError.kind() == ProbeFailure.Kind.ACCESS_DENIED
                        ? "configure an account that the server accepts (MySQLTopologyUser,"
                                + " CredentialSets), and reload the nodes (SIGHUP)"
                        : "");
    }

    private Check checkEvidence(Diagnosis diagnosis, boolean isSimulated) {
        Actionability verdict = diagnosis.actionability();
        String configKeys = "FailureConfirmationAttempts, FailureConfirmationSeconds, FailureConfirmationReplicas";
        if (recoveryKind(diagnosis).isEmpty()) {
            return Check.notReached(Gate.EVIDENCE, NO_RECOVERY_REASON);
        }
        if (verdict.kind() == Actionability.Kind.ACTIONABLE) {
            return Check.pass(
                    Gate.EVIDENCE, isSimulated ? describeExpectedEvidence(diagnosis) : verdict.reason(), configKeys);
        }
        return verdict.reviewAt().isPresent()
                ? Check.unknown(Gate.EVIDENCE, verdict.reason(), configKeys)
                : Check.fail(
                        Gate.EVIDENCE,
                        verdict.reason(),
                        configKeys,
                        isSimulated
                                ? "start its replicas; a stopped replica cannot confirm a failure"
                                : "to start a recovery anyway, run: quorate-client "
                                        + (diagnosis.code().recovery().isPresent()
                                                ? "recover "
                                                : "force-master-failover ")
                                        + ShellWord.of(diagnosis.key()));
    }

    /**
     * Describes the evidence that a real failure would require. Used for a simulated failure, whose duration and number
     * of failed attempts are made up.
     */
    private String describeExpectedEvidence(Diagnosis diagnosis) {
        Facts facts = diagnosis.facts();
        int replicaCount = facts.replicaKeys().size();
        return (replicaCount == 1
                        ? "its replica"
                        : facts.confirmingReplicaCount() + " of its " + replicaCount + " replicas")
                + " would confirm the failure; if the server hangs, confirmation requires: "
                + rules.analysis().confirmation().describeForTimeout(facts.reachableReplicaCount());
    }

    private static Check checkIgnoredHost(Diagnosis diagnosis) {
        String key = "RecoveryIgnoreHostnameFilters";
        return diagnosis.isIgnored()
                ? Check.fail(
                        Gate.IGNORED_HOST,
                        "an entry of " + key + " matches " + diagnosis.key().host(),
                        key,
                        "remove the entry on every node, and reload the nodes (SIGHUP)")
                : Check.pass(Gate.IGNORED_HOST, "no ignore filter matches", key);
    }

    private List<Check> runRecoveryGateChecks(Diagnosis diagnosis, Topology topology) {
        Optional<RecoveryKind> kind = recoveryKind(diagnosis);
        if (kind.isEmpty()) {
            return List.of();
        }
        FailureSummary failure = diagnosis.summary(topology.name(), snapshot.alias(), snapshot.domain(), "");
        return RecoveryGate.checks(
                        failure,
                        Adjustment.startRule(kind.get(), failure, topology, rules.policy(), snapshot.now()),
                        topology,
                        snapshot.gateState().relevantTo(kind.get()),
                        /* isForced= */ false,
                        snapshot.now())
                .stream()
                .map(check -> check.gate() == Gate.DOWNTIME && !check.hasFailed() && diagnosis.areReplicasDowntimed()
                        ? replicasDowntimedCheck()
                        : check)
                .map(check -> check.gate() == Gate.RUNNING_RECOVERY && isBeingRecovered(diagnosis)
                        ? undecidedIfFailed(check)
                        : check)
                .toList();
    }

    private boolean isBeingRecovered(Diagnosis diagnosis) {
        return snapshot.gateState().recoveries().stream()
                .anyMatch(r -> r.isRunning() && r.failure().key().equals(diagnosis.key()));
    }

    /**
     * Turns a failed "running recovery" check into an undecided check. The running recovery handles this very failure,
     * so it is not an obstacle.
     */
    private static Check undecidedIfFailed(Check check) {
        return check.hasFailed() ? Check.unknown(check.gate(), check.message(), check.controllingSetting()) : check;
    }

    /**
     * The failed downtime check for a diagnosis about the server's replicas, when all those replicas are downtimed.
     */
    private static Check replicasDowntimedCheck() {
        return Check.fail(
                Gate.DOWNTIME,
                "all its replicas are downtimed",
                "begin-downtime",
                "quorate-client end-downtime REPLICA");
    }

    private Check checkLeader() {
        return snapshot.leader()
                .map(node -> Check.pass(Gate.LEADER, node + " is the leader", ""))
                .orElseGet(() -> Check.fail(
                        Gate.LEADER,
                        "no leader is known: a majority of the nodes must reach each other",
                        "RaftNodes",
                        "to see which nodes are missing, run: quorate-client raft-members"));
    }

    private Check checkPrivileges(SuccessorForecast successorForecast) {
        Optional<InstanceKey> successor = successorForecast
                .successor()
                .or(() -> successorForecast.candidates().stream()
                        .filter(CandidateVerdict::lacksOnlyPrivileges)
                        .map(CandidateVerdict::key)
                        .findFirst());
        if (successor.isEmpty()) {
            return Check.notReached(Gate.PRIVILEGES, NO_RECOVERY_REASON);
        }
        List<String> missingPrivileges = snapshot.topology().instance(successor.get()).stream()
                .flatMap(instance -> instance.impairments().missingPrivileges().stream())
                .filter(privilege -> Privileges.isRequired(
                        privilege, rules.policy().promotion().appliesMySqlPromotion()))
                .toList();
        return missingPrivileges.isEmpty()
                ? Check.pass(
                        Gate.PRIVILEGES,
                        "no privilege that a promotion requires is known to be missing on " + successor.get(),
                        "MySQLTopologyUser")
                : Check.fail(
                        Gate.PRIVILEGES,
                        "the topology account lacks " + String.join(", ", missingPrivileges) + " on " + successor.get(),
                        "MySQLTopologyUser",
                        "GRANT " + String.join(", ", missingPrivileges) + " ON *.* to that account on the primary");
    }

    private Check checkHooks(Diagnosis diagnosis) {
        boolean wouldRun = recoveryKind(diagnosis).isPresent();
        if (!wouldRun) {
            return Check.notReached(Gate.HOOKS, NO_RECOVERY_REASON);
        }
        return rules.hookProblem()
                .map(problem -> Check.fail(
                        Gate.HOOKS,
                        problem,
                        "ProcessesShellCommand",
                        "install that shell, or configure a different shell"))
                .orElseGet(() -> Check.pass(Gate.HOOKS, "no problem found with the hooks", "ProcessesShellCommand"));
    }
}
