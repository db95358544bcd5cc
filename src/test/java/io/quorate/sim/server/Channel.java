package io.quorate.sim.server;

import io.quorate.adapters.mysql.ReplicationThreads;
import io.quorate.adapters.mysql.ServerWriter;
import io.quorate.adapters.mysql.SourceChange;
import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.model.BinlogCoordinates;
import io.quorate.model.InstanceKey;
import io.quorate.model.ReplicationChannel.Positioning;
import io.quorate.model.ReplicationError;
import io.quorate.model.gtid.GtidSet;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** A server's default replication channel: its settings, its relay log, and the statements that change them. */
final class Channel {

    private static final BinlogCoordinates UNKNOWN_COORDINATES = BinlogCoordinates.binary("", 4);

    private final SimServer server;
    final Receiver receiver;
    final Applier applier;
    /** The transactions that are received and not yet applied, with their coordinates on the source. */
    final Deque<Binlog.Entry> relayLog = new ArrayDeque<>();
    /** MySQL's {@code Retrieved_Gtid_Set}. */
    final Gtids retrievedGtidSet;
    /** MariaDB's {@code Gtid_IO_Pos}. */
    @Nullable
    TransactionId ioPos;

    Positioning positioning;
    String user = "";
    BinlogCoordinates readCoordinates = UNKNOWN_COORDINATES;
    BinlogCoordinates executedCoordinates = UNKNOWN_COORDINATES;
    private @Nullable InstanceKey source;
    private long relayPosition = 4;
    private boolean isStopping;
    /** Statements that wait for an unfinished {@code STOP REPLICA}. */
    private final Deque<Runnable> queuedStatements = new ArrayDeque<>();

    Channel(SimServer server) {
        this.server = server;
        this.receiver = new Receiver(server, this);
        this.applier = new Applier(server, this);
        this.retrievedGtidSet = new Gtids(server.flavor());
        this.positioning = defaultPositioning();
    }

    private Positioning defaultPositioning() {
        return server.isMariaDb() ? Positioning.MARIADB_GTID : Positioning.FILE_AND_POSITION;
    }

    boolean exists() {
        return source != null;
    }

    InstanceKey source() {
        return Objects.requireNonNull(source);
    }

    boolean isStopped() {
        return receiver.isStopped() && !applier.isRunning();
    }

    boolean isStopping() {
        return isStopping;
    }

    BinlogCoordinates relayCoordinates() {
        return BinlogCoordinates.relay("relay.000001", relayPosition);
    }

    Optional<GtidSet> retrievedGtids() {
        return server.isMariaDb()
                ? Optional.ofNullable(ioPos).map(id -> id.toSet(Flavor.MARIADB))
                : Optional.of(retrievedGtidSet.toSet());
    }

    void append(Binlog.Entry entry) {
        TransactionId id = entry.transaction().id();
        // Both flavors drop events with the replica's own server_id. MariaDB still advances its position past them.
        if (id.serverId() != server.serverId || entry.transaction().isInjected() || server.isMariaDb()) {
            relayLog.add(entry);
            retrievedGtidSet.add(id);
            ioPos = id;
            Write write = entry.transaction().write();
            if (write != null) {
                write.markReceivedBy(server);
            }
        }
    }

    void removeApplied() {
        executedCoordinates = relayLog.remove().endCoordinates();
        relayPosition += 300;
    }

    /** Runs a replication statement once no {@code STOP REPLICA} is under way. */
    void runWhenIdle(Runnable statement) {
        queuedStatements.add(statement);
        runQueuedStatements();
    }

    private void runQueuedStatements() {
        while (!isStopping && !queuedStatements.isEmpty()) {
            queuedStatements.remove().run();
        }
    }

    /** Stops the SQL thread first, as both flavors do. */
    void stop(ReplicationThreads threads, StatementExecution execution) {
        isStopping = true;
        Runnable finish = () -> {
            isStopping = false;
            execution.succeed();
            // Deferred to a later event, because the thread that has just stopped is still updating its state.
            if (!queuedStatements.isEmpty()) {
                server.schedule(0, this::runQueuedStatements);
            }
        };
        Runnable stopReceiver = threads == ReplicationThreads.SQL ? finish : () -> receiver.stop(finish);
        if (threads == ReplicationThreads.IO) {
            stopReceiver.run();
        } else {
            applier.stop(stopReceiver);
        }
    }

    void start(ReplicationThreads threads, @Nullable BinlogCoordinates stopCoordinates) throws ServerException {
        if (!exists()) {
            throw server.error(
                    1200, "The server is not configured as slave; fix in config file or with CHANGE MASTER TO");
        }
        if (positioning == Positioning.MARIADB_GTID && isStopped()) {
            purgeRelayLog();
            readCoordinates = UNKNOWN_COORDINATES;
            executedCoordinates = UNKNOWN_COORDINATES;
            ioPos = server.storage.slavePos();
        }
        if (threads != ReplicationThreads.SQL) {
            receiver.start();
        }
        if (threads != ReplicationThreads.IO) {
            applier.start(stopCoordinates);
        }
    }

