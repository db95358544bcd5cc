package io.quorate.health.findings;

import io.quorate.config.keys.DurabilityKeys;
import io.quorate.config.keys.RecoveryKeys;
import io.quorate.control.act.recovery.plan.failover.ReturnAdvice;
import io.quorate.control.act.recovery.plan.gate.Check;
import io.quorate.control.act.recovery.plan.gate.Gate;
import io.quorate.control.act.recovery.plan.gate.RecoveryGate;
import io.quorate.control.act.recovery.plan.readiness.ReadinessForecast;
import io.quorate.control.diagnose.analysis.Diagnosis;
import io.quorate.control.observe.readmodel.LeftBehindServers;
import io.quorate.model.Blockage;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.RecoveryKind;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.ThreadState;
import io.quorate.model.findings.FindingAction;
import io.quorate.model.findings.FindingAction.Failover;
import io.quorate.model.findings.FindingAction.Kind;
import io.quorate.model.findings.FindingCode;
import io.quorate.model.findings.FindingSeverity;
import java.time.Duration;
import java.time.Instant;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Describes a failed primary: whether a failover runs, what blocks it, and what an operator can do. */
final class PrimaryFailureRules {

    /** The obstacles that an operator removes with one command, after which the recovery starts at once. */
    private static final Set<Gate> REMOVABLE_GATES =
            EnumSet.of(Gate.GLOBAL_SWITCH, Gate.DOWNTIME, Gate.EARLIER_RECOVERY);

    /** A recovery starts even if these checks fail, because it repeats them with fresh probes. */
    private static final Set<Gate> GATES_CHECKED_BY_RECOVERY = EnumSet.of(Gate.SUCCESSOR, Gate.PRIVILEGES, Gate.HOOKS);

    /** A takeover that runs for longer is a warning, because the primary is probably read-only in the meantime. */
    private static final Duration USUAL_DURATION = Duration.ofMinutes(2);

    private static final Duration USUAL_FAILOVER_DURATION = Duration.ofSeconds(10);

    private PrimaryFailureRules() {}

    static DraftFinding whileRunning(ClusterFacts facts, RecoveryRecord recovery) {
        InstanceKey failed = recovery.failure().key();
        Optional<Member> failedServer = facts.topology()
                .member(failed)
                .or(() -> facts.leftBehind().stream()
                        .map(LeftBehindServers.Server::member)
                        .filter(server -> server.key().equals(failed))
                        .findFirst());
        Optional<Instant> start = Optional.of(recovery.startedAt());
        boolean isTakeover = recovery.kind() == RecoveryKind.TAKEOVER;
        if (isTakeover || failedServer.isEmpty()) {
            // The candidate forms a topology of its own for a moment, which must not repeat the critical finding.
            return facts.finding(
                            FindingCode.RECOVERY_RUNNING,
                            (isTakeover ? "A planned takeover" : "A failover") + " is replacing the primary " + failed,
                            Actions.followRecovery(recovery))
                    .withSeverity(
                            facts.now().isAfter(recovery.startedAt().plus(USUAL_DURATION))
                                    ? FindingSeverity.WARNING
                                    : FindingSeverity.INFO)
                    .withSubject(facts.cluster().name())
                    .withSince(start);
        }
        Optional<InstanceKey> blocked = blockedReplica(facts, recovery);
        return facts.finding(
                        FindingCode.FAILOVER_RUNNING,
                        failedServer.get(),
                        "A failover is replacing the primary " + failed
                                + blocked.map(replica -> ", and may be waiting for " + replica + ", which is blocked")
                                        .orElse(""),
                        blocked.map(replica -> Actions.findBlocker(recovery, replica))
                                .orElseGet(() -> Actions.followRecovery(recovery)))
                .withSince(facts.unreachableSince(failedServer.get()).or(() -> start));
    }

