package io.quorate.recovery.plan;

import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.PrimaryRole;
import io.quorate.model.ReplicationChannel;
import io.quorate.model.SemiSync;
import io.quorate.model.SemiSyncSettings;
import io.quorate.operations.plan.EventHandover;
import io.quorate.operations.plan.Plan;
import io.quorate.operations.plan.Position;
import io.quorate.operations.plan.ServerAction;
import io.quorate.operations.plan.Stage;
import io.quorate.operations.plan.Step;
import io.quorate.operations.plan.Strand;
import io.quorate.operations.plan.Strand.IfItFails;
import io.quorate.recovery.plan.Followers.Follower;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The steps that make one replica the primary and the others follow it. */
final class PromotionSteps {

    /** A dead server takes this long at most; nobody waits for it. */
    private static final Duration FENCING_LIMIT = Duration.ofSeconds(5);

    private final RecoveryPolicy policy;
    private final InstanceKey failed;
    private final PrimaryFailure failure;

    PromotionSteps(RecoveryPolicy policy, PrimaryFailure failure) {
        this.policy = policy;
        this.failure = failure;
        this.failed = failure.failed();
    }

    Plan promotion(Contender successor, CatchUp catchUp, List<Follower> followers) {
        List<Step> steps = failure.isPartner(successor.key())
                ? takingOver(successor, catchUp, followers)
                : promoting(successor, followers);
        return Plan.of(vital("Promote " + successor.key(), successor.key(), steps));
    }

    /**
     * The other co-primary goes on as it was, its source included: when the dead one comes back the ring is closed again,
     * and what only that one had arrives.
     */
    private List<Step> takingOver(Contender partner, CatchUp catchUp, List<Follower> followers) {
        InstanceKey key = partner.key();
        String channel = partner.channel().name();
        List<Step> steps = new ArrayList<>();
        if (partner.log().isPresent()) {
            steps.add(new Step.ReadLogEnd(key));
        }
        if (!catchUp.donors().isEmpty()) {
            steps.add(new Step.StopReplication(key, channel, Step.Threads.BOTH));
            steps.add(back(partner, catchUp));
        }
        semiSyncSettings(partner, followers).ifPresent(steps::add);
        waitingForAcknowledgements(partner, followers).ifPresent(steps::add);
        if (!partner.wasStopped()) {
            steps.add(new Step.StartReplication(key, channel, Step.Threads.BOTH));
        }
        return steps;
    }

    /** Below the dead one again, behind all that it has of it by now. */
    private Step back(Contender partner, CatchUp catchUp) {
        String channel = partner.channel().name();
        return catchUp.reached()
                .filter(Reach.LogPlace.class::isInstance)
                .map(reached -> Step.ChangeSource.at(
                        partner.key(), channel, failed, new Position.At(((Reach.LogPlace) reached).at())))
                .orElseGet(() -> Step.ChangeSource.byGtid(
                        partner.key(), channel, failed, partner.positioning().orElseThrow()));
    }

    private Optional<Step> semiSyncSettings(Contender successor, List<Follower> followers) {
        return PrimaryRole.intended(failure.failedMember())
                .filter(old -> policy.promotion().isApplied())
                .flatMap(old -> SemiSyncSettings.inherited(
                        old.semiSync(), successor.instance().semiSync(), acknowledgers(followers)))
                .map(settings -> new Step.Perform(successor.key(), new ServerAction.ConfigureSemiSync(settings)));
    }

    private Optional<Step> waitingForAcknowledgements(Contender successor, List<Follower> followers) {
        boolean isWanted = successor.instance().semiSync().priority() > 0 || inheritsWaiting(successor, followers);
        return isWanted
                        && policy.promotion().isApplied()
                        && successor.instance().semiSync().isAvailable()
                ? Optional.of(new Step.SetSemiSync(successor.key(), Step.SetSemiSync.Side.SOURCE, true))
                : Optional.empty();
    }

    /**
     * It waits for acknowledgements as its predecessor did, which may have switched that off when it was itself replaced;
     * but not where too few of the replicas that follow give any, for its first write would hang.
     */
    private boolean inheritsWaiting(Contender successor, List<Follower> followers) {
        SemiSync own = successor.instance().semiSync();
        return PrimaryRole.intended(failure.failedMember())
                        .filter(old -> old.semiSync().sourceEnabled())
                        .isPresent()
                && !own.sourceEnabled()
                && acknowledgers(followers) >= Math.max(1, own.waitForReplicas());
    }

    private static long acknowledgers(List<Follower> followers) {
        return followers.stream()
                .map(Follower::replica)
                .filter(replica -> !replica.wasStopped())
                .map(Contender::instance)
                .filter(replica -> replica.semiSync().replicaEnabled())
                .count();
    }

    Plan opening(InstanceKey successor) {
        Step writable = new Step.SetReadOnly(successor, false, false, Step.STATEMENT_LIMIT);
        return policy.promotion().isApplied()
                ? Plan.of(vital("Make " + successor + " writable", successor, List.of(writable)))
                : Plan.NOTHING;
    }

    static Stage vital(String purpose, InstanceKey successor, List<Step> steps) {
        return Stage.of(purpose, new Strand(successor, IfItFails.ABORT, steps));
    }

    private List<Step> promoting(Contender successor, List<Follower> followers) {
        InstanceKey key = successor.key();
        String channel = successor.channel().name();
        List<Step> steps = new ArrayList<>();
        steps.add(new Step.StopReplication(key, channel, Step.Threads.BOTH));
        if (successor.log().isPresent()) {
            steps.add(new Step.ReadLogEnd(key));
        }
        if (policy.promotion().isApplied()) {
            steps.add(new Step.ResetReplication(key, channel));
            semiSyncSettings(successor, followers).ifPresent(steps::add);
            waitingForAcknowledgements(successor, followers).ifPresent(steps::add);
        } else if (policy.promotion().isDetachedOtherwise()) {
            steps.add(new Step.DetachSource(key, channel, failed));
        }
        return steps;
    }

