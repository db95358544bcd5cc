package io.quorate.recovery.plan;

import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.gtid.GtidSet;
import io.quorate.operations.plan.GtidReach;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Which replicas will follow the promoted one, by which means, and why the others cannot. Every replica of the failed
 * primary is in one of the two.
 */
final class Followers {

    /**
     * What the others are placed below.
     *
     * @param reached what it has of the failed primary's transactions; empty when it does not tell
     * @param isLogEndShared whether its own log ended, before it took writes, where all that it reached is executed, and
     *     with nothing there that a replica which reached the same lacks
     */
    record Head(Instance instance, Optional<Reach> reached, boolean isLogEndShared) {

        InstanceKey key() {
            return instance.key();
        }
    }

    /**
     * One that follows.
     *
     * @param appliesFirst whether it has to execute what it has received before it gets another source, which is when relay
     *     logs are thrown away: it cannot get all of it anew, or the end of a log is its place
     */
    record Follower(Contender replica, Means means, boolean appliesFirst) {}

    private final Head head;
    private final RecoveryPolicy policy;
    private final List<Follower> movable = new ArrayList<>();
    private final SortedMap<InstanceKey, String> lost;

    /** @param silent replicas that could not be measured, each with the reason */
    Followers(Head head, Collection<Contender> replicas, Map<InstanceKey, String> silent, RecoveryPolicy policy) {
        this.head = head;
        this.policy = policy;
        this.lost = new TreeMap<>(silent);
        replicas.stream().filter(replica -> !replica.key().equals(head.key())).forEach(this::add);
        lost.remove(head.key());
    }

    List<Follower> movable() {
        return movable;
    }

    SortedMap<InstanceKey, String> lost() {
        return lost;
    }

    /** Whether the replica is lost with transactions of the failed primary that the new one lacks. */
    boolean isAhead(Contender replica) {
        return lost.containsKey(replica.key())
                && replica.isProgressClean()
                && surplus(replica).isPresent();
    }

    private void add(Contender replica) {
        List<String> reasons = policy.compatibility().reasonsAgainst(replica.instance(), head.instance());
        if (!reasons.isEmpty()) {
            lost.put(replica.key(), String.join("; ", reasons));
        } else if (replica.log().isPresent()) {
            addByLog(replica);
        } else {
            addByGtid(replica);
        }
    }

    private void addByGtid(Contender replica) {
        if (replica.positioning().isEmpty() || head.reached().isEmpty()) {
            lost.put(replica.key(), "it cannot be repointed without GTIDs");
            return;
        }
        Optional<String> surplus = surplus(replica);
        Optional<String> gap = unreachable(replica, replica.executed());
        boolean isGapReceived = gap.isPresent()
                && replica.canApply()
                && unreachable(replica, replica.receivedGtids()).isEmpty();
        settle(replica, Means.GTID, surplus.or(() -> isGapReceived ? Optional.empty() : gap), isGapReceived);
    }

    /** Why the head cannot give a replica the rest, if this is what it has; also when it does not tell. */
    private Optional<String> unreachable(Contender replica, Optional<GtidSet> has) {
        return has.map(set -> GtidReach.reasonAgainst(
                        replica.key(), set, head.key(), head.instance().gtid().purged()))
                .orElseGet(() -> Optional.of("its executed position is unknown"));
    }

    /** What it has that the head will never have; empty when there is nothing, or when nothing tells. */
    private Optional<String> surplus(Contender replica) {
        Optional<Reach> own = replica.progress();
        return own.flatMap(mine -> head.reached()
                .filter(theirs -> mine.beyond(theirs) > 0)
                .map(theirs -> "it has " + mine.words(mine.beyond(theirs)) + " that " + head.key() + " cannot get: "
                        + mine.named(theirs)));
    }

    /** Markers need no waiting, since they tell the place of what was executed; the end of the log that of all received. */
    private void addByLog(Contender replica) {
        boolean isEqual = head.isLogEndShared() && replica.received().equals(head.reached());
        boolean areMarked = policy.others().moves().pseudoGtid().markers().isConfigured();
        if (replica.instance().isBinlogServer()) {
            lost.put(
                    replica.key(),
                    "it is a binlog server that holds the binary log of "
                            + replica.channel().source());
        } else if (isEqual && (replica.isApplied() || (!areMarked && replica.canApply()))) {
            settle(replica, Means.LOG_END, Optional.empty(), true);
        } else {
            settle(
                    replica,
                    Means.MARKERS,
                    surplus(replica).or(() -> areMarked ? Optional.empty() : unplaced(replica)),
                    false);
        }
    }

    private Optional<String> unplaced(Contender replica) {
        String got = replica.received().map(Reach::toString).orElse("an unknown position");
        return Optional.of("it is at " + got + ", which cannot be mapped to the binary log of " + head.key()
                + " without GTIDs or Pseudo-GTID (AutoPseudoGTID)");
    }

    private void settle(Contender replica, Means means, Optional<String> reason, boolean appliesFirst) {
        reason.ifPresentOrElse(
                why -> lost.put(replica.key(), why), () -> movable.add(new Follower(replica, means, appliesFirst)));
    }
}