    /** Empty in a failover's first seconds, because it goes on without a blocked replica if it can. */
    private static Optional<InstanceKey> blockedReplica(ClusterFacts facts, RecoveryRecord failover) {
        return facts.topology().serversBelow(failover.failure().key()).stream()
                .filter(replica -> facts.now().isAfter(failover.startedAt().plus(USUAL_FAILOVER_DURATION)))
                .filter(Member::isLastCheckValid)
                .flatMap(replica -> replica.instance().stream())
                .filter(replica -> replica.impairments()
                        .blockage()
                        .filter(cause -> cause != Blockage.TABLE_LOCK)
                        .isPresent())
                .map(Instance::key)
                .findFirst();
    }

    static DraftFinding ofUnreachable(ClusterFacts facts, Member primary) {
        return facts.forecasts()
                .ofFailure(primary.key())
                .filter(forecast -> isConfirmed(forecast) || isDowntimedAndDown(forecast))
                .map(forecast -> confirmedFailure(facts, primary, forecast))
                .orElseGet(() -> unconfirmedFailure(facts, primary))
                .withSince(facts.unreachableSince(primary));
    }

    private static boolean isConfirmed(ReadinessForecast forecast) {
        return forecast.diagnosis().actionability().recovery().isPresent();
    }

    /** Quorate collects no further evidence during a downtime, so the failure may be confirmed as soon as it ends. */
    private static boolean isDowntimedAndDown(ReadinessForecast forecast) {
        return forecast.diagnosis().code().recovery().isPresent() && hasFailed(forecast, Gate.DOWNTIME);
    }

    private static DraftFinding unconfirmedFailure(ClusterFacts facts, Member primary) {
        String subject = "Primary " + primary.key();
        String message = primary.observation()
                .failure()
                .filter(failure -> !failure.isUnreachable())
                .map(failure -> subject + " cannot be probed: " + failure.message())
                .or(() -> facts.diagnosisOf(primary.key())
                        .map(diagnosis -> subject + " is " + describeUnconfirmed(diagnosis)))
                .orElse(subject + " is unreachable");
        // Only a replica that tries to connect can confirm the failure.
        boolean areAllReplicasStopped = facts.topology().replicasOf(primary.key()).stream()
                .filter(Member::isLastCheckValid)
                .flatMap(replica -> replica.channel().stream())
                .allMatch(channel -> channel.ioThread() == ThreadState.STOPPED);
        FindingAction action = facts.startableReplicaOf(primary.key(), replica -> areAllReplicasStopped)
                .map(replica -> Actions.command(
                        Kind.NONE,
                        "Start a replica, so that it can confirm the failure. The command reports an error if the primary is down.",
                        "start-replica",
                        replica.key()))
                .orElseGet(() -> Actions.explain(facts.cluster()));
        return facts.finding(FindingCode.PRIMARY_UNREACHABLE, primary, message, action);
    }

    private static String describeUnconfirmed(Diagnosis diagnosis) {
        return switch (diagnosis.code()) {
            case DEAD_PRIMARY_WITHOUT_REPLICAS,
                    DEAD_PRIMARY_AND_REPLICAS,
                    UNREACHABLE_PRIMARY_WITH_LAGGING_REPLICAS,
                    UNREACHABLE_PRIMARY,
                    UNREACHABLE_CO_PRIMARY,
                    DEAD_INTERMEDIATE_SOURCE_WITH_SINGLE_REPLICA,
                    DEAD_INTERMEDIATE_SOURCE_AND_REPLICAS,
                    UNREACHABLE_INTERMEDIATE_SOURCE_WITH_LAGGING_REPLICAS,
                    UNREACHABLE_INTERMEDIATE_SOURCE -> diagnosis.code().meaning();
            default -> "unreachable, but its replicas have not confirmed a failure";
        };
    }

    private static DraftFinding confirmedFailure(ClusterFacts facts, Member primary, ReadinessForecast forecast) {
        String isDown = "Primary " + primary.key() + " is down";
        Optional<Check> obstacle = mainObstacle(forecast);
        if (obstacle.isEmpty()) {
            return facts.finding(
                    FindingCode.FAILOVER_RUNNING,
                    primary,
                    isDown + ", and a failover is starting",
                    Actions.explain(facts.cluster()));
        }
        return facts.finding(
                FindingCode.FAILOVER_BLOCKED,
                primary,
                isDown + ", and " + describe(facts, primary, obstacle.get()),
                action(facts, primary, forecast));
    }

