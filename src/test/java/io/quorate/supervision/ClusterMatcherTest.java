package io.quorate.supervision;

import static io.quorate.supervision.ClusterMatcher.PrimaryState.READ_ONLY;
import static io.quorate.supervision.ClusterMatcher.PrimaryState.UNREACHABLE;
import static io.quorate.supervision.ClusterMatcher.PrimaryState.WRITABLE;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.model.InstanceKey;
import io.quorate.statemachine.ClusterChange;
import io.quorate.statemachine.ClusterRegistry;
import io.quorate.statemachine.MetadataChange;
import io.quorate.statemachine.ReplicatedState;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** In {@code observed("db1", primaryState, "db1 db2 -db3")}, a minus marks an unreachable server. */
class ClusterMatcherTest {

    private final AtomicInteger made = new AtomicInteger();
    private final ClusterMatcher matcher = new ClusterMatcher(() -> "id" + made.incrementAndGet());
    private ReplicatedState state = ReplicatedState.EMPTY;
    private Instant now = Instant.parse("2026-03-01T10:00:00Z");
    private Set<InstanceKey> busy = Set.of();

    private static ClusterMatcher.Observed seen(String name, ClusterMatcher.PrimaryState primaryState, String members) {
        return called(name + ":3306", name, primaryState, members);
    }

    private static ClusterMatcher.Observed called(
            String alias, String name, ClusterMatcher.PrimaryState primaryState, String members) {
        return claiming(alias, alias, name, primaryState, members);
    }

    private static ClusterMatcher.Observed claiming(
            String claimedAlias, String alias, String name, ClusterMatcher.PrimaryState primaryState, String members) {
        return new ClusterMatcher.Observed(
                name + ":3306",
                alias,
                claimedAlias,
                primaryState,
                keys(members.replace("-", "")),
                keys(members.replaceAll("-\\w+", "")),
                false);
    }

    private static Set<InstanceKey> keys(String names) {
        return Stream.of(names.trim().split(" +"))
                .filter(name -> !name.isEmpty())
                .map(name -> new InstanceKey(name, 3306))
                .collect(Collectors.toSet());
    }

    /** Matches the same topologies once a second for the given time, and applies the changes. */
    private void watch(Duration time, ClusterMatcher.Observed... clusters) {
        Set<InstanceKey> known = keys("db1 db2 db3 db4 db5");
        for (Instant end = now.plus(time); !now.isAfter(end); now = now.plusSeconds(1)) {
            for (ClusterChange change : matcher.changes(List.of(clusters), state.clusters(), known, busy, now)) {
                state = change.applyTo(state).state();
            }
        }
    }

    private Optional<String> id(String name) {
        return state.clusters().named(name + ":3306").map(ClusterRegistry.Entry::id);
    }

    private void begin() {
        watch(Duration.ZERO, called("shop", "db1", WRITABLE, "db1 db2 db3 db4"));
        assertThat(id("db1")).contains("id1");
    }

    @Test
    void aClusterOfUnknownServersGetsAnIdAtFirstSight() {
        watch(Duration.ZERO, seen("db1", WRITABLE, "db1 db2"), seen("db3", WRITABLE, "db3"));
        assertThat(id("db1")).contains("id1");
        assertThat(id("db3")).contains("id2");
    }

    @Test
    void nothingIsRecordedTwice() {
        begin();
        assertThat(matcher.changes(
                        List.of(called("shop", "db1", WRITABLE, "db1 db2 db3 db4")),
                        state.clusters(),
                        keys("db1"),
                        busy,
                        now.plusSeconds(3600)))
                .isEmpty();
    }

    @Test
    void anUnreachableClusterKeepsItsAlias() {
        begin();
        watch(Duration.ofHours(1), seen("db1", UNREACHABLE, "-db1 -db2 -db3 -db4"));
        assertThat(state.clusters().named("db1:3306"))
                .map(ClusterRegistry.Entry::alias)
                .contains("shop");
    }

    @Test
    void theClusterFollowsAManuallyPromotedPrimary() {
        begin();
        watch(
                ClusterMatcher.CONFIRMED_AFTER,
                seen("db1", UNREACHABLE, "-db1"),
                called("shop", "db2", WRITABLE, "db2 db3 db4"));
        assertThat(id("db2")).contains("id1");
        assertThat(id("db1")).isEmpty();
        assertThat(state.notes().aliasOverrides()).isEmpty();
    }