    Plan following(Instance successor, List<Follower> movable) {
        List<Strand> now = new ArrayList<>();
        List<Strand> later = new ArrayList<>();
        for (Follower follower : movable) {
            boolean isPostponed = policy.lost().isPostponed(follower.replica().member());
            (isPostponed ? later : now).add(following(follower, successor));
        }
        List<Stage> stages = new ArrayList<>();
        if (!now.isEmpty()) {
            stages.add(new Stage("Repoint the other replicas to " + successor.key(), now));
        }
        if (!later.isEmpty()) {
            stages.add(new Stage("Repoint the late replicas to " + successor.key(), later));
        }
        return new Plan(stages);
    }

    /** A replica that an operator had stopped gets its new source and stays stopped. */
    private Strand following(Follower follower, Instance source) {
        Contender replica = follower.replica();
        InstanceKey key = replica.key();
        String channel = replica.channel().name();
        // Whoever goes to the end of the log must have executed all; others get the rest anew.
        List<Step> steps =
                new ArrayList<>(follower.appliesFirst() ? new CatchUpSteps(policy).applying(replica) : List.of());
        steps.add(new Step.StopReplication(key, channel, Step.Threads.BOTH));
        if (follower.means() == Means.MARKERS) {
            steps.add(new Step.ReadPositions(key));
        }
        steps.addAll(follower.means().placing(replica, source, policy));
        if (!replica.wasStopped()) {
            steps.add(Step.StartReplication.warily(key, channel));
            steps.add(new Step.AwaitReplicating(key, channel, policy.lost().followPatience()));
        }
        return new Strand(key, IfItFails.LOSE_IT, steps);
    }

    /**
     * One after the other, each only when the one before is done: closed, its clients learn that they have to look for
     * another primary, and commits that wait for an acknowledgement are let go last, when nobody is there to be told that
     * they have succeeded.
     */
    Plan fencing() {
        return fencing(failed);
    }

    /** The same for another server that may take writes. */
    Plan fencing(InstanceKey server) {
        List<Step> steps = new ArrayList<>();
        steps.add(new Step.SetReadOnly(server, true, true, FENCING_LIMIT, true));
        steps.add(new Step.Perform(server, new ServerAction.DisconnectClients()));
        if (isWaitingForAcknowledgements(server)) {
            steps.add(new Step.SetSemiSync(server, Step.SetSemiSync.Side.SOURCE, false));
        }
        failure.topology()
                .member(server)
                .flatMap(Member::instance)
                .filter(old -> policy.promotion().movesEvents())
                .flatMap(EventHandover::fencing)
                .ifPresent(steps::add);
        return Plan.of(Stage.of("Try to fence " + server, new Strand(server, IfItFails.NOTE, steps)));
    }

    private boolean isWaitingForAcknowledgements(InstanceKey server) {
        return failure.topology()
                .member(server)
                .flatMap(Member::instance)
                .filter(instance -> instance.semiSync().sourceEnabled())
                .isPresent();
    }

    /** Also for accounts that {@code read_only} does not stop: two servers that take writes are worse than none. */
    Plan closing() {
        return closing(FENCING_LIMIT);
    }

    /** The same of a server whose commits hang: closing it would wait for them. */
    Plan closingAtOnce() {
        return closing(Duration.ofSeconds(1));
    }

    private Plan closing(Duration limit) {
        return Plan.of(Stage.of(
                "Try to set " + failed + " read-only",
                Strand.of(failed, IfItFails.NOTE, new Step.SetReadOnly(failed, true, true, limit))));
    }

    /** For a primary that cannot be closed since its commits hang: nobody gets an answer to a write from it any more. */
    Plan turningAway() {
        return Plan.of(Stage.of(
                "Enable offline_mode on " + failed,
                Strand.of(failed, IfItFails.NOTE, new Step.Perform(failed, new ServerAction.TurnAwayClients(true)))));
    }

    /** Undoes {@link #closing()} and {@link #turningAway}, each whatever becomes of the other. */
    Plan reopening(boolean wereTurnedAway) {
        List<Stage> stages = new ArrayList<>();
        stages.add(Stage.of(
                "Make " + failed + " writable again",
                Strand.of(failed, IfItFails.NOTE, new Step.SetReadOnly(failed, false, false, FENCING_LIMIT))));
        if (wereTurnedAway) {
            stages.add(Stage.of(
                    "Disable offline_mode on " + failed,
                    Strand.of(
                            failed,
                            IfItFails.NOTE,
                            new Step.Perform(failed, new ServerAction.TurnAwayClients(false)))));
        }
        return new Plan(stages);
    }

    Plan detaching(List<Member> replicas) {
        List<Strand> strands = new ArrayList<>();
        for (Member replica : replicas) {
            replica.instance()
                    .flatMap(i -> i.channel())
                    .map(ReplicationChannel::name)
                    .ifPresent(channel -> strands.add(Strand.of(
                            replica.key(),
                            IfItFails.NOTE,
                            new Step.StopReplication(replica.key(), channel, Step.Threads.BOTH),
                            new Step.DetachSource(replica.key(), channel, failed))));
        }
        return strands.isEmpty() ? Plan.NOTHING : Plan.of(new Stage("Detach lost replicas from " + failed, strands));
    }
}
