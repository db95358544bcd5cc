package io.quorate.model;

import static io.quorate.model.Topologies.key;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.model.gtid.GtidSet;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LostTransactionsTest {

    private static final String UUID = "3e11fa47-71ca-11e1-9e33-c80aa9429562";

    /** The tag lists what one probe saw. The former primary wrote on, and has restarted again since. */
    @ParameterizedTest
    @CsvSource({
        "101,     1-101, 1-105, 101",
        "101,     1-102, 1-105, 101-102",
        "101-102, 1-104, 1-105, 101-104",
        "101,     1-109, 1-105, 101-105",
        "101-102, 1-100, 1-105, 101-102"
    })
    void everyTransactionAfterTheFirstReusedGtidIsNew(String tag, String executed, String successor, String reused) {
        Topology servers =
                Topologies.parse("db1 uuid=%1$s gtid=%1$s:%2$s tag=reused-gtids=%1$s:%3$s\ndb2 gtid=%1$s:%4$s"
                        .formatted(UUID, executed, tag, successor));

        assertThat(LostTransactions.gtidsReusedByFormerPrimary(
                        servers.member(key("db1")).orElseThrow(),
                        servers.member(key("db2")).flatMap(Member::instance).orElseThrow(),
                        Optional.empty()))
                .contains(GtidSet.parse(UUID + ":" + reused));
    }

    /** Uptime is too coarse to order a primary's start and a disconnection in the same second. A restore can reuse a file name. */
    @ParameterizedTest
    @CsvSource({
        "binlog.000002:900, 1500ms, false",
        "binlog.000002:950, 1500ms, true",
        "binlog.000002:900, 10s,    true",
        "binlog.000001:900, 1500ms, true"
    })
    void aReplicaThatFailsJustAfterItsPrimarysStartShowsALossOnlyByItsCoordinates(
            String read, String probedAgo, boolean isLost) {
        Topology servers = Topologies.parse("""
                db1 uuid=%1$s gtid=%1$s:1-9 started-with=%1$s:1-5 binlog=binlog.000002:900 uptime=1s seen=1s
                + db2 io-error gtid=%1$s:1-9 read=%2$s seen=%3$s
                """.formatted(UUID, read, probedAgo));
        Member primary = servers.member(key("db1")).orElseThrow();

        assertThat(LostTransactions.ReceivedTransactions.of(
                                servers.member(key("db2")).orElseThrow().observation())
                        .orElseThrow()
                        .lostBy(
                                primary.instance().orElseThrow(),
                                primary.observation().lastSeen().orElseThrow())
                        .isPresent())
                .isEqualTo(isLost);
    }

    /** The former primary had nothing of domain 0 at its restart. A restored backup leaves its binlog state empty. */
    @ParameterizedTest
    @CsvSource({"0-1-2, 0-1-2, true", "0-1-8, 1-1-3, false", "0-2-2, 0-2-2, false"})
    void aMariaDbPrimaryThatLostAWholeDomainHasReusedItsGtids(String position, String logged, boolean isReused) {
        Topology servers = Topologies.parse("""
                db1 mariadb server-id=1 uptime=5s gtid=%s binlog-state=%s started-with=1-1-3
                db2 mariadb server-id=2 gtid=0-2-20,1-1-3
                """.formatted(position, logged));

        assertThat(LostTransactions.gtidsReusedByFormerPrimary(
                                servers.member(key("db1")).orElseThrow(),
                                servers.member(key("db2"))
                                        .flatMap(Member::instance)
                                        .orElseThrow(),
                                Optional.of(Topologies.NOW.minusSeconds(60)))
                        .isPresent())
                .isEqualTo(isReused);
    }
}
