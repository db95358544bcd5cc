package io.quorate.control.act.recovery.plan.failover;

import io.quorate.base.regex.UserPattern;
import io.quorate.config.keys.RecoveryKeys;
import io.quorate.control.act.recovery.plan.Drawback;
import io.quorate.control.act.recovery.plan.RecoveryPolicy;
import io.quorate.control.act.recovery.plan.RecoveryPolicy.Constraints;
import io.quorate.control.act.recovery.plan.RecoveryPolicy.RelayLogPolicy;
import io.quorate.model.Acknowledgers;
import io.quorate.model.DurabilityPolicy;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.Privileges;
import io.quorate.model.ServerLocation;
import io.quorate.model.gtid.GtidSource;
import io.quorate.model.gtid.OracleGtidSet;
import io.quorate.model.health.AcknowledgerChoice;
import io.quorate.model.health.Answer;
import io.quorate.model.health.Condition;
import io.quorate.model.health.ServerVerdict;
import io.quorate.model.health.ServerVerdict.Reason;
import io.quorate.model.health.Use;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Lists the objections against a candidate: its {@link ServerVerdict} as the policy adjusts it, and the rules that
 * compare the candidate with the failed primary and the other replicas.
 */
final class EligibilityRules {

    private final PrimaryFailure failure;
    private final Constraints constraints;
    private final ReplicaMajority majority;
    private final Optional<ReplicationProgress> combinedProgress;
    private final boolean hasServerWithCompleteData;
    private final boolean makesWritable;
    private final DurabilityPolicy durability;
    private final List<Candidate> replicas;
    private final boolean isCrossDcGuaranteePossible;

    /** Creates the rules for one failure. {@code candidateSet} must not be empty. */
    EligibilityRules(PrimaryFailure failure, CandidateSet candidateSet, RecoveryPolicy policy) {
        this.failure = failure;
        this.constraints = policy.constraints();
        this.durability = policy.durability();
        this.replicas = candidateSet.candidates();
        this.isCrossDcGuaranteePossible = durability.mode() == DurabilityPolicy.Mode.LOSSLESS_CROSS_DC
                && replicas.stream().anyMatch(this::hasEnoughAcknowledgers);
        this.makesWritable = policy.promotion().appliesMySqlPromotion();
        this.combinedProgress = candidateSet.combinedProgress();
        List<Instance> candidates = candidateSet.candidates().stream()
                .filter(candidate -> !candidate.hasPermanentGap())
                .filter(candidate -> objectionsIgnoringOtherReplicas(candidate).stream()
                        .noneMatch(Objection::preventsAutomaticPromotion))
                .map(Candidate::instance)
                .toList();
        this.hasServerWithCompleteData =
                !candidates.isEmpty() || failure.failedMember().isLastCheckValid();
        this.majority = ReplicaMajority.of(candidateSet.instances(), candidates);
    }

    /** All objections against a replica whose position was read after its I/O thread had been stopped. */
    List<Objection> objections(Candidate candidate) {
        List<Objection> objections = objectionsKnownInAdvance(candidate);
        addBacklogObjection(candidate, objections);
        addAcknowledgerObjection(candidate, objections);
        if (replicas.stream().anyMatch(candidate::rejectsTransactionsOf)) {
            objections.add(
                    Objection.overridable(
                            "its errant transactions conflict with those that it lacks, so naming it as the successor gives those up"));
        }
        if (candidate.gap().isEmpty() && lacksSelfWrittenTransactions(candidate)) {
            objections.add(new Objection(
                    "it lacks transactions that it wrote itself, and would skip them in a catch-up unless its server_id has changed",
                    Drawback.MINOR_FLAW));
        }
        conditionObjections(candidate)
                .filter(objection -> objection.isAbout(Condition.DOWNTIMED))
                .forEach(objections::add);
        return objections;
    }

    /** The objections that do not depend on the relay logs, and so are known before any server is changed. */
    List<Objection> objectionsKnownInAdvance(Candidate candidate) {
        List<Objection> objections = objectionsIgnoringOtherReplicas(candidate);
        addVersionAndFormatObjections(candidate.instance(), objections);
        return objections;
    }

    /**
     * Whether the candidate lacks transactions that carry its own {@code server_uuid}. A replica skips events with its
     * own {@code server_id}, so a catch-up may not supply them. This is not certain, because a GTID does not show which
     * {@code server_id} the server had at the time.
     */
    private boolean lacksSelfWrittenTransactions(Candidate candidate) {
        return combinedProgress.orElse(null) instanceof ReplicationProgress.Transactions combinedTransactions
                && combinedTransactions.set() instanceof OracleGtidSet combinedGtids
                && GtidSource.parseUuid(candidate.instance().serverUuid())
                        .flatMap(serverUuid -> candidate
                                .receivedGtids()
                                .map(received -> !received.contains(combinedGtids.onlyUuids(Set.of(serverUuid)))))
                        .orElse(false);
    }

