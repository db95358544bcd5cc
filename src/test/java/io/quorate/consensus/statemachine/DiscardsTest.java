package io.quorate.consensus.statemachine;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.model.Discard;
import io.quorate.model.InstanceKey;
import io.quorate.model.gtid.GtidSet;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class DiscardsTest {

    private static final InstanceKey SERVER = new InstanceKey("db1", 3306);
    private static final String UUID_OF_SERVER = "3e11fa47-71ca-11e1-9e33-c80aa9429562";

    private static Discard discard(int number, String gtids, Discard.State state) {
        Instant at = Instant.EPOCH.plusSeconds(number);
        return new Discard(
                "id" + number,
                SERVER,
                1,
                UUID_OF_SERVER,
                Discard.Method.REWIND,
                at,
                GtidSet.parse(gtids),
                GtidSet.parse(""),
                false,
                Optional.empty(),
                List.of(),
                state,
                at);
    }

    private static Discards after(Stream<Change> changes) {
        ReplicatedState state = ReplicatedState.EMPTY;
        for (Change change : changes.toList()) {
            state = change.applyTo(state).state();
        }
        return StateCodec.decodeState(StateCodec.encode(state)).metadata().discardRecords();
    }

    @Test
    void theLimitSparesARecordWhoseGtidsAreStillFree() {
        Discards discards = after(IntStream.rangeClosed(0, Discards.MAX_RECORDS)
                .mapToObj(number -> new DiscardChange.RecordDiscard(discard(
                        number,
                        UUID_OF_SERVER + ":" + (number + 1),
                        number == 0 ? Discard.State.DISCARDED : Discard.State.RETIRED))));

        assertThat(discards.all())
                .extracting(Discard::id)
                .hasSize(Discards.MAX_RECORDS)
                .startsWith("id0", "id2");
        assertThat(discards.barsPromotionOf(SERVER)).isTrue();
    }

    @Test
    void aRecordNeverReturnsToAnEarlierState() {
        Discard planned = discard(1, UUID_OF_SERVER + ":5", Discard.State.PLANNED);

        Discards discards = after(Stream.of(
                new DiscardChange.RecordDiscard(planned),
                new DiscardChange.AdvanceDiscard(SERVER, planned.id(), Discard.State.RETIRED, Instant.EPOCH),
                new DiscardChange.AdvanceDiscard(SERVER, planned.id(), Discard.State.DISCARDED, Instant.EPOCH),
                new DiscardChange.RecordDiscard(planned),
                new DiscardChange.WithdrawDiscard(planned)));

        assertThat(discards.all()).extracting(Discard::state).containsExactly(Discard.State.RETIRED);
    }

    @Test
    void onlyTheServersOwnGtidsAreRetired() {
        Discard mySql =
                discard(1, UUID_OF_SERVER + ":5-9,4e11fa47-71ca-11e1-9e33-c80aa9429562:1-100", Discard.State.DISCARDED);
        Discard mariaDb = discard(1, "0-1-100,1-1-7,2-9-50", Discard.State.DISCARDED);

        assertThat(mySql.commitsToRetire(GtidSet.parse(UUID_OF_SERVER + ":1-6")))
                .isEqualTo(3);
        assertThat(mariaDb.commitsToRetire(GtidSet.parse("0-1-95,0-2-98"))).isEqualTo(2 + 7);
        assertThat(mariaDb.freeIn(GtidSet.parse("0-2-100,1-2-8")).isEmpty()).isTrue();
    }
}
