package io.quorate.model;

import io.quorate.model.RecordEntry.DataError;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The applier errors which show that a replica's data differs from its source's. Skipping the transaction clears the
 * error and completes the GTID set, but leaves the difference, so a {@link DataError} records it.
 */
public final class DataErrors {

    private static final Set<Integer> NUMBERS = Stream.of(
                    // A row is missing, or already exists.
                    Set.of(1022, 1032, 1062, 1169, 1586, 1761, 1762, 1859),
                    // A foreign key or a check constraint fails.
                    Set.of(1216, 1217, 1451, 1452, 3819, 4025),
                    // A schema, table, column, index, routine, trigger or partition is missing, or already exists.
                    Set.of(1007, 1008, 1049, 1050, 1051, 1054, 1060, 1061, 1068, 1072, 1091, 1146),
                    Set.of(1304, 1305, 1359, 1360, 1507, 1517, 1526),
                    // A column has another definition.
                    Set.of(1048, 1136, 1264, 1265, 1364, 1366, 1406, 1535, 1677, 13146),
                    // An account or a grant is missing, or already exists.
                    Set.of(1133, 1141, 1147, 1396, 1410),
                    // The source has logged an incident: it made changes that are not in its binary log.
                    Set.of(1590, 13119))
            .flatMap(Set::stream)
            .collect(Collectors.toUnmodifiableSet());

    private DataErrors() {}

    /** The number of the data error that one of the server's SQL threads reports. */
    public static Optional<Integer> reportedBy(Instance server) {
        return server.channels().stream()
                .map(channel -> channel.sqlError().number())
                .filter(NUMBERS::contains)
                .findFirst();
    }

    /**
     * The replica and the servers below it, which never receive a transaction that the replica skips. Omits the servers
     * that already have the entry, and the side of the replica's co-primary, where the transaction came from.
     */
    public static List<InstanceKey> serversToMark(InstanceKey replica, Topology topology) {
        List<Member> affected =
                new ArrayList<>(topology.member(replica).stream().toList());
        for (int i = 0; i < affected.size(); i++) {
            Member source = affected.get(i);
            topology.replicasOf(source.key()).stream()
                    .filter(below -> !below.isCoPrimary() && below.depth() > source.depth())
                    .forEach(affected::add);
        }
        return affected.stream()
                .filter(server -> !server.record().has(DataError.class))
                .map(Member::key)
                .toList();
    }

    /** A sentence about the recorded error that starts with the subject; empty if there is none. */
    public static Optional<String> describe(Member server, String subject) {
        return server.record()
                .get(DataError.class)
                .map(error ->
                        subject + " may have missing or wrong rows, because replication to it has failed with error "
                                + error.number());
    }
}
