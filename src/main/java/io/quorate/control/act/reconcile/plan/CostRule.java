package io.quorate.control.act.reconcile.plan;

import io.quorate.consensus.statemachine.RecoveryChange;
import io.quorate.model.Instance;
import io.quorate.model.LastKnownServer;
import io.quorate.model.LosslessEnd;
import io.quorate.model.LostTransactions;
import io.quorate.model.Member;
import io.quorate.model.Observation;
import io.quorate.model.RecordEntry.ReusedGtids;
import io.quorate.model.RecoveryCost;
import io.quorate.model.RecoveryCost.Baseline;
import io.quorate.model.RecoveryCost.Reason;
import io.quorate.model.RecoveryCost.Verdict;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.RecoveryRecord.Loss;
import io.quorate.model.Restarts;
import io.quorate.model.ServerIdentity;
import io.quorate.model.ServerStatus;
import io.quorate.model.SettingRule;
import io.quorate.model.copy.PendingCopy;
import io.quorate.model.gtid.GtidSet;
import io.quorate.model.gtid.UnreplicatedTransactions;
import java.util.Optional;
import java.util.Set;

/**
 * Corrects the cost of a recovery from the probes of the primary that it has replaced. The rule precedes the rejoin,
 * because a rewind or a copy erases the evidence. Transactions that a cost has named stay named for the same reason.
 */
final class CostRule {

    private final ServerFacts facts;
    private final ServerStatus status;
    private final RecoveryRecord recovery;
    private final RecoveryCost cost;
    private final Member returned;
    private final Instance server;

    private CostRule(ServerFacts facts, ServerStatus status, RecoveryRecord recovery, Member returned) {
        this.facts = facts;
        this.status = status;
        this.recovery = recovery;
        this.cost = recovery.cost().orElseThrow();
        this.returned = returned;
        this.server = returned.instance().orElseThrow();
    }

    static Optional<ServerRepair> nextRepair(ServerFacts facts) {
        ServerStatus status = facts.status()
                .filter(found -> found.isLeftBehind() && found.failed().equals(found.key()))
                .orElse(null);
        if (status == null) {
            return Optional.empty();
        }
        return facts.state()
                .recoveries()
                .recovery(status.recoveryUid())
                .filter(recovery -> recovery.kind().replacesPrimary()
                        && recovery.successor().isPresent()
                        && recovery.result()
                                .flatMap(RecoveryRecord.Result::cost)
                                .isPresent())
                .flatMap(recovery -> facts.topology()
                        .flatMap(topology -> topology.member(facts.key()))
                        .flatMap(member -> facts.latestValidObservation()
                                .filter(probe -> facts.probedSince(
                                                facts.key(), recovery.ended().orElseThrow())
                                        .isPresent())
                                .map(probe ->
                                        new Member(probe, member.annotations(), member.depth(), member.isCoPrimary())))
                        .flatMap(returned -> new CostRule(facts, status, recovery, returned).correction()));
    }

    private Optional<ServerRepair> correction() {
        GtidSet executed = server.executedGtids().orElse(null);
        Instance primary = currentPrimary().orElse(null);
        if (executed == null
                || primary == null
                || !isOldPrimary(executed)
                || primary.upstream().equals(Optional.of(facts.key()))) {
            return Optional.empty();
        }
        return missingOn(primary, executed)
                .map(missing -> withMissing(missing, primary))
                .orElseGet(() -> mayHaveReusedGtids(primary) ? withReusedGtids() : withNothingMissing(executed))
                .filter(corrected -> !corrected.equals(cost))
                .map(corrected -> new ServerRepair.Commit(new RecoveryChange.CorrectCost(
                        recovery.uid(), /* expected= */ cost, /* cost= */ corrected, facts.now())));
    }

    /** Another server may answer at the address. Unrelated MariaDB servers often share a {@code server_id}. */
    private boolean isOldPrimary(GtidSet executed) {
        LastKnownServer recorded = facts.state().fleet().lastKnown().get(facts.key());
        return cost.baseline()
                .map(baseline ->
                        baseline.serverId().equals(ServerIdentity.of(server).id())
                                && (!server.serverUuid().isEmpty()
                                        || baseline.held().isEmpty()
                                        || !UnreplicatedTransactions.commonPart(executed, baseline.held())
                                                .isEmpty()))
                .orElseGet(() -> recorded != null && recorded.isSameServer(server));
    }

    /**
     * With a baseline, any probe will do. The rejoin does not wait for a new one either. Without one, only the successor
     * itself shows what it lacks, because a later failover can have lost more.
     */
    private Optional<Instance> currentPrimary() {
        return cost.baseline().isPresent()
                ? Optional.ofNullable(facts.observations().get(status.primary()))
                        .flatMap(Observation::instance)
                : recovery.successor()
                        .filter(status.primary()::equals)
                        .flatMap(successor ->
                                facts.probedSince(successor, recovery.ended().orElseThrow()));
    }

