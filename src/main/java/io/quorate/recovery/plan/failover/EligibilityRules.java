package io.quorate.recovery.plan.failover;

import io.quorate.model.ApplierSettings;
import io.quorate.model.Instance;
import io.quorate.model.Member;
import io.quorate.model.Privileges;
import io.quorate.model.PromotionRule;
import io.quorate.model.ReplicationGap;
import io.quorate.model.ServerLocation;
import io.quorate.model.gtid.GtidSource;
import io.quorate.model.gtid.OracleGtidSet;
import io.quorate.recovery.plan.Drawback;
import io.quorate.recovery.plan.RecoveryPolicy;
import io.quorate.recovery.plan.RecoveryPolicy.Constraints;
import io.quorate.recovery.plan.RecoveryPolicy.RelayLogs;
import io.quorate.settings.RecoveryKeys;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Checks a candidate against the operator's constraints and the technical requirements for a primary, and lists the
 * objections.
 */
final class EligibilityRules {

    private final Member failed;
    private final Constraints constraints;
    private final ReplicaMajority majority;
    private final Optional<ReplicationProgress> total;
    private final boolean hasCompleteServer;
    private final boolean makesWritable;
    private final boolean mayLagBeOverridden;

    /** Creates the rules for one failure. {@code candidateSet} must not be empty. */
    EligibilityRules(PrimaryFailure failure, CandidateSet candidateSet, RecoveryPolicy policy) {
        this.failed = failure.failedMember();
        this.constraints = policy.constraints();
        this.makesWritable = policy.promotion().isApplied();
        this.mayLagBeOverridden = !failure.isDesignatedByRule();
        this.total = candidateSet.total();
        List<Instance> candidates = candidateSet.all().stream()
                .filter(candidate -> !candidate.hasPermanentGap())
                .filter(candidate -> ownObjections(candidate).stream().noneMatch(Objection::preventsAutomaticPromotion))
                .map(Candidate::instance)
                .toList();
        this.hasCompleteServer = !candidates.isEmpty() || failed.isLastCheckValid();
        this.majority = ReplicaMajority.of(candidateSet.instances(), candidates);
    }

    /** All objections against a replica that has been measured. */
    List<Objection> objections(Candidate candidate) {
        List<Objection> found = staticObjections(candidate);
        addBacklogObjection(candidate, found);
        if (candidate.gap().isEmpty() && lacksOwnTransactions(candidate)) {
            found.add(new Objection(
                    "it lacks transactions that it wrote itself, and would skip them in a catch-up unless its server_id has changed",
                    Drawback.MINOR_FLAW));
        }
        candidate
                .downtime()
                .ifPresent(downtime ->
                        found.add(new Objection("it is downtimed: " + downtime.reason(), Drawback.DOWNTIMED)));
        return found;
    }

    /** The objections that do not depend on the relay logs, and so are known before any server is changed. */
    List<Objection> staticObjections(Candidate candidate) {
        List<Objection> found = ownObjections(candidate);
        addMinorityObjections(candidate.instance(), found);
        candidate.gap().map(this::gapObjection).ifPresent(found::add);
        return found;
    }

    /** An operator may accept a gap only if the primary is unreachable and no complete replica can be promoted. */
    private Objection gapObjection(ReplicationGap gap) {
        if (!gap.isPermanent()) {
            return new Objection(gap.describe(), Drawback.MINOR_FLAW);
        }
        return hasCompleteServer ? Objection.forbidden(gap.describe()) : Objection.overridable(gap.describe());
    }

    /**
     * Whether the candidate lacks transactions that carry its own {@code server_uuid}. A replica skips events with its
     * own {@code server_id}, so a catch-up may not supply them. This is not certain, because a GTID does not show which
     * {@code server_id} the server had at the time.
     */
    private boolean lacksOwnTransactions(Candidate candidate) {
        return total.orElse(null) instanceof ReplicationProgress.Transactions all
                && all.set() instanceof OracleGtidSet held
                && GtidSource.parseUuid(candidate.instance().serverUuid())
                        .flatMap(own -> candidate
                                .receivedGtids()
                                .map(received -> !received.contains(held.onlyUuids(Set.of(own)))))
                        .orElse(false);
    }