    /** The objections that do not depend on the other replicas. */
    private List<Objection> objectionsIgnoringOtherReplicas(Candidate candidate) {
        List<Objection> objections = conditionObjections(candidate)
                .filter(objection -> !objection.isAbout(Condition.DOWNTIMED))
                .collect(Collectors.toCollection(ArrayList::new));
        addLocationObjections(candidate.member(), objections);
        addLagObjection(candidate, objections);
        addPrivilegeObjection(candidate.instance(), objections);
        addSemiSyncObjection(candidate.instance(), objections);
        return objections;
    }

    private Stream<Objection> conditionObjections(Candidate candidate) {
        return candidate
                .verdict()
                .withIgnoredHosts(key -> ignoringPattern(key).isPresent())
                .reasons(Use.FAILOVER)
                .stream()
                .map(reason -> {
                    Objection objection = objection(candidate.key(), reason);
                    return new Objection(objection.reason(), objection.drawback(), Optional.of(reason.condition()));
                });
    }

    private Objection objection(InstanceKey key, Reason reason) {
        String text = reason.text();
        if (reason.condition().isFilter()) {
            return constraints.lastResort().allowsFilteredReplicas()
                    ? new Objection(text, Drawback.FILTERED)
                    : Objection.forbidden(text + " ("
                            + constraints.describeSetting(RecoveryKeys.ALLOW_FILTERED_PROMOTION) + " is off)");
        }
        if (reason.answer() == Answer.LAST_RESORT) {
            return switch (reason.condition()) {
                case ERRANT_TRANSACTIONS -> minorFlawObjection(text);
                case DATA_ERROR -> new Objection(text, Drawback.DATA_ERROR);
                case UNREACHED_BY_PROXY -> new Objection(text, Drawback.UNREACHED_BY_PROXY);
                case DOWNTIMED -> new Objection(text, Drawback.DOWNTIMED);
                case OFFLINE_MODE, APPLIER_STALLED, APPLIER_BLOCKED, LOCK_HELD -> new Objection(text, Drawback.BLOCKED);
                default -> new Objection(text, Drawback.MINOR_FLAW);
            };
        }
        if (reason.condition() == Condition.IGNORED_HOST) {
            return Objection.forbidden("it matches "
                    + constraints.describeSetting(RecoveryKeys.PROMOTION_IGNORE_HOSTNAME_FILTERS) + " ("
                    + ignoringPattern(key).orElseThrow() + ")");
        }
        // An operator may accept a gap only if the primary is unreachable and no replica without a gap is eligible.
        boolean isLastData = reason.condition() == Condition.GAP && !hasServerWithCompleteData;
        return reason.answer() == Answer.IF_NAMED || isLastData
                ? Objection.overridable(text)
                : Objection.forbidden(text);
    }

    private Optional<UserPattern> ignoringPattern(InstanceKey key) {
        return constraints.ignoredHosts().stream()
                .filter(pattern -> pattern.mayBeFoundIn(key.toString()))
                .findFirst();
    }

    private Objection minorFlawObjection(String reason) {
        return constraints.lastResort().isPromotionPrevented()
                ? Objection.overridable(
                        reason + " (" + constraints.describeSetting(RecoveryKeys.PREVENT_LAST_RESORT_PROMOTION) + ")")
                : new Objection(reason, Drawback.MINOR_FLAW);
    }

    /** A policy that blocks writes forbids commits without acknowledgements, once its guarantee has been in force. */
    private void addSemiSyncObjection(Instance instance, List<Objection> objections) {
        if (durability.isLossless()
                && !instance.semiSync().isAvailable()
                && Acknowledgers.of(failure.failedMember())
                        .filter(record -> record.requiredCount() > 0)
                        .isPresent()) {
            String reason = "it lacks the semi-sync plugins, so its commits would not wait for a replica";
            objections.add(
                    durability.blocksWrites()
                            ? Objection.overridable(reason)
                            : new Objection(reason, Drawback.MINOR_FLAW));
        }
    }

    /** Which replicas may acknowledge depends on the successor's data center. */
    private void addAcknowledgerObjection(Candidate candidate, List<Objection> objections) {
        if (isCrossDcGuaranteePossible && !hasEnoughAcknowledgers(candidate)) {
            objections.add(new Objection(
                    "too few replicas in other data centers could acknowledge its commits", Drawback.MINOR_FLAW));
        }
    }

