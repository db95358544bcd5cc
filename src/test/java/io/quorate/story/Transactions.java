package io.quorate.story;

import io.quorate.model.gtid.GtidSet;
import io.quorate.sandbox.SandboxServer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Compares GTID histories. A MariaDB position alone cannot: a new primary reuses the sequence numbers it never received. */
final class Transactions {

    private Transactions() {}

    /** The executed GTID set; on MariaDB the last GTID of each domain and server ID. */
    static String of(SandboxServer server) {
        return server.distribution().isMariaDb()
                ? server.queryOne("SELECT @@gtid_binlog_state").orElse("")
                : server.replication().position().replace("\n", "");
    }

    /** Those of these GTIDs that the server has not executed; empty text if it has all. */
    static String missingOn(SandboxServer server, String gtids) {
        String executed = of(server);
        if (!server.distribution().isMariaDb()) {
            return GtidSet.parse(gtids).subtract(GtidSet.parse(executed)).toLine();
        }
        return split(gtids)
                .filter(gtid -> split(executed).noneMatch(last -> includes(last, gtid)))
                .collect(Collectors.joining(","));
    }

    private static Stream<String> split(String gtids) {
        return Stream.of(gtids.split(",")).map(String::strip).filter(gtid -> !gtid.isEmpty());
    }

    private static boolean includes(String last, String gtid) {
        int sequence = gtid.lastIndexOf('-') + 1;
        return last.startsWith(gtid.substring(0, sequence))
                && Long.parseLong(last.substring(sequence)) >= Long.parseLong(gtid.substring(sequence));
    }
}
