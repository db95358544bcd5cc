package io.quorate.control.observe.readmodel;

import static io.quorate.control.observe.readmodel.SampleServers.key;
import static io.quorate.control.observe.readmodel.ViewPublisherFixtures.publishUnanalyzed;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.consensus.statemachine.ClusterChange;
import io.quorate.model.InstanceKey;
import java.util.Optional;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NameLookupTest {

    private final FleetView view = view();

    private static FleetView view() {
        return model(new FakeLog()).view();
    }

    private static LiveReadModel model(FakeLog log) {
        LiveReadModel model = SampleServers.readModel(log);
        publishUnanalyzed(model, SampleServers.shopTopology());
        publishUnanalyzed(model, SampleServers.paymentsTopology());
        return model;
    }

    /** For a second or two, the replicated state names the new primary before any topology shows it. */
    @Test
    void anAliasResolvesWhileThePrimaryChanges() {
        FakeLog log = new FakeLog();
        LiveReadModel model = model(log);
        log.propose(new ClusterChange.RegisterCluster("pay1:3306", "c-1", "billing", new TreeSet<>()));
        log.propose(new ClusterChange.RenameCluster("pay1:3306", "pay2:3306", "billing"));
        assertThat(NameLookup.resolveCluster(model.view(), "billing", 3306, HostMatch.SUBSTRING)
                        .map(ClusterView::name))
                .contains("pay1:3306");
    }

    @ParameterizedTest
    @CsvSource(
            nullValues = "-",
            value = {
                "db1:3306, db1:3306",
                "shop, db1:3306",
                "db3:3306, db1:3306",
                "db3, db1:3306",
                "y2:3306, pay1:3306",
                "Y2, pay1:3306",
                "pay, -",
                "db3:3307, -",
                "10.0.0.1:3306, -",
                "nobody, -",
                "a:b:c, -",
                "'', -",
            })
    void findsAClusterByNameAliasOrPartialHostName(String hint, String expected) {
        assertThat(NameLookup.resolveCluster(view, hint, 3306, HostMatch.SUBSTRING)
                        .map(ClusterView::name))
                .isEqualTo(Optional.ofNullable(expected));
    }

    @ParameterizedTest
    @CsvSource({
        "db1:3306, db1:3306",
        "b1:3306, db1:3306",
        "db:3306, db:3306",
        "b1:3307, b1:3307",
        "1.1.1.1:3306, 1.1.1.1:3306"
    })
    void completesAPartialHostNameIfItMatchesOnlyOneServer(String inputKey, String expected) {
        assertThat(NameLookup.resolveInstance(view, key(inputKey), HostMatch.SUBSTRING))
                .isEqualTo(key(expected));
    }

    @Test
    void returnsAnInvalidKeyUnchanged() {
        InstanceKey detachedKey = new InstanceKey("//db1", 3306);
        assertThat(NameLookup.resolveInstance(view, detachedKey, HostMatch.SUBSTRING))
                .isEqualTo(detachedKey);
    }
}
