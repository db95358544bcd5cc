package io.quorate.app.soak;

import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.model.gtid.GtidSet;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Compares GTID histories. A MariaDB position is not enough for this, because a new primary reuses the sequence numbers
 * of transactions that it never received.
 */
final class GtidHistories {

    /** MariaDB history that every server has applied, whether or not its binary log still shows it. */
    private volatile String commonHistory = "";

    /** Call this before a MariaDB server's binary logs are reset, with a history that every server has applied. */
    void setCommonHistory(String history) {
        commonHistory = history;
    }

    /** The executed GTID set; on MariaDB the last GTID of each domain and server ID, ordered by sequence number. */
    String executedOn(SandboxServer server) {
        if (!server.distribution().isMariaDb()) {
            return server.replication().position().replace("\n", "");
        }
        Map<String, String> lastGtidByOrigin = new HashMap<>();
        split(commonHistory + ","
                        + server.queryOne("SELECT @@gtid_binlog_state").orElse(""))
                .forEach(gtid -> lastGtidByOrigin.merge(origin(gtid), gtid, (a, b) -> includes(a, b) ? a : b));
        return lastGtidByOrigin.values().stream()
                .sorted(Comparator.comparingLong(GtidHistories::sequence))
                .collect(Collectors.joining(","));
    }

    /** The given GTIDs that the server has not executed; empty if it has them all. */
    String missingOn(SandboxServer server, String gtids) {
        String executedGtids = executedOn(server);
        if (!server.distribution().isMariaDb()) {
            return GtidSet.parse(gtids).subtract(GtidSet.parse(executedGtids)).toLine();
        }
        return split(gtids)
                .filter(gtid -> split(executedGtids).noneMatch(lastGtid -> includes(lastGtid, gtid)))
                .collect(Collectors.joining(","));
    }

    private static Stream<String> split(String gtids) {
        return Stream.of(gtids.split(",")).map(String::strip).filter(gtid -> !gtid.isEmpty());
    }

    private static boolean includes(String lastGtid, String gtid) {
        return origin(lastGtid).equals(origin(gtid)) && sequence(lastGtid) >= sequence(gtid);
    }

    /** The domain and the server ID. */
    private static String origin(String gtid) {
        return gtid.substring(0, gtid.lastIndexOf('-'));
    }

    private static long sequence(String gtid) {
        return Long.parseLong(gtid.substring(gtid.lastIndexOf('-') + 1));
    }
}