    /** The objections that do not depend on the other replicas. */
    private List<Objection> ownObjections(Candidate candidate) {
        List<Objection> found = new ArrayList<>();
        addRuleObjections(candidate, found);
        addBinlogObjections(candidate.instance(), found);
        addLocationObjections(candidate.member(), found);
        addProgressObjections(candidate, found);
        addPrivilegeObjection(candidate.instance(), found);
        addSettingObjections(candidate.instance(), found);
        candidate.incompleteness().map(this::incomplete).ifPresent(found::add);
        candidate.blockedBy().ifPresent(by -> found.add(new Objection(by.describe(), Drawback.BLOCKED)));
        return found;
    }

    private Objection minorFlaw(String reason) {
        return constraints.lastResort().isPrevented()
                ? Objection.overridable(
                        reason + " (" + constraints.describeSetting(RecoveryKeys.PREVENT_LAST_RESORT_PROMOTION) + ")")
                : new Objection(reason, Drawback.MINOR_FLAW);
    }

    private Objection incomplete(String cause) {
        String reason = "its data may be incomplete: " + cause;
        return constraints.lastResort().allowsFiltered()
                ? new Objection(reason, Drawback.FILTERED)
                : Objection.forbidden(reason + " (" + constraints.describeSetting(RecoveryKeys.ALLOW_FILTERED_PROMOTION)
                        + " is off)");
    }

    private static void addSettingObjections(Instance instance, List<Objection> found) {
        ApplierSettings.errorSkippingSetting(instance)
                .ifPresent(setting -> found.add(
                        new Objection("its applier can skip changes (" + setting + ")", Drawback.MINOR_FLAW)));
        if (instance.settings().isOn("offline_mode")) {
            found.add(new Objection("it refuses clients (offline_mode is ON)", Drawback.BLOCKED));
        }
    }

    private void addPrivilegeObjection(Instance instance, List<Objection> found) {
        List<String> missing = instance.hindrances().missingPrivileges().stream()
                .filter(privilege -> Privileges.isRequired(privilege, makesWritable))
                .toList();
        if (!missing.isEmpty()) {
            found.add(new Objection(
                    "the topology account lacks " + String.join(", ", missing) + " on it", Drawback.MISSING_PRIVILEGE));
        }
    }

    private void addRuleObjections(Candidate candidate, List<Objection> found) {
        if (candidate.rule() == PromotionRule.MUST_NOT) {
            found.add(Objection.forbidden("its promotion rule is must_not").withTopic(Objection.Topic.PROMOTION_RULE));
        }
        constraints.ignoredHosts().stream()
                .filter(p -> p.mayBeFoundIn(candidate.key().toString()))
                .findFirst()
                .ifPresent(p -> found.add(Objection.forbidden("it matches "
                                + constraints.describeSetting(RecoveryKeys.PROMOTION_IGNORE_HOSTNAME_FILTERS) + " (" + p
                                + ")")
                        .withTopic(Objection.Topic.PROMOTION_RULE)));
        if (candidate.instance().isBinlogServer()) {
            found.add(Objection.forbidden("it is a binlog server"));
        }
        if (candidate.instance().channels().stream()
                        .filter(channel -> channel.source().reattached().isValid())
                        .count()
                > 1) {
            found.add(
                    Objection.overridable("it has several replication channels").withTopic(Objection.Topic.CHANNELS));
        }
    }

    private void addBinlogObjections(Instance instance, List<Objection> found) {
        if (!instance.binaryLog().isEnabled()) {
            found.add(Objection.forbidden("it has no binary log").withTopic(Objection.Topic.BINARY_LOG));
        } else if (!instance.binaryLog().logsReplicaUpdates()) {
            found.add(Objection.forbidden("it does not log replicated transactions (log_replica_updates is off)")
                    .withTopic(Objection.Topic.BINARY_LOG));
        }
    }

