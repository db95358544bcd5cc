package io.quorate.model;

import io.quorate.model.RecordEntry.IntactRestart;
import io.quorate.model.RecordEntry.ReusedGtids;
import io.quorate.model.gtid.GtidSet;
import io.quorate.model.gtid.GtidSource;
import io.quorate.model.gtid.MariaDbGtid;
import io.quorate.model.gtid.MariaDbGtidSet;
import io.quorate.model.gtid.OracleGtidSet;
import io.quorate.model.gtid.UnreplicatedTransactions;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;

/**
 * Detects transactions that a primary sent to its replicas but no longer had when it restarted, as after a power loss
 * without {@code sync_binlog}. The primary assigns the same GTIDs to its next transactions, so comparing GTID sets does
 * not show the loss.
 */
public final class LostTransactions {

    /** {@link Instance#uptime()} is rounded to seconds, by the server and by the probe. */
    private static final Duration UPTIME_TOLERANCE = Duration.ofSeconds(1);

    /** From the earliest to the latest start that an uptime allows. */
    private static final Duration UPTIME_RANGE = Duration.ofSeconds(3);

    private LostTransactions() {}

    /** The transactions that a replica had received before it lost the connection to its source. */
    public record ReceivedTransactions(
            InstanceKey source, GtidSet transactions, BinlogCoordinates coordinates, Instant probeEndedAt) {

        /**
         * Empty unless the I/O thread has failed, because only then can the received transactions predate a restart of
         * the source.
         */
        public static Optional<ReceivedTransactions> of(Observation replica) {
            Instance server = replica.instance().orElse(null);
            ReplicationChannel channel =
                    server == null ? null : server.channel().orElse(null);
            if (server == null
                    || channel == null
                    || channel.ioThread().isRunning()
                    || !channel.ioError().isPresent()) {
                return Optional.empty();
            }
            return replica.lastSeen()
                    .flatMap(probeStartedAt -> receivedGtids(server)
                            .map(allGtids -> new ReceivedTransactions(
                                    channel.source(),
                                    allGtids,
                                    channel.readCoordinates(),
                                    probeStartedAt.plus(replica.latency()))));
        }

        /**
         * Returns the received transactions that the primary lost; empty if there are none, or if the replica may have
         * received them after the restart.
         */
        public Optional<GtidSet> lostBy(Instance primary, Instant probedAt) {
            return predatesRestart(primary, probedAt) ? missingAtStart(primary, transactions) : Optional.empty();
        }

        /** Whether the primary has restarted since, and still had all these transactions. */
        public boolean haveSurvivedOn(Instance primary, Instant probedAt) {
            return predatesRestart(primary, probedAt) && hadAllAtStart(primary, transactions);
        }

        private boolean predatesRestart(Instance primary, Instant probedAt) {
            // Uptime cannot order events near the start. A replica may then have read whatever the log holds now.
            boolean fitsLog = !coordinates.isEmpty()
                    && !coordinates.isAfter(primary.binaryLog().coordinates());
            Instant start = latestStartTime(primary, probedAt).minus(fitsLog ? UPTIME_RANGE : Duration.ZERO);
            return isBeforeStart(coordinates, primary)
                    || (probeEndedAt.isBefore(probedAt) && probeEndedAt.isBefore(start));
        }
    }

    /** Whether a replica has not read from the primary since that server's restart, and holds nothing that the restart has lost. */
    public static boolean isUnaffectedByRestart(Observation replica, Instance primary, Instant probedAt) {
        return replica.lastSeen()
                        .filter(latestStartTime(primary, probedAt)::isBefore)
                        .isPresent()
                && heldOnlySurvivingTransactions(replica, primary);
    }

    /** Whether a replica's latest probe shows a stopped I/O thread, and nothing that the primary's restart has lost. */
    public static boolean wasStoppedWithoutLoss(Observation replica, Instance primary) {
        return replica.channel()
                        .filter(channel -> !channel.ioThread().isRunning())
                        .isPresent()
                && heldOnlySurvivingTransactions(replica, primary);
    }

