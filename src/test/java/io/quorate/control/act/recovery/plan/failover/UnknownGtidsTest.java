package io.quorate.control.act.recovery.plan.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.control.act.operations.plan.PurgedGtidCheck;
import io.quorate.control.act.recovery.plan.adjustment.WritabilityAdjustment;
import io.quorate.model.GtidState;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.Topologies;
import io.quorate.model.Verdict;
import io.quorate.model.gtid.GtidSet;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** A rule that compares GTID sets allows nothing while one of them is unknown. */
class UnknownGtidsTest {

    private static final Optional<GtidSet> SOME =
            Optional.of(GtidSet.parse("3e11fa47-71ca-11e1-9e33-c80aa9429562:1-5"));
    private static final Optional<GtidSet> NO_GTIDS = Optional.of(GtidSet.parse(""));
    private static final Optional<GtidSet> UNKNOWN = Optional.empty();
    private static final InstanceKey REPLICA = Topologies.key("db2");

    private static Instance server(String version, Optional<GtidSet> executed, Optional<GtidSet> purged) {
        return Topologies.parse("db1 primary version=" + version)
                .primary()
                .flatMap(Member::instance)
                .orElseThrow()
                .withGtid(new GtidState("ON", executed, purged, Optional.empty()));
    }

    @Test
    void aReplicaCatchesUpOnlyIfItsSourceIsKnownToHaveTheTransactions() {
        assertThat(PurgedGtidCheck.mayCatchUp(REPLICA, SOME, server("8.4.0", SOME, SOME)))
                .isInstanceOf(Verdict.Allowed.class);
        assertThat(PurgedGtidCheck.mayCatchUp(REPLICA, NO_GTIDS, server("8.4.0", SOME, SOME)))
                .isInstanceOf(Verdict.Refused.class);
        assertThat(PurgedGtidCheck.mayCatchUp(REPLICA, SOME, server("8.4.0", SOME, UNKNOWN)))
                .isInstanceOf(Verdict.Unknown.class);
        assertThat(PurgedGtidCheck.mayCatchUp(REPLICA, UNKNOWN, server("8.4.0", SOME, SOME)))
                .isInstanceOf(Verdict.Unknown.class);
    }

    @Test
    void mariaDbRejectsSuchAReplicaItself() {
        assertThat(PurgedGtidCheck.mayCatchUp(REPLICA, SOME, server("11.4.5-MariaDB", SOME, UNKNOWN)))
                .isInstanceOf(Verdict.Allowed.class);
    }

    @Test
    void aCandidateWithoutGtidsMayLackTheRequiredOnes() {
        assertThat(RequiredGtidsCheck.of(REPLICA, SOME, SOME)).isInstanceOf(Verdict.Allowed.class);
        assertThat(RequiredGtidsCheck.of(REPLICA, UNKNOWN, NO_GTIDS)).isInstanceOf(Verdict.Allowed.class);
        assertThat(RequiredGtidsCheck.of(REPLICA, NO_GTIDS, SOME)).isInstanceOf(Verdict.Refused.class);
        assertThat(RequiredGtidsCheck.of(REPLICA, UNKNOWN, SOME)).isInstanceOf(Verdict.Unknown.class);
    }

    @Test
    void aRestartedPrimaryWithoutGtidsMayHaveLostThoseOfItsReplica() {
        Instance primary = server("8.4.0", UNKNOWN, UNKNOWN);

        assertThat(WritabilityAdjustment.checkNoLoss(primary, server("8.4.0", SOME, NO_GTIDS), false))
                .isInstanceOf(Verdict.Unknown.class);
        assertThat(WritabilityAdjustment.checkNoLoss(primary, primary, false)).isInstanceOf(Verdict.Allowed.class);
    }
}
