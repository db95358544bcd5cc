package io.quorate.model.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.model.BinlogCoordinates;
import io.quorate.model.gtid.GtidSet;
import java.time.Instant;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LosslessEndTest {

    private static final Instant PROBED_AT = Instant.parse("2026-01-01T00:00:00Z");

    @Test
    void theStoredFormKeepsEveryField() {
        String tag =
                "file:a%3Bb.000007;probed:2026-01-01T00:00:00Z;replicatedFile:a%3Bb.000006;replicatedPosition:157;gtids:0-1-9;released:0-1-11;needsRelease:true";
        LosslessEnd end = new LosslessEnd(
                "a;b.000007",
                PROBED_AT,
                Optional.of(BinlogCoordinates.binary("a;b.000006", 157)),
                Optional.of(GtidSet.parse("0-1-9")),
                Optional.of(GtidSet.parse("0-1-11")),
                true);

        assertThat(LosslessEnd.parse(tag)).contains(end);
        assertThat(end.toTag()).isEqualTo(tag);
    }

    @Test
    void aRecordWithoutAVerdictStaysSo() {
        LosslessEnd end = new LosslessEnd(
                "binlog.000007", PROBED_AT, Optional.empty(), Optional.empty(), Optional.empty(), false);

        assertThat(LosslessEnd.parse(end.toTag())).contains(end);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "binlog.000007;0-1-9", "file:binlog.000007;gtids:0-1-9"})
    void anIncompleteRecordProvesNothing(String tag) {
        assertThat(LosslessEnd.parse(tag)).isEmpty();
    }

    @Test
    void aReleaseCountsOnlyIfEveryEarlierCommitIsAccountedFor() {
        LosslessEnd end = new LosslessEnd(
                "binlog.000007", PROBED_AT, Optional.empty(), Optional.of(gtids(9)), Optional.empty(), false);
        LosslessEnd released = end.withRelease(gtids(8), gtids(11));

        assertThat(end.withRelease(gtids(10), gtids(11))).isEqualTo(end);
        assertThat(released.releasedGtids()).contains(gtids(11));
        assertThat(released.withRelease(gtids(11), gtids(13)).releasedGtids()).contains(gtids(13));
        assertThat(released.withRelease(gtids(12), gtids(13))).isEqualTo(released);
        assertThat(released.withRelease(gtids(8), gtids(10))).isEqualTo(released);
    }

    private static GtidSet gtids(int last) {
        return GtidSet.parse("0-1-" + last);
    }
}
