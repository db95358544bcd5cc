package io.quorate.recovery.plan.outlook;

import io.quorate.analysis.Actionability;
import io.quorate.analysis.AnalysisMemory;
import io.quorate.analysis.AnalysisSettings;
import io.quorate.analysis.Analyzer;
import io.quorate.analysis.Diagnosis;
import io.quorate.analysis.DiagnosisCode;
import io.quorate.analysis.Facts;
import io.quorate.analysis.Subject;
import io.quorate.model.FailureSummary;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.Privileges;
import io.quorate.model.ProbeFailure;
import io.quorate.model.RecoveryKind;
import io.quorate.model.Topology;
import io.quorate.model.nodes.NodesReport;
import io.quorate.recovery.plan.CandidateVerdict;
import io.quorate.recovery.plan.PrimaryFailure;
import io.quorate.recovery.plan.ProbeSkew;
import io.quorate.recovery.plan.RecoveryGate;
import io.quorate.recovery.plan.RecoveryPolicy;
import io.quorate.recovery.plan.adjustment.Adjustment;
import io.quorate.recovery.plan.gate.Check;
import io.quorate.recovery.plan.gate.Gate;
import io.quorate.text.ShellWord;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Follows failures of one cluster, real and supposed ones, through everything that a recovery has to pass. */
public final class Outlooks {

    private static final String NOTHING_TO_DO = "no recovery would run in any case";

    private final Rules rules;
    private final Scene scene;
    private final Neighbourhood neighbourhood;

    /** Of a cluster that knows all members of its replication groups, if it has any. */
    public Outlooks(Rules rules, Scene scene) {
        this(rules, scene, (topology, failed) -> topology);
    }

    public Outlooks(Rules rules, Scene scene, Neighbourhood neighbourhood) {
        this.rules = rules;
        this.scene = scene;
        this.neighbourhood = neighbourhood;
    }

    /** Finds the other members of a replication group, which gather in another cluster once they have a new primary. */
    @FunctionalInterface
    public interface Neighbourhood {
        /** The topology with those that the failed member's replicas could go to. */
        Topology added(Topology topology, InstanceKey failed);
    }

    /**
     * What operators set for the cluster.
     *
     * @param hookTrouble why hooks that may veto a failover cannot run; empty when they can
     * @param asksForLag whether {@code ReplicationLagQuery} is set, so that a replica can tell its lag without its source
     */
    public record Rules(
            RecoveryPolicy policy,
            AnalysisSettings analysis,
            Optional<String> hookTrouble,
            boolean asksForLag,
            IsolationFencing isolation) {

        /** Of which no trouble is known. */
        public Rules(RecoveryPolicy policy, AnalysisSettings analysis) {
            this(policy, analysis, Optional.empty(), false, IsolationFencing.OFF);
        }
    }

    /**
     * What is known of the cluster and of the nodes.
     *
     * @param diagnoses as of now
     * @param leader the node that leads; empty when none is known
     */
    public record Scene(
            Topology topology,
            String alias,
            String domain,
            List<Diagnosis> diagnoses,
            RecoveryGate.Facts facts,
            Optional<String> leader,
            Instant now,
            NodesReport nodes) {

        /** Without votes. */
        public Scene(
                Topology topology,
                String alias,
                String domain,
                List<Diagnosis> diagnoses,
                RecoveryGate.Facts facts,
                Optional<String> leader,
                Instant now) {
            this(topology, alias, domain, diagnoses, facts, leader, now, NodesReport.NONE);
        }

        public Scene {
            diagnoses = List.copyOf(diagnoses);
        }
    }

    Rules rules() {
        return rules;
    }

    Scene scene() {
        return scene;
    }

    /** What is wrong now; what has only warnings is left out. */
    public List<Outlook> present() {
        return scene.diagnoses().stream()
                .filter(diagnosis -> diagnosis.code() != DiagnosisCode.NO_PROBLEM)
                .map(diagnosis -> follow(diagnosis, scene.topology(), false))
                .toList();
    }

    /** If this server died now; of one that does not answer, what becomes of that. */
    public Outlook ifDead(Member member) {
        return scene.diagnoses().stream()
                .filter(d -> d.key().equals(member.key()) && !member.isLastCheckValid())
                .findFirst()
                .map(diagnosis -> follow(diagnosis, scene.topology(), false))
                .orElseGet(() -> supposed(member.key()));
    }

    private Outlook supposed(InstanceKey key) {
        Topology after =
                SupposedDeath.of(key, ProbeSkew.removed(scene.topology(), key), rules.asksForLag(), scene.now());
        AnalysisMemory memory = AnalysisMemory.startingAt(Instant.EPOCH).after(after);
        Diagnosis diagnosis =
                Analyzer.examine(after.member(key).orElseThrow(), after, rules.analysis(), memory, scene.now());
        boolean isLeftToItsGroup = diagnosis.code() == DiagnosisCode.NO_PROBLEM
                && diagnosis.facts().isGroupMember()
                && !scene.topology().member(key).orElseThrow().isLastCheckValid();
        return follow(diagnosis, after, !isLeftToItsGroup);
    }

