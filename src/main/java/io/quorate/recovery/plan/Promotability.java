package io.quorate.recovery.plan;

import io.quorate.model.ApplierSettings;
import io.quorate.model.Instance;
import io.quorate.model.Member;
import io.quorate.model.Place;
import io.quorate.model.Privileges;
import io.quorate.model.PromotionRule;
import io.quorate.model.ReplicationGap;
import io.quorate.model.gtid.GtidSource;
import io.quorate.model.gtid.OracleGtidSet;
import io.quorate.recovery.plan.RecoveryPolicy.Constraints;
import io.quorate.recovery.plan.RecoveryPolicy.RelayLogs;
import io.quorate.settings.RecoveryKeys;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Who may be promoted: the operator's constraints and what a primary must be able to do, as one list of objections. */
final class Promotability {

    private final Member failed;
    private final Constraints constraints;
    private final Majority majority;
    private final Optional<Reach> total;
    private final boolean hasCompleteServer;
    private final boolean makesWritable;
    private final boolean mayLagBeOverridden;

    /** @param contenders not empty */
    Promotability(PrimaryFailure failure, Contenders contenders, RecoveryPolicy policy) {
        this.failed = failure.failedMember();
        this.constraints = policy.constraints();
        this.makesWritable = policy.promotion().isApplied();
        this.mayLagBeOverridden = !failure.isWantedByRule();
        this.total = contenders.total();
        List<Instance> candidates = contenders.all().stream()
                .filter(contender -> !contender.hasPermanentGap())
                .filter(contender -> ownObjections(contender).stream().noneMatch(Objection::bars))
                .map(Contender::instance)
                .toList();
        this.hasCompleteServer = !candidates.isEmpty() || failed.isLastCheckValid();
        this.majority = Majority.of(contenders.instances(), candidates);
    }

    /** All there is against this replica, once it was measured; empty when it may be promoted. */
    List<Objection> objections(Contender contender) {
        List<Objection> found = standing(contender);
        addBacklogObjection(contender, found);
        if (contender.gap().isEmpty() && lacksOwnTransactions(contender)) {
            found.add(new Objection(
                    "it lacks transactions that it wrote itself, and skips them unless its server_id has changed",
                    Drawback.BLEMISH));
        }
        contender
                .downtime()
                .ifPresent(downtime ->
                        found.add(new Objection("it is downtimed: " + downtime.reason(), Drawback.DOWNTIMED)));
        return found;
    }

    /** What is against it whatever its relay logs hold; can be told before anything is touched. */
    List<Objection> standing(Contender contender) {
        List<Objection> found = ownObjections(contender);
        addMinorityObjections(contender.instance(), found);
        contender.gap().map(this::ofGap).ifPresent(found::add);
        return found;
    }

    /** An operator may accept a gap only where the primary is gone and no complete replica can be promoted. */
    private Objection ofGap(ReplicationGap gap) {
        if (!gap.isPermanent()) {
            return new Objection(gap.describe(), Drawback.BLEMISH);
        }
        return hasCompleteServer ? Objection.firm(gap.describe()) : Objection.overridable(gap.describe());
    }

    /** MySQL's GTIDs name the writer's UUID, but not the server ID that decides whether its events are skipped. */
    private boolean lacksOwnTransactions(Contender contender) {
        return total.orElse(null) instanceof Reach.Transactions all
                && all.set() instanceof OracleGtidSet held
                && GtidSource.parseUuid(contender.instance().serverUuid())
                        .flatMap(
                                own -> contender.receivedGtids().map(has -> !has.contains(held.onlyUuids(Set.of(own)))))
                        .orElse(false);
    }

    /** Those that do not depend on the other replicas. */
    private List<Objection> ownObjections(Contender contender) {
        List<Objection> found = new ArrayList<>();
        addRuleObjections(contender, found);
        addLogObjections(contender.instance(), found);
        addPlaceObjections(contender.member(), found);
        addProgressObjections(contender, found);
        addPrivilegeObjection(contender.instance(), found);
        addSettingObjections(contender.instance(), found);
        contender.incompleteness().map(this::incomplete).ifPresent(found::add);
        contender.blockedBy().ifPresent(by -> found.add(new Objection(by.describe(), Drawback.BLOCKED)));
        return found;
    }

    private Objection blemish(String reason) {
        return constraints.lastResort().isPrevented()
                ? Objection.overridable(
                        reason + " (" + constraints.decider(RecoveryKeys.PREVENT_LAST_RESORT_PROMOTION) + ")")
                : new Objection(reason, Drawback.BLEMISH);
    }

    private Objection incomplete(String cause) {
        String reason = "its data may be incomplete: " + cause;
        return constraints.lastResort().allowsFiltered()
                ? new Objection(reason, Drawback.FILTERED)
                : Objection.firm(
                        reason + " (" + constraints.decider(RecoveryKeys.ALLOW_FILTERED_PROMOTION) + " is off)");
    }

    private static void addSettingObjections(Instance instance, List<Objection> found) {
        ApplierSettings.skipping(instance)
                .ifPresent(setting ->
                        found.add(new Objection("its applier can skip changes (" + setting + ")", Drawback.BLEMISH)));
        if (instance.settings().isOn("offline_mode")) {
            found.add(new Objection("it refuses clients (offline_mode is ON)", Drawback.BLOCKED));
        }
    }

