package io.quorate.mysql.resolve;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.model.InstanceKey;
import io.quorate.model.ProbeFailure;
import io.quorate.mysql.sql.ServerException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import org.junit.jupiter.api.Test;

class SourceIdentifierTest {

    private static final InstanceKey DB1 = new InstanceKey("db1", 3306);
    private static final InstanceKey DB2 = new InstanceKey("db2", 3306);
    private static final InstanceKey ALIAS = new InstanceKey("10.0.0.1", 3306);

    private Instant now = Instant.parse("2026-01-01T00:00:00Z");
    private InstanceKey answer = DB1;
    private boolean isSilent;
    private int asked;

    private final SourceIdentifier introductions = new SourceIdentifier(
            reachedBy -> {
                asked++;
                if (isSilent) {
                    ProbeFailure failure = new ProbeFailure(ProbeFailure.Kind.TIMEOUT, "silence", false);
                    throw new ServerException(failure, 0, new IllegalStateException());
                }
                return answer;
            },
            (InstantSource) () -> now);

    @Test
    void asksOnceAndAgainAfterAWhile() {
        assertThat(introductions.of(ALIAS, true)).isEqualTo(DB1);
        answer = DB2;
        assertThat(introductions.of(ALIAS, true)).isEqualTo(DB1);
        assertThat(asked).isEqualTo(1);
        now = now.plus(Duration.ofMinutes(11));
        assertThat(introductions.of(ALIAS, true)).as("the name has moved").isEqualTo(DB2);
    }

    @Test
    void remembersWhoItWasWhenTheServerIsGone() {
        introductions.of(ALIAS, true);
        now = now.plus(Duration.ofHours(5));
        assertThat(introductions.of(ALIAS, false)).isEqualTo(DB1);
        isSilent = true;
        assertThat(introductions.of(ALIAS, true)).isEqualTo(DB1);
    }

    @Test
    void doesNotAskAServerThatItsOwnReplicaCannotReach() {
        assertThat(introductions.of(ALIAS, false)).isEqualTo(ALIAS);
        assertThat(asked).isZero();
    }

    @Test
    void leavesOneThatDoesNotAnswerAloneForAMinute() {
        isSilent = true;
        assertThat(introductions.of(ALIAS, true)).isEqualTo(ALIAS);
        assertThat(introductions.of(ALIAS, true)).isEqualTo(ALIAS);
        assertThat(asked).isEqualTo(1);
        isSilent = false;
        now = now.plus(Duration.ofSeconds(61));
        assertThat(introductions.of(ALIAS, true)).isEqualTo(DB1);
    }
}
