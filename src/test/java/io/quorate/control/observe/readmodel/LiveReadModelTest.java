package io.quorate.control.observe.readmodel;

import static io.quorate.control.observe.readmodel.SampleServers.NOW;
import static io.quorate.control.observe.readmodel.SampleServers.key;
import static io.quorate.control.observe.readmodel.ViewPublisherFixtures.publishUnanalyzed;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.consensus.statemachine.ClusterChange;
import io.quorate.consensus.statemachine.MetadataChange;
import io.quorate.model.ClusterDowntime;
import io.quorate.model.Downtime;
import io.quorate.model.Member;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class LiveReadModelTest {

    private final FakeLog log = new FakeLog();
    private final LiveReadModel model = model(ClusterNaming.NONE);

    private LiveReadModel model(ClusterNaming naming) {
        NodeFacts node = new NodeFacts("node1", "0".repeat(64), "1", "quorate.db", NOW, Optional.empty());
        return new LiveReadModel(
                log, naming, () -> node, new ProbeSamples(Duration.ofMinutes(2)), InstantSource.fixed(NOW));
    }

    @Test
    void findsServersAndClustersThatWerePublished() {
        publishUnanalyzed(model, SampleServers.shopTopology());
        publishUnanalyzed(model, SampleServers.paymentsTopology());

        FleetView view = model.view();
        assertThat(view.clusters()).extracting(ClusterView::name).containsExactly("db1:3306", "pay1:3306");
        assertThat(view.clusters()).extracting(ClusterView::alias).containsExactly("shop", "pay1:3306");
        assertThat(view.clusterByAlias("shop")).map(ClusterView::domain).contains("shop.example.com");
        assertThat(view.member(key("pay2:3306"))).map(Member::depth).contains(1);
        assertThat(view.member(key("nobody:3306"))).isEmpty();
    }

    @Test
    void reusesTheSameViewWhileNothingChanges() {
        publishUnanalyzed(model, SampleServers.shopTopology());
        FleetView firstView = model.view();
        assertThat(model.view()).isSameAs(firstView);

        publishUnanalyzed(model, SampleServers.paymentsTopology());
        assertThat(model.view()).isNotSameAs(firstView);
        assertThat(model.view().cluster("db1:3306"))
                .containsSame(firstView.cluster("db1:3306").orElseThrow());
    }

    @Test
    void showsMetadataChangesImmediately() {
        publishUnanalyzed(model, SampleServers.shopTopology());
        publishUnanalyzed(model, SampleServers.paymentsTopology());
        ClusterView unaffectedCluster = model.view().cluster("pay1:3306").orElseThrow();

        log.propose(
                new MetadataChange.BeginDowntime(new Downtime(key("db2"), "me", "because", NOW, NOW.plusSeconds(60))));

        assertThat(model.view().member(key("db2")))
                .map(m -> m.isDowntimedAt(NOW))
                .contains(true);
        assertThat(model.view().cluster("pay1:3306")).containsSame(unaffectedCluster);
    }

    @Test
    void aClusterDowntimeCoversAllMembersAndSurvivesRepublishing() {
        publishUnanalyzed(model, SampleServers.shopTopology());
        publishUnanalyzed(model, SampleServers.paymentsTopology());
        log.propose(new ClusterChange.RegisterCluster("db1:3306", "c-1", "shop", new TreeSet<>()));
        log.propose(new ClusterChange.SetDowntime(
                "c-1", Optional.of(new ClusterDowntime("me", "because", NOW, NOW.plusSeconds(60)))));

        assertThat(model.view().cluster("db1:3306").orElseThrow().topology().members())
                .isNotEmpty()
                .allMatch(m -> m.isDowntimedAt(NOW) && !m.hasOwnDowntimeAt(NOW));
        assertThat(model.view().cluster("pay1:3306").orElseThrow().topology().downtimeAt(NOW))
                .isEmpty();

        publishUnanalyzed(model, SampleServers.shopTopology());
        assertThat(model.view().cluster("db1:3306").orElseThrow().topology().downtimeAt(NOW))
                .isPresent();

        log.propose(new ClusterChange.SetDowntime("c-1", Optional.empty()));
        assertThat(model.view().cluster("db1:3306").orElseThrow().topology().members())
                .noneMatch(m -> m.isDowntimedAt(NOW));
    }

    @Test
    void metadataChangesDoNotRebuildTheLookupView() {
        publishUnanalyzed(model, SampleServers.shopTopology());
        FleetView viewBeforeChange = model.lookupView();
        assertThat(viewBeforeChange.clusterOf(key("db2"))).isPresent();

        log.propose(new MetadataChange.PutTag(key("db2"), "role", "reports"));
        assertThat(model.lookupView()).isSameAs(viewBeforeChange);

        publishUnanalyzed(model, SampleServers.paymentsTopology());
        assertThat(model.lookupView().clusterOf(key("pay2"))).isPresent();
    }

    @Test
    void forgetsTheServersOfAWithdrawnCluster() {
        publishUnanalyzed(model, SampleServers.shopTopology());
        publishUnanalyzed(model, SampleServers.paymentsTopology());
        model.view();
        model.removeCluster("db1:3306");
        assertThat(model.view().clusters()).hasSize(1);
        assertThat(model.view().clusterOf(key("db2"))).isEmpty();
        assertThat(model.view().clusterByAlias("shop")).isEmpty();
    }

    @Test
    void prefersAManualAliasThenTheReportedAliasThenThePattern() {
        LiveReadModel modelWithPattern =
                model(new ClusterNaming(new TreeMap<>(java.util.Map.of("^(db|pay)", "by-pattern"))));
        publishUnanalyzed(modelWithPattern, SampleServers.shopTopology());
        publishUnanalyzed(modelWithPattern, SampleServers.paymentsTopology());
        assertThat(modelWithPattern.view().clusters())
                .extracting(ClusterView::alias)
                .containsExactly("shop", "by-pattern");

        log.propose(new MetadataChange.SetAliasOverride("db1:3306", "store"));
        assertThat(modelWithPattern.view().clusters())
                .extracting(ClusterView::alias)
                .containsExactly("store", "by-pattern");
        assertThat(modelWithPattern.view().clusterByAlias("shop")).isEmpty();
    }

    @Test
    void anAliasReportedByTwoClustersGoesToTheClusterWithTheHealthierPrimary() {
        publishUnanalyzed(
                model,
                SampleServers.topology("db1:3306", SampleServers.failedProbe(SampleServers.primary("db1", "shop"))));
        assertThat(model.view().clusterByAlias("shop")).map(ClusterView::name).contains("db1:3306");

        publishUnanalyzed(
                model,
                SampleServers.topology(
                        "db2:3306",
                        SampleServers.successfulProbe(SampleServers.primary("db2", "shop", "db3")),
                        SampleServers.successfulProbe(SampleServers.replica("db3", "db2"))));
        assertThat(model.view().clusterByAlias("shop")).map(ClusterView::name).contains("db2:3306");
        assertThat(model.view().cluster("db1:3306")).map(ClusterView::alias).contains("db1:3306");
    }

    @Test
    void anAliasStaysWithItsOwnerAndTheOtherClusterReportsAConflict() {
        publishUnanalyzed(
                model,
                SampleServers.topology(
                        "db1:3306", SampleServers.successfulProbe(SampleServers.primary("db1", "shop"))));
        log.propose(new ClusterChange.RegisterCluster("db1:3306", "c-1", "shop", new TreeSet<>(List.of(key("db1")))));
        log.propose(
                new ClusterChange.RegisterCluster("db2:3306", "c-2", "db2:3306", new TreeSet<>(List.of(key("db2")))));
        publishUnanalyzed(
                model,
                SampleServers.topology(
                        "db2:3306",
                        SampleServers.successfulProbe(SampleServers.primary("db2", "shop", "db3")),
                        SampleServers.successfulProbe(SampleServers.replica("db3", "db2"))));

        assertThat(model.view().clusterByAlias("shop")).map(ClusterView::name).contains("db1:3306");
        ClusterView otherCluster = model.view().clusterById("c-2").orElseThrow();
        assertThat(otherCluster.alias()).isEqualTo("db2:3306");
        assertThat(otherCluster.aliasConflict()).contains(new AliasConflict("shop", "db1:3306"));

        publishUnanalyzed(
                model,
                SampleServers.topology("db1:3306", SampleServers.failedProbe(SampleServers.primary("db1", "shop"))));
        assertThat(model.view().clusterByAlias("shop"))
                .as("the owner keeps the alias when its primary is unreachable")
                .map(ClusterView::name)
                .contains("db1:3306");

        log.propose(new MetadataChange.SetAliasOverride("db2:3306", "outlet"));
        assertThat(model.view().clusterById("c-2")).map(ClusterView::alias).contains("outlet");
        assertThat(model.view().clusterById("c-2"))
                .flatMap(ClusterView::aliasConflict)
                .isEmpty();
    }

    @Test
    void aDetachedWritableReplicaDoesNotTakeTheAlias() {
        log.propose(new ClusterChange.RegisterCluster(
                "db1:3306", "c-1", "shop", new TreeSet<>(List.of(key("db1"), key("db2"), key("db3")))));
        publishUnanalyzed(
                model,
                SampleServers.topology(
                        "db1:3306",
                        SampleServers.failedProbe(SampleServers.primary("db1", "shop", "db2")),
                        SampleServers.successfulProbe(SampleServers.replica("db2", "db1"))));
        publishUnanalyzed(
                model,
                SampleServers.topology(
                        "db3:3306", SampleServers.successfulProbe(SampleServers.primary("db3", "shop"))));

        assertThat(model.view().clusterByAlias("shop")).map(ClusterView::name).contains("db1:3306");
        assertThat(model.view().cluster("db3:3306")).map(ClusterView::alias).contains("db3:3306");
    }

    @Test
    void theAliasMovesWhenTheNewPrimaryIsRecorded() {
        log.propose(new ClusterChange.RegisterCluster(
                "db1:3306", "c-1", "shop", new TreeSet<>(List.of(key("db1"), key("db2"), key("db3")))));
        publishUnanalyzed(
                model,
                SampleServers.topology(
                        "db1:3306", SampleServers.successfulProbe(SampleServers.primary("db1", "shop"))));
        publishUnanalyzed(
                model,
                SampleServers.topology(
                        "db2:3306",
                        SampleServers.successfulProbe(SampleServers.primary("db2", "shop", "db3")),
                        SampleServers.successfulProbe(SampleServers.replica("db3", "db2"))));
        assertThat(model.view().clusterByAlias("shop")).map(ClusterView::name).contains("db1:3306");
        log.propose(new ClusterChange.RenameCluster("db1:3306", "db2:3306", ""));

        assertThat(model.view().clusterByAlias("shop")).map(ClusterView::name).contains("db2:3306");
    }

    @Test
    void findsAClusterByIdAfterItsPrimaryChanges() {
        publishUnanalyzed(model, SampleServers.shopTopology());
        log.propose(new ClusterChange.RegisterCluster("db0:3306", "c-1", "shop", new TreeSet<>(List.of(key("db1")))));
        assertThat(NameLookup.resolveCluster(model.view(), "c-1", 3306, HostMatch.EXACT))
                .isEmpty();

        log.propose(new ClusterChange.RenameCluster("db0:3306", "db1:3306", ""));
        assertThat(NameLookup.resolveCluster(model.view(), "c-1", 3306, HostMatch.EXACT))
                .map(ClusterView::name)
                .contains("db1:3306");
    }

    @Test
    void findsAClusterByIdWhileItsNewPrimaryIsStillSeenAsAReplica() {
        publishUnanalyzed(model, SampleServers.shopTopology());
        log.propose(new ClusterChange.RegisterCluster("db1:3306", "c-1", "shop", new TreeSet<>(List.of(key("db1")))));
        log.propose(new ClusterChange.RenameCluster("db1:3306", "db2:3306", ""));
        assertThat(model.view().clusterById("c-1")).map(ClusterView::name).contains("db1:3306");
    }

    @Test
    void aFailingListenerDoesNotBlockOtherListeners() {
        model.subscribe(event -> {
            throw new IllegalStateException("injected failure");
        });
        List<FleetEvent> events = new ArrayList<>();
        ReadModel.Subscription subscription = model.subscribe(events::add);
        publishUnanalyzed(model, SampleServers.shopTopology());
        log.propose(new MetadataChange.PutTag(key("db1"), "name", "value"));
        model.removeCluster("db1:3306");
        assertThat(events)
                .hasExactlyElementsOfTypes(
                        FleetEvent.ClusterChanged.class,
                        FleetEvent.MetadataChanged.class,
                        FleetEvent.ClusterRemoved.class);

        subscription.close();
        publishUnanalyzed(model, SampleServers.paymentsTopology());
        assertThat(events).hasSize(3);
    }

    @Test
    void aFencedServerNeverHasTheAlias() {
        publishUnanalyzed(
                model,
                SampleServers.topology(
                        "db1:3306",
                        SampleServers.successfulProbe(SampleServers.primary("db1", "shop", "db3")),
                        SampleServers.successfulProbe(SampleServers.replica("db3", "db1"))));
        publishUnanalyzed(
                model,
                SampleServers.topology("db2:3306", SampleServers.failedProbe(SampleServers.primary("db2", "shop"))));
        assertThat(model.view().clusterByAlias("shop")).map(ClusterView::name).contains("db1:3306");
        new PastRecoveries(log).addCompleted("db1", "db2");
        assertThat(model.view().clusterByAlias("shop")).map(ClusterView::name).contains("db2:3306");
    }

    @Test
    void aManualAliasMovesToTheNewPrimaryBeforeTheSwitchoverIsRecorded() {
        log.propose(new ClusterChange.RegisterCluster(
                "db2:3306", "c-1", "store", new TreeSet<>(List.of(key("db1"), key("db2")))));
        log.propose(new MetadataChange.SetAliasOverride("db2:3306", "store"));
        publishUnanalyzed(model, SampleServers.shopTopology());
        assertThat(model.view().cluster("db1:3306")).map(ClusterView::alias).contains("store");
    }
}
