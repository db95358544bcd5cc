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
                "file:a%3Bb.000007;probed:2026-01-01T00:00:00Z;stops:2;replicatedFile:a%3Bb.000006;replicatedPosition:157;gtids:0-1-9";
        LosslessEnd end = new LosslessEnd(
                "a;b.000007",
                PROBED_AT,
                2,
                Optional.of(BinlogCoordinates.binary("a;b.000006", 157)),
                Optional.of(GtidSet.parse("0-1-9")));

        assertThat(LosslessEnd.parse(tag)).contains(end);
        assertThat(end.toTag()).isEqualTo(tag);
    }

    @Test
    void aRecordWithoutAVerdictStaysSo() {
        LosslessEnd end = new LosslessEnd("binlog.000007", PROBED_AT, 0, Optional.empty(), Optional.empty());

        assertThat(LosslessEnd.parse(end.toTag())).contains(end);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "binlog.000007;0-1-9", "file:binlog.000007;probed:2026-01-01T00:00:00Z;gtids:0-1-9"})
    void anIncompleteRecordProvesNothing(String tag) {
        assertThat(LosslessEnd.parse(tag)).isEmpty();
    }
}
