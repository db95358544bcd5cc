package io.quorate.control.diagnose.supervision;

import static io.quorate.control.diagnose.supervision.ClusterMatcher.PrimaryState.READ_ONLY;
import static io.quorate.control.diagnose.supervision.ClusterMatcher.PrimaryState.UNREACHABLE;
import static io.quorate.control.diagnose.supervision.ClusterMatcher.PrimaryState.WRITABLE;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.TestSeed;
import io.quorate.consensus.statemachine.ClusterChange;
import io.quorate.consensus.statemachine.ClusterRegistry;
import io.quorate.consensus.statemachine.MetadataChange;
import io.quorate.consensus.statemachine.ReplicatedState;
import io.quorate.model.InstanceKey;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** In a member list such as {@code "db1 db2 -db3"}, a minus sign marks an unreachable server. */
class ClusterMatcherTest {

    private final AtomicInteger idCounter = new AtomicInteger();
    private final ClusterMatcher matcher = new ClusterMatcher(() -> "id" + idCounter.incrementAndGet());
    private ReplicatedState state = ReplicatedState.EMPTY;
    private Instant now = Instant.parse("2026-03-01T10:00:00Z");
    private Set<InstanceKey> serversInRecovery = Set.of();

    private static ClusterMatcher.ObservedTopology observedTopology(
            String primaryHost, ClusterMatcher.PrimaryState primaryState, String members) {
        return topologyWithAlias(primaryHost + ":3306", primaryHost, primaryState, members);
    }

    private static ClusterMatcher.ObservedTopology topologyWithAlias(
            String alias, String primaryHost, ClusterMatcher.PrimaryState primaryState, String members) {
        return topologyWithClaimedAlias(alias, alias, primaryHost, primaryState, members);
    }

    private static ClusterMatcher.ObservedTopology topologyWithClaimedAlias(
            String claimedAlias,
            String alias,
            String primaryHost,
            ClusterMatcher.PrimaryState primaryState,
            String members) {
        return new ClusterMatcher.ObservedTopology(
                primaryHost + ":3306",
                alias,
                claimedAlias,
                primaryState,
                keys(members.replace("-", "")),
                keys(members.replaceAll("-\\w+", "")),
                false,
                Set.of());
    }

    private static Set<InstanceKey> keys(String names) {
        return Stream.of(names.trim().split(" +"))
                .filter(name -> !name.isEmpty())
                .map(name -> new InstanceKey(name, 3306))
                .collect(Collectors.toSet());
    }

    /** Matches the same topologies once a second for the given time, and applies the changes. */
    private void runMatcherFor(Duration duration, ClusterMatcher.ObservedTopology... clusters) {
        Set<InstanceKey> knownServers = keys("db1 db2 db3 db4 db5");
        for (Instant end = now.plus(duration); !now.isAfter(end); now = now.plusSeconds(1)) {
            for (ClusterChange change :
                    matcher.changes(List.of(clusters), state.clusters(), knownServers, serversInRecovery, now)) {
                state = change.applyTo(state).state();
            }
        }
    }

    private Optional<String> clusterId(String primaryHost) {
        return state.clusters().findByName(primaryHost + ":3306").map(ClusterRegistry.Entry::id);
    }

    private void recordShopCluster() {
        runMatcherFor(Duration.ZERO, topologyWithAlias("shop", "db1", WRITABLE, "db1 db2 db3 db4"));
        assertThat(clusterId("db1")).contains("id1");
    }

    @Test
    void aClusterWhoseServersBelongToNoRecordedClusterGetsAnIdImmediately() {
        runMatcherFor(
                Duration.ZERO, observedTopology("db1", WRITABLE, "db1 db2"), observedTopology("db3", WRITABLE, "db3"));
        assertThat(clusterId("db1")).contains("id1");
        assertThat(clusterId("db3")).contains("id2");
    }

    @Test
    void aServerThatIsBrieflyInTwoTopologiesIsRecordedInOneCluster() {
        ClusterMatcher.ObservedTopology whole = observedTopology("db1", WRITABLE, "db1 db2 db3");
        runMatcherFor(Duration.ZERO, whole, observedTopology("db2", READ_ONLY, "db2 db3"));
        runMatcherFor(Duration.ZERO, whole);

        assertThat(state.clusters().byName()).containsOnlyKeys("db1:3306");
    }