    private Outlook follow(Diagnosis diagnosis, Topology topology, boolean isSupposed) {
        Succession succession = repair(diagnosis)
                .map(kind -> Succession.of(
                        kind,
                        failure(kind, diagnosis.key(), topology, isSupposed),
                        rules.policy(),
                        scene.facts().recoveries(),
                        scene.now()))
                .orElseGet(() -> Succession.nobody(NOTHING_TO_DO));
        List<Check> checks = new ArrayList<>();
        checks.add(kind(diagnosis, isSupposed));
        checks.add(evidence(diagnosis, isSupposed));
        checks.add(host(diagnosis));
        checks.addAll(gates(diagnosis, topology));
        checks.add(repair(diagnosis).isPresent() ? leader() : Check.notReached(Gate.LEADER, NOTHING_TO_DO));
        checks.add(
                repair(diagnosis).isPresent()
                        ? AgreementCheck.of(diagnosis, isSupposed, scene.nodes())
                        : Check.notReached(Gate.AGREEMENT, NOTHING_TO_DO));
        checks.add(succession.check());
        checks.add(privileges(succession));
        checks.add(hooks(diagnosis));
        return new Outlook(diagnosis, isSupposed, checks, succession);
    }

    private PrimaryFailure failure(RecoveryKind kind, InstanceKey failed, Topology topology, boolean isSupposed) {
        PrimaryFailure failure = new PrimaryFailure(surroundings(kind, failed, topology), failed, Optional.empty());
        return isSupposed ? failure : failure.asSeen();
    }

    private Topology surroundings(RecoveryKind kind, InstanceKey failed, Topology topology) {
        return kind == RecoveryKind.GROUP_MEMBER ? neighbourhood.added(topology, failed) : topology;
    }

    /** What is done about it; a primary that answers and does not do its work is repaired only where that is wanted. */
    private Optional<RecoveryKind> repair(Diagnosis diagnosis) {
        boolean isReplaced = switch (diagnosis.code()) {
            case PRIMARY_CANNOT_WRITE -> rules.analysis().replacesUnableToWrite();
            case REFUSES_CLIENTS ->
                diagnosis.facts().subject() == Subject.PRIMARY
                        && !rules.analysis().refusalPatience().isZero();
            default -> false;
        };
        return isReplaced ? Optional.of(RecoveryKind.PRIMARY) : diagnosis.code().recovery();
    }

    private Check kind(Diagnosis diagnosis, boolean isSupposed) {
        if (isSupposed && diagnosis.code() == DiagnosisCode.NO_PROBLEM) {
            return Check.pass(
                    Gate.KIND,
                    diagnosis.facts().isGroupMember()
                            ? "Group Replication elects a new primary if a majority of members remains"
                            : "no recovery would be needed",
                    "");
        }
        if (diagnosis.code() == DiagnosisCode.NO_PROBLEM && diagnosis.facts().isGroupMember()) {
            return Check.unknown(
                    Gate.KIND,
                    diagnosis.facts().isPrimary()
                            ? "Group Replication elects a new primary if a majority of members remains"
                            : "its replication group continues if a majority of members remains",
                    "");
        }
        String code = diagnosis.code().apiName();
        Optional<ProbeFailure> answer = diagnosis.facts().failure().filter(failure -> !failure.isUnreachable());
        if (repair(diagnosis).isEmpty() && answer.isPresent()) {
            return notKnownToBeDead(code, answer.get());
        }
        boolean isDeadHead = !diagnosis.facts().isValid() && diagnosis.facts().isPrimary();
        return repair(diagnosis).isPresent()
                ? Check.pass(Gate.KIND, code + " has an automatic recovery", "")
                : Check.fail(
                        Gate.KIND,
                        code + " has no automatic recovery: " + diagnosis.code().meaning(),
                        "",
                        isDeadHead && !diagnosis.facts().replicaKeys().isEmpty()
                                ? "to override: quorate-client force-master-failover " + ShellWord.of(diagnosis.key())
                                : "");
    }

    /** Whoever refuses the nodes' account is alive, and no network is to blame. */
    private static Check notKnownToBeDead(String code, ProbeFailure answer) {
        return Check.fail(
                Gate.KIND,
                code + " is not recovered: the server is not known to be dead: " + answer.message(),
                "",
                answer.kind() == ProbeFailure.Kind.ACCESS_DENIED
                        ? "configure an account that the server accepts (MySQLTopologyUser,"
                                + " CredentialSets), and reload the nodes (SIGHUP)"
                        : "");
    }

    private Check evidence(Diagnosis diagnosis, boolean isSupposed) {
        Actionability verdict = diagnosis.actionability();
        String keys = "FailureConfirmationAttempts, FailureConfirmationSeconds, FailureConfirmationReplicas";
        if (repair(diagnosis).isEmpty()) {
            return Check.notReached(Gate.EVIDENCE, NOTHING_TO_DO);
        }
        if (verdict.kind() == Actionability.Kind.ACTIONABLE) {
            return Check.pass(Gate.EVIDENCE, isSupposed ? noticed(diagnosis) : verdict.reason(), keys);
        }
        return verdict.reviewAt().isPresent()
                ? Check.unknown(Gate.EVIDENCE, verdict.reason(), keys)
                : Check.fail(
                        Gate.EVIDENCE,
                        verdict.reason(),
                        keys,
                        isSupposed
                                ? "start its replicas; a stopped replica cannot confirm a failure"
                                : "to override: quorate-client "
                                        + (diagnosis.code().recovery().isPresent()
                                                ? "recover "
                                                : "force-master-failover ")
                                        + ShellWord.of(diagnosis.key()));
    }

