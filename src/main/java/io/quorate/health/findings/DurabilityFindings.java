package io.quorate.health.findings;

import io.quorate.base.text.Plurals;
import io.quorate.control.diagnose.analysis.DiagnosisCode;
import io.quorate.model.Acknowledgers;
import io.quorate.model.ApplierSettings;
import io.quorate.model.DurabilityPolicy;
import io.quorate.model.Instance;
import io.quorate.model.Member;
import io.quorate.model.SemiSync;
import io.quorate.model.ServerGrant;
import io.quorate.model.findings.FindingAction;
import io.quorate.model.findings.FindingAction.Kind;
import io.quorate.model.findings.FindingCode;
import io.quorate.model.findings.FindingSeverity;
import io.quorate.model.health.AcknowledgerChoice;
import io.quorate.model.health.SemiSyncCluster;
import io.quorate.model.health.SemiSyncVerdict;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The rules about commits that semi-sync blocks, and about a lossless guarantee that does not hold or could fail. */
final class DurabilityFindings {

    /** With the interval between probes, this reports blocked commits within ten seconds. */
    private static final Duration LONG_WAIT = Duration.ofSeconds(3);

    private DurabilityFindings() {}

    /** Reports nothing about an unreachable primary, a replication group, or a read-only server without replicas. */
    static List<DraftFinding> evaluate(ClusterFacts facts) {
        Member primary = facts.topology().primary().orElse(null);
        if (primary == null
                || !primary.isLastCheckValid()
                || facts.isLeftBehind(primary.key())
                || primary.instance().flatMap(Instance::group).isPresent()
                || (facts.cluster().size() == 1
                        && primary.instance().filter(Instance::isReadOnly).isPresent())) {
            return List.of();
        }
        List<DraftFinding> findings = new ArrayList<>();
        SemiSyncCluster cluster = SemiSyncCluster.of(facts.topology(), facts.durability())
                .filter(managed -> facts.durability().isLossless())
                .orElse(null);
        if (areCommitsBlocked(facts, primary)) {
            findings.add(blocked(facts, primary, cluster == null ? "" : obstacle(cluster)));
        } else if (cluster != null) {
            shortfall(facts, cluster, primary)
                    .map(finding -> isBeingSetUp(facts, cluster, primary)
                            ? finding.precededBy(settingUp(facts, primary))
                            : finding)
                    .ifPresent(findings::add);
        } else if (facts.durability().isLossless()) {
            findings.add(degraded(
                    facts,
                    "Quorate does not manage semi-sync on " + primary.key() + ", which has a source",
                    "Set the cluster's durability to unmanaged."));
        }
        if (cluster == null) {
            return List.copyOf(findings);
        }
        for (Member replica : cluster.acknowledging()) {
            replica.instance()
                    .flatMap(DurabilityFindings::unsafeSetting)
                    .ifPresent(setting -> findings.add(facts.finding(
                            FindingCode.DURABILITY_AT_RISK,
                            replica,
                            replica.key() + " acknowledges commits, but can lose them because of " + setting,
                            Actions.showServer(
                                    "Change the setting in the server's option file, and restart the server."))));
        }
        localAcknowledgements(facts, cluster, primary).ifPresent(findings::add);
        // A replica is recorded before it acknowledges, so the record also covers one whose last probe is older than
        // that.
        int recordedCount =
                Acknowledgers.of(primary).map(record -> record.servers().size()).orElse(0);
        if (cluster.hasUnknownClients() && cluster.primary().semiSync().sourceClients() > recordedCount) {
            findings.add(facts.finding(
                    FindingCode.DURABILITY_AT_RISK,
                    primary,
                    primary.key()
                            + " has a semi-sync client that Quorate does not monitor, which may hold the only copy of a commit",
                    Actions.showServer("Discover that client, or disable semi-sync on it.")));
        }
        return List.copyOf(findings);
    }

