package io.quorate.readmodel;

import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.LostTail;
import io.quorate.model.Member;
import io.quorate.model.ReplicationChannel;
import io.quorate.model.ServerStatus;
import io.quorate.model.gtid.GtidSet;
import io.quorate.model.gtid.OwnTransactions;
import java.util.List;
import java.util.Optional;

/**
 * A server that a recovery left behind, that answers again, and that cannot simply replicate: it has executed transactions
 * that whoever serves in its place never had. Nobody has to be told when that is over; it is concluded anew each time.
 *
 * @param heir who serves now where it did, or where its source did
 * @param own the transactions, as of the last probes of the two
 * @param isReadOnly whether it takes no writes, so that they do not become more
 */
public record Quarantined(InstanceKey key, InstanceKey heir, GtidSet own, boolean isReadOnly, String recoveryUid) {

    /** All of them, by key. */
    public static List<Quarantined> of(FleetView view) {
        return view.state().recoveries().servers().all().stream()
                .filter(status -> status.isLeftBehind() || status.state() == ServerStatus.State.RELEASED)
                .filter(status -> view.clusterOf(status.key())
                        .filter(cluster ->
                                cluster.topology().isAncestor(status.key(), status.primary()) && !status.isFenced())
                        .isEmpty())
                .flatMap(status -> look(view, status).stream())
                .toList();
    }

    private static Optional<Quarantined> look(FleetView view, ServerStatus status) {
        InstanceKey key = status.key();
        InstanceKey heir = status.primary();
        Optional<Instance> back = view.member(key)
                .filter(Member::isLastCheckValid)
                .flatMap(Member::instance)
                .filter(instance -> instance.channel()
                        .filter(ReplicationChannel::isReplicating)
                        .isEmpty());
        Optional<Instance> successor = view.member(heir).flatMap(Member::instance);
        Optional<GtidSet> had = successor.flatMap(i -> i.gtid().executed());
        Optional<GtidSet> reused = view.member(key)
                .flatMap(member -> successor.flatMap(next -> LostTail.reusedByReplaced(
                        member, next, view.state().recoveries().failoverStart(status))));
        return back.flatMap(instance -> instance.gtid()
                .executed()
                .flatMap(has -> had.map(set -> OwnTransactions.of(has, set)))
                .map(own -> reused.map(own::union).orElse(own))
                .filter(own -> !own.isEmpty())
                .map(own -> new Quarantined(key, heir, own, instance.isReadOnly(), status.recoveryUid())));
    }
}
