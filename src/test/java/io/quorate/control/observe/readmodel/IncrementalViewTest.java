package io.quorate.control.observe.readmodel;

import static io.quorate.control.observe.readmodel.ViewPublisherFixtures.publishUnanalyzed;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.consensus.statemachine.ClusterChange;
import io.quorate.consensus.statemachine.ClusterRegistry;
import io.quorate.consensus.statemachine.MetadataChange;
import io.quorate.consensus.statemachine.RecoveryHistory;
import io.quorate.consensus.statemachine.ReplicatedState;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Topology;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** After any sequence of changes, the view and the indexes equal those computed from scratch. */
class IncrementalViewTest {
    private static final List<String> NAMES =
            IntStream.range(1, 7).mapToObj(i -> "db" + i + ":3306").toList();

    private final Random random = new Random(19);

    private String randomName() {
        return NAMES.get(random.nextInt(NAMES.size()));
    }

    private String randomAlias() {
        return List.of("", "shop", "pay").get(random.nextInt(3));
    }

    @Test
    void incrementalUpdatesMatchAFullRebuild() {
        for (int round = 0; round < 40; round++) {
            FakeLog log = new FakeLog();
            LiveReadModel model = SampleServers.readModel(log);
            Map<String, Topology> publishedTopologies = new TreeMap<>();
            for (int step = 0; step < 40; step++) {
                applyRandomChange(log, model, publishedTopologies);
                LiveReadModel rebuiltModel = SampleServers.readModel(log);
                publishedTopologies.values().forEach(cluster -> publishUnanalyzed(rebuiltModel, cluster));
                assertThat(lookupResults(model.view()))
                        .as("round %d, step %d", round, step)
                        .isEqualTo(lookupResults(rebuiltModel.view()));
                checkIndexes(log.state(), SampleServers.key(randomName()));
            }
        }
    }

    private void applyRandomChange(FakeLog log, LiveReadModel model, Map<String, Topology> publishedTopologies) {
        String name = randomName();
        String otherName = Stream.generate(this::randomName)
                .filter(n -> !n.equals(name))
                .findFirst()
                .orElseThrow();
        switch (random.nextInt(10)) {
            case 0 -> {
                publishedTopologies.remove(name);
                model.removeCluster(name);
            }
            case 1 ->
                log.propose(new ClusterChange.RegisterCluster(
                        name,
                        ClusterRegistry.formatId(random.nextLong()),
                        randomAlias(),
                        new TreeSet<>(List.of(SampleServers.key(name), SampleServers.key(otherName)))));
            case 2 -> log.propose(new ClusterChange.RenameCluster(name, otherName, ""));
            case 3 -> log.propose(new ClusterChange.RemoveCluster(name));
            case 4 -> log.propose(new MetadataChange.SetAliasOverride(name, randomAlias()));
            case 5 -> new PastRecoveries(log).addCompleted(name, otherName);
            case 6 -> log.propose(new MetadataChange.PutTag(SampleServers.key(name), "tag", otherName));
            default -> {
                Instance primary = SampleServers.primary(name, randomAlias(), otherName);
                Topology topology = SampleServers.topology(
                        name,
                        SampleServers.successfulProbe(primary),
                        SampleServers.successfulProbe(SampleServers.replica(otherName, name)));
                publishedTopologies.put(name, topology);
                publishUnanalyzed(model, topology);
            }
        }
    }

    private static List<Object> lookupResults(FleetView view) {
        List<Object> lookups = new ArrayList<>();
        for (String name :
                Stream.concat(NAMES.stream(), Stream.of("shop", "pay")).toList()) {
            lookups.add(view.cluster(name).map(ClusterView::identity));
            lookups.add(view.clusterByAlias(name).map(ClusterView::name));
            lookups.add(view.clusterOf(SampleServers.key(name)).map(ClusterView::name));
            lookups.add(view.member(SampleServers.key(name)).map(member -> member.annotations()));
        }
        return lookups;
    }

    private static void checkIndexes(ReplicatedState state, InstanceKey key) {
        RecoveryHistory history = state.recoveries();
        assertThat(history.involving(key))
                .isEqualTo(history.recoveries().stream()
                        .filter(r ->
                                r.failure().key().equals(key) || r.successor().equals(Optional.of(key)))
                        .toList());
        assertThat(history.serverStatuses().findByPrimary(key).toList())
                .isEqualTo(history.serverStatuses().all().stream()
                        .filter(status -> status.primary().equals(key))
                        .toList());
        assertThat(state.clusters().findByMember(key))
                .isEqualTo(state.clusters().byName().values().stream()
                        .filter(entry -> entry.members().contains(key))
                        .findFirst());
    }
}
