package io.quorate.control.observe.readmodel;

import static io.quorate.control.observe.readmodel.SampleServers.failedProbe;
import static io.quorate.control.observe.readmodel.SampleServers.primary;
import static io.quorate.control.observe.readmodel.SampleServers.replica;
import static io.quorate.control.observe.readmodel.SampleServers.successfulProbe;
import static io.quorate.control.observe.readmodel.SampleServers.topology;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.model.InstanceKey;
import io.quorate.model.Topology;
import java.util.List;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;

/** Tests the choice of control replicas, whose lag an online schema change should monitor. */
class ControlReplicasTest {

    private static List<String> chosenHosts(Topology topology) {
        return chosenHosts(topology, key -> false);
    }

    private static List<String> chosenHosts(Topology topology, Predicate<InstanceKey> isHidden) {
        return new ControlReplicas(topology, isHidden)
                .selectedReplicas().stream().map(member -> member.key().host()).toList();
    }

    @Test
    void choosesTwoLeavesOfAFlatTopology() {
        Topology flatTopology = topology(
                "db1:3306",
                successfulProbe(primary("db1", "")),
                successfulProbe(replica("db2", "db1")),
                successfulProbe(replica("db3", "db1")),
                successfulProbe(replica("db4", "db1")));
        assertThat(chosenHosts(flatTopology)).containsExactly("db2", "db3");
        assertThat(chosenHosts(flatTopology, key -> key.host().equals("db2"))).containsExactly("db3", "db4");
    }

    @Test
    void skipsUnreachableReplicas() {
        Topology flatTopology = topology(
                "db1:3306",
                successfulProbe(primary("db1", "")),
                failedProbe(replica("db2", "db1")),
                successfulProbe(replica("db3", "db1")));
        assertThat(chosenHosts(flatTopology)).containsExactly("db3");
    }

    @Test
    void choosesASingleIntermediateSourceAndTwoOfItsReplicas() {
        Topology tree = topology(
                "db1:3306",
                successfulProbe(primary("db1", "")),
                successfulProbe(replica("db2", "db1")),
                successfulProbe(replica("db3", "db2")),
                successfulProbe(replica("db4", "db2")),
                successfulProbe(replica("db5", "db2")),
                successfulProbe(replica("db6", "db1")));
        assertThat(chosenHosts(tree)).containsExactly("db2", "db3", "db4", "db6");
    }

    @Test
    void choosesTheTwoLargestIntermediateSourcesAndReplicasOnTheTwoLevelsBelowThem() {
        Topology tree = topology(
                "db1:3306",
                successfulProbe(primary("db1", "")),
                successfulProbe(replica("a1", "db1")),
                successfulProbe(replica("a2", "a1")),
                successfulProbe(replica("b1", "db1")),
                successfulProbe(replica("b2", "b1")),
                successfulProbe(replica("b3", "b1")),
                successfulProbe(replica("b4", "b3")),
                successfulProbe(replica("c1", "db1")),
                successfulProbe(replica("c2", "c1")),
                successfulProbe(replica("c3", "c1")),
                successfulProbe(replica("c4", "c1")));
        assertThat(chosenHosts(tree)).containsExactly("c1", "b1", "c2", "b3", "b4");
    }
}
