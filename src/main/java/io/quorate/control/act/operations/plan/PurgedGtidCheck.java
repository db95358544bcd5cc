package io.quorate.control.act.operations.plan;

import io.quorate.control.act.operations.plan.PlanningResult.Refusal;
import io.quorate.model.GtidState;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.gtid.GtidSet;
import java.util.Optional;

/** Checks that a source's binary logs still contain the transactions that a replica lacks. */
public final class PurgedGtidCheck {

    private PurgedGtidCheck() {}

    /**
     * Refuses a move by GTID unless both servers report the GTID sets that it depends on. A binlog server reports none, and a probe
     * does not show what MariaDB has purged. Such a source rejects the replica itself.
     */
    public static Optional<Refusal> checkKnown(Instance replica, Instance source) {
        GtidState offered = source.gtid();
        boolean isSourceKnown = source.isBinlogServer()
                || (offered.executed().isPresent()
                        && (offered.purged().isPresent() || source.version().isMariaDb()));
        return isSourceKnown && replica.gtid().executed().isPresent()
                ? Optional.empty()
                : Optional.of(new Refusal(
                        RefusalCode.NO_GTID,
                        "the GTID sets of " + (isSourceKnown ? replica : source).key() + " are unknown",
                        "check that server, then retry"));
    }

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