    private static boolean heldOnlySurvivingTransactions(Observation replica, Instance primary) {
        return replica.channel()
                        .filter(channel -> isBeforeStart(channel.readCoordinates(), primary))
                        .isPresent()
                && replica.instance()
                        .flatMap(LostTransactions::receivedGtids)
                        .filter(received -> hadAllAtStart(primary, received))
                        .isPresent();
    }

    private static boolean isBeforeStart(BinlogCoordinates coordinates, Instance primary) {
        return startAfter(coordinates, primary).isPresent();
    }

    private static Optional<BinlogStart> startAfter(BinlogCoordinates coordinates, Instance primary) {
        return primary.gtid().binlogStart().flatMap(start -> start.firstAfter(coordinates));
    }

    /** A server that has started without any GTID may have lost its binary logs. */
    private static boolean hadAllAtStart(Instance primary, GtidSet transactions) {
        return primary.gtid()
                .binlogStart()
                .map(BinlogStart::previousGtids)
                .filter(atStart -> atStart.getClass() == transactions.getClass() && !atStart.isEmpty())
                .filter(atStart -> atStart.contains(
                        UnreplicatedTransactions.writtenBy(transactions, primary.serverUuid(), primary.serverId())))
                .isPresent();
    }

    /** The GTIDs that a replica has executed or holds in its relay logs; empty without GTIDs. */
    public static Optional<GtidSet> receivedGtids(Instance replica) {
        Optional<GtidSet> retrieved = replica.channel().flatMap(ReplicationChannel::retrievedGtids);
        return replica.executedGtids()
                .map(executed -> retrieved
                        .filter(set -> set.getClass() == executed.getClass())
                        .map(executed::union)
                        .orElse(executed));
    }

    /**
     * Returns those {@code transactions} that originated on the primary and were missing from it when it last started;
     * empty if there are none.
     */
    public static Optional<GtidSet> missingAtStart(Instance primary, GtidSet transactions) {
        return primary.gtid().binlogStart().flatMap(start -> missingFrom(start.previousGtids(), primary, transactions));
    }

    /**
     * Returns the transactions that a read-only primary has lost, and that a server anywhere below it holds. Empty once the
     * primary has written anything since its start, or if the other server's probe is the later one.
     */
    public static Optional<GtidSet> lostByReadOnlyPrimary(Observation primary, Observation replica) {
        boolean isPrimaryProbedLater = primary.lastSeen()
                .flatMap(primaryAt -> replica.lastSeen()
                        .map(replicaAt -> replicaAt.plus(replica.latency()).isBefore(primaryAt)))
                .orElse(false);
        return primary.instance()
                .filter(server -> isPrimaryProbedLater
                        && server.isReadOnly()
                        && !server.isReplica()
                        && server.semiSync().waitingCommits() == 0)
                .filter(server -> server.executedGtids()
                        .filter(executed -> missingAtStart(server, executed).isEmpty())
                        .isPresent())
                .flatMap(server -> replica.instance()
                        .flatMap(LostTransactions::receivedGtids)
                        .flatMap(received -> missingAtStart(server, received)));
    }

    /**
     * Returns the transactions that a primary has lost, and that a replica had read from an earlier binary log file than the
     * primary's first. After a power cut, such a replica shows a connection until {@code replica_net_timeout} expires. A stopped
     * one shows no error either.
     */
    public static Optional<GtidSet> lostByCoordinates(Instance primary, ReplicationChannel channel) {
        return channel.retrievedGtids()
                // With several domains, a new connection can also begin in an earlier file.
                .filter(received -> received.fold(
                        mysql -> true, mariaDb -> mariaDb.domainIds().size() == 1))
                .flatMap(received -> startAfter(channel.readCoordinates(), primary)
                        .flatMap(start -> missingFrom(start.previousGtids(), primary, received)));
    }

    /** As {@link #reusedGtids(Instance, GtidSet)}, for the restart that followed these coordinates. It need not be the latest. */
    public static Optional<GtidSet> reusedGtidsAfter(BinlogCoordinates coordinates, Instance primary, GtidSet lost) {
        return startAfter(coordinates, primary).flatMap(start -> reusedGtids(start, primary, lost));
    }

