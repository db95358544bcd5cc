package io.quorate.control.diagnose.supervision;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.consensus.statemachine.ClusterRegistry;
import io.quorate.model.Observation;
import io.quorate.model.Topologies;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ClusterRouterTest {

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theSupervisorOfAnEmptyClusterStopsUnlessAServerReturns(boolean serverReturns) {
        RecordingCluster cluster = new RecordingCluster();
        ClusterRouter router = new ClusterRouter(
                name -> cluster,
                new RecordingProbers(),
                new MultiSourceViews(() -> ClusterRegistry.EMPTY, observation -> observation));
        Observation server = Observation.unprobed(Topologies.key("db1"));
        router.route(server, Optional.empty());
        router.remove(server.key());
        router.forEachIdleCluster(name -> {});
        if (serverReturns) {
            router.route(server, Optional.empty());
        }

        router.stopSupervisorIfIdle(server.key().toString());

        assertThat(cluster.isStopped).isEqualTo(!serverReturns);
    }
}
