package io.quorate.health.findings;

import static io.quorate.model.Topologies.key;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.consensus.statemachine.MetadataChange;
import io.quorate.consensus.statemachine.tags.TagText;
import io.quorate.model.copy.CopyOptions;
import io.quorate.model.copy.PendingCopy;
import io.quorate.model.copy.PendingCopy.Baseline;
import io.quorate.model.copy.PendingCopy.Phase;
import io.quorate.model.findings.FindingCode;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CopyFindingsTest {

    private final TestFleet fleet = new TestFleet();

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            CLONING    | true  | stopped | copy_running
            RESTARTING | true  | refused | copy_running
            RESTARTING | false | refused | copy_running server_unreachable
            FAILED     | false | stopped | copy_failed replication_stopped
            """)
    @Resolves(FindingCode.COPY_RUNNING)
    void onlyARunningCopyReplacesTheFindingsThatItCauses(Phase phase, boolean isLocked, String state, String codes) {
        PendingCopy.Request request = new PendingCopy.Request(
                "id",
                fleet.now(),
                key("db1"),
                true,
                CopyOptions.automatic(0),
                Optional.empty(),
                Optional.empty(),
                "",
                Optional.empty(),
                Optional.empty());
        PendingCopy copy = new PendingCopy(
                request, key("db2"), 1, Baseline.afterClone(""), "", phase, 40, "the hook printed a secret");
        fleet.apply(new MetadataChange.PutTag(key("db3"), PendingCopy.TAG, TagText.format(copy)));
        if (isLocked) {
            fleet.apply(new MetadataChange.LockServers(
                    new TreeSet<>(List.of(key("db3"))),
                    "alice",
                    "rebuild",
                    fleet.now(),
                    fleet.now().plusSeconds(30)));
        }

        fleet.observe("db1\n+ db2\n+ db3 " + state);

        var findings = fleet.ports.findings().report().clusters().get(0).findings();
        assertThat(findings).extracting(finding -> finding.code()).containsExactlyInAnyOrder(codes.split(" "));
        assertThat(findings).noneMatch(finding -> finding.message().contains("secret"));

        fleet.apply(new MetadataChange.DeleteTag(key("db3"), PendingCopy.TAG));
        fleet.observe("db1\n+ db2\n+ db3");
        assertThat(fleet.ports.findings().report().all()).isEmpty();
    }
}