    /**
     * Whether a primary has restarted during its failover without transactions of a candidate that has no source. Its GTIDs
     * may hide that by now.
     */
    public static boolean lacksSinceRestart(Observation primary, Instant failoverStart, Instance candidate) {
        return !candidate.isReplica()
                && Restarts.mayHaveStartedAfter(primary, failoverStart)
                && primary.instance()
                        .flatMap(server -> candidate.executedGtids().flatMap(held -> missingAtStart(server, held)))
                        .isPresent();
    }

    /** As {@link #missingAtStart}, for the GTIDs at the start of any of the primary's binary log files. */
    public static Optional<GtidSet> missingFrom(GtidSet gtidsAtStart, Instance primary, GtidSet transactions) {
        GtidSet missing = OracleGtidSet.empty();
        if (gtidsAtStart instanceof OracleGtidSet previousGtids && transactions instanceof OracleGtidSet allGtids) {
            Set<UUID> primaryUuids =
                    GtidSource.parseUuid(primary.serverUuid()).stream().collect(Collectors.toSet());
            // Subtract gtid_purged too, because Previous_gtids omits a gtid_purged that was set after a restore.
            missing = allGtids.onlyUuids(primaryUuids)
                    .subtract(previousGtids)
                    .subtract(primary.gtid().purged().orElse(previousGtids));
        } else if (gtidsAtStart instanceof MariaDbGtidSet previousMariaDbGtids
                && transactions instanceof MariaDbGtidSet allMariaDbGtids) {
            // A domain that is absent from Gtid_list does not count as lost, because the binary log may have been
            // reset.
            missing = MariaDbGtidSet.of(allMariaDbGtids.lastGtids().stream()
                    .filter(gtid -> gtid.server() == primary.serverId() && isAfter(gtid, previousMariaDbGtids))
                    .toList());
        }
        return Optional.of(missing).filter(set -> !set.isEmpty());
    }

    /**
     * Returns the GTIDs of lost transactions that the primary has since assigned to new transactions; empty if there
     * are none.
     */
    public static Optional<GtidSet> reusedGtids(Instance primary, GtidSet lost) {
        return primary.gtid().binlogStart().flatMap(start -> reusedGtids(start, primary, lost));
    }

    private static Optional<GtidSet> reusedGtids(BinlogStart start, Instance primary, GtidSet lost) {
        return primary.executedGtids()
                .flatMap(executed -> missingFrom(start.previousGtids(), primary, executed))
                .map(writtenSinceStart -> writtenSinceStart.<GtidSet>fold(
                        oracle -> oracle.subtract(oracle.subtract(lost)),
                        mariaDb -> MariaDbGtidSet.of(mariaDb.lastGtids().stream()
                                .filter(gtid -> lost instanceof MariaDbGtidSet lostGtids
                                        && lostGtids.domainIds().contains(gtid.domain()))
                                .toList())))
                .filter(set -> !set.isEmpty());
    }

    /**
     * Returns the GTIDs that identify one transaction on a replaced primary and a different one on its successor.
     *
     * @param failedAt the start of the failover. If the replaced primary restarted after this time, the successor has
     *     none of the transactions that the replaced primary wrote after the restart, unless an {@link IntactRestart} rules out a loss.
     */
    public static Optional<GtidSet> gtidsReusedByFormerPrimary(
            Member formerPrimary, Instance successor, Optional<Instant> failedAt) {
        Observation observation = formerPrimary.observation();
        Optional<GtidSet> observedGtids = observation
                .instance()
                .filter(server -> !hasReplicatedSinceStart(server) && !hasIntactRestart(formerPrimary))
                .filter(server -> observation
                        .lastSeen()
                        .map(startedAt -> startedAt.plus(observation.latency()))
                        .flatMap(checkedAt -> failedAt.map(latestStartTime(server, checkedAt)::isAfter))
                        .orElse(false))
                .flatMap(server -> successor
                        .executedGtids()
                        .flatMap(successorExecuted -> missingAtStart(server, successorExecuted)
                                .flatMap(lost -> reusedGtids(server, lost))
                                .or(() -> reusedInRestartedDomains(server, successorExecuted))));
        return recordedReusedGtids(formerPrimary)
                .map(tagged -> withLaterReuse(tagged, formerPrimary, successor))
                .map(known -> observedGtids
                        .map(observed -> observed.getClass() == known.getClass() ? known.union(observed) : observed)
                        .orElse(known))
                .or(() -> observedGtids);
    }