    @Test
    void aNewPrimaryIsRecordedOnlyOnceItIsConfirmed() {
        begin();
        watch(
                ClusterMatcher.CONFIRMED_AFTER.minusSeconds(1),
                seen("db1", UNREACHABLE, "-db1"),
                called("shop", "db2", WRITABLE, "db2 db3 db4"));
        assertThat(id("db1")).contains("id1");
    }

    @Test
    void aClaimedAliasIsNotRecorded() {
        begin();
        watch(
                Duration.ZERO,
                called("shop", "db1", WRITABLE, "db1 db2 db3 db4"),
                claiming("shop", "db5:3306", "db5", WRITABLE, "db5"));
        assertThat(state.clusters().named("db1:3306"))
                .map(ClusterRegistry.Entry::alias)
                .contains("shop");
        assertThat(state.clusters().named("db5:3306"))
                .map(ClusterRegistry.Entry::alias)
                .contains("db5:3306");
    }

    @Test
    void anAliasThatTheNewPrimaryDoesNotReportIsKept() {
        begin();
        watch(ClusterMatcher.CONFIRMED_AFTER, seen("db2", WRITABLE, "db1 db2 db3 db4"));
        assertThat(id("db2")).contains("id1");
        assertThat(state.notes().aliasOverrides()).isEqualTo(new TreeMap<>(java.util.Map.of("db2:3306", "shop")));
    }

    @Test
    void aManualAliasAndSettingsFollowTheCluster() {
        begin();
        state = new MetadataChange.SetAliasOverride("db1:3306", "store")
                .applyTo(state)
                .state();
        state = new ClusterChange.SetPolicy("id1", true, new TreeMap<>(java.util.Map.of("recoverPrimary", "false")))
                .applyTo(state)
                .state();
        watch(ClusterMatcher.CONFIRMED_AFTER, seen("db2", WRITABLE, "db1 db2 db3 db4"));
        assertThat(state.notes().aliasOverrides()).isEqualTo(new TreeMap<>(java.util.Map.of("db2:3306", "store")));
        assertThat(state.clusters().named("db2:3306").orElseThrow().settings())
                .containsEntry("recoverPrimary", "false");
    }

    @Test
    void replicasOfADeadPrimaryDoNotTakeTheClusterBack() {
        begin();
        state = new ClusterChange.Follow("db1:3306", "db2:3306", "")
                .applyTo(state)
                .state();
        watch(Duration.ofMinutes(1), seen("db1", UNREACHABLE, "-db1 db3 db4"), called("shop", "db2", WRITABLE, "db2"));
        assertThat(id("db2")).contains("id1");
    }

    @Test
    void aWritablePrimaryWithAReplicaKeepsTheIdAlthoughMostServersLeft() {
        begin();
        ClusterMatcher.Observed stays = called("shop", "db1", WRITABLE, "db1 db2");
        ClusterMatcher.Observed leaves = seen("db3", WRITABLE, "db3 db4 db5");
        watch(Duration.ofMinutes(1), stays, leaves);
        assertThat(id("db1")).contains("id1");
        assertThat(id("db3")).as("the new cluster is not stable yet").isEmpty();
        assertThat(state.clusters().of("db3:3306").map(ClusterRegistry.Entry::id))
                .as("db3 still belongs to its original cluster")
                .contains("id1");

        watch(ClusterMatcher.STABLE_AFTER, stays, leaves);
        assertThat(id("db3")).contains("id2");
        assertThat(state.clusters().named("db1:3306").orElseThrow().members())
                .containsExactlyInAnyOrderElementsOf(keys("db1 db2"));
    }

    @Test
    void aPrimaryWithoutReplicasLosesItsCluster() {
        begin();
        watch(
                ClusterMatcher.CONFIRMED_AFTER,
                seen("db1", WRITABLE, "db1"),
                called("shop", "db2", WRITABLE, "db2 db3 db4"));
        assertThat(id("db2")).contains("id1");
    }

    @Test
    void aReadOnlyRootDoesNotTakeTheClusterFromAWritablePrimary() {
        begin();
        watch(Duration.ofMinutes(1), called("shop", "db1", WRITABLE, "db1"), seen("db2", READ_ONLY, "db2 db3 db4"));
        assertThat(id("db1")).contains("id1");
    }

