package io.quorate.sim;

import io.quorate.consensus.statemachine.Change;
import io.quorate.consensus.statemachine.RecoveryChange;
import io.quorate.consensus.statemachine.Transition;
import io.quorate.model.RecoveryCost;
import io.quorate.model.RecoveryCost.Verdict;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.ServerStatus;
import io.quorate.model.copy.PendingCopy;
import io.quorate.model.gtid.GtidSet;
import io.quorate.sim.server.SimServer;
import io.quorate.sim.server.Write;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Checks {@link Invariant#COST} against what the clients saw: when a cost is stated or corrected, and at the end. */
final class CostChecks implements SimRaft.Listener {

    /** Longer than the longest poll interval. */
    private static final long SETTLED_NANOS = Duration.ofSeconds(6).toNanos();

    private final Simulation sim;
    private final EventLoop loop;

    /** By recovery UID. The successor may be erased later. */
    private final Map<String, Set<Long>> writesOfSuccessor = new HashMap<>();

    CostChecks(Simulation sim, EventLoop loop) {
        this.sim = sim;
        this.loop = loop;
    }

    @Override
    public void committed(String node, Change change, Transition transition) {
        String uid = change instanceof RecoveryChange.ResolveRecovery resolution
                ? resolution.uid()
                : change instanceof RecoveryChange.CorrectCost correction ? correction.uid() : "";
        transition
                .state()
                .recoveries()
                .recovery(uid)
                .filter(recovery -> transition.outcome().isDone() && isJudged(recovery))
                .ifPresent(recovery -> {
                    writesOfSuccessor.putIfAbsent(
                            uid, Set.copyOf(successor(recovery).heldWrites()));
                    falseStatement(recovery).ifPresent(loop::fail);
                });
    }

    private boolean isJudged(RecoveryRecord recovery) {
        return recovery.kind().replacesPrimary()
                && recovery.successor().isPresent()
                && recovery.result().flatMap(RecoveryRecord.Result::cost).isPresent();
    }

    private Optional<InvariantViolation> falseStatement(RecoveryRecord recovery) {
        RecoveryCost cost = recovery.cost().orElseThrow();
        if (cost.verdict() == Verdict.NOTHING_LOST) {
            return missingWrites(recovery).stream()
                    .filter(write -> !isEvidenceStillToCome(write, recovery) && !wasLostByFaultyStorage(write, cost))
                    .filter(write -> !wasLostInEarlierIncident(write, recovery))
                    .findFirst()
                    .map(write -> violation(recovery, "the successor lacks " + write));
        }
        if (cost.verdict() != Verdict.LOST) {
            return Optional.empty();
        }
        List<Write> named = sim.network().writes().stream()
                .filter(write ->
                        write.gtid().filter(gtid -> namesExactly(cost, gtid)).isPresent())
                .filter(write -> !affected().sharesGtid(write))
                .toList();
        Optional<InvariantViolation> present = named.stream()
                .filter(write -> successor(recovery).hasRowOf(write))
                // A server that was named for a restart may get the transactions back, which is no reason to be silent.
                .filter(write -> !affected().wasLostBy(successor(recovery), write))
                .findFirst()
                .map(write -> violation(recovery, "the successor has " + write));
        long lastNamedNanos = named.stream()
                .filter(write -> write.server() == oldPrimary(recovery))
                .mapToLong(Write::loggedAtNanos)
                .max()
                .orElse(0);
        return present.or(() -> missingWrites(recovery).stream()
                .filter(write -> write.loggedAtNanos() < lastNamedNanos
                        && !covers(cost, write)
                        && !affected().wasLostBy(write.server(), write)
                        && !isEvidenceStillToCome(write, recovery))
                .findFirst()
                .map(write -> violation(recovery, "the earlier " + write + " is missing too")));
    }

    /** A recovery does not answer for a crash after which the primary has worked again. */
    private boolean wasLostInEarlierIncident(Write write, RecoveryRecord recovery) {
        long startNanos = Invariants.toSimulatedNanos(
                sim.state().recoveries().attemptsUpTo(recovery).getFirst().startedAt());
        boolean hasWorkedSince = sim.faults().outages(write.server()).stream()
                .filter(period -> period.lostTransactions > 0 && period.startNanos >= write.loggedAtNanos())
                .limit(1)
                .anyMatch(crash -> sim.network().writes().stream()
                        .anyMatch(later -> later.server() == write.server()
                                && later.isAcknowledged()
                                && later.loggedAtNanos() - SETTLED_NANOS > crash.endNanos
                                && later.loggedAtNanos() < startNanos));
        return (recovery.isPlanned() || hasWorkedSince) && affected().wasLostBy(write.server(), write);
    }

    /** A returned primary that had synced every commit is the only witness. If its storage lost some anyway, no trace is left. */
    private boolean wasLostByFaultyStorage(Write write, RecoveryCost cost) {
        return cost.reason() == RecoveryCost.Reason.OLD_PRIMARY_COMPARED
                && cost.baseline().filter(RecoveryCost.Baseline::wasDurable).isPresent()
                && affected().wasLostBy(write.server(), write);
    }

    /** No failover can foresee a restart that loses data, or one after which the old primary takes writes again. */
    private boolean isEvidenceStillToCome(Write write, RecoveryRecord recovery) {
        return affected().wasLostBy(successor(recovery), write)
                || sim.faults().outages(write.server()).stream()
                        .anyMatch(period -> period.restartsWritable && period.endNanos <= write.loggedAtNanos());
    }

    /** Once an old primary is back and has not rejoined, the cost must account for the acknowledged commits that it holds. */
    Optional<InvariantViolation> finalViolation() {
        return sim.recoveries().stream()
                .filter(recovery -> writesOfSuccessor.containsKey(recovery.uid()) && isJudged(recovery))
                .filter(this::canBeCompared)
                .flatMap(recovery -> missingWrites(recovery).stream()
                        // Written past read_only after the return, possibly under a GTID that a restart or a rewind had
                        // freed.
                        .filter(write -> !write.isByAdministrator())
                        .filter(write -> !affected().sharesGtid(write))
                        .filter(write -> write.server().hasRowOf(write)
                                && write.server()
                                        .executed()
                                        .contains(write.gtid().orElseThrow()))
                        .filter(write -> recovery.cost()
                                .filter(cost -> cost.reason() == RecoveryCost.Reason.GTIDS_REUSED
                                        || (cost.verdict() != Verdict.NOTHING_LOST && covers(cost, write)))
                                .isEmpty())
                        .map(write -> violation(recovery, "only the returned primary has " + write)))
                .findFirst();
    }

    private boolean canBeCompared(RecoveryRecord recovery) {
        return sim.state()
                        .recoveries()
                        .serverStatuses()
                        .of(recovery.failure().key())
                        .filter(status -> status.recoveryUid().equals(recovery.uid()))
                        .filter(ServerStatus::isLeftBehind)
                        .filter(status -> isReachable(sim.network().server(status.primary())))
                        .isPresent()
                && isReachable(oldPrimary(recovery))
                // An unfinished copy has erased the history, and the server may have taken writes under the same GTIDs.
                && !sim.state().recordOf(recovery.failure().key()).has(PendingCopy.class);
    }

    private boolean isReachable(SimServer server) {
        return server.isRunning() && sim.faults().ongoingOutage(server).isEmpty();
    }

    /** The commits that the old primary has acknowledged in the term that this recovery has ended. */
    private List<Write> missingWrites(RecoveryRecord recovery) {
        SimServer oldPrimary = oldPrimary(recovery);
        Set<Long> held = writesOfSuccessor.getOrDefault(recovery.uid(), Set.of());
        List<RecoveryRecord> promotions = sim.recoveries().stream()
                .filter(other ->
                        other.kind().replacesPrimary() && other.successor().equals(Optional.of(oldPrimary.key())))
                .toList();
        long termStart = promotions.stream()
                .filter(other -> other.id() < recovery.id())
                .mapToLong(other -> Invariants.toSimulatedNanos(other.startedAt()))
                .max()
                .orElse(0);
        long nextTermStart = promotions.stream()
                .filter(other -> other.id() > recovery.id())
                .mapToLong(other -> Invariants.toSimulatedNanos(other.startedAt()))
                .min()
                .orElse(Long.MAX_VALUE);
        return sim.network().writes().stream()
                .filter(write -> write.server() == oldPrimary
                        && write.isAcknowledged()
                        && write.gtid().isPresent())
                .filter(write -> !write.wasLoggedByReplica() && !held.contains(write.id()))
                .filter(write -> write.loggedAtNanos() >= termStart && write.loggedAtNanos() < nextTermStart)
                .filter(write -> !successor(recovery).hasRowOf(write))
                .filter(write -> !affected().wasDeletedOn(successor(recovery), write))
                .toList();
    }

    private static Optional<GtidSet> named(RecoveryCost cost) {
        return cost.transactions().flatMap(loss -> GtidSet.tryParse(loss.transactions()));
    }

    private static boolean covers(RecoveryCost cost, Write write) {
        return named(cost)
                .filter(set -> set.contains(write.gtid().orElseThrow()))
                .isPresent();
    }

    /** A MariaDB position does not say where the named transactions begin. */
    private static boolean namesExactly(RecoveryCost cost, GtidSet gtid) {
        return named(cost)
                .filter(set -> set.fold(
                        mySql -> mySql.contains(gtid),
                        mariaDb -> mariaDb.lastGtids().stream()
                                .anyMatch(last -> last.toString().equals(gtid.toString()))))
                .isPresent();
    }

    private AffectedWrites affected() {
        return sim.faults().affectedWrites();
    }

    private SimServer oldPrimary(RecoveryRecord recovery) {
        return sim.network().server(recovery.failure().key());
    }

    private SimServer successor(RecoveryRecord recovery) {
        return sim.network().server(recovery.successor().orElseThrow());
    }

    private static InvariantViolation violation(RecoveryRecord recovery, String truth) {
        return new InvariantViolation(
                Invariant.COST,
                "recovery " + recovery.id() + " states \""
                        + recovery.cost().orElseThrow().describe() + "\", but " + truth);
    }
}
