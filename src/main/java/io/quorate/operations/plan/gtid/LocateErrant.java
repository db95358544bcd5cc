package io.quorate.operations.plan.gtid;

import io.quorate.model.InstanceKey;
import io.quorate.model.Topology;
import io.quorate.model.gtid.OracleGtidSet;
import io.quorate.operations.plan.Cause;
import io.quorate.operations.plan.Checked;
import io.quorate.operations.plan.Planned.Refusal;
import io.quorate.operations.plan.RefusalCode;
import io.quorate.operations.plan.Situation;
import java.util.List;

/** The question which binary logs of a server hold its errant transactions. Nothing is changed. */
public record LocateErrant(InstanceKey key) {

    /** The servers that have to be asked first. */
    public List<InstanceKey> looksAt(Topology known) {
        return Errant.looksAt(known, key);
    }

    /** What to look for in the logs; refused when there is nothing, or when the logs with it are gone. */
    public Checked<OracleGtidSet> wanted(Situation situation) {
        return Errant.of(situation, key).then(LocateErrant::stillLogged);
    }

    private static Checked<OracleGtidSet> stillLogged(Errant errant) {
        OracleGtidSet purged = errant.instance()
                .gtid()
                .purged()
                .map(set -> set.fold(oracle -> oracle, mariaDb -> OracleGtidSet.empty()))
                .orElse(OracleGtidSet.empty());
        OracleGtidSet gone = errant.errant().intersect(purged);
        return gone.isEmpty()
                ? Checked.of(errant.errant())
                : Checked.refused(Refusal.of(
                                RefusalCode.PURGED,
                                "The binary logs of " + errant.key() + " with " + gone.toLine() + " have been purged")
                        .because(Cause.ERRANT_PURGED.of(errant.key())));
    }
}
