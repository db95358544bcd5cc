package io.quorate.control.observe.readmodel;

import static io.quorate.control.observe.readmodel.ViewPublisherFixtures.publishUnanalyzed;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.model.Topologies;
import io.quorate.model.Topology;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class QuarantinedServerTest {

    private static final String CURRENT_CLUSTER = """
            db2 primary gtid=1-905
            + db4 gtid=1-905
            """;

    private final FakeLog log = new FakeLog();
    private final LiveReadModel model = new LiveReadModel(
            log,
            ClusterNaming.NONE,
            () -> new NodeFacts("n1", "0".repeat(64), "1", "quorate.db", Topologies.NOW, Optional.empty()),
            new ProbeSamples(Duration.ofMinutes(2)),
            InstantSource.fixed(Topologies.NOW));

    /** Formats each server as "db1 diverged from db2: 906-907". The numbers are its errant GTIDs, without the UUID. */
    private List<String> describeQuarantinedServers(String... topologyTexts) {
        for (String topologyText : topologyTexts) {
            Topology topology = Topologies.parse(topologyText);
            publishUnanalyzed(model, topology);
        }
        return QuarantinedServer.of(model.view()).stream()
                .map(server -> server.key().host() + " diverged from "
                        + server.currentPrimary().host()
                        + server.errantGtids().toLine().replaceFirst(".*:", ": ")
                        + (server.isReadOnly() ? "" : ", and is writable"))
                .toList();
    }

    @Test
    void listsServersThatReturnedWithErrantTransactions() {
        new PastRecoveries(log).addCompleted("db1", "db2", "db3");
        assertThat(describeQuarantinedServers(CURRENT_CLUSTER, "db1 gtid=1-907 read-only", "db3 gtid=1-906"))
                .containsExactly("db1 diverged from db2: 906-907", "db3 diverged from db2: 906, and is writable");
    }

    @Test
    void omitsUnreachableServersAndServersWithoutErrantTransactions() {
        new PastRecoveries(log).addCompleted("db1", "db2", "db3");
        assertThat(describeQuarantinedServers(CURRENT_CLUSTER, "db1 gtid=1-905 read-only", "db3 gtid=1-906 timeout"))
                .isEmpty();
    }

    @Test
    void omitsServersThatNoRecoveryLeftBehind() {
        assertThat(describeQuarantinedServers(CURRENT_CLUSTER, "db1 gtid=1-907 read-only"))
                .isEmpty();
    }
}
