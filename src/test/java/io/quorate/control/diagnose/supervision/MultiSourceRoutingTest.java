package io.quorate.control.diagnose.supervision;

import static io.quorate.model.Topologies.NOW;
import static io.quorate.model.Topologies.key;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.TestSeed;
import io.quorate.consensus.statemachine.ClusterChange;
import io.quorate.consensus.statemachine.ReplicatedState;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Observation;
import io.quorate.model.ReplicationChannel;
import io.quorate.model.Topologies;
import io.quorate.model.gtid.GtidSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Tests the routing of multi-source replicas. The server {@code both} belongs to the clusters {@code shop} and
 * {@code users}. A server's home cluster is the one in which a lookup by server key finds it.
 */
class MultiSourceRoutingTest {

    private final RecordingProbers probers = new RecordingProbers();
    private final Map<String, Map<InstanceKey, Observation>> membersByCluster = new HashMap<>();
    private final Map<InstanceKey, Observation> latestObservations = new HashMap<>();
    private final ErrantCheck errantCheck = new ErrantCheck();
    private ReplicatedState state = ReplicatedState.EMPTY;

    private final ClusterRouter router = new ClusterRouter(
            name -> {
                RecordingCluster cluster = new RecordingCluster();
                membersByCluster.put(name, cluster.members);
                return cluster;
            },
            probers,
            new MultiSourceViews(
                    () -> state.clusters(),
                    view -> errantCheck.withErrantGtids(view, latestObservations, key -> List.of())));

    private void probe(String topologyText, String... names) {
        for (String name : names) {
            Observation observation = Topologies.parse(topologyText)
                    .member(key(name))
                    .orElseThrow()
                    .observation();
            latestObservations.put(observation.key(), observation);
            router.route(observation, Optional.empty());
        }
    }

    private Map<InstanceKey, Observation> membersOfCluster(String primary) {
        return membersByCluster.getOrDefault(key(primary).toString(), Map.of());
    }

    private Observation observationInCluster(String primary, String server) {
        return Optional.ofNullable(membersOfCluster(primary).get(key(server))).orElseThrow();
    }

    private static NavigableSet<InstanceKey> keys(String... names) {
        return Stream.of(names).map(Topologies::key).collect(Collectors.toCollection(TreeSet::new));
    }

    @Test
    void aLocalWriteOnAMultiSourceReplicaIsErrantOnlyInTheClusterOfItsGtidDomain() {
        probe("""
                * mariadb
                shop server-id=1 gtid=1-1-10
                + both server-id=3 also-from=users gtid=1-1-10,2-2-20,2-3-21
                  + low server-id=4 gtid=1-1-10,2-2-20
                users server-id=2 gtid=2-2-20
                """, "shop", "users", "both", "low", "both");

        assertThat(membersOfCluster("shop")).containsOnlyKeys(keys("shop", "both", "low"));
        assertThat(membersOfCluster("users")).containsOnlyKeys(keys("users", "both"));
        assertThat(observationInCluster("shop", "both")
                        .instance()
                        .orElseThrow()
                        .gtid()
                        .hasErrant())
                .isFalse();
        assertThat(observationInCluster("users", "both")
                        .instance()
                        .orElseThrow()
                        .gtid()
                        .errant())
                .contains(GtidSet.parse("2-3-21"));
    }

    @Test
    void aReplicaIsAlsoThePrimaryOfItsOwnClusterOnlyIfRegisteredInBothClusters() {
        String topologyText = "shop\n+ both\n  + users2";
        state = new ClusterChange.RegisterCluster("both:3306", "c1", "users", keys("both", "users2"))
                .applyTo(state)
                .state();
        probe(topologyText, "shop", "both", "users2");
        assertThat(membersOfCluster("shop")).containsOnlyKeys(keys("shop", "both", "users2"));

        state = new ClusterChange.RegisterCluster("shop:3306", "c2", "shop", keys("shop", "both"))
                .applyTo(state)
                .state();
        probe(topologyText, "both");

        assertThat(membersOfCluster("shop")).containsOnlyKeys(keys("shop", "both"));
        assertThat(membersOfCluster("both")).containsOnlyKeys(keys("both", "users2"));
        assertThat(observationInCluster("both", "both").upstream()).isEmpty();
        assertThat(observationInCluster("both", "both").otherChannels()).hasSize(1);
        assertThat(observationInCluster("shop", "both").isHomeCluster()).isFalse();
    }

