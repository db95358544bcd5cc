package io.quorate.control.diagnose.supervision;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.base.regex.UserPattern;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Topologies;
import io.quorate.model.Topology;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The servers that are discovered through an intermediate source, and the effect of each filter. */
class RelatedServersTest {

    private static final Topology TOPOLOGY = Topologies.parse("""
            db1 primary
            + db2 replica also-from=other1
              + db3 replica
              + db4:3307 replica
            """);

    @Test
    void discoversTheSourcesAndReplicasOfAServer() {
        assertThat(relatedServers("", "", "")).containsExactly("db1:3306", "db3:3306", "db4:3307", "other1:3306");
    }

    @Test
    void theServerFilterExcludesBothSourcesAndReplicas() {
        assertThat(relatedServers("^db[13]:", "", "")).containsExactly("db4:3307", "other1:3306");
    }

    @Test
    void theSourceFilterExcludesOnlySources() {
        assertThat(relatedServers("", "db1|db3", "")).containsExactly("db3:3306", "db4:3307", "other1:3306");
    }

    @Test
    void theReplicaFilterExcludesOnlyReplicas() {
        assertThat(relatedServers("", "", "db1|:3307$")).containsExactly("db1:3306", "db3:3306", "other1:3306");
    }

    @Test
    void discoversGroupMembersUnlessTheReplicaFilterIgnoresThem() {
        Topology group = Topologies.parse("""
                db1 primary group=g1 group-role=PRIMARY
                + db2 group=g1 group-role=SECONDARY
                + db3 group=g1 group-role=SECONDARY
                """);
        assertThat(relatedServers(group, "db2", settings("", "", "db3")))
                .contains("db1:3306")
                .doesNotContain("db3:3306");
        assertThat(relatedServers(group, "db2", settings("", "", ""))).contains("db1:3306", "db3:3306");
    }

    @Test
    void aDetachedSourceIsNotDiscovered() {
        Topology detachedTopology = Topologies.parse("""
                db1 primary
                + db2 replica detached
                """);
        assertThat(relatedServers(detachedTopology, "db2", settings("", "", "")))
                .isEmpty();
    }

    private static List<String> relatedServers(
            String ignoredServerPattern, String ignoredSourcePattern, String ignoredReplicaPattern) {
        return relatedServers(
                TOPOLOGY, "db2", settings(ignoredServerPattern, ignoredSourcePattern, ignoredReplicaPattern));
    }

    private static List<String> relatedServers(Topology topology, String host, DiscoverySettings settings) {
        Instance instance = topology.member(new InstanceKey(host, 3306))
                .orElseThrow()
                .instance()
                .orElseThrow();
        return RelatedServers.of(instance, settings).stream()
                .map(InstanceKey::toString)
                .toList();
    }

    static DiscoverySettings settings(
            String ignoredServerPattern, String ignoredSourcePattern, String ignoredReplicaPattern) {
        return new DiscoverySettings(
                patterns(ignoredServerPattern),
                patterns(ignoredSourcePattern),
                patterns(ignoredReplicaPattern),
                List.of(),
                true);
    }

    private static List<UserPattern> patterns(String text) {
        return text.isEmpty() ? List.of() : List.of(UserPattern.compile(text));
    }
}