    private void addPrivilegeObjection(Instance instance, List<Objection> found) {
        List<String> missing = instance.hindrances().missingPrivileges().stream()
                .filter(privilege -> Privileges.isIndispensable(privilege, makesWritable))
                .toList();
        if (!missing.isEmpty()) {
            found.add(new Objection(
                    "the topology account lacks " + String.join(", ", missing) + " on it", Drawback.MISSING_PRIVILEGE));
        }
    }

    private void addRuleObjections(Contender contender, List<Objection> found) {
        if (contender.rule() == PromotionRule.MUST_NOT) {
            found.add(Objection.firm("its promotion rule is must_not").about(Objection.Topic.PROMOTION_RULE));
        }
        constraints.ignoredHosts().stream()
                .filter(p -> p.mayBeFoundIn(contender.key().toString()))
                .findFirst()
                .ifPresent(p -> found.add(Objection.firm("it matches "
                                + constraints.decider(RecoveryKeys.PROMOTION_IGNORE_HOSTNAME_FILTERS) + " (" + p + ")")
                        .about(Objection.Topic.PROMOTION_RULE)));
        if (contender.instance().isBinlogServer()) {
            found.add(Objection.firm("it is a binlog server"));
        }
        if (contender.instance().channels().stream()
                        .filter(channel -> channel.source().reattached().isValid())
                        .count()
                > 1) {
            found.add(
                    Objection.overridable("it has several replication channels").about(Objection.Topic.CHANNELS));
        }
    }

    private void addLogObjections(Instance instance, List<Objection> found) {
        if (!instance.binaryLog().isEnabled()) {
            found.add(Objection.firm("it has no binary log").about(Objection.Topic.BINARY_LOG));
        } else if (!instance.binaryLog().logsReplicaUpdates()) {
            found.add(Objection.firm("it does not log replicated transactions (log_replica_updates is off)")
                    .about(Objection.Topic.BINARY_LOG));
        }
    }

    private void addMinorityObjections(Instance instance, List<Objection> found) {
        if (majority.version().isOlderLineThan(instance.version())) {
            found.add(blemish("its version " + instance.version().line() + " is above the "
                    + majority.version().line() + " of most replicas"));
        }
        if (instance.binaryLog().formatRank() > majority.formatRank()) {
            found.add(blemish("its binlog_format is " + instance.binaryLog().format() + ", unlike most replicas"));
        }
    }

    private void addPlaceObjections(Member candidate, List<Objection> found) {
        if (failed.instance().isEmpty() && (constraints.sameDataCenter() || constraints.sameRegion())) {
            found.add(Objection.firm("the location of " + failed.key()
                    + " is unknown, and failover to another location is not allowed"));
            return;
        }
        Place here = failed.place();
        Place there = candidate.place();
        if (constraints.sameDataCenter() && !here.dataCenter().equals(there.dataCenter())) {
            found.add(Objection.firm("it is in data center '" + there.dataCenter() + "', not in '" + here.dataCenter()
                    + "' (" + constraints.decider(RecoveryKeys.PREVENT_CROSS_DATA_CENTER_MASTER_FAILOVER) + ")"));
        }
        if (constraints.sameRegion() && !here.region().equals(there.region())) {
            found.add(Objection.firm("it is in region '" + there.region() + "', not in '" + here.region() + "' ("
                    + constraints.decider(RecoveryKeys.PREVENT_CROSS_REGION_MASTER_FAILOVER) + ")"));
        }
    }

    private void addProgressObjections(Contender contender, List<Objection> found) {
        if (contender.isDelayed()) {
            found.add(Objection.overridable("it has a configured delay of "
                            + contender.channel().configuredDelay().toSeconds() + " s")
                    .about(Objection.Topic.DELAY));
        }
        if (contender.hasErrant()) {
            found.add(blemish("it has errant transactions: "
                            + contender.errant().orElseThrow().toLine())
                    .about(Objection.Topic.ERRANT_TRANSACTIONS));
        }
        addLagObjection(contender, found);
    }

    private void addBacklogObjection(Contender contender, List<Objection> found) {
        boolean isBehind = !contender.isApplied();
        if (isBehind && contender.channel().sqlError().isPresent()) {
            found.add(Objection.firm(
                    "its SQL thread stopped with error " + contender.channel().sqlError()));
        } else if (isBehind && constraints.relayLogs() == RelayLogs.REFUSE) {
            found.add(Objection.firm("its relay logs are not applied yet ("
                    + constraints.decider(RecoveryKeys.FAIL_MASTER_PROMOTION_IF_SQL_THREAD_NOT_UP_TO_DATE) + ")"));
        }
    }

    private void addLagObjection(Contender contender, List<Objection> found) {
        constraints.lagLimit().ifPresent(limit -> {
            boolean isWithin = contender.member().lag().fold(lag -> lag.compareTo(limit) < 0, () -> false);
            if (!isWithin) {
                found.add(new Objection(
                        "its lag (" + contender.member().lag() + ") is not below " + limit.toMinutes() + " min ("
                                + constraints.decider(RecoveryKeys.FAIL_MASTER_PROMOTION_ON_LAG_MINUTES) + ")",
                        mayLagBeOverridden ? Drawback.NEEDS_OPERATOR : Drawback.FORBIDDEN));
            }
        });
    }
}
