package io.quorate.control.act.recovery.plan.converge;

import io.quorate.control.act.recovery.plan.converge.PrimaryChoice.Promoted;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.LostTransactions;
import io.quorate.model.RecoveryKind;
import io.quorate.model.ThreadState;
import io.quorate.model.gtid.GtidSet;
import io.quorate.model.gtid.UnreplicatedTransactions;
import io.quorate.model.intent.ClusterRecord;
import io.quorate.model.intent.RequiredGtids;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Decides whether a resumed failover keeps the candidate that the interrupted attempt has disconnected from its source.
 * Changes nothing itself.
 *
 * @param mayPrimaryBeRunning whether the failover replaces a primary that is not known to be down
 * @param mayPrimaryCommit whether that primary could take writes if it is writable
 * @param mayHoldOnlyCopy whether a commit may have been acknowledged by the candidate alone, and nobody has accepted its loss
 */
public record InterruptedFailover(
        InterruptedPromotion promotion,
        ClusterRecord cluster,
        boolean mayPrimaryBeRunning,
        boolean mayPrimaryCommit,
        boolean mayHoldOnlyCopy) {

    public PrimaryChoice choice() {
        PrimaryChoice found = promotion.choice();
        if (!(found instanceof Promoted promoted) || promoted.candidate().isEmpty()) {
            return found;
        }
        Instance candidate = promoted.candidate().get();
        if (isOvertaken(candidate)) {
            return new PrimaryChoice.Overtaken();
        }
        Optional<String> missing = cluster.required()
                .flatMap(required -> required.missingOn(candidate))
                .map(gtids -> candidate.key() + " lacks transactions that the interrupted recovery had found: "
                        + gtids.toLine());
        Optional<String> restartLoss = promoted.restartLoss().or(() -> missing.filter(_ -> promotion.hasRestarted()));
        if (restartLoss.isPresent()) {
            return promotion.isNeededForReplicas()
                    ? new Promoted(promoted.candidate(), restartLoss, Optional.empty(), standInsFor(candidate))
                    : new PrimaryChoice.Incomplete(/* isLossProven= */ true);
        }
        // Without required GTIDs, nothing shows the loss of a commit that only the candidate had acknowledged.
        if (promotion.hasRestarted()
                && cluster.required().isEmpty()
                && mayHoldOnlyCopy
                && !promotion.isNeededForReplicas()) {
            return new PrimaryChoice.Incomplete(/* isLossProven= */ false);
        }
        return missing.isEmpty() && isUnused(candidate)
                ? new PrimaryChoice.Unused()
                : new Promoted(promoted.candidate(), Optional.empty(), missing, List.of());
    }

    /** Whether a candidate that could not be made writable may be replaced by another replica. */
    public boolean mayGiveUp(Optional<GtidSet> executed) {
        return holdsOnlyRequired(executed) && !(promotion.choice() instanceof Promoted);
    }

    /** The interrupted attempt may have been rolling back. Its candidate has no source, and cannot get the primary's new commits. */
    private boolean isOvertaken(Instance candidate) {
        GtidSet executed = candidate.executedGtids().orElse(null);
        if (executed == null || !candidate.isReadOnly() || !mayPrimaryCommit || cluster.isPrimaryReplaced()) {
            return false;
        }
        return others().flatMap(other -> commitsOfRunningPrimary(other).stream())
                .anyMatch(held -> UnreplicatedTransactions.of(executed, held).isEmpty()
                        && !UnreplicatedTransactions.of(held, executed).isEmpty());
    }

    /** The old primary's transactions, if this server shows that it takes writes. A replica can if the leader cannot reach the primary. */
    private Optional<GtidSet> commitsOfRunningPrimary(Instance server) {
        if (server.key().equals(cluster.primary())) {
            return server.executedGtids().filter(_ -> !server.isReadOnly() && !server.isReplica());
        }
        return server.channel()
                .filter(channel -> channel.source().equals(cluster.primary())
                        && channel.ioThread().isRunning())
                .flatMap(_ -> LostTransactions.receivedGtids(server));
    }

    private List<Instance> standInsFor(Instance candidate) {
        if (!mayChooseAgain(candidate)) {
            return List.of();
        }
        List<Instance> replicas = replicasOf(candidate.key()).toList();
        boolean showNoWrites = replicas.stream()
                .allMatch(replica -> cluster.intent().server(replica.key()).isEmpty()
                        && holdsOnlyRequired(LostTransactions.receivedGtids(replica)));
        RequiredGtids required = cluster.required().orElseThrow();
        return showNoWrites
                        && replicas.stream()
                                .anyMatch(replica -> required.missingOn(replica).isEmpty())
                ? replicas
                : List.of();
    }

    /**
     * Whether a frozen replica has been started again, as by an interrupted rollback, while the candidate can still go back.
     * That replica may acknowledge commits of the old primary, which a candidate without a source cannot get.
     */
    private boolean isUnused(Instance candidate) {
        boolean isFenced = cluster.isFenced(candidate.key());
        boolean mayTakeWrites =
                (!candidate.isReadOnly() && !isFenced) || candidate.semiSync().waitingCommits() > 0;
        if (mayTakeWrites || !mayChooseAgain(candidate) || promotion.isNeededForReplicas()) {
            return false;
        }
        List<InstanceKey> frozen = promotion.recovery().intent().orElseThrow().stoppedReplicas();
        // A fenced candidate cannot be chosen again, so it is given up only for a primary that the replica has reached.
        return replicasOf(cluster.primary())
                .filter(replica -> frozen.contains(replica.key()))
                .map(replica -> replica.channel().orElseThrow().ioThread())
                .anyMatch(ioThread -> isFenced ? ioThread.isRunning() : ioThread != ThreadState.STOPPED);
    }

    private boolean mayChooseAgain(Instance candidate) {
        return promotion.recovery().kind() == RecoveryKind.PRIMARY
                && !mayPrimaryBeRunning
                && !cluster.isPrimaryReplaced()
                && holdsOnlyRequired(candidate.executedGtids());
    }

    /** Whether a server with these transactions is known to hold no write of the candidate. */
    private boolean holdsOnlyRequired(Optional<GtidSet> executed) {
        return cluster.required()
                .flatMap(required -> executed.map(gtids -> UnreplicatedTransactions.of(gtids, required.set())))
                .filter(GtidSet::isEmpty)
                .isPresent();
    }

    private Stream<Instance> replicasOf(InstanceKey source) {
        return others().filter(other -> other.upstream().equals(Optional.of(source)));
    }

    private Stream<Instance> others() {
        return promotion.others().get().stream();
    }
}
