package io.quorate.health.readiness;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.consensus.statemachine.RecordChange.PutEntry;
import io.quorate.consensus.statemachine.tags.TagText;
import io.quorate.model.Topologies;
import io.quorate.model.Topology;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DataErrorTagsTest {

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            a;+ b sql-error=1032;+ c                      | b=1032
            a;+ b sql-error=1146;+ c sql-error=1452       | b=1146 c=1452
            a;+ b sql-error=1062;  + c;    + d;+ e        | b=1062 c=1062 d=1062
            a;+ b sql-error=1062 tag=data-error=1032      | ''
            a;+ b sql-error=1062 tag=copy-pending         | ''
            a;+ b sql-error=1205;+ c sql-error=1594       | ''
            """)
    void tagsAReplicaWithADataErrorAndTheServersBelowIt(String servers, String expected) {
        Topology topology = Topologies.parse(servers.replace(';', '\n'));

        assertThat(String.join(
                        " ",
                        DataErrorTags.tagsToAdd(topology, member -> true).stream()
                                .map(change ->
                                        change.server().host() + "=" + TagText.format(((PutEntry) change).entry()))
                                .sorted()
                                .toList()))
                .isEqualTo(expected);
        assertThat(DataErrorTags.tagsToAdd(topology, member -> false)).isEmpty();
    }
}