    /** The failed check to report. An obstacle that one command removes comes last, as removing it would not help. */
    private static Optional<Check> mainObstacle(ReadinessForecast forecast) {
        List<Check> obstacles = obstacles(forecast);
        return obstacles.stream()
                .filter(check -> check.gate() == Gate.LEADER)
                .findFirst()
                .or(() ->
                        obstacles.stream().filter(check -> !isRemovable(check)).findFirst())
                .or(() -> forecast.checks().stream()
                        .filter(check -> check.hasFailed() && GATES_CHECKED_BY_RECOVERY.contains(check.gate()))
                        .findFirst())
                .or(() -> obstacles.stream().findFirst())
                .or(() -> Check.firstFailed(forecast.checks()));
    }

    /** Whether the check shows that the failover of a lossless cluster is refused, however often it is started. */
    private static boolean protectsAcknowledgedCommits(Check check) {
        return check.hasFailed() && check.controllingSetting().equals(DurabilityKeys.DURABILITY.name());
    }

    private static boolean refusesKnownLoss(Check check) {
        return check.hasFailed()
                && check.controllingSetting().equals(RecoveryKeys.FAIL_MASTER_PROMOTION_ON_KNOWN_LOSS.name());
    }

    /** The failed checks that keep the recovery from starting. */
    private static List<Check> obstacles(ReadinessForecast forecast) {
        return forecast.checks().stream()
                .filter(check -> check.hasFailed() && !GATES_CHECKED_BY_RECOVERY.contains(check.gate()))
                .filter(check -> check.gate() != Gate.EVIDENCE || !hasFailed(forecast, Gate.DOWNTIME))
                .toList();
    }

    private static boolean isRemovable(Check check) {
        return REMOVABLE_GATES.contains(check.gate()) && !check.equals(RecoveryGate.OBSERVE_ONLY);
    }

    private static boolean hasFailed(ReadinessForecast forecast, Gate gate) {
        return forecast.checks().stream().anyMatch(check -> check.gate() == gate && check.hasFailed());
    }

    private static String describe(ClusterFacts facts, Member primary, Check obstacle) {
        if (obstacle.equals(RecoveryGate.OBSERVE_ONLY)) {
            return "Quorate starts no failover because ObserveOnly is set";
        }
        return switch (obstacle.gate()) {
            case EARLIER_RECOVERY ->
                facts.blockerOf(RecoveryKind.PRIMARY, primary.key())
                        .map(PrimaryFailureRules::describeBlocker)
                        .orElse("an earlier recovery blocks its failover");
            case GLOBAL_SWITCH -> "automatic recoveries are disabled";
            case DOWNTIME -> "a downtime blocks its failover";
            case CLUSTER_FILTER, IGNORED_HOST -> "automatic failover is off for it";
            case LEADER -> "Quorate has no quorum for a failover";
            case AGREEMENT -> "too few Quorate nodes confirm the failure";
            case SUCCESSOR ->
                protectsAcknowledgedCommits(obstacle) || refusesKnownLoss(obstacle)
                        ? "its failover is refused because " + obstacle.message()
                        : "no replica can be promoted safely";
            case RUNNING_RECOVERY -> "its failover waits for another recovery";
            case REPLACED -> "is not failed over because it has already been replaced";
            default -> "its failover is blocked: " + obstacle.message();
        };
    }

    private static String describeBlocker(RecoveryRecord blocker) {
        String time = Sentences.timeOfDay(blocker.startedAt());
        return blocker.result().filter(RecoveryRecord.Result::isSuccessful).isPresent()
                ? "its failover is blocked by the one at " + time
                : "the failover at " + time + " failed";
    }