    @Test
    void aClusterDoesNotMoveDuringItsFailover() {
        begin();
        busy = keys("db1");
        watch(Duration.ofMinutes(1), seen("db1", UNREACHABLE, "-db1"), called("shop", "db2", WRITABLE, "db2 db3 db4"));
        assertThat(id("db1")).contains("id1");
    }

    @Test
    void aClusterThatJoinedAnotherIsRetiredOnceItStayedThere() {
        watch(Duration.ZERO, seen("db1", WRITABLE, "db1 db2"), seen("db3", WRITABLE, "db3 db4 db5"));
        ClusterMatcher.Observed joined = seen("db3", WRITABLE, "db1 db2 db3 db4 db5");
        watch(Duration.ofMinutes(1), joined);
        assertThat(id("db1")).contains("id1");
        watch(ClusterMatcher.STABLE_AFTER, joined);
        assertThat(id("db1")).isEmpty();
        assertThat(id("db3")).contains("id2");
        assertThat(state.clusters().named("db3:3306").orElseThrow().members()).hasSize(5);
    }

    @Test
    void aClusterWhoseServersWereForgottenIsForgotten() {
        begin();
        for (ClusterChange change : matcher.changes(List.of(), state.clusters(), Set.of(), busy, now)) {
            state = change.applyTo(state).state();
        }
        assertThat(state.clusters()).isEqualTo(ClusterRegistry.EMPTY);
    }

    @Test
    void aFencedServerStaysAMemberAndNeverTakesTheCluster() {
        begin();
        watch(
                ClusterMatcher.STABLE_AFTER.multipliedBy(2),
                seen("db1", ClusterMatcher.PrimaryState.FENCED, "db1 db3 db4"),
                called("shop", "db2", WRITABLE, "db2"));
        assertThat(id("db2")).contains("id1");
        assertThat(id("db1")).isEmpty();
        assertThat(state.clusters().of("db1:3306"))
                .map(ClusterRegistry.Entry::id)
                .contains("id1");
    }

    @Test
    void replicasThatAppearAfterAFailoverAreRecordedAtOnceAndCanInheritTheCluster() {
        ClusterMatcher.Observed fenced = seen("db1", ClusterMatcher.PrimaryState.FENCED, "-db1");
        watch(Duration.ZERO, called("shop", "db1", WRITABLE, "db1 db2"));
        watch(ClusterMatcher.CONFIRMED_AFTER, fenced, called("shop", "db2", WRITABLE, "db2"));

        watch(Duration.ZERO, fenced, called("shop", "db2", WRITABLE, "db2 db3 db4"));
        assertThat(state.clusters().named("db2:3306").orElseThrow().members())
                .hasSameElementsAs(keys("db1 db2 db3 db4"));

        watch(Duration.ZERO, fenced, called("shop", "db2", READ_ONLY, "db2"), seen("db3", WRITABLE, "db3 db4"));
        watch(ClusterMatcher.CONFIRMED_AFTER, fenced, seen("db3", WRITABLE, "db2 db3 db4"));
        assertThat(id("db3")).contains("id1");
    }

    @Test
    void aManuallyReplacedPrimaryDoesNotTakeTheClusterBackByReturning() {
        begin();
        ClusterMatcher.Observed successor = called("shop", "db2", WRITABLE, "db2");
        watch(ClusterMatcher.CONFIRMED_AFTER, seen("db1", UNREACHABLE, "-db1 -db3 -db4"), successor);
        watch(Duration.ofMinutes(1), seen("db1", WRITABLE, "db1 db3 db4"), successor);
        assertThat(id("db2")).contains("id1");
    }

    @Test
    void aServerTakenOutEarlierInheritsTheClusterOnlyWithItsReplicas() {
        begin();
        watch(
                ClusterMatcher.CONFIRMED_AFTER,
                called("shop", "db1", WRITABLE, "db1 db2 db3"),
                seen("db4", WRITABLE, "db4"));
        watch(Duration.ofMinutes(1), seen("db1", UNREACHABLE, "-db1 -db2 -db3"), seen("db4", WRITABLE, "db4"));
        assertThat(id("db1")).contains("id1");
        watch(ClusterMatcher.CONFIRMED_AFTER, seen("db1", UNREACHABLE, "-db1"), seen("db4", WRITABLE, "db2 db3 db4"));
        assertThat(id("db4")).contains("id1");
    }
}