    private static boolean hasReplicatedSinceStart(Instance server) {
        return server.isReplica()
                && server.impairments().channelsNeverConnected().size()
                        < server.channels().size();
    }

    /**
     * The GTIDs that a replica holds, and that its source has assigned since it last started. Empty if the replica has not
     * connected since then. If the source has reused these GTIDs, nothing shows which of the two transactions the replica has.
     */
    public static Optional<GtidSet> assignedSinceStart(Instance source, Instance replica) {
        boolean hasConnectedSinceStart = replica.channel()
                .filter(channel -> channel.source().equals(source.key())
                        && !channel.readCoordinates().isEmpty())
                .flatMap(channel -> source.gtid()
                        .binlogStart()
                        .filter(start ->
                                !BinlogCoordinates.binary(start.file(), 0).isAfter(channel.readCoordinates())))
                .isPresent();
        return receivedGtids(replica)
                .filter(received -> hasConnectedSinceStart)
                .flatMap(received -> missingAtStart(source, received))
                .flatMap(missing -> reusedGtids(source, missing));
    }

    /**
     * A MariaDB server that has lost or reset all of a domain's binary log numbers its next transactions from the start. Its
     * binlog state, unlike its position, holds nothing that came with a restored backup.
     */
    private static Optional<GtidSet> reusedInRestartedDomains(Instance formerPrimary, GtidSet ofSuccessor) {
        GtidState gtids = formerPrimary.gtid();
        if (gtids.binlogStart().map(BinlogStart::previousGtids).orElse(null) instanceof MariaDbGtidSet atStart
                && gtids.binlogState().orElse(null) instanceof MariaDbGtidSet logged
                && ofSuccessor instanceof MariaDbGtidSet replicated) {
            GtidSet reused = MariaDbGtidSet.of(logged.lastGtids().stream()
                    .filter(gtid -> gtid.server() == formerPrimary.serverId()
                            && atStart.last(gtid.domain()).isEmpty()
                            && replicated
                                    .last(gtid.domain())
                                    .filter(last -> last.sequence() >= gtid.sequence())
                                    .isPresent())
                    .toList());
            return Optional.of(reused).filter(set -> !set.isEmpty());
        }
        return Optional.empty();
    }

    /**
     * The entry lists only the GTIDs that had been reused when it was stored. All that the server wrote after the first of
     * them is new as well. A MariaDB position does not show where the reuse began.
     */
    private static GtidSet withLaterReuse(GtidSet tagged, Member formerPrimary, Instance successor) {
        GtidSet executed =
                formerPrimary.instance().flatMap(Instance::executedGtids).orElse(null);
        if (tagged instanceof OracleGtidSet first
                && executed instanceof OracleGtidSet own
                && successor.executedGtids().orElse(null) instanceof OracleGtidSet ofSuccessor) {
            return first.union(own.startingAt(first).intersect(ofSuccessor));
        }
        return tagged;
    }

    /** Whether the record's {@link IntactRestart} is the server's latest restart. */
    public static boolean hasIntactRestart(Member server) {
        return server.instance()
                .flatMap(instance -> instance.gtid().binlogStart())
                .filter(start -> server.record().entries().contains(new IntactRestart(start.id())))
                .isPresent();
    }

    public static Optional<GtidSet> recordedReusedGtids(Member server) {
        return server.record().get(ReusedGtids.class).flatMap(ReusedGtids::gtids);
    }

    /** The latest time at which the server can have started. */
    private static Instant latestStartTime(Instance server, Instant probedAt) {
        return probedAt.minus(server.uptime()).plus(UPTIME_TOLERANCE);
    }

    private static boolean isAfter(MariaDbGtid gtid, MariaDbGtidSet position) {
        return position.last(gtid.domain())
                .filter(last -> last.sequence() < gtid.sequence())
                .isPresent();
    }
}
