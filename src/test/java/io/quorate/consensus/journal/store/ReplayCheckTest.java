package io.quorate.consensus.journal.store;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ReplayCheckTest {

    private static ReplayCheck newCheck(long highestSequenceNr, long deletedTo, long fromSequenceNr) {
        return new ReplayCheck(StreamState.stored(1, highestSequenceNr, deletedTo), fromSequenceNr);
    }

    @Test
    void acceptsConsecutiveRows() {
        ReplayCheck check = newCheck(3, 0, 1);
        assertThat(check.checkNext(1, 0)).isEmpty();
        assertThat(check.checkNext(2, 1)).isEmpty();
        assertThat(check.checkNext(3, 2)).isEmpty();
        assertThat(check.checkEnd(Long.MAX_VALUE)).isEmpty();
    }

    @Test
    void acceptsAGapLeftByARejectedEvent() {
        ReplayCheck check = newCheck(4, 0, 1);
        assertThat(check.checkNext(1, 0)).isEmpty();
        assertThat(check.checkNext(4, 1)).isEmpty();
        assertThat(check.checkEnd(4)).isEmpty();
    }

    @Test
    void acceptsAReplayThatStartsInsideAGap() {
        ReplayCheck check = newCheck(4, 0, 3);
        assertThat(check.checkNext(4, 1)).isEmpty();
    }

    @Test
    void acceptsAReplayThatStartsAfterDeletedRows() {
        ReplayCheck check = newCheck(9, 5, 6);
        assertThat(check.checkNext(6, 5)).isEmpty();
    }

    @Test
    void acceptsAReplayThatEndsBeforeTheLastRow() {
        ReplayCheck check = newCheck(9, 0, 1);
        assertThat(check.checkNext(1, 0)).isEmpty();
        assertThat(check.checkEnd(1)).isEmpty();
    }

    @Test
    void acceptsAnEmptyReplayWhenAllRowsAreDeleted() {
        assertThat(newCheck(9, 9, 10).checkEnd(Long.MAX_VALUE)).isEmpty();
    }

    @Test
    void detectsAMissingRow() {
        ReplayCheck check = newCheck(3, 0, 1);
        assertThat(check.checkNext(1, 0)).isEmpty();
        assertThat(check.checkNext(3, 2))
                .hasValueSatisfying(text -> assertThat(text).contains("number 2, is missing"));
    }

    @Test
    void detectsAMissingFirstRow() {
        assertThat(newCheck(3, 0, 1).checkNext(2, 1)).isPresent();
    }

    @Test
    void detectsAMissingLastRow() {
        ReplayCheck check = newCheck(3, 0, 1);
        assertThat(check.checkNext(1, 0)).isEmpty();
        assertThat(check.checkNext(2, 1)).isEmpty();
        assertThat(check.checkEnd(3))
                .hasValueSatisfying(text -> assertThat(text).contains("number 3"));
    }
}
