package io.quorate.health.readiness;

import static io.quorate.model.Topologies.key;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.consensus.statemachine.Change;
import io.quorate.consensus.statemachine.MetadataChange;
import io.quorate.consensus.statemachine.RecordChange;
import io.quorate.consensus.statemachine.tags.TestTags;
import io.quorate.model.Annotations;
import io.quorate.model.IncompleteData;
import io.quorate.model.Member;
import io.quorate.model.Topologies;
import io.quorate.model.Topology;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Tests the tagging of replicas that have a gap, which is a range of transactions that a replica skipped. */
class GapTagsTest {

    private static final String MARIADB_PRIMARY = "* mariadb\np gtid=0-2-37,0-1-42\n";

    private final GapTags gapTags = new GapTags();

    @Test
    void aGapIsTaggedWhenASecondProbeShowsIt() {
        String topologyText = "p gtid=1-40\n+ r gtid=1-7,30-40";

        assertThat(tagChanges(topologyText)).isEmpty();
        assertThat(tagChanges(topologyText)).isEmpty();
        assertThat(tagChanges(topologyText + " seen=0s")).singleElement().isInstanceOf(MetadataChange.PutTag.class);
    }

    @Test
    void aGapIsTaggedEvenIfAProbeInBetweenSawTheReplicaStopped() {
        tagChanges("p gtid=1-40\n+ r gtid=1-7,30-40");

        assertThat(tagChanges("p gtid=1-40\n+ r stopped gtid=1-7,30-40")).isEmpty();
        assertThat(tagChanges("p gtid=1-40\n+ r gtid=1-7,30-40 seen=0s"))
                .singleElement()
                .isInstanceOf(MetadataChange.PutTag.class);
    }

    @Test
    void aCheckWithoutANewProbeKeepsASuspectedGap() {
        String withGap = "p gtid=1-40\n+ r gtid=1-7,30-40";
        tagChanges(withGap);
        gapTags.tagChanges(List.of(Topologies.parse(withGap)), member -> false);
        assertThat(tagChanges(withGap + " seen=0s")).singleElement().isInstanceOf(MetadataChange.PutTag.class);

        tagChanges(MARIADB_PRIMARY + "r gtid=0-2-7");
        gapTags.tagChanges(List.of(Topologies.parse(MARIADB_PRIMARY + "r gtid=0-2-7")), member -> false);
        assertThat(tagChanges(MARIADB_PRIMARY + "+ r gtid=0-1-42 binlog-state=0-1-42"))
                .containsExactly(putTag("gap 0-2-37"));
    }

    @Test
    void aSuspectedGapIsForgottenOnceItIsFilled() {
        tagChanges("p gtid=1-40\n+ r gtid=1-7,30-40");
        tagChanges("p gtid=1-40\n+ r gtid=1-40");

        assertThat(tagChanges("p gtid=1-40\n+ r gtid=1-7,30-40 seen=0s")).isEmpty();
    }

    @Test
    void tagsAReplicaBeforeItSkipsEventsWithItsOwnServerId() {
        assertThat(tagChanges(MARIADB_PRIMARY + "+ r stopped gtid=0-2-7")).containsExactly(putTag("gap 0-2-37"));
    }

    @Test
    void aReplicaThatSkipsTransactionsBetweenTwoProbesIsTagged() {
        assertThat(tagChanges(MARIADB_PRIMARY + "r gtid=0-2-7")).isEmpty();

        assertThat(tagChanges(MARIADB_PRIMARY + "+ r gtid=0-1-42 binlog-state=0-1-42"))
                .containsExactly(putTag("gap 0-2-37"));
    }

    @Test
    void aServerThatRestartedAfterItsGapWasSuspectedIsNotTagged() {
        tagChanges(MARIADB_PRIMARY + "r gtid=0-2-7");

        assertThat(tagChanges(MARIADB_PRIMARY + "+ r gtid=0-1-42 binlog-state=0-1-42 uptime=5s"))
                .isEmpty();
    }

    @Test
    void aGapOfItsOwnGtidsThatClosesWithoutARestartIsADivergence() {
        tagChangesWithExistingTag(MARIADB_PRIMARY + "+ r gtid=0-1-42 binlog-state=0-1-42", "gap 0-2-37");

        assertThat(tagChangesWithExistingTag(
                        MARIADB_PRIMARY + "+ r gtid=0-2-43 binlog-state=0-1-42,0-2-43", "gap 0-2-37"))
                .containsExactly(putTag("diverged"));
    }

    @Test
    void theTagStaysWhenOnlyThePositionHasMovedPastTheGap() {
        assertThat(tagChangesWithExistingTag(MARIADB_PRIMARY + "+ r gtid=0-1-42 binlog-state=0-1-42", "gap 0-2-37"))
                .isEmpty();
    }

    @Test
    void theTagIsRemovedOnceTheBinaryLogContainsTheSkippedTransactions() {
        assertThat(tagChangesWithExistingTag(
                        MARIADB_PRIMARY + "+ r server-id=7 gtid=0-2-37,0-1-42 binlog-state=0-2-37,0-1-42",
                        "gap 0-2-37"))
                .containsExactly(new MetadataChange.DeleteTag(key("r"), IncompleteData.TAG));
    }

    @Test
    void theTagOfAFilteredReplicaWithAGapIsNotRemovedAutomatically() {
        assertThat(tagChangesWithExistingTag(MARIADB_PRIMARY + "+ r gtid=0-2-7", "filtered"))
                .containsExactly(putTag("gap"));
        assertThat(tagChangesWithExistingTag(MARIADB_PRIMARY + "+ r gtid=0-2-37 binlog-state=0-2-37", "gap"))
                .isEmpty();
    }

    private List<Change> tagChanges(String topologyText) {
        return asTags(gapTags.tagChanges(List.of(Topologies.parse(topologyText)), member -> true));
    }

    private List<Change> tagChangesWithExistingTag(String topologyText, String value) {
        Topology topology = Topologies.parse(topologyText);
        Annotations tag = TestTags.annotations(
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                new TreeMap<>(Map.of(IncompleteData.TAG, value)),
                "",
                Optional.empty());
        return asTags(gapTags.tagChanges(
                List.of(Topology.of(
                        topology.name(),
                        topology.members().stream().map(Member::observation).toList(),
                        server -> server.equals(key("r")) ? tag : Annotations.NONE)),
                member -> true));
    }

    private static List<Change> asTags(List<RecordChange> changes) {
        return changes.stream().map(Change::forOlderNodes).toList();
    }

    private static MetadataChange putTag(String value) {
        return new MetadataChange.PutTag(key("r"), IncompleteData.TAG, value);
    }
}
