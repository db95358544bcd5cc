package io.quorate.control.act.operations.run;

import io.quorate.adapters.mysql.BinaryLogFile;
import io.quorate.adapters.mysql.BinaryLogs;
import io.quorate.adapters.mysql.BinlogEvent;
import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.base.concurrent.Deadline;
import io.quorate.base.concurrent.Tasks;
import io.quorate.control.act.operations.plan.MissingTransactions;
import io.quorate.control.act.operations.plan.PlanningResult.Refusal;
import io.quorate.control.act.operations.plan.RefusalCode;
import io.quorate.model.BinlogCoordinates;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.Topology;
import io.quorate.model.gtid.GtidSet;
import io.quorate.model.gtid.MariaDbGtidSet;
import io.quorate.model.gtid.OracleGtidSet;
import io.quorate.model.gtid.UnreplicatedTransactions;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Finds transactions that a replica lacks and would never apply, because its I/O thread silently discards events that
 * carry the replica's own {@code server_id}. This happens to a former primary that was restored from an older backup.
 * The check may read the source's binary logs, and blocks.
 */
final class SameServerIdCheck {

    private static final Pattern GTID_EVENT = Pattern.compile("GTID_NEXT\\s*=\\s*'([^']+)'");
    private static final int EVENTS_PER_READ = 2_000;
    private static final Duration SEARCH_TIMEOUT = Duration.ofSeconds(10);

    private final Topology topology;
    private final Function<InstanceKey, BinaryLogs> logs;
    private final Tasks tasks;

    SameServerIdCheck(Topology topology, Function<InstanceKey, BinaryLogs> logs, Tasks tasks) {
        this.topology = topology;
        this.logs = logs;
        this.tasks = tasks;
    }

    /**
     * Returns a refusal if the replica would skip transactions of the source.
     *
     * @param replicaExecuted the GTID set that the replica will have executed when it connects
     */
    Optional<Refusal> refusal(Instance replica, GtidSet replicaExecuted, Instance source) throws ServerException {
        // If the new source is currently a descendant of the replica, it got all events with the replica's server_id
        // from the replica, so the replica lacks none of them.
        if (source.executedGtids().isEmpty() || topology.isAncestor(replica.key(), source.key())) {
            return Optional.empty();
        }
        GtidSet missing = source.executedGtids().get().subtract(replicaExecuted);
        GtidSet skippedGtids = missing instanceof MariaDbGtidSet mariaDbGtids
                ? skippedGtidsOnMariaDb(replica, replicaExecuted, mariaDbGtids)
                : skippedGtidsOnMySql(replica, source, (OracleGtidSet) missing);
        return refusalFor(skippedGtids, replica, source);
    }

    /** Without the binary logs, which alone show the server ID of a server that is gone. */
    static Optional<Refusal> forecast(Instance replica, Instance source) {
        return replica.executedGtids()
                .flatMap(executed -> source.executedGtids()
                        .map(all -> all.subtract(executed))
                        .map(missing -> missing instanceof MariaDbGtidSet mariaDbGtids
                                ? skippedGtidsOnMariaDb(replica, executed, mariaDbGtids)
                                : UnreplicatedTransactions.writtenBy(
                                        missing, replica.serverUuid(), replica.serverId())))
                .flatMap(skipped -> refusalFor(skipped, replica, source));
    }

    private static Optional<Refusal> refusalFor(GtidSet skippedGtids, Instance replica, Instance source) {
        return skippedGtids.isEmpty()
                ? Optional.empty()
                : Optional.of(new Refusal(
                        RefusalCode.CANNOT_REPLICATE,
                        replica.key() + " lacks transactions of " + source.key() + " that carry its own server_id "
                                + replica.serverId() + ", and would skip them: " + skippedGtids.toLine(),
                        "give " + replica.key() + " a server_id that the cluster has never used, with SET GLOBAL and in"
                                + " its option file, then retry"));
    }

    /**
     * Returns the missing GTIDs that have the replica's {@code server_id} and lie after its GTID position. Missing
     * GTIDs before that position are ignored: the replica has already skipped them, a new {@code server_id} would not
     * bring them back, and the move does not make that gap worse.
     */
    private static GtidSet skippedGtidsOnMariaDb(Instance replica, GtidSet replicaExecuted, MariaDbGtidSet missing) {
        return MariaDbGtidSet.of(missing.lastGtids().stream()
                .filter(gtid -> gtid.server() == replica.serverId())
                .filter(gtid -> MissingTransactions.beforeReplicaPosition(
                                replicaExecuted, MariaDbGtidSet.of(List.of(gtid)))
                        .isEmpty())
                .toList());
    }

