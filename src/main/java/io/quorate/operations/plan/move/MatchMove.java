package io.quorate.operations.plan.move;

import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.operations.plan.Cause;
import io.quorate.operations.plan.Checked;
import io.quorate.operations.plan.Correlate;
import io.quorate.operations.plan.OperationPolicy;
import io.quorate.operations.plan.Planned.Refusal;
import io.quorate.operations.plan.Position;
import io.quorate.operations.plan.RefusalCode;
import io.quorate.operations.plan.Replica;
import io.quorate.operations.plan.Situation;
import io.quorate.operations.plan.Step;
import io.quorate.operations.plan.Strand;
import io.quorate.operations.plan.Strand.IfItFails;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Points one replica that goes by file and position at a source whose log it never read, where the same events stand in
 * both logs. The logs are compared while it replicates still; then it is stopped, the few events that came meanwhile are
 * compared too, and it goes on behind the last one. The source is not touched. Where the logs are not alike, nothing was
 * changed.
 */
record MatchMove(Replica replica, Instance source) {

    /** A large log is searched for long; nobody waits meanwhile. */
    private static final Duration REHEARSAL = Duration.ofMinutes(10);

    /** Refused when there is nothing to match by, or the pair cannot be one. */
    static Checked<MatchMove> check(Situation situation, Replica replica, Instance source) {
        return Checked.of(new MatchMove(replica, source))
                .unless(m -> Replica.toGroupMember(replica.instance()))
                .unless(m -> Objections.toOwnGroup(replica.instance(), source))
                .unless(m -> Objections.toRing(situation, replica.key(), source.key()))
                .unless(m -> Objections.toLosingGtid(replica, "matching"))
                .unless(m -> toMarkers(situation))
                .unless(m -> toBinlogServer(source))
                .unless(m -> Objections.toPair(situation, replica.instance(), source))
                .unless(m -> toBusySource(situation, source.key()));
    }

    /** Whether markers are said to be in both logs, and the replica has no better means. */
    static boolean isPossible(Replica replica, Instance source) {
        return !replica.channel().usesGtid() && replica.instance().usesPseudoGtid() && source.usesPseudoGtid();
    }

    private static Optional<Refusal> toMarkers(Situation situation) {
        return situation.policy().pseudoGtid().markers().isConfigured()
                ? Optional.empty()
                : Optional.of(new Refusal(
                                RefusalCode.NO_MARKERS,
                                "PseudoGTIDPattern is empty: logs cannot be matched",
                                "set AutoPseudoGTID to inject Pseudo-GTID entries, or PseudoGTIDPattern if you"
                                        + " inject them yourself")
                        .because(Cause.NO_PSEUDO_GTID_PATTERN.of()));
    }

    private static Optional<Refusal> toBinlogServer(Instance source) {
        return source.isBinlogServer()
                ? Optional.of(new Refusal(
                                RefusalCode.CANNOT_REPLICATE,
                                source.key()
                                        + " is a binlog server: it relays its source's binary log and has none of its own",
                                "use relocate, which matches against its source")
                        .because(Cause.MATCH_WITH_BINLOG_SERVER.of(source.key())))
                : Optional.empty();
    }

    private static Optional<Refusal> toBusySource(Situation situation, InstanceKey source) {
        return situation
                .member(source)
                .filter(member -> member.annotations().isInMaintenanceAt(situation.now()))
                .flatMap(member -> member.annotations().maintenance())
                .map(held -> new Refusal(
                                RefusalCode.LOCKED,
                                source + " is in maintenance by " + held.owner() + ": " + held.reason(),
                                "wait for the maintenance to end, or run end-maintenance if it is stale")
                        .because(Cause.TARGET_IN_MAINTENANCE.of(source)));
    }

    Strand strand(Situation situation, IfItFails ifItFails) {
        OperationPolicy policy = situation.policy();
        List<Step> steps = new ArrayList<>();
        if (replica.running().isPresent()) {
            steps.add(Correlate.of(replica, source, policy, REHEARSAL, true));
        }
        if (isLastToHave(situation)) {
            steps.add(new Step.AwaitRelayLogsApplied(
                    replica.key(), replica.channel().name(), policy.patience()));
        }
        steps.add(replica.stop());
        steps.add(new Step.ReadPositions(replica.key()));
        steps.add(Correlate.of(replica, source, policy, policy.alignment(), false));
        steps.addAll(PositionMove.follow(
                replica, source.key(), new Position.CorrelatedWith(replica.key(), source.key()), policy));
        return new Strand(replica.key(), ifItFails, steps, PositionMove.back(replica));
    }

    /** What it received of a source that is gone and has not executed might be nowhere else. */
    private boolean isLastToHave(Situation situation) {
        boolean isSourceGone = situation
                .member(replica.source())
                .map(member -> !member.isLastCheckValid())
                .orElse(true);
        return isSourceGone && replica.channel().sqlThread().isRunning();
    }

    /** What an operator should know before. */
    List<String> risks(Situation situation) {
        List<String> risks = new ArrayList<>();
        risks.addAll(Risks.ofStanding(replica));
        risks.addAll(Risks.ofVersions(replica.instance(), source));
        boolean lags = source.isReplica()
                && source.lag()
                        .fold(
                                lag -> lag.compareTo(
                                                situation.policy().thresholds().maintenanceLag())
                                        > 0,
                                () -> true);
        if (lags) {
            risks.add(source.key() + " is lagging or not replicating: the move fails if it is behind " + replica.key());
        }
        if (Correlate.of(replica, source, situation.policy(), REHEARSAL, true)
                        .logs()
                        .size()
                == 1) {
            risks.add(replica.key() + " is matched by its relay logs, which may no longer contain a Pseudo-GTID entry");
        }
        return risks;
    }

    /** Whether a server is one that markers are said to be written for. */
    static boolean isMarked(Optional<Member> member) {
        return member.flatMap(Member::instance).map(Instance::usesPseudoGtid).orElse(false);
    }
}
