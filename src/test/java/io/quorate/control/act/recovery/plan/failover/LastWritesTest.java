package io.quorate.control.act.recovery.plan.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.control.act.recovery.plan.ReplicaPosition;
import io.quorate.model.BinlogCoordinates;
import io.quorate.model.Topologies;
import io.quorate.model.gtid.GtidSet;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests whether a replica has received the last transactions that the primary is known to have written. */
class LastWritesTest {

    private static final String SOURCE_UUID_PREFIX = "00000000-0000-0000-0000-000000000001:";

    @ParameterizedTest
    @CsvSource({"1-905, true", "1-906, false"})
    void transactionsInRelayLogsCountAsReceived(String executed, boolean isReceived) {
        LastWrites lastWrites = new LastWrites(
                Optional.of(GtidSet.parse(SOURCE_UUID_PREFIX + executed)), Optional.empty(), Topologies.NOW, true);
        assertThat(isReceived("""
                db1 primary gtid=1-900
                + db2 gtid=1-903 retrieved=1-905
                """, lastWrites)).isEqualTo(isReceived);
    }

    @ParameterizedTest
    @CsvSource({"900, true", "901, false"})
    void comparesBinlogCoordinatesWithoutGtids(long position, boolean isReceived) {
        LastWrites lastWrites = new LastWrites(
                Optional.empty(), Optional.of(BinlogCoordinates.binary("log.000007", position)), Topologies.NOW, true);
        assertThat(isReceived("""
                * no-gtid
                db1 primary
                + db2 read=log.000007:900
                """, lastWrites)).isEqualTo(isReceived);
    }

    @Test
    void unknownLastWritesDoNotCountAsReceived() {
        LastWrites unknownLastWrites = new LastWrites(Optional.empty(), Optional.empty(), Topologies.NOW, true);
        assertThat(isReceived("""
                db1 primary gtid=1-900
                + db2 gtid=1-900
                """, unknownLastWrites)).isFalse();
    }

    private static boolean isReceived(String topologyText, LastWrites lastWrites) {
        PrimaryFailure failure = Plans.failure(topologyText).withLastWrites(lastWrites);
        return failure.areAllWritesReceivedBy(ReplicaPosition.of(failure.topology()
                .member(Topologies.key("db2"))
                .orElseThrow()
                .instance()
                .orElseThrow()));
    }
}