    @Test
    void aReusedResultEqualsAComputedOne() {
        Random random = new Random(TestSeed.get());
        AtomicInteger referenceIds = new AtomicInteger();
        ClusterMatcher reference = new ClusterMatcher(() -> "id" + referenceIds.incrementAndGet());
        Set<InstanceKey> known = keys("db1 db2 db3 db4 db5");
        List<ClusterMatcher.ObservedTopology> topologies = List.of();
        for (int i = 0; i < 5_000; i++) {
            if (random.nextInt(12) == 0) {
                topologies = randomTopologies(random);
            }
            now = now.plusSeconds(random.nextInt(4) == 0 ? 250 : 1);
            List<ClusterChange> changes = matcher.changes(topologies, state.clusters(), known, Set.of(), now);
            assertThat(changes).isEqualTo(reference.computeChanges(topologies, state.clusters(), known, Set.of(), now));
            if (random.nextInt(5) > 0) {
                changes.forEach(change -> state = change.applyTo(state).state());
            }
        }
        assertThat(idCounter).hasValueGreaterThan(1);
    }

    private static List<ClusterMatcher.ObservedTopology> randomTopologies(Random random) {
        List<String> hosts = new ArrayList<>(List.of("db1", "db2", "db3", "db4", "db5"));
        Collections.shuffle(hosts, random);
        int split = 1 + random.nextInt(hosts.size());
        ClusterMatcher.PrimaryState[] states = ClusterMatcher.PrimaryState.values();
        return Stream.of(hosts.subList(0, split), hosts.subList(split, hosts.size()))
                .filter(part -> !part.isEmpty())
                .map(part ->
                        observedTopology(part.get(0), states[random.nextInt(states.length)], String.join(" ", part)))
                .toList();
    }

    @Test
    void anUnchangedClusterProducesNoChanges() {
        recordShopCluster();
        assertThat(matcher.changes(
                        List.of(topologyWithAlias("shop", "db1", WRITABLE, "db1 db2 db3 db4")),
                        state.clusters(),
                        keys("db1"),
                        serversInRecovery,
                        now.plusSeconds(3600)))
                .isEmpty();
    }

    @Test
    void anUnreachableClusterKeepsItsAlias() {
        recordShopCluster();
        runMatcherFor(Duration.ofHours(1), observedTopology("db1", UNREACHABLE, "-db1 -db2 -db3 -db4"));
        assertThat(state.clusters().findByName("db1:3306"))
                .map(ClusterRegistry.Entry::alias)
                .contains("shop");
    }

    @Test
    void aManuallyPromotedPrimaryInheritsTheClusterId() {
        recordShopCluster();
        runMatcherFor(
                ClusterMatcher.NEW_PRIMARY_CONFIRMED_AFTER,
                observedTopology("db1", UNREACHABLE, "-db1"),
                topologyWithAlias("shop", "db2", WRITABLE, "db2 db3 db4"));
        assertThat(clusterId("db2")).contains("id1");
        assertThat(clusterId("db1")).isEmpty();
        assertThat(state.metadata().aliasOverrides()).isEmpty();
    }

    @Test
    void aNewPrimaryIsRecordedOnlyOnceItIsConfirmed() {
        recordShopCluster();
        runMatcherFor(
                ClusterMatcher.NEW_PRIMARY_CONFIRMED_AFTER.minusSeconds(1),
                observedTopology("db1", UNREACHABLE, "-db1"),
                topologyWithAlias("shop", "db2", WRITABLE, "db2 db3 db4"));
        assertThat(clusterId("db1")).contains("id1");
    }

    @Test
    void anAliasThatBelongsToAnotherClusterIsNotRecorded() {
        recordShopCluster();
        runMatcherFor(
                Duration.ZERO,
                topologyWithAlias("shop", "db1", WRITABLE, "db1 db2 db3 db4"),
                topologyWithClaimedAlias("shop", "db5:3306", "db5", WRITABLE, "db5"));
        assertThat(state.clusters().findByName("db1:3306"))
                .map(ClusterRegistry.Entry::alias)
                .contains("shop");
        assertThat(state.clusters().findByName("db5:3306"))
                .map(ClusterRegistry.Entry::alias)
                .contains("db5:3306");
    }

    @Test
    void anAliasThatTheNewPrimaryDoesNotReportIsKept() {
        recordShopCluster();
        runMatcherFor(ClusterMatcher.NEW_PRIMARY_CONFIRMED_AFTER, observedTopology("db2", WRITABLE, "db1 db2 db3 db4"));
        assertThat(clusterId("db2")).contains("id1");
        assertThat(state.metadata().aliasOverrides()).isEqualTo(new TreeMap<>(java.util.Map.of("db2:3306", "shop")));
    }

