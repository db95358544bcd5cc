package io.quorate.health.findings;

import io.quorate.base.text.Plurals;
import io.quorate.control.act.recovery.plan.readiness.MissingGrants;
import io.quorate.model.Downtime;
import io.quorate.model.Instance;
import io.quorate.model.Member;
import io.quorate.model.Privileges;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.findings.FindingAction;
import io.quorate.model.findings.FindingAction.Kind;
import io.quorate.model.findings.FindingCode;
import io.quorate.model.findings.FindingSeverity;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The rules about a cluster's recent recoveries, and about whether its next failover would work. */
final class FailoverRules {

    private FailoverRules() {}

    /** @param serverFindings the findings about the cluster's servers */
    static List<DraftFinding> evaluate(ClusterFacts facts, List<DraftFinding> serverFindings) {
        List<DraftFinding> findings = new ArrayList<>();
        Optional<DraftFinding> privileges = missingPrivileges(facts);
        privileges.ifPresent(findings::add);
        boolean isFailoverBlocked =
                serverFindings.stream().anyMatch(finding -> finding.code() == FindingCode.FAILOVER_BLOCKED);
        for (RecoveryRecord recovery : facts.activeRecoveries()) {
            if (!isFailoverBlocked || !recovery.kind().replacesPrimary()) {
                ofRecovery(facts, recovery).ifPresent(findings::add);
            }
        }
        missingReplicationAccount(facts).ifPresent(findings::add);
        RewindFindings.notReady(facts).ifPresent(findings::add);
        // A more urgent finding, or the missing privileges, already explain why a failover would not work.
        boolean isExplained =
                serverFindings.stream().anyMatch(finding -> finding.severity() == FindingSeverity.CRITICAL)
                        || privileges
                                .filter(finding -> finding.severity() == FindingSeverity.WARNING)
                                .isPresent();
        facts.topology()
                .primary()
                .filter(primary -> !isExplained && primary.isLastCheckValid() && !facts.isLeftBehind(primary.key()))
                .flatMap(primary -> readiness(facts, primary))
                .ifPresent(findings::add);
        return findings;
    }

    private static Optional<DraftFinding> ofRecovery(ClusterFacts facts, RecoveryRecord recovery) {
        String name = (recovery.kind().replacesPrimary() ? "The failover of " : "The recovery of ")
                + recovery.failure().key();
        String time = Sentences.timeOfDay(recovery.startedAt());
        DraftFinding finding;
        if (recovery.isRunning()) {
            finding =
                    facts.finding(FindingCode.RECOVERY_RUNNING, name + " is running", Actions.followRecovery(recovery));
        } else if (recovery.result().filter(RecoveryRecord.Result::isSuccessful).isEmpty()) {
            finding = facts.finding(
                    FindingCode.RECOVERY_FAILED, name + " at " + time + " failed", Actions.acknowledge(recovery));
        } else if (recovery.kind().replacesPrimary()) {
            boolean hasBlockEnded = facts.topology()
                    .primary()
                    .filter(primary -> facts.hasBlockEnded(recovery, primary.key()))
                    .isPresent();
            finding = facts.finding(
                            FindingCode.RECOVERY_UNACKNOWLEDGED,
                            name + " at " + time
                                    + (hasBlockEnded
                                            ? " is not acknowledged; the cluster is whole, and can fail over again"
                                            : " blocks the next automatic failover"),
                            Actions.acknowledge(recovery))
                    .asInfoIf(hasBlockEnded || !facts.forecasts().isFailoverOn());
        } else {
            return Optional.empty();
        }
        return Optional.of(finding.withSubject(recovery.failure().key().toString())
                .withSince(recovery.ended().or(() -> Optional.of(recovery.startedAt()))));
    }

