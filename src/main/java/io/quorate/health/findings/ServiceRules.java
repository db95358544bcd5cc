package io.quorate.health.findings;

import io.quorate.config.keys.AlertKeys;
import io.quorate.config.keys.ProxyKeys;
import io.quorate.control.act.recovery.plan.gate.RecoveryGate;
import io.quorate.control.act.recovery.plan.readiness.UnmatchedFilterEntry;
import io.quorate.control.observe.readmodel.NodeFacts;
import io.quorate.control.observe.readmodel.PublishingStatus;
import io.quorate.model.alerts.ReceiverStatus;
import io.quorate.model.findings.FindingAction.Kind;
import io.quorate.model.findings.FindingCode;
import io.quorate.model.findings.FindingSeverity;
import io.quorate.model.nodes.HealthProblem.Code;
import io.quorate.model.nodes.MemberHealth;
import io.quorate.model.nodes.NodesReport;
import io.quorate.model.nodes.ServiceHealth;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** The rules for the Quorate service itself. */
final class ServiceRules {

    /** One finding for the whole service covers each of these health checks. */
    private static final Set<Code> COVERED_PROBLEMS = EnumSet.of(
            Code.NO_LEADER,
            Code.MEMBER_UNREACHABLE,
            Code.TOKEN_EXPIRING,
            Code.SETTINGS_DIFFER,
            Code.NO_AUTHENTICATION,
            Code.BACKEND_NOT_SHARED);

    /**
     * What one node knows about the service.
     *
     * @param isStarting whether the node has yet to probe some known server for the first time
     */
    record ServiceFacts(
            NodeFacts node,
            ServiceHealth health,
            NodesReport nodes,
            List<ReceiverStatus> receivers,
            List<UnmatchedFilterEntry> unmatchedEntries,
            boolean hasLeader,
            boolean areRecoveriesDisabled,
            boolean hasServers,
            boolean isStarting) {

        boolean hasQuorum() {
            long healthyVoters = health.members().stream()
                    .filter(MemberHealth::countsForQuorum)
                    .count();
            return hasLeader
                    && health.problems().stream().noneMatch(problem -> problem.code() == Code.NO_LEADER)
                    && (!health.needsMajority() || healthyVoters > health.voterCount() / 2);
        }
    }

    private ServiceRules() {}

    static List<DraftFinding> evaluate(ServiceFacts facts) {
        List<DraftFinding> findings = new ArrayList<>();
        if (!facts.hasQuorum()) {
            findings.add(DraftFinding.of(
                    FindingCode.NO_QUORUM,
                    "Quorate has no " + (facts.health().needsMajority() ? "quorum" : "leader")
                            + ", so no failover is possible.",
                    Actions.SHOW_NODES));
        }
        facts.health().members().forEach(member -> findings.addAll(ofNode(facts, member)));
        ExpiryFindings.ofTokens(facts.health().members().stream()
                        .flatMap(member -> member.knownProblems().stream())
                        .toList())
                .ifPresent(findings::add);
        differingSettings(facts.health()).ifPresent(findings::add);
        noAuthentication(facts).ifPresent(findings::add);
        if (facts.health().problems().stream().anyMatch(problem -> problem.code() == Code.BACKEND_NOT_SHARED)) {
            findings.add(
                    DraftFinding.of(
                            FindingCode.BACKEND_NOT_SHARED,
                            "Quorate's tables exist only on one SQL node of the NDB backend, so a node that reaches another SQL node can lead too.",
                            Actions.instruction(
                                    Kind.NONE,
                                    "Stop all nodes, and convert the tables to the NDB engine; see docs/reference/shared-backend.md.")));
        }
        facts.nodes().nodes().forEach(entry -> findings.addAll(ofPeerReport(entry)));
        facts.node().stores().stream()
                .filter(store -> store.failingSince().isPresent())
                .forEach(store -> findings.add(publishingFailed(store)));
        facts.receivers().forEach(receiver -> deliveryFailed(receiver).ifPresent(findings::add));
        if (!facts.isStarting()) {
            facts.unmatchedEntries().forEach(entry -> findings.add(unmatched(entry)));
        }
        findings.addAll(ofMode(facts));
        return findings;
    }

