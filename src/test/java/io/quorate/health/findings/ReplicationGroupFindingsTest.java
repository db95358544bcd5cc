package io.quorate.health.findings;

import static io.quorate.model.Topologies.key;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.quorate.consensus.statemachine.ClusterChange;
import io.quorate.model.Member;
import io.quorate.model.Topologies;
import io.quorate.model.Topology;
import io.quorate.model.findings.Finding;
import io.quorate.model.findings.FindingsReport;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ReplicationGroupFindingsTest {

    private final TestFleet fleet = new TestFleet();

    /** The dead primary's last probe still lists the other members. */
    private void elect(String newGroupName, List<String> serversLeftBehind) {
        Topology before = Topologies.parse("db1 refused group=g\n+ db2 group=g\n+ db3 group=g\n+ db4 io-error");
        fleet.apply(new ClusterChange.RenameCluster("db1:3306", "db2:3306", "shop"));
        fleet.observe("* group=" + newGroupName + "\ndb2 writable\n+ db3\n+ db5");
        fleet.observe(Topology.of(
                before.name(),
                serversLeftBehind.stream()
                        .map(host -> before.member(key(host)).orElseThrow())
                        .map(Member::observation)
                        .toList(),
                fleet.log.state().annotationsIn(before.name())));
    }

    private FindingsReport report() {
        return fleet.ports.findings().report();
    }

    @Test
    void aDeadPrimaryStaysInItsClusterAfterTheElection() {
        elect("g", List.of("db1"));

        assertThat(report().clusters())
                .singleElement()
                .satisfies(cluster -> assertThat(cluster.findings())
                        .extracting(Finding::code, Finding::server)
                        .containsExactly(tuple("server_left_behind", Optional.of(key("db1")))));
    }

    @Test
    void aDeadMemberThatStillHasReplicasKeepsItsOwnFindings() {
        elect("g", List.of("db1", "db4"));

        assertThat(report().clusters()).hasSize(2);
    }

    @Test
    void aDeadMemberDoesNotJoinAnotherGroupOfTheSameServers() {
        elect("other", List.of("db1"));

        assertThat(report().clusters()).hasSize(2);
    }
}