    @Test
    void afterAnyChangesEachServerIsInExactlyTheClustersOfItsSources() {
        Random random = new Random(TestSeed.get());
        for (int step = 0; step < 400; step++) {
            int server = random.nextInt(7);
            String name = "db" + server;
            // Sources have lower numbers, so there are no rings.
            int firstSource = random.nextInt(server + 1);
            int secondSource = random.nextInt(server + 1);
            if (random.nextInt(6) == 0) {
                latestObservations.remove(key(name));
                router.remove(key(name));
            } else if (firstSource == server) {
                probe(name, name);
            } else {
                probe(
                        "db" + firstSource + "\n+ " + name
                                + (secondSource == server ? "" : " also-from=db" + secondSource),
                        name);
            }
            assertRouting();
        }
    }

    private void assertRouting() {
        Set<InstanceKey> sources = new HashSet<>();
        Set<String> expected = new HashSet<>();
        latestObservations.forEach((key, observation) -> {
            expected.add(key + " has the home cluster " + root(key));
            for (ReplicationChannel channel :
                    observation.instance().map(Instance::channels).orElseThrow()) {
                sources.add(channel.source());
                expected.add(channel.source() + " has the home cluster " + root(channel.source()));
                if (!root(channel.source()).equals(root(key))) {
                    expected.add(key + " is also in " + root(channel.source()));
                }
            }
        });
        Set<String> actual = new HashSet<>();
        membersByCluster.forEach((name, members) -> members.forEach((key, view) -> {
            actual.add(key + (view.isHomeCluster() ? " has the home cluster " : " is also in ") + name);
            view.upstream().ifPresent(source -> assertThat(members).containsKey(source));
        }));
        assertThat(actual).isEqualTo(expected);
        assertThat(probers.pingedServers).isEqualTo(sources);
    }

    private InstanceKey root(InstanceKey key) {
        return Optional.ofNullable(latestObservations.get(key))
                .flatMap(Observation::upstream)
                .map(this::root)
                .orElse(key);
    }

    @Test
    void clustersThatShareAReplicaEachGetAnIdImmediatelyAndKeepIt() {
        ClusterMatcher matcher = new ClusterMatcher(List.of("c1", "c2").iterator()::next);
        ClusterMatcher.ObservedTopology shop =
                observedCluster("shop", ClusterMatcher.PrimaryState.WRITABLE, keys("shop", "shop2", "both"));
        ClusterMatcher.ObservedTopology users =
                observedCluster("users", ClusterMatcher.PrimaryState.WRITABLE, keys("users", "both"));
        ClusterMatcher.ObservedTopology deadUsers =
                observedCluster("users", ClusterMatcher.PrimaryState.UNREACHABLE, keys("both"));
        List<List<ClusterMatcher.ObservedTopology>> observationRounds =
                List.of(List.of(shop), List.of(shop, users), List.of(deadUsers, shop), List.of(deadUsers, shop));
        for (int i = 0; i < observationRounds.size(); i++) {
            for (ClusterChange change : matcher.changes(
                    observationRounds.get(i),
                    state.clusters(),
                    keys("shop", "users", "both"),
                    Set.of(),
                    NOW.plusSeconds(10L * i))) {
                state = change.applyTo(state).state();
            }
        }
        assertThat(state.clusters().nameOf("c1")).contains("shop:3306");
        assertThat(state.clusters().nameOf("c2")).contains("users:3306");
    }

    private static ClusterMatcher.ObservedTopology observedCluster(
            String primary, ClusterMatcher.PrimaryState primaryState, Set<InstanceKey> reachableServers) {
        Set<InstanceKey> members = keys(primary);
        members.addAll(reachableServers);
        return new ClusterMatcher.ObservedTopology(
                primary + ":3306", primary, primary, primaryState, members, reachableServers, false, keys("both"));
    }
}
