package io.quorate.recovery.plan;

import io.quorate.model.Member;
import io.quorate.model.Place;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * The order of replicas before objections and operator preferences apply. Replicas that kept up with the primary are equally
 * advanced: which of them received the last transactions in flight is chance, and readiness could not predict it. The others
 * follow by how much they received.
 */
final class FirstChoice {

    /** Fewer transactions than this are applied or copied in a moment and decide nothing. */
    static final long LONG_QUEUE = 1_000;

    private FirstChoice() {}

    static List<Contender> sort(Contenders contenders, PrimaryFailure failure) {
        Member primary = failure.failedMember();
        Optional<Reach> lastProbed = LastWrites.of(primary.observation()).flatMap(last -> last.reach(primary, false));
        Comparator<Contender> order = Comparator.comparingLong(c -> distance(c, contenders, lastProbed));
        if (contenders.areByLog()) {
            order = order.thenComparing(c -> c.channel().readCoordinates(), Comparator.reverseOrder())
                    .thenComparing(c -> c.channel().executedCoordinates(), Comparator.reverseOrder());
        }
        return contenders.all().stream()
                .sorted(order.thenComparing(Contender::wasStopped).thenComparing(standing(primary.place())))
                .toList();
    }

    private static long distance(Contender replica, Contenders contenders, Optional<Reach> lastProbed) {
        long missing = contenders.missing(replica);
        boolean keptUp = !replica.wasStopped()
                && missing < LONG_QUEUE
                && replica.progress()
                        .flatMap(has -> lastProbed.map(has::covers))
                        .orElse(false);
        return keptUp ? 0 : missing;
    }

    /** Without who received most, which changes from one look to the next while the primary lives. */
    static Comparator<Contender> standing(Place failedPlace) {
        return Comparator.<Contender, Boolean>comparing(c -> c.backlog() >= LONG_QUEUE)
                .thenComparing(c -> !c.instance().binaryLog().canFeedReplicas())
                .thenComparingInt(c -> c.instance().version().major())
                .thenComparingInt(c -> c.instance().version().minor())
                .thenComparingInt(c -> c.instance().binaryLog().formatRank())
                .thenComparing(c -> !c.member().place().dataCenter().equals(failedPlace.dataCenter()))
                .thenComparing(Contender::hasErrant)
                .thenComparing(Contender::rule)
                .thenComparing(Contender::key);
    }
}
