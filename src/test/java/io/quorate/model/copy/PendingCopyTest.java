package io.quorate.model.copy;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.consensus.statemachine.tags.TagText;
import io.quorate.consensus.statemachine.tags.TestTags;
import io.quorate.model.ChannelSetup;
import io.quorate.model.InstanceKey;
import io.quorate.model.copy.PendingCopy.Baseline;
import io.quorate.model.copy.PendingCopy.Phase;
import io.quorate.model.gtid.GtidSet;
import io.quorate.model.rewind.RewindTarget;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PendingCopyTest {

    private static final InstanceKey DONOR = new InstanceKey("db2", 3306);
    private static final String STORED = "phase:cloning;percent:40;donor:db2:3306;below:[::1]:3307;"
            + "started:2026-01-02T03:04:05Z;id:abc;attempt:2;followsPrimary:true;bandwidth:50;namedDonor:true";

    private static final PendingCopy COPY = new PendingCopy(
            new PendingCopy.Request(
                    "abc",
                    Instant.parse("2026-01-02T03:04:05Z"),
                    new InstanceKey("::1", 3307),
                    true,
                    new CopyOptions(false, false, 50, Optional.of(DONOR), false),
                    Optional.empty(),
                    Optional.empty(),
                    "",
                    Optional.empty(),
                    Optional.empty()),
            DONOR,
            2,
            Baseline.afterClone(""),
            "",
            Phase.CLONING,
            40,
            "");

    @Test
    void keepsItsStoredForm() {
        assertThat(TagText.format(COPY)).isEqualTo(STORED);
        assertThat(TestTags.parse(PendingCopy.class, STORED)).contains(COPY);
    }

    @Test
    void storesTheChannelOfTheServer() {
        String stored =
                STORED + ";hadChannel:true;channel:a%3Bb;option.DELAY:3600;filter.REPLICATE_WILD_DO_TABLE:app%25.%25";

        PendingCopy copy = TestTags.parse(PendingCopy.class, stored).orElseThrow();

        assertThat(copy.request().ownChannel())
                .contains(new ChannelSetup(
                        "a;b",
                        new TreeMap<>(Map.of("DELAY", "3600")),
                        new TreeMap<>(Map.of("REPLICATE_WILD_DO_TABLE", "app%.%")),
                        List.of()));
        assertThat(TagText.format(copy)).isEqualTo(stored);
        assertThat(TestTags.parse(PendingCopy.class, STORED + ";hadChannel:true")
                        .flatMap(other -> other.request().ownChannel())
                        .map(ChannelSetup::name))
                .contains("");
    }

    @Test
    void storesThePermitAndWhoAskedForTheCopy() {
        PendingCopy.Request released = COPY.request();
        PendingCopy copy = new PendingCopy(
                new PendingCopy.Request(
                        released.id(),
                        released.startedAt(),
                        released.below(),
                        true,
                        released.options(),
                        Optional.of(new ErasePermit(7, "", "0-1-5,0-7-6")),
                        Optional.of(new CopySource(1, "", released.startedAt())),
                        "user:alice",
                        Optional.empty(),
                        Optional.empty()),
                DONOR,
                2,
                Baseline.afterClone(""),
                "",
                Phase.CLONING,
                40,
                "");

        assertThat(TagText.format(copy))
                .isEqualTo(
                        STORED
                                + ";serverId:7;gtids:0-1-5,0-7-6;sourceId:1;sourceStarted:2026-01-02T03:04:05Z;principal:user:alice");
        assertThat(TestTags.parse(PendingCopy.class, TagText.format(copy))).contains(copy);
    }

    @Test
    void aHooksOutputCannotAddAConfirmation() {
        PendingCopy failed = COPY.withError(Phase.FAILED, "100%3B;erase:true;discardErrant:true\n" + "x".repeat(900));

        assertThat(TestTags.parse(PendingCopy.class, TagText.format(failed))).contains(failed);
    }

    @ParameterizedTest
    @ValueSource(strings = {"phase:cloning", "donor:db2:3306", "started:2026-01-02T03:04:05Z", "bandwidth:50"})
    void anIncompleteRecordIsNotARecord(String field) {
        assertThat(TestTags.parse(PendingCopy.class, STORED.replace(field, ""))).isEmpty();
    }

    @Test
    void theStoredRecordOfARewindKeepsItsTarget() {
        String tag =
                "phase:resetting;percent:100;donor:db2:3306;below:db2:3306;started:2026-01-01T00:00:00Z;id:a;attempt:1;"
                        + "baseline:0-2-7,0-1-90;erase:true;bandwidth:0;serverId:1;gtids:0-2-7,0-1-93;resetFile:5";

        PendingCopy record = TestTags.parse(PendingCopy.class, tag).orElseThrow();

        assertThat(record.phase()).isEqualTo(PendingCopy.Phase.RESETTING);
        assertThat(record.request().rewind()).contains(new RewindTarget(GtidSet.parse("0-2-7,0-1-90"), 5));
        assertThat(TagText.format(record)).isEqualTo(tag);
    }
}
