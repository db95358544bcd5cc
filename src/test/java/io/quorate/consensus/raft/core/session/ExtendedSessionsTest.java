package io.quorate.consensus.raft.core.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.consensus.raft.core.log.Bytes;
import io.quorate.consensus.raft.core.log.RequestId;
import org.junit.jupiter.api.Test;

/** Tests {@code Sessions.withExtendedLimits()}, which raises the limit on the number of remembered requests. */
class ExtendedSessionsTest {

    private static RequestId id(int number) {
        return new RequestId("x".repeat(RequestId.MAX_LENGTH - 6) + (100_000 + number));
    }

    private static Sessions withRequests(Sessions initialSessions, int requests, int resultBytes) {
        Sessions sessions = initialSessions;
        Bytes result = Bytes.wrap(new byte[resultBytes]);
        for (int i = 0; i < requests; i++) {
            sessions = sessions.withResult(id(i), result, i * 72L);
        }
        return sessions;
    }

    @Test
    void fiftyThousandRequestsWithinAnHourAreRememberedAcrossASnapshot() {
        Sessions sessions = Sessions.decode(
                withRequests(Sessions.EMPTY.withExtendedLimits(), 50_000, 18).encode());

        assertThat(sessions.result(id(0))).isPresent();
        Sessions sessionsAfterAnHour = sessions.withResult(id(50_000), Bytes.EMPTY, 3_600_000);
        assertThat(sessionsAfterAnHour.result(id(0))).isEmpty();
        assertThat(sessionsAfterAnHour.result(id(1))).isPresent();
    }

    @Test
    void longResultsAreBoundedInBytes() {
        Sessions sessions = withRequests(Sessions.EMPTY.withExtendedLimits(), 2_000, 15_000);

        assertThat(sessions.size() * 15_000L).isLessThan(Sessions.EXTENDED_MAX_BYTES);
        assertThat(sessions.result(id(1_000))).isPresent();
    }

    @Test
    void sessionsThatAreNotExtendedKeepTheOriginalLimitOfTenThousandRequests() {
        assertThat(withRequests(Sessions.EMPTY, 10_240, 9).size()).isEqualTo(10_000);
    }
}
