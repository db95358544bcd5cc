package io.quorate.control.diagnose.supervision;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.TestSeed;
import io.quorate.model.InstanceKey;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;

class ClusterMapTest {

    private final ClusterMap map = new ClusterMap();

    @Test
    void aServerWithoutASourceFormsAClusterNamedAfterIt() {
        assertThat(map.setSource(key("a"), Optional.empty())).containsExactly(key("a"));
        assertThat(map.clusterOf(key("a"))).contains("a:3306");
    }

    @Test
    void aReplicaJoinsItsSourcesClusterEvenIfTheSourceIsNotProbedYet() {
        map.setSource(key("b"), Optional.of(key("a")));
        assertThat(map.clusterOf(key("b"))).contains("a:3306");
        assertThat(map.clusterOf(key("a"))).contains("a:3306");
        assertThat(map.isSource(key("a"))).isTrue();
        assertThat(map.isSource(key("b"))).isFalse();
    }

    @Test
    void aSubtreeMovesWithItsRoot() {
        map.setSource(key("b"), Optional.of(key("a")));
        map.setSource(key("c"), Optional.of(key("b")));
        assertThat(map.setSource(key("b"), Optional.empty())).containsExactlyInAnyOrder(key("b"), key("c"));
        assertThat(map.clusterOf(key("c"))).contains("b:3306");
        assertThat(map.clusterOf(key("a"))).contains("a:3306");
    }

    @Test
    void anUnchangedSourceMovesNothing() {
        map.setSource(key("b"), Optional.of(key("a")));
        assertThat(map.setSource(key("b"), Optional.of(key("a")))).isEmpty();
    }

    @Test
    void coPrimariesKeepTheExistingClusterName() {
        map.setSource(key("b"), Optional.empty());
        map.setSource(key("a"), Optional.of(key("b")));
        map.setSource(key("b"), Optional.of(key("a")));
        assertThat(map.clusterOf(key("a"))).contains("b:3306");
        assertThat(map.clusterOf(key("b"))).contains("b:3306");
    }

    @Test
    void allServersOfAThreeServerRingAreInOneCluster() {
        map.setSource(key("c"), Optional.of(key("a")));
        map.setSource(key("b"), Optional.of(key("c")));
        map.setSource(key("a"), Optional.of(key("b")));
        assertThat(map.clusterOf(key("a"))).isPresent().isEqualTo(map.clusterOf(key("b")));
        assertThat(map.clusterOf(key("c"))).isEqualTo(map.clusterOf(key("a")));
    }

    @Test
    void aForgottenSourceStaysTheRootWhileItHasReplicas() {
        map.setSource(key("a"), Optional.empty());
        map.setSource(key("b"), Optional.of(key("a")));
        map.remove(key("a"));
        assertThat(map.clusterOf(key("a"))).contains("a:3306");
        map.remove(key("b"));
        assertThat(map.clusterOf(key("b"))).isEmpty();
    }

    @Test
    void everyServerIsInTheClusterOfItsSourceAfterAnyMoves() {
        long seed = TestSeed.get();
        Random random = new Random(seed);
        List<InstanceKey> keys = new ArrayList<>();
        for (char c = 'a'; c <= 'j'; c++) {
            keys.add(key(String.valueOf(c)));
        }
        Map<InstanceKey, InstanceKey> sources = new HashMap<>();
        for (int i = 0; i < 2_000; i++) {
            InstanceKey movedServer = keys.get(random.nextInt(keys.size()));
            InstanceKey source = keys.get(random.nextInt(keys.size()));
            boolean isRoot = source.equals(movedServer) || random.nextInt(4) == 0;
            map.setSource(movedServer, isRoot ? Optional.empty() : Optional.of(source));
            if (isRoot) {
                sources.remove(movedServer);
            } else {
                sources.put(movedServer, source);
            }
            int step = i;
            sources.forEach((replica, replicaSource) -> assertThat(map.clusterOf(replica))
                    .as("%s below %s, seed %d, step %d", replica, replicaSource, seed, step)
                    .isEqualTo(map.clusterOf(replicaSource)));
        }
    }

    private static InstanceKey key(String host) {
        return new InstanceKey(host, 3306);
    }
}