    private static Optional<DraftFinding> readiness(ClusterFacts facts, Member primary) {
        boolean isElectedByGroup = primary.instance().flatMap(Instance::group).isPresent();
        if (!isElectedByGroup && !facts.forecasts().isFailoverOn()) {
            return Optional.of(aboutCluster(
                    facts,
                    FindingCode.FAILOVER_OFF,
                    "Automatic failover is off for this cluster",
                    Actions.setPolicy(facts.cluster(), "If it should be on, enable it.", "recoverPrimary=true")));
        }
        Optional<Downtime> downtime = primary.downtimeAt(facts.now());
        if (downtime.isPresent() && !isElectedByGroup) {
            boolean isDeliberate = DraftFinding.hasOperatorDowntime(primary, facts.now());
            return Optional.of(facts.finding(
                            isDeliberate ? FindingCode.FAILOVER_OFF : FindingCode.FAILOVER_NOT_READY,
                            primary,
                            "A downtime suspends the automatic failover of " + primary.key(),
                            Actions.endDowntime(facts.cluster(), primary, facts.now()))
                    .withSince(downtime.map(Downtime::begins)));
        }
        List<Member> replicas = facts.topology().replicasOf(primary.key());
        boolean areAllReplicasDowntimed = !replicas.isEmpty()
                && replicas.stream().allMatch(replica -> DraftFinding.hasOperatorDowntime(replica, facts.now()));
        return facts.forecasts()
                .failoverObstacle()
                .map(obstacle -> aboutCluster(
                                facts,
                                FindingCode.FAILOVER_NOT_READY,
                                "The cluster is not ready for a failover: " + obstacle,
                                Actions.showReadiness(facts.cluster()))
                        .silencedIf(areAllReplicasDowntimed));
    }

    private static Optional<DraftFinding> missingReplicationAccount(ClusterFacts facts) {
        return facts.topology()
                .primary()
                .filter(primary -> !facts.isLeftBehind(primary.key())
                        && primary.instance()
                                .filter(server -> server.version().isMariaDb()
                                        && server.channels().isEmpty())
                                .isPresent())
                .filter(primary -> {
                    List<Instance> replicas = facts.topology().replicasOf(primary.key()).stream()
                            .flatMap(replica -> replica.instance().stream())
                            .toList();
                    return !replicas.isEmpty()
                            && replicas.stream().noneMatch(Instance::replicationCredentialsAvailable);
                })
                .map(primary -> facts.finding(
                                FindingCode.TAKEOVER_NOT_READY,
                                "MariaDB does not reveal its replication account, so a takeover is refused, and a former primary cannot rejoin",
                                Actions.instruction(
                                        Kind.NONE,
                                        "Set ReplicationUser and ReplicationPassword, or ReplicationCredentialsQuery, on every node, and reload the nodes."))
                        .asInfoIf(!facts.forecasts().isFailoverOn()));
    }

    /** The subject is the cluster's name, because both parts of a split cluster have the same cluster ID. */
    private static DraftFinding aboutCluster(
            ClusterFacts facts, FindingCode code, String message, FindingAction action) {
        return facts.finding(code, message, action).withSubject(facts.cluster().name());
    }

    private static Optional<DraftFinding> missingPrivileges(ClusterFacts facts) {
        List<Member> servers = facts.topology().members().stream()
                .filter(server -> !MissingGrants.of(server).isEmpty())
                .toList();
        if (servers.isEmpty()) {
            return Optional.empty();
        }
        List<String> privileges = servers.stream()
                .flatMap(server -> MissingGrants.of(server).stream())
                .distinct()
                .toList();
        boolean hidesReplicas = servers.stream().anyMatch(MissingGrants::hidesReplicas);
        boolean preventsFailover = facts.forecasts().isFailoverOn()
                && privileges.stream().anyMatch(privilege -> Privileges.isRequired(privilege, true));
        String others = servers.size() > 1 ? " and " + Plurals.of(servers.size() - 1, "other server") : "";
        String message = "The topology account lacks " + String.join(", ", privileges) + " on "
                + servers.get(0).key() + others + (hidesReplicas ? ", so Quorate cannot list the replicas" : "");
        FindingAction grant = new FindingAction(
                Kind.NONE,
                "Run quorate prepare, or run these statements on the primary. Then restart the nodes so that they reconnect.",
                Optional.of(MissingGrants.statement(
                        privileges, hidesReplicas, facts.settings().topologyUser())),
                Optional.empty());
        return Optional.of(facts.finding(FindingCode.MISSING_PRIVILEGES, message, grant)
                .asInfoIf(!hidesReplicas && !preventsFailover));
    }
}