    private boolean hasEnoughAcknowledgers(Candidate successor) {
        int count = durability.countFor(successor.instance());
        Stream<Member> futureReplicas = Stream.concat(
                replicas.stream()
                        .filter(other -> !other.key().equals(successor.key()) && !other.wasStoppedByOperator())
                        .map(Candidate::member),
                failure.topology().replicasOf(successor.key()).stream().filter(Member::isLastCheckValid));
        AcknowledgerChoice choice = new AcknowledgerChoice(durability, failure.topology(), successor.instance());
        return futureReplicas.filter(choice::isSuitable).limit(count).count() == count;
    }

    private void addPrivilegeObjection(Instance instance, List<Objection> objections) {
        List<String> missing = instance.impairments().missingPrivileges().stream()
                .filter(privilege -> Privileges.isRequired(privilege, makesWritable))
                .toList();
        if (!missing.isEmpty()) {
            objections.add(new Objection(
                    "the topology account lacks " + String.join(", ", missing) + " on it", Drawback.MISSING_PRIVILEGE));
        }
    }

    private void addVersionAndFormatObjections(Instance instance, List<Objection> objections) {
        if (majority.version().isOlderSeriesThan(instance.version())) {
            objections.add(
                    minorFlawObjection("its version " + instance.version().series() + " is newer than version "
                            + majority.version().series() + ", which most replicas run"));
        }
        if (instance.binaryLog().formatRank() > majority.formatRank()) {
            objections.add(minorFlawObjection(
                    "its binlog_format is " + instance.binaryLog().format() + ", unlike most replicas"));
        }
    }

    private void addLocationObjections(Member candidate, List<Objection> objections) {
        if (failure.failedMember().instance().isEmpty()
                && (constraints.requiresSameDataCenter() || constraints.requiresSameRegion())) {
            objections.add(Objection.forbidden("the location of " + failure.failed()
                    + " is unknown, and failover to another location is not allowed"));
            return;
        }
        ServerLocation failedLocation = failure.failedMember().location();
        ServerLocation candidateLocation = candidate.location();
        if (constraints.requiresSameDataCenter()
                && !failedLocation.dataCenter().equals(candidateLocation.dataCenter())) {
            objections.add(Objection.forbidden("it is in data center '" + candidateLocation.dataCenter() + "', not in '"
                    + failedLocation.dataCenter() + "' ("
                    + constraints.describeSetting(RecoveryKeys.PREVENT_CROSS_DATA_CENTER_MASTER_FAILOVER) + ")"));
        }
        if (constraints.requiresSameRegion() && !failedLocation.region().equals(candidateLocation.region())) {
            objections.add(Objection.forbidden(
                    "it is in region '" + candidateLocation.region() + "', not in '" + failedLocation.region() + "' ("
                            + constraints.describeSetting(RecoveryKeys.PREVENT_CROSS_REGION_MASTER_FAILOVER) + ")"));
        }
    }

    private void addBacklogObjection(Candidate candidate, List<Objection> objections) {
        boolean isBehind = !candidate.areRelayLogsApplied();
        boolean isNamed = failure.designatedSuccessor().equals(Optional.of(candidate.key()));
        Duration delay = candidate.channel().configuredDelay();
        if (isBehind && candidate.channel().sqlError().isPresent()) {
            objections.add(Objection.forbidden(
                    "its SQL thread stopped with error " + candidate.channel().sqlError()));
        } else if (isBehind && constraints.relayLogPolicy() == RelayLogPolicy.REFUSE) {
            objections.add(Objection.forbidden("its relay logs are not applied yet ("
                    + constraints.describeSetting(RecoveryKeys.FAIL_MASTER_PROMOTION_IF_SQL_THREAD_NOT_UP_TO_DATE)
                    + ")"));
        } else if (isBehind
                && isNamed
                && delay.compareTo(constraints.relayLogPolicy().timeout()) > 0) {
            objections.add(
                    Objection.forbidden(
                            "its delay outlasts the wait for its relay logs; remove it with delay-replication, or retry once they are applied"));
        }
    }

    private void addLagObjection(Candidate candidate, List<Objection> objections) {
        constraints.lagLimit().ifPresent(limit -> {
            boolean isWithinLimit = candidate.member().lag().fold(lag -> lag.compareTo(limit) < 0, () -> false);
            if (!isWithinLimit) {
                objections.add(new Objection(
                        "its lag (" + candidate.member().lag() + ") is not below " + limit.toMinutes() + " min ("
                                + constraints.describeSetting(RecoveryKeys.FAIL_MASTER_PROMOTION_ON_LAG_MINUTES) + ")",
                        failure.isDesignatedByCoPrimaryRule() ? Drawback.FORBIDDEN : Drawback.NEEDS_OPERATOR));
            }
        });
    }
}
