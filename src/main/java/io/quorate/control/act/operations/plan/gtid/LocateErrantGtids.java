package io.quorate.control.act.operations.plan.gtid;

import io.quorate.control.act.operations.plan.Cause;
import io.quorate.control.act.operations.plan.Checked;
import io.quorate.control.act.operations.plan.PlanContext;
import io.quorate.control.act.operations.plan.PlanningResult.Refusal;
import io.quorate.control.act.operations.plan.RefusalCode;
import io.quorate.model.InstanceKey;
import io.quorate.model.Topology;
import io.quorate.model.gtid.OracleGtidSet;
import java.util.List;

/** A read-only query for the binary log files that contain a server's errant transactions. */
public record LocateErrantGtids(InstanceKey key) {

    public List<InstanceKey> serversToProbe(Topology knownTopology) {
        return ErrantTransactions.serversToProbe(knownTopology, key);
    }

    /** Returns the GTIDs to search for. Refuses if there are none, or if their binary logs have been purged. */
    public Checked<OracleGtidSet> errantGtids(PlanContext planContext) {
        return ErrantTransactions.of(planContext, key).then(LocateErrantGtids::requireNotPurged);
    }

    private static Checked<OracleGtidSet> requireNotPurged(ErrantTransactions errantTransactions) {
        OracleGtidSet purged = errantTransactions
                .instance()
                .gtid()
                .purged()
                .map(set -> set.fold(oracle -> oracle, mariaDb -> OracleGtidSet.empty()))
                .orElse(OracleGtidSet.empty());
        OracleGtidSet purgedErrant = errantTransactions.errant().intersect(purged);
        return purgedErrant.isEmpty()
                ? Checked.of(errantTransactions.errant())
                : Checked.refused(Refusal.of(
                                RefusalCode.PURGED,
                                "The binary logs of " + errantTransactions.key() + " that contained "
                                        + purgedErrant.toLine() + " have been purged")
                        .because(Cause.ERRANT_GTIDS_PURGED.of(errantTransactions.key())));
    }
}
