package io.quorate.adapters.mysql.resolve;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.model.InstanceKey;
import io.quorate.model.ProbeFailure;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import org.junit.jupiter.api.Test;

class SourceIdentifierTest {

    private static final InstanceKey DB1 = new InstanceKey("db1", 3306);
    private static final InstanceKey DB2 = new InstanceKey("db2", 3306);
    private static final InstanceKey ALIAS = new InstanceKey("10.0.0.1", 3306);

    private Instant now = Instant.parse("2026-01-01T00:00:00Z");
    private InstanceKey reportedKey = DB1;
    private boolean timesOut;
    private int queryCount;

    private final SourceIdentifier identifier = new SourceIdentifier(
            address -> {
                queryCount++;
                if (timesOut) {
                    ProbeFailure failure = new ProbeFailure(ProbeFailure.Kind.TIMEOUT, "timed out", false);
                    throw new ServerException(failure, 0, new IllegalStateException());
                }
                return reportedKey;
            },
            (InstantSource) () -> now);

    @Test
    void cachesTheIdentityUntilItExpires() {
        assertThat(identifier.identify(ALIAS, /* isConnected= */ true)).isEqualTo(DB1);
        reportedKey = DB2;
        assertThat(identifier.identify(ALIAS, /* isConnected= */ true)).isEqualTo(DB1);
        assertThat(queryCount).isEqualTo(1);
        now = now.plus(Duration.ofMinutes(11));
        assertThat(identifier.identify(ALIAS, /* isConnected= */ true))
                .as("the alias now points to db2")
                .isEqualTo(DB2);
    }

    @Test
    void keepsTheLastIdentityOfAnUnreachableServer() {
        identifier.identify(ALIAS, /* isConnected= */ true);
        now = now.plus(Duration.ofHours(5));
        assertThat(identifier.identify(ALIAS, /* isConnected= */ false)).isEqualTo(DB1);
        timesOut = true;
        assertThat(identifier.identify(ALIAS, /* isConnected= */ true)).isEqualTo(DB1);
    }

    @Test
    void doesNotQueryASourceThatItsReplicaCannotReach() {
        assertThat(identifier.identify(ALIAS, /* isConnected= */ false)).isEqualTo(ALIAS);
        assertThat(queryCount).isZero();
    }

    @Test
    void waitsAMinuteBeforeRetryingAnUnreachableServer() {
        timesOut = true;
        assertThat(identifier.identify(ALIAS, /* isConnected= */ true)).isEqualTo(ALIAS);
        assertThat(identifier.identify(ALIAS, /* isConnected= */ true)).isEqualTo(ALIAS);
        assertThat(queryCount).isEqualTo(1);
        timesOut = false;
        now = now.plus(Duration.ofSeconds(61));
        assertThat(identifier.identify(ALIAS, /* isConnected= */ true)).isEqualTo(DB1);
    }
}