    @Test
    void aManualAliasAndSettingsSurviveAChangeOfPrimary() {
        recordShopCluster();
        state = new MetadataChange.SetAliasOverride("db1:3306", "store")
                .applyTo(state)
                .state();
        state = new ClusterChange.SetPolicy("id1", true, new TreeMap<>(java.util.Map.of("recoverPrimary", "false")))
                .applyTo(state)
                .state();
        runMatcherFor(ClusterMatcher.NEW_PRIMARY_CONFIRMED_AFTER, observedTopology("db2", WRITABLE, "db1 db2 db3 db4"));
        assertThat(state.metadata().aliasOverrides()).isEqualTo(new TreeMap<>(java.util.Map.of("db2:3306", "store")));
        assertThat(state.clusters().findByName("db2:3306").orElseThrow().settings())
                .containsEntry("recoverPrimary", "false");
    }

    @Test
    void aDeadFormerPrimaryDoesNotRegainTheClusterIdThroughItsReplicas() {
        recordShopCluster();
        state = new ClusterChange.RenameCluster("db1:3306", "db2:3306", "")
                .applyTo(state)
                .state();
        runMatcherFor(
                Duration.ofMinutes(1),
                observedTopology("db1", UNREACHABLE, "-db1 db3 db4"),
                topologyWithAlias("shop", "db2", WRITABLE, "db2"));
        assertThat(clusterId("db2")).contains("id1");
    }

    @Test
    void aWritablePrimaryWithAReplicaKeepsTheIdAlthoughMostServersLeft() {
        recordShopCluster();
        ClusterMatcher.ObservedTopology remainingTopology = topologyWithAlias("shop", "db1", WRITABLE, "db1 db2");
        ClusterMatcher.ObservedTopology splitOffTopology = observedTopology("db3", WRITABLE, "db3 db4 db5");
        runMatcherFor(Duration.ofMinutes(1), remainingTopology, splitOffTopology);
        assertThat(clusterId("db1")).contains("id1");
        assertThat(clusterId("db3")).as("the new cluster is not stable yet").isEmpty();
        assertThat(state.clusters().findByNameOrMember("db3:3306").map(ClusterRegistry.Entry::id))
                .as("db3 still belongs to its original cluster")
                .contains("id1");

        runMatcherFor(ClusterMatcher.MEMBERS_STABLE_AFTER, remainingTopology, splitOffTopology);
        assertThat(clusterId("db3")).contains("id2");
        assertThat(state.clusters().findByName("db1:3306").orElseThrow().members())
                .containsExactlyInAnyOrderElementsOf(keys("db1 db2"));
    }

    @Test
    void aPrimaryLosesTheClusterIdWhenAllItsReplicasMoveToAnotherPrimary() {
        recordShopCluster();
        runMatcherFor(
                ClusterMatcher.NEW_PRIMARY_CONFIRMED_AFTER,
                observedTopology("db1", WRITABLE, "db1"),
                topologyWithAlias("shop", "db2", WRITABLE, "db2 db3 db4"));
        assertThat(clusterId("db2")).contains("id1");
    }

    @Test
    void aReadOnlyRootDoesNotTakeTheClusterIdFromAWritablePrimary() {
        recordShopCluster();
        runMatcherFor(
                Duration.ofMinutes(1),
                topologyWithAlias("shop", "db1", WRITABLE, "db1"),
                observedTopology("db2", READ_ONLY, "db2 db3 db4"));
        assertThat(clusterId("db1")).contains("id1");
    }

    @Test
    void theRecordedPrimaryDoesNotChangeDuringAFailover() {
        recordShopCluster();
        serversInRecovery = keys("db1");
        runMatcherFor(
                Duration.ofMinutes(1),
                observedTopology("db1", UNREACHABLE, "-db1"),
                topologyWithAlias("shop", "db2", WRITABLE, "db2 db3 db4"));
        assertThat(clusterId("db1")).contains("id1");
    }

    @Test
    void aClusterThatMergedIntoAnotherIsRetiredOnceTheMergeIsStable() {
        runMatcherFor(
                Duration.ZERO,
                observedTopology("db1", WRITABLE, "db1 db2"),
                observedTopology("db3", WRITABLE, "db3 db4 db5"));
        ClusterMatcher.ObservedTopology mergedTopology = observedTopology("db3", WRITABLE, "db1 db2 db3 db4 db5");
        runMatcherFor(Duration.ofMinutes(1), mergedTopology);
        assertThat(clusterId("db1")).contains("id1");
        runMatcherFor(ClusterMatcher.MEMBERS_STABLE_AFTER, mergedTopology);
        assertThat(clusterId("db1")).isEmpty();
        assertThat(clusterId("db3")).contains("id2");
        assertThat(state.clusters().findByName("db3:3306").orElseThrow().members())
                .hasSize(5);
    }