    boolean hasRecoverableRelayLogs() {
        return server.view
                .status()
                .channel("")
                .filter(channel -> channel.hasRecoverableRelayLogs(server.storage.executed()))
                .isPresent();
    }

    /** The compound statement with which the JDBC gateway applies the relay logs of a stopped MariaDB channel. */
    void applyRelayLogs(StatementExecution execution) {
        if (!isStopped()) {
            execution.complete(() -> start(ReplicationThreads.SQL, null));
            return;
        }
        positioning = Positioning.FILE_AND_POSITION;
        executedCoordinates = readCoordinates;
        applier.start(null);
        finishApplying(
                execution,
                server.incarnation(),
                server.now() + (applier.delay.isZero() ? ServerWriter.RELAY_LOG_WAIT.toNanos() : 0));
    }

    private void finishApplying(StatementExecution execution, int incarnation, long deadline) {
        if (server.incarnation() != incarnation) {
            return;
        }
        if (relayLog.isEmpty() && receiver.isStopped()) {
            applier.stop(() -> {
                positioning = Positioning.MARIADB_GTID;
                execution.complete(() -> start(ReplicationThreads.SQL, null));
            });
        } else if (relayLog.isEmpty() || server.now() >= deadline) {
            execution.succeed();
        } else {
            server.schedule(Duration.ofMillis(5).toNanos(), () -> finishApplying(execution, incarnation, deadline));
        }
    }

    void changeSource(SourceChange change) throws ServerException {
        boolean keepsPositioning = change.positioning() == SourceChange.Positioning.UNCHANGED;
        Positioning newPositioning = keepsPositioning
                ? positioning
                : Positioning.valueOf(change.positioning().name());
        if (newPositioning == (server.isMariaDb() ? Positioning.ORACLE_GTID : Positioning.MARIADB_GTID)) {
            throw server.error(0, server.flavor() + " cannot use " + newPositioning);
        }
        beginChange(/* affectsReceiver= */ true, !keepsPositioning);
        if (!change.source().equals(source)) {
            receiver.sourceUuid = "";
            receiver.hasConnected = false;
        }
        source = change.source();
        positioning = newPositioning;
        readCoordinates = change.coordinates().orElse(UNKNOWN_COORDINATES);
        if (isStopped()) {
            executedCoordinates = readCoordinates;
        }
    }

    /** Simulates a change of connection options. A missing channel is created with a placeholder host. */
    void changeOptions() throws ServerException {
        beginChange(/* affectsReceiver= */ true, /* affectsApplier= */ false);
        if (source == null) {
            source = new InstanceKey("_", InstanceKey.DEFAULT_PORT);
        }
    }

    /**
     * Every {@code CHANGE REPLICATION SOURCE} deletes the relay log if both threads are stopped, whatever it changes.
     * MariaDB always needs both threads stopped; MySQL needs only the affected thread stopped.
     */
    void beginChange(boolean affectsReceiver, boolean affectsApplier) throws ServerException {
        if (server.isMariaDb() || (affectsReceiver && affectsApplier)) {
            requireStopped();
        } else if (affectsReceiver && !receiver.isStopped()) {
            throw server.error(3021, "This operation cannot be performed with a running slave io thread");
        } else if (affectsApplier && applier.isRunning()) {
            throw server.error(3085, "This operation cannot be performed with a running slave sql thread");
        }
        if (isStopped()) {
            purgeRelayLog();
            applier.error = ReplicationError.NONE;
        }
    }

    void requireStopped() throws ServerException {
        if (!isStopped()) {
            throw server.error(
                    server.isMariaDb() ? 1198 : 3081,
                    "This operation cannot be performed with running replication threads");
        }
    }

    void reset() throws ServerException {
        requireStopped();
        purgeRelayLog();
        source = null;
        user = "";
        ioPos = null;
        readCoordinates = UNKNOWN_COORDINATES;
        executedCoordinates = UNKNOWN_COORDINATES;
        positioning = defaultPositioning();
        receiver.error = ReplicationError.NONE;
        applier.error = ReplicationError.NONE;
        applier.delay = Duration.ZERO;
    }

    void purgeRelayLog() {
        relayLog.clear();
        retrievedGtidSet.clear();
        readCoordinates = executedCoordinates;
        relayPosition = 4;
    }

    void crash() {
        queuedStatements.clear();
        isStopping = false;
        receiver.crash();
        applier.crash();
        ioPos = null;
    }
}