    private static List<DraftFinding> ofNode(ServiceFacts facts, MemberHealth member) {
        if (!member.isActive()) {
            // Without a leader, a node cannot tell which of the others are running.
            return facts.hasQuorum()
                    ? List.of(DraftFinding.of(
                                    FindingCode.NODE_UNREACHABLE,
                                    "Node " + member.id() + " does not answer the leader.",
                                    Actions.SHOW_NODES)
                            .withSubject(member.id()))
                    : List.of();
        }
        String name = nameOf(facts, member);
        boolean isNeededForFailover = member.isLeader() || !facts.health().canFailOver();
        return member.knownProblems().stream()
                .filter(problem -> !COVERED_PROBLEMS.contains(problem.code()))
                .map(problem -> ExpiryFindings.CERTIFICATE_CODES.contains(problem.code())
                        ? ExpiryFindings.ofCertificates(name, problem)
                        : problem.code() == Code.RELOAD_FAILED
                                ? reloadFailed(name)
                                : unhealthy(name, problem.code().apiName(), "fails the check " + problem.describe())
                                        .withSeverity(
                                                isNeededForFailover && problem.preventsFailover()
                                                        ? FindingSeverity.CRITICAL
                                                        : FindingSeverity.WARNING))
                .toList();
    }

    private static DraftFinding reloadFailed(String node) {
        return DraftFinding.of(
                        FindingCode.RELOAD_FAILED,
                        "Node " + node
                                + " has rejected its configuration files. It runs with its previous settings, and would not start again.",
                        Actions.instruction(
                                Kind.NONE,
                                "Run quorate check-config on node " + node
                                        + ", correct the errors, and reload the node."))
                .withSubject(node);
    }

    private static Optional<DraftFinding> noAuthentication(ServiceFacts facts) {
        List<String> nodes = facts.health().members().stream()
                .filter(member ->
                        member.knownProblems().stream().anyMatch(problem -> problem.code() == Code.NO_AUTHENTICATION))
                .map(member -> nameOf(facts, member))
                .sorted()
                .toList();
        return nodes.isEmpty()
                ? Optional.empty()
                : Optional.of(
                        DraftFinding.of(
                                FindingCode.NO_AUTHENTICATION,
                                "Any host can use the API of " + String.join(", ", nodes) + " without a login.",
                                Actions.instruction(
                                        Kind.NONE,
                                        "Set AuthenticationMethod to \"users\", or set UseMutualTLS, or listen on 127.0.0.1; see docs/security.md.")));
    }

    private static String nameOf(ServiceFacts facts, MemberHealth member) {
        return member.id().isEmpty() ? facts.node().hostname() : member.id();
    }

    /** Every node that differs reports it. The first by name speaks for all, so that each node shows the same finding. */
    private static Optional<DraftFinding> differingSettings(ServiceHealth health) {
        return health.members().stream()
                .filter(MemberHealth::isActive)
                .sorted(Comparator.comparing(MemberHealth::id))
                .flatMap(
                        member -> member.knownProblems().stream()
                                .filter(problem -> problem.code() == Code.SETTINGS_DIFFER)
                                .map(
                                        problem -> DraftFinding.of(
                                                FindingCode.SETTINGS_DIFFER,
                                                "On node " + member.id() + ", " + problem.message()
                                                        + ". A change of leader would change what Quorate does.",
                                                Actions.instruction(
                                                        Kind.NONE,
                                                        "Make these keys equal on every node. Then reload the nodes, or restart them if a key needs that."))))
                .findFirst();
    }

    private static List<DraftFinding> ofPeerReport(NodesReport.Entry entry) {
        List<DraftFinding> findings = new ArrayList<>();
        String name = entry.node().id();
        if (entry.isImpaired()) {
            findings.add(unhealthy(name, "impaired", "cannot reach most servers, so it cannot confirm failures"));
        }
        if (entry.hasNodeClockMismatch()) {
            findings.add(
                    unhealthy(name, "clock_mismatch", "has an internal clock that differs widely from this node's"));
        }
        return findings;
    }

