package io.quorate.model.intent;

import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.gtid.GtidSet;
import java.util.Optional;

/**
 * The transactions that a cluster's primary must hold: those that a failover has found on the replicas, and after a
 * promotion those that the new primary had. The component names are stored.
 *
 * @param gtids in the server's own notation
 */
public record RequiredGtids(String gtids, String recoveryUid) {

    public static RequiredGtids of(GtidSet set, String recoveryUid) {
        return new RequiredGtids(set.toLine(), recoveryUid);
    }

    public GtidSet set() {
        return GtidSet.parse(gtids);
    }

    public static String describeMissing(InstanceKey candidate, GtidSet missing) {
        return candidate + " cannot get transactions that were in the cluster earlier: " + missing.toLine();
    }

    /** Empty if the server has them all. */
    public Optional<GtidSet> missingOn(Instance server) {
        GtidSet required = set();
        return Optional.of(server.executedGtids().map(required::subtract).orElse(required))
                .filter(missing -> !missing.isEmpty());
    }
}