    /** What would be asked for; how long a supposed death has lasted tells nothing. */
    private String noticed(Diagnosis diagnosis) {
        Facts facts = diagnosis.facts();
        int all = facts.replicaKeys().size();
        return (all == 1 ? "its replica" : facts.witnessCount() + " of its " + all + " replicas")
                + " would confirm the failure; required if it stops responding: "
                + rules.analysis().confirmation().askedOfSilence(facts.answeringReplicas());
    }

    private static Check host(Diagnosis diagnosis) {
        String key = "RecoveryIgnoreHostnameFilters";
        return diagnosis.isIgnored()
                ? Check.fail(
                        Gate.IGNORED_HOST,
                        "an entry of " + key + " matches " + diagnosis.key().host(),
                        key,
                        "remove the entry on every node, and reload them (SIGHUP)")
                : Check.pass(Gate.IGNORED_HOST, "no ignore filter matches", key);
    }

    private List<Check> gates(Diagnosis diagnosis, Topology topology) {
        Optional<RecoveryKind> kind = repair(diagnosis);
        if (kind.isEmpty()) {
            return List.of();
        }
        FailureSummary failure = diagnosis.summary(topology.name(), scene.alias(), scene.domain(), "");
        return RecoveryGate.checks(
                        failure,
                        Adjustment.rule(kind.get(), failure, topology, rules.policy(), scene.now()),
                        topology,
                        scene.facts().asFor(kind.get()),
                        false,
                        scene.now())
                .stream()
                .map(check -> check.gate() == Gate.DOWNTIME && !check.hasFailed() && diagnosis.areReplicasDowntimed()
                        ? replicas()
                        : check)
                .map(check ->
                        check.gate() == Gate.RUNNING_RECOVERY && isUnderRepair(diagnosis) ? repairing(check) : check)
                .toList();
    }

    private boolean isUnderRepair(Diagnosis diagnosis) {
        return scene.facts().recoveries().stream()
                .anyMatch(r -> r.isRunning() && r.failure().key().equals(diagnosis.key()));
    }

    /** What runs is what was asked for. */
    private static Check repairing(Check check) {
        return check.hasFailed() ? Check.unknown(check.gate(), check.seen(), check.setBy()) : check;
    }

    /** It is about them, and somebody said that they are to be left alone. */
    private static Check replicas() {
        return Check.fail(
                Gate.DOWNTIME,
                "all its replicas are downtimed",
                "begin-downtime",
                "quorate-client end-downtime REPLICA");
    }

    private Check leader() {
        return scene.leader()
                .map(node -> Check.pass(Gate.LEADER, node + " is the leader", ""))
                .orElseGet(() -> Check.fail(
                        Gate.LEADER,
                        "no leader is known: a majority of the nodes must reach each other",
                        "RaftNodes",
                        "see which nodes are missing: quorate-client raft-members"));
    }

    private Check privileges(Succession succession) {
        Optional<InstanceKey> successor = succession
                .successor()
                .or(() -> succession.candidates().stream()
                        .filter(CandidateVerdict::lacksOnlyPrivileges)
                        .map(CandidateVerdict::key)
                        .findFirst());
        if (successor.isEmpty()) {
            return Check.notReached(Gate.PRIVILEGES, NOTHING_TO_DO);
        }
        List<String> lacking = scene.topology().member(successor.get()).flatMap(Member::instance).stream()
                .flatMap(instance -> instance.hindrances().missingPrivileges().stream())
                .filter(privilege -> Privileges.isIndispensable(
                        privilege, rules.policy().promotion().isApplied()))
                .toList();
        return lacking.isEmpty()
                ? Check.pass(
                        Gate.PRIVILEGES,
                        "no privilege is known to be missing on " + successor.get(),
                        "MySQLTopologyUser")
                : Check.fail(
                        Gate.PRIVILEGES,
                        "the topology account lacks " + String.join(", ", lacking) + " on " + successor.get(),
                        "MySQLTopologyUser",
                        "GRANT " + String.join(", ", lacking) + " ON *.* to that account on the primary");
    }

    private Check hooks(Diagnosis diagnosis) {
        boolean areAsked = repair(diagnosis).isPresent();
        if (!areAsked) {
            return Check.notReached(Gate.HOOKS, NOTHING_TO_DO);
        }
        return rules.hookTrouble()
                .map(trouble -> Check.fail(
                        Gate.HOOKS, trouble, "ProcessesShellCommand", "install that shell, or name another one"))
                .orElseGet(() -> Check.pass(Gate.HOOKS, "no problem found with the hooks", "ProcessesShellCommand"));
    }
}