    private GtidSet skippedGtidsOnMySql(Instance replica, Instance source, OracleGtidSet missing)
            throws ServerException {
        OracleGtidSet skippedGtids = OracleGtidSet.empty();
        Deadline deadline = tasks.deadline(SEARCH_TIMEOUT);
        for (UUID uuid : missing.sourceUuids()) {
            OracleGtidSet gtidsOfUuid = missing.onlyUuids(Set.of(uuid));
            OptionalLong serverId = serverIdOfOtherMember(uuid, replica);
            if (serverId.isEmpty() && isReachable(source)) {
                serverId = findServerIdInLogs(logs.apply(source.key()), gtidsOfUuid, deadline);
            }
            if (serverId.equals(OptionalLong.of(replica.serverId()))) {
                skippedGtids = skippedGtids.union(gtidsOfUuid);
            }
        }
        return skippedGtids;
    }

    private boolean isReachable(Instance source) {
        return topology.member(source.key()).filter(Member::isLastCheckValid).isPresent();
    }

    /**
     * Returns the {@code server_id} of the cluster member with this UUID; empty if there is none. The replica itself is
     * not considered, because a restore may have changed its UUID or its {@code server_id}.
     */
    private OptionalLong serverIdOfOtherMember(UUID uuid, Instance replica) {
        return topology.members().stream()
                .flatMap(member -> member.instance().stream())
                .filter(other -> !other.key().equals(replica.key()))
                .filter(other -> other.serverUuid().equalsIgnoreCase(uuid.toString()))
                .mapToLong(Instance::serverId)
                .findFirst();
    }

    /**
     * Reads the binary log to find the {@code server_id} of the first transaction in {@code targetGtids}, whose GTIDs
     * all have the same UUID. If no such transaction is found before the deadline, returns the {@code server_id} of the
     * last transaction read with that UUID, or empty if none was read.
     */
    private static OptionalLong findServerIdInLogs(BinaryLogs logs, OracleGtidSet targetGtids, Deadline deadline)
            throws ServerException {
        OptionalLong lastServerId = OptionalLong.empty();
        Optional<BinlogCoordinates> next =
                firstFileToSearch(logs, targetGtids).map(file -> BinlogCoordinates.binary(file, 0));
        while (next.isPresent() && !deadline.isExpired()) {
            List<BinlogEvent> events = logs.events(next.get(), "", EVENTS_PER_READ);
            for (BinlogEvent event : events) {
                OracleGtidSet gtid = gtidOf(event);
                if (gtid.sourceUuids().equals(targetGtids.sourceUuids())) {
                    lastServerId = OptionalLong.of(event.serverId());
                    if (targetGtids.contains(gtid)) {
                        return lastServerId;
                    }
                }
            }
            next = events.size() < EVENTS_PER_READ
                    ? Optional.empty()
                    : Optional.of(events.get(events.size() - 1).coordinates());
        }
        return lastServerId;
    }

    /** Returns the newest binary log file whose {@code Previous_gtids} contains none of the target transactions. */
    private static Optional<String> firstFileToSearch(BinaryLogs logs, OracleGtidSet targetGtids)
            throws ServerException {
        List<BinaryLogFile> files = logs.list();
        for (int i = files.size() - 1; i >= 0; i--) {
            String file = files.get(i).name();
            if (logs.previousGtids(file)
                    .filter(previousGtids -> targetGtids.subtract(previousGtids).equals(targetGtids))
                    .isPresent()) {
                return Optional.of(file);
            }
        }
        return Optional.empty();
    }

    private static OracleGtidSet gtidOf(BinlogEvent event) {
        if (!event.type().startsWith("Gtid")) {
            return OracleGtidSet.empty();
        }
        Matcher gtid = GTID_EVENT.matcher(event.text());
        return gtid.find()
                ? OracleGtidSet.tryParse(gtid.group(1)).orElse(OracleGtidSet.empty())
                : OracleGtidSet.empty();
    }
}
