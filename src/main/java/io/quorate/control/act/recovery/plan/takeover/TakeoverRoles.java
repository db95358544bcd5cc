package io.quorate.control.act.recovery.plan.takeover;

import io.quorate.control.act.recovery.plan.SemiSyncRoles;
import io.quorate.model.DurabilityPolicy;
import io.quorate.model.Member;
import io.quorate.model.Topology;
import io.quorate.model.health.SemiSyncCluster;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Finds the servers that can acknowledge the first commits of a takeover's target. */
final class TakeoverRoles {

    private TakeoverRoles() {}

    /** Empty if semi-sync is not managed. Servers that acknowledge already are preferred, because they need no change. */
    static Optional<SemiSyncRoles> assign(
            TakeoverPair pair, TakeoverRequest request, TakeoverProbe probe, DurabilityPolicy policy) {
        Topology topology = probe.topology();
        List<Member> preferred = new ArrayList<>();
        List<Member> reserves = new ArrayList<>();
        if (request.startsOldPrimary()) {
            preferred.add(pair.primary());
        }
        topology.replicasOf(pair.target().key()).stream()
                .filter(replica -> isRunning(replica) && acknowledges(replica))
                .forEach(preferred::add);
        for (Member sibling : topology.replicasOf(pair.primary().key())) {
            // A downtimed replica may be left behind.
            if (sibling.key().equals(pair.target().key())
                    || !isRunning(sibling)
                    || sibling.hasOwnDowntimeAt(probe.now())) {
                continue;
            }
            if (acknowledges(sibling)) {
                preferred.add(sibling);
            } else if (pair.targetChannel().usesGtid()) {
                // Without GTIDs every replica moves before the switch, when its role must not change yet.
                reserves.add(sibling);
            }
        }
        return SemiSyncRoles.assign(policy, topology, pair.primary(), pair.newPrimary(), preferred, reserves);
    }

    private static boolean isRunning(Member replica) {
        return replica.isLastCheckValid() && replica.isReplicating();
    }

    private static boolean acknowledges(Member replica) {
        return SemiSyncCluster.semiSync(replica).replicaEnabled();
    }
}
