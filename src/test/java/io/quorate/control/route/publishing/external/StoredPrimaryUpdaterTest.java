package io.quorate.control.route.publishing.external;

import static io.quorate.control.observe.readmodel.SampleServers.NOW;
import static io.quorate.control.observe.readmodel.ViewPublisherFixtures.publishUnanalyzed;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.adapters.kv.Publication;
import io.quorate.adapters.kv.Stamp;
import io.quorate.consensus.statemachine.ClusterChange;
import io.quorate.consensus.statemachine.KeyValueChange.PutKeyValues;
import io.quorate.consensus.statemachine.RecoveryChange;
import io.quorate.consensus.statemachine.RecoveryChange.RegisterRecovery;
import io.quorate.control.observe.readmodel.FakeLog;
import io.quorate.control.observe.readmodel.LiveReadModel;
import io.quorate.control.observe.readmodel.PastRecoveries;
import io.quorate.control.observe.readmodel.SampleServers;
import io.quorate.model.FailureSummary;
import io.quorate.model.RecoveryKind;
import io.quorate.model.ServerStatus;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Cluster {@code shop} has primary db1 and replica db2. {@code pay1} is the primary of another cluster. */
class StoredPrimaryUpdaterTest {

    private static final String SHOP_KEY = "mysql/master/shop";

    private final FakeLog log = new FakeLog();
    private final FakeHostResolver resolver = new FakeHostResolver();
    private final LiveReadModel readModel = SampleServers.readModel(log);
    private final StoredPrimaryUpdater updater = new StoredPrimaryUpdater(log, readModel, resolver, "mysql/master/");

    @Test
    void publishesAnUnpublishedPrimary() throws UnknownHostException {
        resolver.addresses = CompletableFuture.completedFuture(List.of(InetAddress.getByName("10.1.2.3")));
        publishUnanalyzed(readModel, SampleServers.shopTopology());

        updater.updateClusters();

        assertThat(storedPairs())
                .containsEntry(SHOP_KEY, "db1:3306")
                .containsEntry(SHOP_KEY + "/hostname", "db1")
                .containsEntry(SHOP_KEY + "/port", "3306")
                .containsEntry(SHOP_KEY + "/ipv4", "10.1.2.3")
                .containsEntry(SHOP_KEY + "/ipv6", "");
    }

    @Test
    void doesNotRewriteAnUnchangedPrimary() {
        publishUnanalyzed(readModel, SampleServers.shopTopology());
        updater.updateClusters();
        long revision = log.state().keyValues().revision();

        updater.updateClusters();

        assertThat(log.state().keyValues().revision()).isEqualTo(revision);
    }

    @Test
    void replacesAPublishedServerThatIsReadOnly() {
        publishUnanalyzed(readModel, SampleServers.shopTopology());
        storePrimary("db2:3306");

        updater.updateClusters();

        assertThat(storedPairs()).containsEntry(SHOP_KEY, "db1:3306");
    }

    @Test
    void updatesTheKeyOfAFormerAlias() {
        publishUnanalyzed(readModel, SampleServers.shopTopology());
        storePrimary("db2:3306");
        log.propose(new PutKeyValues(new TreeMap<>(Map.of("mysql/master/store", "db2:3306"))));

        updater.updateClusters();

        assertThat(storedPairs()).containsEntry("mysql/master/store", "db1:3306");
    }

    @Test
    void replacesAPublishedServerThatIsNotMonitored() {
        publishUnanalyzed(readModel, SampleServers.shopTopology());
        storePrimary("unmonitored:3306");

        updater.updateClusters();

        assertThat(storedPairs()).containsEntry(SHOP_KEY, "db1:3306");
    }

    @Test
    void keepsAPublishedServerThatIsWritable() {
        publishUnanalyzed(readModel, SampleServers.shopTopology());
        publishUnanalyzed(readModel, SampleServers.paymentsTopology());
        storePrimary("pay1:3306");

        updater.updateClusters();

        assertThat(storedPairs()).containsEntry(SHOP_KEY, "pay1:3306");
    }

