package io.quorate.model;

import static io.quorate.model.Topologies.key;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.consensus.statemachine.tags.TagText;
import io.quorate.consensus.statemachine.tags.TestTags;
import io.quorate.model.health.AcknowledgerChoice;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class AcknowledgersTest {

    @Test
    void theStoredFormDoesNotChange() {
        Acknowledgers record =
                Acknowledgers.of(List.of(key("db3"), key("db2:3307")), 2).withCountAtMost(1);
        assertThat(TagText.format(record)).isEqualTo("count:1;required:2;servers:db2:3307,db3:3306");
        assertThat(TestTags.parse(Acknowledgers.class, TagText.format(record))).contains(record);
    }

    @Test
    void readsAnEmptyRecordAndIpv6Addresses() {
        Acknowledgers record = Acknowledgers.of(List.of(key("[2001:db8::1]:3306"), key("db2")), 1);
        assertThat(TestTags.parse(Acknowledgers.class, TagText.format(record))).contains(record);
        assertThat(TestTags.parse(Acknowledgers.class, TagText.format(Acknowledgers.NONE)))
                .contains(Acknowledgers.NONE);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "db2:3306",
                "count:-1;required:1;servers:db2:3306",
                "count:99999999999;required:1;servers:db2:3306",
                "count:1;required:1;servers:db2:3306,",
                "count:1;required:1;servers:db2:port",
                "count:1;required:1;servers:db2:3306,"
            })
    void ignoresOtherValues(String text) {
        assertThat(TestTags.parse(Acknowledgers.class, text)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            lossless          | db1; + db2; + db3; + db4                                         | db2 db3
            lossless          | db1; + db2; + db3; + db4 semi-sync-replica                       | db4 db2
            lossless          | db1; + db2 sql-stopped; + db3; + db4                             | db3 db4
            lossless          | db1; + db2 no-log-updates; + db3; + db4                          | db3 db4
            lossless          | db1; + db2 semi-sync-replica tag=incomplete-data=x; + db3; + db4 | db3 db4
            lossless          | db1; + db2 tag=copy-pending=x; + db3                             | db3
            lossless          | db1; + db2 delay=60s; + db3 filtered; + db4                      | db4
            lossless          | db1; + db2 no-binlog; + db3 never-probed; + db4                  | db4
            lossless          | db1; + db2 also-from=other; + db3                                | db3
            lossless          | db1 priority=1; + db2; + db3 priority=1; + db4 priority=2        | db4 db3
            lossless-cross-dc | db1 dc=east; + db2 dc=east; + db3; + db4 dc=west                 | db4
            lossless-cross-dc | db1; + db2 dc=east; + db3 dc=west                                | ''
            """)
    void choosesOneSuitableReplicaMoreThanACommitNeeds(String mode, String servers, String expectedHosts) {
        Topology topology = Topologies.parse(servers.replace("; ", "\n"));
        AcknowledgerChoice choice = new AcknowledgerChoice(
                new DurabilityPolicy(DurabilityPolicy.Mode.of(mode), 1, true),
                topology,
                topology.member(key("db1")).flatMap(Member::instance).orElseThrow());
        List<String> hosts = choice.choose(topology.replicasOf(key("db1"))).stream()
                .map(replica -> replica.key().host())
                .toList();
        assertThat(String.join(" ", hosts)).isEqualTo(expectedHosts);
    }
}
