package io.quorate.health.findings;

import io.quorate.base.text.Plurals;
import io.quorate.control.observe.readmodel.AliasConflict;
import io.quorate.model.Member;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.findings.FindingAction.Kind;
import io.quorate.model.findings.FindingCode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Applies all rules to one cluster. */
final class ClusterRules {

    private static final Duration TOLERATED_OUTAGE = Duration.ofSeconds(10);

    private ClusterRules() {}

    static List<DraftFinding> evaluate(ClusterFacts facts) {
        List<DraftFinding> findings = new ArrayList<>();
        Optional<RecoveryRecord> primaryChange = facts.runningPrimaryChange();
        if (primaryChange.isPresent()) {
            findings.add(PrimaryFailureRules.whileRunning(facts, primaryChange.get()));
            findings.addAll(unaffectedBy(facts, primaryChange.get()));
            facts.topology()
                    .primary()
                    .filter(primary -> primaryChange.get().isPlanned()
                            && primary.observation().failure().isPresent())
                    .ifPresent(primary -> findings.add(PrimaryFailureRules.ofUnreachable(facts, primary)));
            findings.addAll(outagesDuringTakeover(facts, primaryChange.get()));
        } else {
            for (Member server : facts.topology().members()) {
                if (!facts.isLeftBehind(server.key())) {
                    findings.addAll(ServerRules.evaluate(facts, server));
                }
            }
            facts.leftBehind().forEach(server -> findings.addAll(LeftBehindRules.evaluate(facts, server)));
            findings.addAll(FailoverRules.evaluate(facts, findings));
            findings.addAll(LeftBehindRules.unfinishedPromotion(facts));
            LeftBehindRules.noUnfencedPrimary(facts).ifPresent(findings::add);
            findings.addAll(DurabilityFindings.evaluate(facts));
            findings.addAll(WriteFindings.evaluate(facts));
            findings.addAll(RepairFindings.evaluate(facts));
        }
        findings.addAll(PasswordFindings.evaluate(facts));
        findings.addAll(ReaderFindings.evaluate(facts));
        CopyFindings.addTo(findings, facts);
        staleData(facts).ifPresent(findings::add);
        facts.cluster().aliasConflict().ifPresent(conflict -> findings.add(aliasConflict(facts, conflict)));
        if (!facts.hasQuorum()) {
            findings.add(facts.finding(
                    FindingCode.FAILOVER_UNAVAILABLE,
                    "The cluster cannot fail over while Quorate has no quorum",
                    Actions.SHOW_NODES));
        }
        return findings;
    }

    /** A takeover stops writes for a moment. Once it has run for longer, it no longer explains an outage. */
    private static List<DraftFinding> outagesDuringTakeover(ClusterFacts facts, RecoveryRecord recovery) {
        return facts.topology().primary().stream()
                .filter(primary ->
                        recovery.isPlanned() && primary.isLastCheckValid() && !facts.isLeftBehind(primary.key()))
                .filter(primary -> facts.now().isAfter(recovery.startedAt().plus(TOLERATED_OUTAGE)))
                .flatMap(primary -> Stream.concat(
                        ServerRules.evaluate(facts, primary).stream()
                                .filter(finding -> finding.code().stopsWrites()),
                        DurabilityFindings.blockedCommits(facts, primary).stream()))
                .toList();
    }

    /** The findings that a running failover or takeover does not cause. Dropping them would resolve their alerts. */
    private static List<DraftFinding> unaffectedBy(ClusterFacts facts, RecoveryRecord recovery) {
        Stream<DraftFinding> ofMembers = facts.topology().members().stream()
                .filter(server -> !server.key().equals(recovery.failure().key()) && !facts.isLeftBehind(server.key()))
                .flatMap(server -> ServerRules.lastingFindings(facts, server).stream());
        Stream<DraftFinding> ofLeftBehind = facts.leftBehind().stream()
                .filter(server -> server.status()
                        .filter(status -> !status.recoveryUid().equals(recovery.uid()))
                        .isPresent())
                .flatMap(server -> LeftBehindRules.evaluate(facts, server).stream());
        return Stream.concat(ofMembers, ofLeftBehind).toList();
    }

    private static Optional<DraftFinding> staleData(ClusterFacts facts) {
        Duration maxAge = facts.settings().thresholds().maxRecentCheckAge();
        List<Member> staleServers = facts.topology().members().stream()
                .filter(server -> server.observation().failure().isEmpty()
                        && !server.observation().isCheckedWithin(maxAge, facts.now()))
                .toList();
        if (staleServers.isEmpty()) {
            return Optional.empty();
        }
        String others = staleServers.size() > 1 ? " and " + Plurals.of(staleServers.size() - 1, "other server") : "";
        return Optional.of(facts.finding(
                        FindingCode.STALE_DATA,
                        "Quorate has no recent probe of " + staleServers.get(0).key() + others
                                + ", so a failure could go unnoticed",
                        Actions.instruction(Kind.SHOW_NODES, "Check the load and the log of the Quorate node."))
                .withSince(staleServers.stream()
                        .flatMap(server -> server.observation().lastChecked().stream())
                        .min(Comparator.naturalOrder()))
                .silencedIf(staleServers.stream()
                        .allMatch(server -> DraftFinding.hasOperatorDowntime(server, facts.now()))));
    }

    private static DraftFinding aliasConflict(ClusterFacts facts, AliasConflict conflict) {
        return facts.finding(
                FindingCode.ALIAS_CONFLICT,
                "The cluster claims the alias '" + conflict.alias() + "', which belongs to " + conflict.holder(),
                Actions.instruction(Kind.NONE, "Give one of the clusters another alias with set-cluster-alias."));
    }
}