    private void addMinorityObjections(Instance instance, List<Objection> found) {
        if (majority.version().isOlderSeriesThan(instance.version())) {
            found.add(minorFlaw("its version " + instance.version().series() + " is newer than version "
            + majority.version().series() + ", which most replicas run"));
        }
        if (instance.binaryLog().formatRank() > majority.formatRank()) {
            found.add(minorFlaw("its binlog_format is " + instance.binaryLog().format() + ", unlike most replicas"));
        }
    }

    private void addLocationObjections(Member candidate, List<Objection> found) {
        if (failed.instance().isEmpty() && (constraints.sameDataCenter() || constraints.sameRegion())) {
            found.add(Objection.forbidden("the location of " + failed.key()
                    + " is unknown, and failover to another location is not allowed"));
            return;
        }
        ServerLocation failedLocation = failed.place();
        ServerLocation candidateLocation = candidate.place();
        if (constraints.sameDataCenter() && !failedLocation.dataCenter().equals(candidateLocation.dataCenter())) {
            found.add(Objection.forbidden("it is in data center '" + candidateLocation.dataCenter() + "', not in '"
                    + failedLocation.dataCenter() + "' ("
                    + constraints.describeSetting(RecoveryKeys.PREVENT_CROSS_DATA_CENTER_MASTER_FAILOVER) + ")"));
        }
        if (constraints.sameRegion() && !failedLocation.region().equals(candidateLocation.region())) {
            found.add(Objection.forbidden(
                    "it is in region '" + candidateLocation.region() + "', not in '" + failedLocation.region() + "' ("
                            + constraints.describeSetting(RecoveryKeys.PREVENT_CROSS_REGION_MASTER_FAILOVER) + ")"));
        }
    }

    private void addProgressObjections(Candidate candidate, List<Objection> found) {
        if (candidate.isDelayed()) {
            found.add(Objection.overridable("it has a configured delay of "
                            + candidate.channel().configuredDelay().toSeconds() + " s")
                    .withTopic(Objection.Topic.DELAY));
        }
        if (candidate.hasErrant()) {
            found.add(minorFlaw("it has errant transactions: "
                            + candidate.errant().orElseThrow().toLine())
                    .withTopic(Objection.Topic.ERRANT_TRANSACTIONS));
        }
        addLagObjection(candidate, found);
    }

    private void addBacklogObjection(Candidate candidate, List<Objection> found) {
        boolean isBehind = !candidate.isApplied();
        if (isBehind && candidate.channel().sqlError().isPresent()) {
            found.add(Objection.forbidden(
                    "its SQL thread stopped with error " + candidate.channel().sqlError()));
        } else if (isBehind && constraints.relayLogs() == RelayLogs.REFUSE) {
            found.add(Objection.forbidden("its relay logs are not applied yet ("
                    + constraints.describeSetting(RecoveryKeys.FAIL_MASTER_PROMOTION_IF_SQL_THREAD_NOT_UP_TO_DATE)
                    + ")"));
        }
    }

    private void addLagObjection(Candidate candidate, List<Objection> found) {
        constraints.lagLimit().ifPresent(limit -> {
            boolean isWithin = candidate.member().lag().fold(lag -> lag.compareTo(limit) < 0, () -> false);
            if (!isWithin) {
                found.add(new Objection(
                        "its lag (" + candidate.member().lag() + ") is not below " + limit.toMinutes() + " min ("
                                + constraints.describeSetting(RecoveryKeys.FAIL_MASTER_PROMOTION_ON_LAG_MINUTES) + ")",
                        mayLagBeOverridden ? Drawback.NEEDS_OPERATOR : Drawback.FORBIDDEN));
            }
        });
    }
}
