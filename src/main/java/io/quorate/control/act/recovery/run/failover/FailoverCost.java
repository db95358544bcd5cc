package io.quorate.control.act.recovery.run.failover;

import io.quorate.control.act.recovery.plan.failover.LastWrites;
import io.quorate.control.act.recovery.plan.failover.PrimaryFailure;
import io.quorate.control.act.recovery.plan.failover.RestartedReplicas;
import io.quorate.control.act.recovery.run.PromotionChanges;
import io.quorate.control.act.recovery.run.RecoveryContext;
import io.quorate.model.Instance;
import io.quorate.model.Member;
import io.quorate.model.RecoveryCost;
import io.quorate.model.RecoveryCost.Reason;
import io.quorate.model.RecoveryRecord.Loss;
import io.quorate.model.ServerIdentity;
import io.quorate.model.SettingRule;
import io.quorate.model.gtid.GtidSet;
import io.quorate.model.gtid.UnreplicatedTransactions;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** States what a promotion has cost, from the evidence that its failover has collected. */
final class FailoverCost {

    private final RecoveryContext context;
    private final FailoverState state;
    private final PrimaryFailure failure;
    private final ChosenCandidate successor;
    private final Member oldPrimary;

    FailoverCost(RecoveryContext context, FailoverState state, ChosenCandidate successor) {
        this.context = context;
        this.state = state;
        this.failure = state.failure;
        this.successor = successor;
        this.oldPrimary = failure.topology().member(failure.failed()).orElseThrow();
    }

    RecoveryCost of(LossReport risks, UnmeasuredServers unmeasured) {
        RecoveryCost cost = new RecoveryCost(
                Reason.GUARANTEE_IN_DOUBT, successor.plan.loss(), successor.executedGtids.flatMap(this::baseline));
        if (risks.hasKnownLoss()) {
            Optional<Loss> missing = missingTransactions(unmeasured);
            Reason reason = successor.restartLoss.isPresent() ? Reason.SUCCESSOR_RESTARTED : Reason.NOT_REPLICATED;
            return missing.isPresent() ? cost.corrected(reason, missing) : cost;
        }
        return risks.descriptions().isEmpty() ? cost.corrected(withoutSignOfLoss(risks), Optional.empty()) : cost;
    }

    private Reason withoutSignOfLoss(LossReport risks) {
        if (hasLastCommit()) {
            return Reason.LAST_COMMIT_RECEIVED;
        }
        if (!failure.neededAcknowledgementFrom(context.policy(), replica -> true)) {
            return Reason.ASYNCHRONOUS;
        }
        boolean wereAllStopped = risks.rulesOutLoss(state.measurement)
                && !RestartedReplicas.of(failure).mayHaveLostCommits()
                && successor.plan.replicasAhead().isEmpty();
        return wereAllStopped ? whileCommitsWaited() : Reason.REPLICA_NOT_STOPPED;
    }

    /** The successor has every commit that a replica has acknowledged. A process that lives on can end its waits without one. */
    private Reason whileCommitsWaited() {
        return new PromotionChanges(context.request(), context.policy())
                        .observedDeath(context.services())
                        .isPresent()
                ? Reason.SEMI_SYNC
                : Reason.OLD_PRIMARY_NOT_SEEN;
    }

    private Optional<RecoveryCost.Baseline> baseline(GtidSet held) {
        return oldPrimary
                .instance()
                .map(server -> new RecoveryCost.Baseline(
                        held.toLine(),
                        ServerIdentity.of(server).id(),
                        oldPrimary.observation().lastSeen().filter(time -> !server.isReadOnly()),
                        wasDurable(),
                        server.semiSync().sourceEnabled()));
    }

    private boolean hasLastCommit() {
        LastWrites last = failure.finalWrites().filter(LastWrites::isFinal).orElse(null);
        // A primary that no replica follows may have just restarted without its last commits.
        boolean isIntact = wasDurable()
                || failure.topology().replicasOf(failure.failed()).stream().anyMatch(Member::isReplicating);
        if (last == null || !isIntact || state.hasPrimaryReturnedLate) {
            return false;
        }
        return last.executed()
                .filter(executed -> !executed.isEmpty())
                .flatMap(executed -> successor.executedGtids.map(held -> held.contains(executed)))
                .orElseGet(() -> last.binlogEnd().filter(end -> !end.isEmpty()).isPresent()
                        && successor.plan.lossDescriptions().isEmpty());
    }

    /** Without GTIDs, only the planner can name a range of the binary log. */
    private Optional<Loss> missingTransactions(UnmeasuredServers unmeasured) {
        List<GtidSet> seenElsewhere = new ArrayList<>(unmeasured.found());
        state.required.all().ifPresent(seenElsewhere::add);
        context.intent().earlier().required().ifPresent(required -> seenElsewhere.add(required.set()));
        return successor
                .executedGtids
                .flatMap(held -> Stream.concat(seenElsewhere.stream(), seenOnPrimaryOrReplicas())
                        .filter(held.getClass()::isInstance)
                        .reduce(GtidSet::union)
                        .flatMap(seen -> Loss.of(seen, held, context.tasks().instant())))
                .or(successor.plan::loss);
    }

    /** Leaves out the replicas' errant transactions. */
    private Stream<GtidSet> seenOnPrimaryOrReplicas() {
        Instance primary = oldPrimary.instance().orElse(null);
        if (primary == null) {
            return Stream.empty();
        }
        Stream<GtidSet> received = state.measurement.positions().values().stream()
                .flatMap(replica -> Stream.concat(
                        replica.executed().stream(),
                        replica.channels().stream().flatMap(channel -> channel.retrievedGtids().stream())));
        Stream<GtidSet> executed = Stream.concat(
                primary.executedGtids().stream(), failure.finalWrites().flatMap(LastWrites::executed).stream());
        Stream<GtidSet> unreceived = successor
                .plan
                .loss()
                .filter(loss -> loss.count().isPresent())
                .flatMap(loss -> GtidSet.tryParse(loss.transactions()))
                .stream();
        return Stream.concat(
                unreceived,
                Stream.concat(received, executed)
                        .map(gtids ->
                                UnreplicatedTransactions.writtenBy(gtids, primary.serverUuid(), primary.serverId())));
    }

    private boolean wasDurable() {
        return oldPrimary
                .instance()
                .filter(server -> SettingRule.syncsEveryCommit(server.settings()))
                .isPresent();
    }
}