    private Optional<GtidSet> missingOn(Instance primary, GtidSet executed) {
        // The server may have replicated or copied transactions that are newer than the primary's probe.
        GtidSet unknownAtPromotion = cost.baseline()
                .filter(baseline -> !server.isReplica())
                .map(baseline -> executed.subtract(baseline.held()))
                .map(later -> later.<GtidSet>fold(
                        mySql -> mySql.subtract(writtenBy(primary, mySql)),
                        mariaDb -> mariaDb.withoutServers(Set.of(primary.serverId()))))
                .orElseGet(() -> writtenBy(
                        server,
                        cost.baseline()
                                .map(Baseline::held)
                                .map(executed::subtract)
                                .orElse(executed)));
        return primary.executedGtids()
                .map(held -> UnreplicatedTransactions.of(unknownAtPromotion, held))
                .filter(missing -> !missing.isEmpty());
    }

    private static GtidSet writtenBy(Instance writer, GtidSet gtids) {
        return UnreplicatedTransactions.writtenBy(gtids, writer.serverUuid(), writer.serverId());
    }

    private Optional<RecoveryCost> withMissing(GtidSet missing, Instance primary) {
        Optional<Loss> transactions = Optional.of(cost.including(missing, facts.now()));
        if (cost.verdict() == Verdict.LOST) {
            return Optional.of(cost.corrected(cost.reason(), transactions));
        }
        boolean wasSemiSync = cost.baseline()
                .map(Baseline::wasSemiSync)
                .orElseGet(() -> facts.policy(status).durability().isLossless());
        return (wasSemiSync ? ofWaitingCommits(missing, primary) : Optional.of(Reason.FOUND_ON_OLD_PRIMARY))
                .map(reason -> cost.corrected(reason, transactions));
    }

    /** Whether clients saw transactions succeed that no replica has acknowledged. Empty while that is still being decided. */
    private Optional<Reason> ofWaitingCommits(GtidSet missing, Instance primary) {
        if (LosslessEnd.of(returned)
                .filter(end -> end.awaitsEvidence(returned.observation(), status))
                .isPresent()) {
            return Optional.empty();
        }
        Optional<GtidSet> named = cost.namedGtids();
        // A rewind or a second restart ends the evidence, but not what it has shown.
        boolean isAlreadyJudged = named.filter(gtids -> gtids.contains(missing)).isPresent();
        return switch (LosslessEnd.wereUnacknowledged(returned, missing, primary)) {
            case PROVEN ->
                named.map(missing::contains).orElse(true) ? Optional.of(Reason.NEVER_ACKNOWLEDGED) : Optional.empty();
            case REFUTED -> Optional.of(Reason.FOUND_ON_OLD_PRIMARY);
            case UNKNOWN ->
                isAlreadyJudged && cost.reason() == Reason.NEVER_ACKNOWLEDGED
                        ? Optional.empty()
                        : Optional.of(Reason.ACKNOWLEDGEMENT_UNKNOWN);
        };
    }

    private boolean mayHaveReusedGtids(Instance primary) {
        if (PendingCopy.mayResetBinaryLogOf(returned)) {
            return returned.record().has(ReusedGtids.class);
        }
        return LostTransactions.gtidsReusedByFormerPrimary(
                        returned, primary, facts.state().recoveries().failoverStart(status))
                .isPresent();
    }

    /** Names no transactions, because a reuse is often only suspected. */
    private Optional<RecoveryCost> withReusedGtids() {
        return cost.isAlarming()
                ? Optional.empty()
                : Optional.of(cost.corrected(Reason.GTIDS_REUSED, Optional.empty()));
    }

    private Optional<RecoveryCost> withNothingMissing(GtidSet executed) {
        Baseline baseline = cost.baseline().orElse(null);
        if (baseline == null
                || cost.verdict() != Verdict.POSSIBLY_LOST
                || cost.transactions().isPresent()
                || cost.reason() == Reason.GTIDS_REUSED
                || facts.record().has(PendingCopy.class)
                || !server.isReadOnly()
                || server.semiSync().waitingCommits() > 0
                || !UnreplicatedTransactions.of(executed, baseline.held()).isEmpty()) {
            return Optional.empty();
        }
        boolean hasKeptRunning = baseline.writableAt()
                .filter(time -> !Restarts.mayHaveStartedAfter(returned.observation(), time))
                .isPresent();
        boolean hasKeptEveryCommit = executed.contains(writtenBy(server, baseline.held()))
                && !executed.isEmpty()
                && (hasKeptRunning || (baseline.wasDurable() && SettingRule.syncsEveryCommit(server.settings())));
        if (hasKeptEveryCommit) {
            return Optional.of(cost.corrected(Reason.OLD_PRIMARY_COMPARED, Optional.empty()));
        }
        return baseline.wasDurable() || hasKeptRunning || cost.isAlarming()
                ? Optional.empty()
                : Optional.of(cost.corrected(Reason.OLD_PRIMARY_NOT_DURABLE, Optional.empty()));
    }
}