    /** The action that lets the recovery of this diagnosis start, with the failover that would follow. */
    static FindingAction action(ClusterFacts facts, Member server, ReadinessForecast forecast) {
        Optional<Check> obstacle = mainObstacle(forecast);
        if (obstacle.isEmpty()) {
            return Actions.explain(facts.cluster());
        }
        RecoveryKind kind = forecast.diagnosis()
                .actionability()
                .recovery()
                .or(() -> forecast.diagnosis().code().recovery())
                .orElse(RecoveryKind.PRIMARY);
        Failover failover =
                new Failover(server.key(), forecast.successorForecast().successor());
        if (isRemovable(obstacle.get())) {
            FindingAction removal = removal(facts, server, kind, obstacle.get().gate());
            boolean startsFailover =
                    kind.replacesPrimary() && obstacles(forecast).size() == 1 && removal.kind() != Kind.SHOW_READINESS;
            return startsFailover ? Actions.startingFailover(removal, failover) : removal;
        }
        if (refusesKnownLoss(obstacle.get())) {
            return Actions.setPolicy(
                    facts.cluster(),
                    "Bring " + server.key() + " back. Or accept the loss of these transactions.",
                    "refuseKnownLoss=false");
        }
        Gate gate = obstacle.get().gate();
        boolean canRecoverManually =
                (gate == Gate.CLUSTER_FILTER || gate == Gate.IGNORED_HOST || gate == Gate.SUCCESSOR)
                        && forecast.diagnosis().code().recovery().isPresent()
                        && !forecast.checks().contains(RecoveryGate.OBSERVE_ONLY);
        if (canRecoverManually
                && forecast.checks().stream().anyMatch(PrimaryFailureRules::protectsAcknowledgedCommits)) {
            return forecast.successorForecast().candidates().stream()
                    .filter(candidate -> !candidate.isIneligible() && !wouldFailAgain(facts, server, candidate.key()))
                    .findFirst()
                    .map(candidate ->
                            Actions.recoverAcceptingLoss(ReturnAdvice.of(facts.topology(), server), candidate.key()))
                    .orElseGet(() -> Actions.explain(facts.cluster()));
        }
        if (canRecoverManually && !hasFailed(forecast, Gate.SUCCESSOR)) {
            FindingAction recover =
                    Actions.command(Kind.RECOVER, "Run the recovery manually.", "recover", server.key());
            return kind.replacesPrimary() ? Actions.startingFailover(recover, failover) : recover;
        }
        return gate == Gate.LEADER ? Actions.SHOW_NODES : Actions.explain(facts.cluster());
    }

    /** A replica whose catch-up has failed may show no error afterwards, because its relay logs are gone. */
    private static boolean wouldFailAgain(ClusterFacts facts, Member primary, InstanceKey candidate) {
        Instant since = facts.unreachableSince(primary).orElse(Instant.MAX);
        return facts.history().involving(primary.key()).stream()
                .filter(attempt -> attempt.startedAt().isAfter(since) && !attempt.wasAbandoned())
                .filter(attempt -> attempt.designatedSuccessor().equals(Optional.of(candidate)))
                .filter(attempt -> attempt.intent()
                        .flatMap(RecoveryRecord.RecoveryIntent::successor)
                        .isPresent())
                .flatMap(attempt -> attempt.result().stream())
                .anyMatch(result ->
                        result.successor().isEmpty() && !result.lostReplicas().contains(candidate));
    }

    private static FindingAction removal(ClusterFacts facts, Member server, RecoveryKind kind, Gate gate) {
        Optional<FindingAction> action = switch (gate) {
            case GLOBAL_SWITCH -> Optional.of(Actions.ENABLE_RECOVERIES);
            case DOWNTIME ->
                server.downtimeAt(facts.now())
                        .map(downtime -> Actions.endDowntime(facts.cluster(), server, facts.now()));
            default -> facts.blockerOf(kind, server.key()).map(Actions::acknowledge);
        };
        return action.orElseGet(() -> Actions.explain(facts.cluster()));
    }
}