    /** Reported only if the policy could avoid it. */
    private static Optional<DraftFinding> localAcknowledgements(
            ClusterFacts facts, SemiSyncCluster cluster, Member primary) {
        AcknowledgerChoice choice = cluster.choice();
        String dataCenter = cluster.primary().location().dataCenter();
        long localCount = cluster.acknowledging().stream()
                .flatMap(replica -> replica.instance().stream())
                .filter(replica -> replica.location().dataCenter().equals(dataCenter))
                .count();
        if (cluster.policy().prefersRemote()
                || cluster.policy().mode() != DurabilityPolicy.Mode.LOSSLESS
                || localCount < cluster.policy().countFor(cluster.primary())
                || cluster.directReplicas().stream()
                        .noneMatch(replica -> choice.isRemote(replica) && choice.isSuitable(replica))) {
            return Optional.empty();
        }
        return Optional.of(facts.finding(
                FindingCode.DURABILITY_AT_RISK,
                primary,
                "The commits of " + primary.key() + " need not leave the data center " + dataCenter
                        + ", so no failover is possible if that data center fails",
                Actions.setPolicy(
                        facts.cluster(),
                        "Let commits wait for another data center, which adds a round trip to each.",
                        "preferRemote=true")));
    }

    /** The replicas' probes must agree with the primary's, which can be older than their reconnect. */
    private static boolean areCommitsBlocked(ClusterFacts facts, Member primary) {
        SemiSyncVerdict verdict = SemiSyncVerdict.of(SemiSyncCluster.semiSync(primary));
        long acknowledging = facts.topology().replicasOf(primary.key()).stream()
                .filter(SemiSyncCluster::isAcknowledging)
                .count();
        SemiSync semiSync = SemiSyncCluster.semiSync(primary);
        boolean hasWaitedLong = semiSync.isBlockingCommits()
                && facts.cluster().diagnoses().stream()
                        .filter(diagnosis -> diagnosis.key().equals(primary.key()))
                        .anyMatch(diagnosis -> diagnosis.code() == DiagnosisCode.LOCKED_SEMI_SYNC_PRIMARY
                                || (semiSync.waitingCommits() > 0
                                        && diagnosis
                                                        .facts()
                                                        .writes()
                                                        .commitWaitDuration()
                                                        .compareTo(LONG_WAIT)
                                                >= 0));
        // Nothing ends such a wait during a maintenance, so one probe is enough.
        boolean waitsInMaintenance = primary.annotations().isInOperatorMaintenanceAt(facts.now())
                && semiSync.waitingCommits() > 0
                && (!verdict.canCommit() || acknowledging < verdict.neededCount());
        return (hasWaitedLong || waitsInMaintenance || (!verdict.canCommit() && acknowledging < verdict.neededCount()))
                && primary.instance().filter(Instance::isReadOnly).isEmpty();
    }

    /** No downtime silences this finding, because planned work on replicas is not meant to stop the applications. */
    private static DraftFinding blocked(ClusterFacts facts, Member primary, String obstacle) {
        return DraftFinding.of(
                FindingCode.DURABILITY_DEGRADED,
                "The commits of " + primary.key() + " wait, because too few replicas acknowledge them" + obstacle + ".",
                unblock(facts, primary));
    }

    /** Present if the server is a primary whose commits wait. Every finding that the wait causes gives the same advice. */
    static Optional<DraftFinding> blockedCommits(ClusterFacts facts, Member server) {
        return Optional.of(server)
                .filter(primary ->
                        primary.isLastCheckValid() && !primary.isReplica() && areCommitsBlocked(facts, primary))
                .map(primary -> blocked(facts, primary, ""));
    }

    private static FindingAction unblock(ClusterFacts facts, Member primary) {
        String orElse = "Bring a replica back. Or let commits complete without one, so that a failover can lose them.";
        Optional<FindingAction> start = facts.startableReplicaOf(
                        primary.key(), replica -> replica.semiSync().replicaEnabled())
                .map(Actions::startReplicaOfSubject);
        if (start.isPresent()) {
            return start.get();
        }
        if (!facts.durability().isManaged()) {
            return Actions.command(Kind.SHOW_READINESS, orElse, "disable-semi-sync-source", primary.key());
        }
        if (primary.annotations().isInOperatorMaintenanceAt(facts.now())) {
            return Actions.command(
                    Kind.SHOW_READINESS,
                    "End the maintenance, so that Quorate may change the primary.",
                    "end-maintenance",
                    primary.key());
        }
        return facts.durability().isLossless() && facts.durability().blocksWrites()
                ? Actions.setPolicy(facts.cluster(), orElse, "onTooFewReplicas=continue")
                : Actions.instruction(
                        Kind.SHOW_READINESS,
                        "Quorate should release the commits within seconds. If it does not, end any maintenance of the replicas, and check the leader's log.");
    }

