package io.quorate.model;

import static io.quorate.model.Topologies.key;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.TestSeed;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ReplicationGapsTest {

    /**
     * Servers get their IDs in the order listed. The primary {@code p} has server ID 1. The replica {@code r} has ID 2,
     * or ID 3 if it replicates from the intermediate source {@code m}.
     */
    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
            replica skipped events with its own UUID        | p gtid=1-5,r:1-37;+ r gtid=1-5,r:1-7                                   | SKIPPED
            hole in the replica's GTID set                  | p gtid=1-40;+ r gtid=1-7,30-40                                         | SKIPPED
            hole inherited from an intermediate source      | p gtid=1-40;+ m gtid=1-7,30-40;  + r gtid=1-7,30-40                    | SKIPPED
            missing transactions were purged                | p gtid=1-40 purged=1-20;+ r stopped gtid=1-7                           | PURGED
            replica is still reading the binary log         | p gtid=1-5,r:1-37;+ r gtid=1-5,r:1-7 read=bin.000001:500               | ''
            temporary hole from a parallel applier          | p gtid=1-40;+ r gtid=1-7,30-35 retrieved=1-40                          | ''
            only the newest transaction is missing          | p gtid=1-40;+ r gtid=1-39                                              | ''
            source purged after the replica was probed      | p gtid=1-40 purged=1-20;+ r gtid=1-7 read=bin.000001:500               | ''
            unlogged import on a busy source                | p gtid=1-40,r:1-9 purged=r:1-9;+ r gtid=1-30 read=bin.000001:500       | SKIPPED
            hole behind a busy source                       | p gtid=1-40;+ r gtid=1-7,20-30 read=bin.000001:500                     | SKIPPED
            hole is being fetched again                     | p gtid=1-40;+ r gtid=1-7,20-30 retrieved=8-9 read=bin.000001:500       | ''
            replica is still reading what is now purged     | p gtid=1-40,r:1-9 purged=1-20,r:1-9;+ r gtid=1-7 read=bin.000001:500   | ''
            stopped replica lacks events with its server ID | * mariadb;p gtid=0-2-37,0-1-42;+ r stopped gtid=0-2-7                  | OWN_SERVER_ID
            replica moved past events with its server ID    | * mariadb;p gtid=0-2-37,0-1-42;+ r gtid=0-2-7,0-1-42                   | OWN_SERVER_ID
            replica skipped its own events, source is idle  | * mariadb;p gtid=0-2-37;+ r gtid=0-2-37 binlog-state=0-2-7             | OWN_SERVER_ID
            replica skipped all of its own events           | * mariadb;p gtid=0-2-9,0-1-7;+ r gtid=0-2-9,0-1-7 binlog-state=0-1-7   | OWN_SERVER_ID
            replica lacks its own events in GTID domain 1   | * mariadb;p gtid=0-1-9,1-2-5;+ r gtid=0-1-9,1-2-3                      | OWN_SERVER_ID
            GTID position was advanced manually             | * mariadb;p gtid=0-9-37,0-1-42;+ r gtid=0-9-7,0-1-42                   | SKIPPED
            replica was restored from a recent backup       | * mariadb;p gtid=0-2-37,0-1-42;+ r gtid=0-1-40                         | ''
            replica was restored to the point of failover   | * mariadb;p gtid=0-2-37,0-1-42;+ r gtid=0-2-37                         | ''
            replica has a new server ID                     | * mariadb;p gtid=0-9-37,0-1-42;+ r gtid=0-9-7                          | ''
            lagging replica has an errant transaction       | * mariadb;p gtid=0-9-37,0-1-42;+ r gtid=0-9-7,0-2-50                   | ''
            co-primary wrote after it was probed            | * mariadb;p co-primary=r gtid=0-2-37;+ r writable gtid=0-2-30 seen=0s  | ''
            takeover happened after the replica was probed  | * mariadb;p co-primary=r gtid=0-2-37;+ r gtid=0-1-30 seen=3s           | ''
            replica has the incomplete-data tag             | * mariadb;p gtid=0-1-42;+ r gtid=0-1-42 tag=incomplete-data=gap        | SKIPPED
            """)
    void classifiesGaps(String scenario, String topologyText, String expectedKind) {
        assertThat(gap(topologyText.replace(';', '\n'))
                        .map(gap -> gap.kind().name())
                        .orElse(""))
                .isEqualTo(expectedKind);
    }

    /**
     * Places the primary and the replica at random points of the same transaction history. This covers role changes,
     * probes at different times and replicas restored from backups.
     */
    @Test
    void aMariaDbReplicaThatHoldsAPrefixOfTheHistoryHasNoGap() {
        Random random = new Random(TestSeed.get());
        for (int round = 0; round < 500; round++) {
            List<Integer> writerServerIds = new ArrayList<>();
            for (int writerPeriod = 0; writerPeriod < 5; writerPeriod++) {
                int writer = 1 + random.nextInt(4);
                random.ints(1 + random.nextInt(4)).forEach(ignored -> writerServerIds.add(writer));
            }
            int lastSequenceWrittenByReplica = writerServerIds.lastIndexOf(2) + 1;
            int executedCount =
                    Math.max(Math.max(1, lastSequenceWrittenByReplica), 1 + random.nextInt(writerServerIds.size()));
            int transactionCountInBackup = random.nextInt(executedCount);
            String topologyText =
                    "* mariadb\np gtid=" + binlogState(writerServerIds, 0, 1 + random.nextInt(writerServerIds.size()))
                            + "\n+ r gtid=" + binlogState(writerServerIds, transactionCountInBackup, executedCount);

            assertThat(gap(topologyText)).as(topologyText).isEmpty();
        }
    }

    private static String binlogState(List<Integer> writerServerIds, int from, int to) {
        Map<Integer, Integer> lastSequenceByServerId = new TreeMap<>();
        for (int i = from; i < to; i++) {
            lastSequenceByServerId.put(writerServerIds.get(i), i + 1);
        }
        return lastSequenceByServerId.entrySet().stream()
                .map(entry -> "0-" + entry.getKey() + "-" + entry.getValue())
                .collect(Collectors.joining(","));
    }

    private static Optional<ReplicationGap> gap(String topologyText) {
        Topology topology = Topologies.parse(topologyText);
        return ReplicationGaps.of(topology.member(key("r")).orElseThrow(), topology);
    }
}
