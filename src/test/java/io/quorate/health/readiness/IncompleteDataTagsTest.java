package io.quorate.health.readiness;

import static io.quorate.model.Topologies.key;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.consensus.statemachine.RecordChange;
import io.quorate.model.Topologies;
import io.quorate.model.Topology;
import org.junit.jupiter.api.Test;

class IncompleteDataTagsTest {

    @Test
    void tagsFilteredReplicasAndDownstreamServersUnlessAlreadyTagged() {
        Topology topology = Topologies.parse("""
                db1 primary
                + db2 filtered
                  + db3
                  + db4 tag=incomplete-data
                + db5 binlog-filter=x
                  + db6
                + db7
                """);

        assertThat(IncompleteDataTags.tagsToAdd(topology, member -> true))
                .extracting(RecordChange::server)
                .containsExactlyInAnyOrder(key("db2"), key("db3"), key("db6"));
    }
}