    @Test
    void aClusterWhoseServersWereForgottenIsForgotten() {
        recordShopCluster();
        for (ClusterChange change : matcher.changes(List.of(), state.clusters(), Set.of(), serversInRecovery, now)) {
            state = change.applyTo(state).state();
        }
        assertThat(state.clusters()).isEqualTo(ClusterRegistry.EMPTY);
    }

    @Test
    void aFencedServerStaysAMemberButLosesTheClusterIdToTheNewPrimary() {
        recordShopCluster();
        runMatcherFor(
                ClusterMatcher.MEMBERS_STABLE_AFTER.multipliedBy(2),
                observedTopology("db1", ClusterMatcher.PrimaryState.FENCED, "db1 db3 db4"),
                topologyWithAlias("shop", "db2", WRITABLE, "db2"));
        assertThat(clusterId("db2")).contains("id1");
        assertThat(clusterId("db1")).isEmpty();
        assertThat(state.clusters().findByNameOrMember("db1:3306"))
                .map(ClusterRegistry.Entry::id)
                .contains("id1");
    }

    @Test
    void replicasAddedAfterAFailoverAreRecordedImmediatelyAndCanInheritTheClusterId() {
        ClusterMatcher.ObservedTopology fencedTopology =
                observedTopology("db1", ClusterMatcher.PrimaryState.FENCED, "-db1");
        runMatcherFor(Duration.ZERO, topologyWithAlias("shop", "db1", WRITABLE, "db1 db2"));
        runMatcherFor(
                ClusterMatcher.NEW_PRIMARY_CONFIRMED_AFTER,
                fencedTopology,
                topologyWithAlias("shop", "db2", WRITABLE, "db2"));

        runMatcherFor(Duration.ZERO, fencedTopology, topologyWithAlias("shop", "db2", WRITABLE, "db2 db3 db4"));
        assertThat(state.clusters().findByName("db2:3306").orElseThrow().members())
                .hasSameElementsAs(keys("db1 db2 db3 db4"));

        runMatcherFor(
                Duration.ZERO,
                fencedTopology,
                topologyWithAlias("shop", "db2", READ_ONLY, "db2"),
                observedTopology("db3", WRITABLE, "db3 db4"));
        runMatcherFor(
                ClusterMatcher.NEW_PRIMARY_CONFIRMED_AFTER,
                fencedTopology,
                observedTopology("db3", WRITABLE, "db2 db3 db4"));
        assertThat(clusterId("db3")).contains("id1");
    }

    @Test
    void aManuallyReplacedPrimaryDoesNotRegainTheClusterIdWhenItReturns() {
        recordShopCluster();
        ClusterMatcher.ObservedTopology successor = topologyWithAlias("shop", "db2", WRITABLE, "db2");
        runMatcherFor(
                ClusterMatcher.NEW_PRIMARY_CONFIRMED_AFTER,
                observedTopology("db1", UNREACHABLE, "-db1 -db3 -db4"),
                successor);
        runMatcherFor(Duration.ofMinutes(1), observedTopology("db1", WRITABLE, "db1 db3 db4"), successor);
        assertThat(clusterId("db2")).contains("id1");
    }

    @Test
    void aDetachedServerInheritsTheClusterIdOnlyIfTheReplicasMoveToIt() {
        recordShopCluster();
        runMatcherFor(
                ClusterMatcher.NEW_PRIMARY_CONFIRMED_AFTER,
                topologyWithAlias("shop", "db1", WRITABLE, "db1 db2 db3"),
                observedTopology("db4", WRITABLE, "db4"));
        runMatcherFor(
                Duration.ofMinutes(1),
                observedTopology("db1", UNREACHABLE, "-db1 -db2 -db3"),
                observedTopology("db4", WRITABLE, "db4"));
        assertThat(clusterId("db1")).contains("id1");
        runMatcherFor(
                ClusterMatcher.NEW_PRIMARY_CONFIRMED_AFTER,
                observedTopology("db1", UNREACHABLE, "-db1"),
                observedTopology("db4", WRITABLE, "db2 db3 db4"));
        assertThat(clusterId("db4")).contains("id1");
    }
}