    @Test
    void keepsAPublishedServerThatIsUnreachable() {
        publishUnanalyzed(readModel, SampleServers.shopTopology());
        publishUnanalyzed(
                readModel,
                SampleServers.topology("dead:3306", SampleServers.failedProbe(SampleServers.primary("dead", "other"))));
        storePrimary("dead:3306");

        updater.updateClusters();

        assertThat(storedPairs()).containsEntry(SHOP_KEY, "dead:3306");
    }

    @Test
    void doesNotPublishAnUnreachablePrimary() {
        publishUnanalyzed(
                readModel,
                SampleServers.topology("dead:3306", SampleServers.failedProbe(SampleServers.primary("dead", "shop"))));

        updater.updateClusters();

        assertThat(storedPairs()).isEmpty();
    }

    @Test
    void publishesNothingDuringARecovery() {
        publishUnanalyzed(readModel, SampleServers.shopTopology());
        FailureSummary failure = new FailureSummary(
                SampleServers.key("db1"),
                "DeadMaster",
                "",
                List.of(),
                "db1:3306",
                "shop",
                "",
                true,
                false,
                List.of(),
                "");
        log.propose(
                new RegisterRecovery("u1", RecoveryKind.PRIMARY, failure, "n1", 1, 0, false, NOW, Duration.ofHours(1)));

        updater.updateClusters();

        assertThat(storedPairs()).isEmpty();
    }

    @Test
    void doesNotOverwriteAPrimaryPublishedDuringTheAddressLookup() {
        resolver.addresses = new CompletableFuture<>();
        publishUnanalyzed(readModel, SampleServers.shopTopology());
        updater.updateClusters();
        storePrimary("db2:3306");

        resolver.addresses.complete(List.of());

        assertThat(storedPairs()).containsEntry(SHOP_KEY, "db2:3306").doesNotContainKey(SHOP_KEY + "/hostname");
    }

    @Test
    void addsAddressesThatARecoveryOmitted() throws UnknownHostException {
        resolver.addresses = CompletableFuture.completedFuture(List.of(InetAddress.getByName("10.1.2.3")));
        TreeMap<String, String> pairs =
                new TreeMap<>(Map.of(SHOP_KEY, "db2:3306", SHOP_KEY + "/hostname", "db2", SHOP_KEY + "/port", "3306"));
        log.propose(new PutKeyValues(pairs));

        updater.addMissingAddresses(List.of(new Publication(SHOP_KEY, pairs, new Stamp("abcd", 1))));

        assertThat(storedPairs()).containsEntry(SHOP_KEY, "db2:3306").containsEntry(SHOP_KEY + "/ipv4", "10.1.2.3");
    }

    @Test
    void publishesAManuallyPromotedPrimaryWhileTheOldPrimaryIsDead() {
        publishUnanalyzed(readModel, SampleServers.shopTopology());
        publishUnanalyzed(
                readModel,
                SampleServers.topology("dead:3306", SampleServers.failedProbe(SampleServers.primary("dead", "shop"))));
        log.propose(new ClusterChange.RegisterCluster(
                "dead:3306",
                "c-1",
                "shop",
                new TreeSet<>(List.of(SampleServers.key("dead"), SampleServers.key("db1")))));
        storePrimary("dead:3306");
        updater.updateChangedClusters();
        assertThat(storedPairs()).containsEntry(SHOP_KEY, "dead:3306");
        log.propose(new ClusterChange.RenameCluster("dead:3306", "db1:3306", ""));
        updater.updateChangedClusters();
        assertThat(storedPairs()).containsEntry(SHOP_KEY, "db1:3306");
    }

    @Test
    void aFencedServerIsNeverPublished() {
        publishUnanalyzed(readModel, SampleServers.shopTopology());
        String uid = new PastRecoveries(log).addRunning(RecoveryKind.PRIMARY, "db9");
        log.propose(
                new RecoveryChange.SetServerStatus(uid, SampleServers.key("db1"), ServerStatus.Event.FENCE, NOW, ""));
        updater.updateClusters();
        assertThat(storedPairs()).isEmpty();
    }

    private void storePrimary(String primary) {
        log.propose(new PutKeyValues(new TreeMap<>(Map.of(SHOP_KEY, primary))));
    }

    private SortedMap<String, String> storedPairs() {
        return log.state().keyValues().pairs();
    }
}