    private static DraftFinding unhealthy(String node, String check, String problem) {
        return DraftFinding.of(
                        FindingCode.NODE_UNHEALTHY,
                        Sentences.withPeriod("Node " + node + " " + problem),
                        Actions.instruction(Kind.SHOW_NODES, "Check the log and the host of node " + node + "."))
                .withSubject(node + ":" + check);
    }

    private static DraftFinding publishingFailed(PublishingStatus store) {
        return DraftFinding.of(
                        FindingCode.PUBLISHING_FAILED,
                        "Quorate cannot write to " + store.store() + ", so clients may use a former primary.",
                        Actions.instruction(Kind.NONE, "Check the store; the leader's log has the error."))
                .withSubject(store.store())
                .withSince(store.failingSince());
    }

    private static Optional<DraftFinding> deliveryFailed(ReceiverStatus receiver) {
        return receiver.failure()
                .map(failure -> DraftFinding.of(
                                FindingCode.ALERT_DELIVERY_FAILED,
                                Sentences.withPeriod("Quorate cannot send alerts to the receiver " + receiver.name()
                                        + ": " + failure.reason()),
                                Actions.command(Kind.NONE, "Repair the receiver, then test it.", "alerts", "test"))
                        .withSubject(receiver.name())
                        .withSince(Optional.of(failure.since())));
    }

    /** A cluster that a recovery filter has lost has the finding {@code failover_off}, and a lost role shows at its first use. */
    private static DraftFinding unmatched(UnmatchedFilterEntry entry) {
        boolean isProxy = entry.key().startsWith(ProxyKeys.PROXIES.name());
        return DraftFinding.of(
                        FindingCode.SETTING_UNMATCHED,
                        entry.describe() + (isProxy ? ", so the proxy does not follow that cluster's failovers." : "."),
                        Actions.instruction(
                                Kind.NONE,
                                "Correct or remove the entry on every node, and reload the nodes; or restore the cluster's alias."))
                .withSubject(entry.key() + ":" + entry.entry())
                .withSeverity(isProxy ? FindingSeverity.CRITICAL : FindingSeverity.WARNING)
                .asInfoIf(!isProxy && !entry.key().startsWith(AlertKeys.ALERT_RECEIVERS.name()));
    }

    private static List<DraftFinding> ofMode(ServiceFacts facts) {
        List<DraftFinding> findings = new ArrayList<>();
        if (facts.isStarting()) {
            findings.add(DraftFinding.of(
                            FindingCode.NODE_STARTING,
                            "Node " + facts.node().hostname() + " has not probed every server yet.",
                            Actions.instruction(Kind.NONE, "Wait a few seconds, or ask another node."))
                    .withSince(Optional.of(facts.node().startedAt())));
        } else if (!facts.hasServers()) {
            findings.add(DraftFinding.of(
                    FindingCode.NO_SERVERS,
                    "Quorate monitors no servers.",
                    Actions.instruction(Kind.NONE, "Add a server with the discover command.")));
        }
        if (facts.node().isObserveOnly()) {
            findings.add(DraftFinding.of(
                            FindingCode.OBSERVE_ONLY,
                            "ObserveOnly is set, so Quorate starts no failover.",
                            Actions.instruction(
                                    Kind.NONE,
                                    Sentences.withPeriod(Sentences.capitalized(RecoveryGate.OBSERVE_ONLY.remedy()))))
                    .withSince(Optional.of(facts.node().startedAt())));
        } else if (facts.areRecoveriesDisabled()) {
            findings.add(DraftFinding.of(
                    FindingCode.RECOVERIES_DISABLED,
                    "Automatic recoveries are disabled for all clusters.",
                    Actions.ENABLE_RECOVERIES));
        }
        return findings;
    }
}
