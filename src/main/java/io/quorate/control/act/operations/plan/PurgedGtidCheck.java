package io.quorate.control.act.operations.plan;

import io.quorate.model.InstanceKey;
import io.quorate.model.gtid.GtidSet;
import java.util.Optional;

/** Checks that a source's binary logs still contain the transactions that a replica lacks. */
public final class PurgedGtidCheck {

    private PurgedGtidCheck() {}

    /**
     * Returns an error message if the source has purged transactions that the replica needs. MariaDB does not report
     * what it has purged, so the check always passes there.
     *
     * @param executed the replica's executed GTID set
     * @param purged the source's {@code gtid_purged}
     */
    public static Optional<String> check(
            InstanceKey replica, GtidSet executed, InstanceKey source, Optional<GtidSet> purged) {
        return purged.filter(purgedSet -> !executed.contains(purgedSet))
                .map(purgedSet -> source + " has purged transactions that " + replica + " never executed: "
                        + purgedSet.subtract(executed).toLine());
    }
}
