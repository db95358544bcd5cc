package io.quorate.control.act.operations.plan;

import io.quorate.control.act.operations.plan.PlanningResult.Refusal;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Verdict;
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
        boolean isSourceKnown = source.isBinlogServer()
                || (source.executedGtids().isPresent()
                        && (source.gtid().purged().isPresent() || rejectsGapsItself(source)));
        return isSourceKnown && replica.executedGtids().isPresent()
                ? Optional.empty()
                : Optional.of(new Refusal(
                        RefusalCode.NO_GTID,
                        "the GTID sets of " + (isSourceKnown ? replica : source).key() + " are unknown",
                        "check that server, then retry"));
    }

    private static boolean rejectsGapsItself(Instance source) {
        return source.isBinlogServer() || source.version().isMariaDb();
    }

    /** Whether the source still has every transaction that a replica with these GTIDs lacks. */
    public static Verdict mayCatchUp(InstanceKey replica, Optional<GtidSet> gtids, Instance source) {
        if (gtids.isEmpty()) {
            return Verdict.unknown("the executed position of " + replica + " is unknown");
        }
        if (source.gtid().purged().isEmpty() && !rejectsGapsItself(source)) {
            return Verdict.unknown("gtid_purged of " + source.key() + " is unknown");
        }
        return source.gtid()
                .purged()
                .filter(purged -> !gtids.get().contains(purged))
                .map(purged -> Verdict.refused(source.key() + " has purged transactions that " + replica
                        + " never executed: " + purged.subtract(gtids.get()).toLine()))
                .orElseGet(Verdict::allowed);
    }
}
