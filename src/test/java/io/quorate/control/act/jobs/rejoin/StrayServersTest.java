package io.quorate.control.act.jobs.rejoin;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.control.observe.readmodel.FakeLog;
import io.quorate.control.observe.readmodel.FleetView;
import io.quorate.control.observe.readmodel.LiveReadModel;
import io.quorate.control.observe.readmodel.SampleServers;
import io.quorate.control.observe.readmodel.ViewPublisherFixtures;
import io.quorate.model.GtidState;
import io.quorate.model.Instance;
import io.quorate.model.Verdict;
import io.quorate.model.gtid.OracleGtidSet;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class StrayServersTest {

    private static Verdict checkSharedHistory(GtidState ofReplica) {
        Instance replica = SampleServers.brokenReplica("db2", "db1").withGtid(ofReplica);
        LiveReadModel model = SampleServers.readModel(new FakeLog());
        ViewPublisherFixtures.publishUnanalyzed(
                model,
                SampleServers.topology(
                        "db1:3306",
                        SampleServers.successfulProbe(SampleServers.primary("db1", "shop", "db2")),
                        SampleServers.successfulProbe(replica)));
        FleetView view = model.view();
        return new StrayServers(view, view.clusterOf(replica.key()).orElseThrow(), SampleServers.NOW)
                .checkSharedHistory(replica.key());
    }

    private static GtidState executed(String gtids) {
        return new GtidState("ON", Optional.of(OracleGtidSet.parse(gtids)), Optional.empty(), Optional.empty());
    }

    @Test
    void aServerMayBeErasedIfItIsEmptyOrSharesATransaction() {
        assertThat(checkSharedHistory(executed("")).isAllowed()).isTrue();
        assertThat(checkSharedHistory(SampleServers.primary("db1", "shop").gtid())
                        .isAllowed())
                .isTrue();
    }

    @Test
    void aServerWithAnotherHistoryIsKept() {
        assertThat(checkSharedHistory(executed("00000000-0000-0000-0000-000000000001:1-5")))
                .isInstanceOf(Verdict.Refused.class);
    }

    @Test
    void aServerWithoutGtidsIsKept() {
        assertThat(checkSharedHistory(GtidState.NONE)).isInstanceOf(Verdict.Unknown.class);
    }
}