    /** Whether the cluster has never had the guarantee, and nothing is known to prevent it. */
    private static boolean isBeingSetUp(ClusterFacts facts, SemiSyncCluster cluster, Member primary) {
        return Acknowledgers.of(primary).orElse(Acknowledgers.NONE).requiredCount() == 0
                && facts.activeRecoveries().isEmpty()
                && !isInMaintenance(facts)
                && obstacle(cluster).isEmpty();
    }

    private static boolean isInMaintenance(ClusterFacts facts) {
        return facts.topology().members().stream()
                .anyMatch(member -> member.annotations().isInOperatorMaintenanceAt(facts.now()));
    }

    private static DraftFinding settingUp(ClusterFacts facts, Member primary) {
        return degraded(
                        facts,
                        "Quorate has not set up lossless semi-sync on " + primary.key()
                                + " yet, so a failover can lose commits",
                        "Wait a few seconds.")
                .withSeverity(FindingSeverity.WARNING);
    }

    private static Optional<DraftFinding> shortfall(ClusterFacts facts, SemiSyncCluster cluster, Member primary) {
        DurabilityPolicy policy = cluster.policy();
        int wanted = policy.countFor(cluster.primary());
        int ready = cluster.readyCount();
        int guaranteed = Math.min(
                SemiSyncVerdict.of(cluster.primary()).guaranteedCount(),
                Acknowledgers.of(primary).map(Acknowledgers::count).orElse(0));
        if (ready < wanted) {
            if (!cluster.primary().semiSync().isAvailable()
                    && !cluster.directReplicas().isEmpty()) {
                return Optional.of(degraded(
                        facts,
                        "The semi-sync plugins are not loaded on " + primary.key() + ", so a failover can lose commits",
                        "Check that the plugin files are in plugin_dir, and " + ServerGrant.SEMI_SYNC_PLUGINS.advice()
                                + " to Quorate's account. The audit log has the server's error."));
            }
            // A replica that Quorate cannot reach may still be acknowledging.
            boolean isBlocked = cluster.acknowledging().size() < cluster.awaitedCount();
            return Optional.of(facts.finding(
                    FindingCode.DURABILITY_DEGRADED,
                    primary.key() + " has " + ready + " of the " + Plurals.of(wanted, "acknowledging replica")
                            + " that the policy " + policy.mode().word() + " needs, so "
                            + (isBlocked ? "its commits may be waiting" : "a failover can lose commits")
                            + obstacle(cluster),
                    isBlocked && policy.blocksWrites()
                            ? Actions.instruction(
                                    Kind.SHOW_READINESS,
                                    "Bring a replica back, or set onTooFewReplicas=continue in the cluster's policy.")
                            : Actions.BRING_REPLICA_BACK));
        }
        if (guaranteed < wanted) {
            return Optional.of(degraded(
                    facts,
                    "Lossless semi-sync is not in force on " + primary.key() + ", so a failover can lose commits",
                    isInMaintenance(facts)
                            ? "End the maintenance of the cluster's servers, so that Quorate may change them."
                            : "Quorate should restore it within seconds. If it does not, check the leader's log."));
        }
        return wanted < policy.acknowledgements()
                ? Optional.of(facts.finding(
                        FindingCode.DURABILITY_DEGRADED,
                        "The policy asks for " + policy.acknowledgements()
                                + " acknowledgements, but MariaDB waits for only one",
                        Actions.setPolicy(facts.cluster(), "Ask for one acknowledgement.", "acknowledgements=1")))
                : Optional.empty();
    }

    /** Names one reason for the lack of replicas that no other finding shows; empty if there is none. */
    private static String obstacle(SemiSyncCluster cluster) {
        return cluster.directReplicas().stream()
                .flatMap(replica -> cluster
                        .choice()
                        .mayAcknowledge(replica)
                        .objection()
                        .map(reason -> "; " + replica.key() + " cannot acknowledge, because " + reason)
                        .stream())
                .findFirst()
                .orElse("");
    }

    /** MariaDB with GTIDs always discards its relay logs in a restart. No setting prevents that, so it is not reported. */
    private static Optional<String> unsafeSetting(Instance replica) {
        return ApplierSettings.errorSkippingSetting(replica)
                .or(() -> ApplierSettings.relayLogDiscardReason(replica).filter(reason -> !replica.usesMariaDbGtid()));
    }

    private static DraftFinding degraded(ClusterFacts facts, String message, String advice) {
        return facts.finding(
                FindingCode.DURABILITY_DEGRADED, message, Actions.instruction(Kind.SHOW_READINESS, advice));
    }
}
