package io.quorate.operations.executor;

import static io.quorate.operations.executor.StepCalls.statement;

import io.quorate.concurrent.Tasks;
import io.quorate.model.BinlogCoordinates;
import io.quorate.model.ReplicationChannel;
import io.quorate.model.gtid.MariaDbGtidSet;
import io.quorate.mysql.BinaryLogFile;
import io.quorate.mysql.BinaryLogs;
import io.quorate.mysql.ChannelOption;
import io.quorate.mysql.FailingTransaction;
import io.quorate.mysql.ReplicationCredentials;
import io.quorate.mysql.ServerGateway;
import io.quorate.mysql.sql.ServerException;
import io.quorate.operations.executor.StepCalls.Call;
import io.quorate.operations.plan.ServerAction;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Turns each {@link ServerAction} into a blocking call to the server. Some calls first check that the server's current
 * state still allows the action.
 */
public final class ActionCalls implements ServerAction.Visitor<Call> {

    private final ServerConnections connections;
    private final ServerGateway connection;
    private final Tasks tasks;
    private final StepStateStore stateStore;

    /** @param connection the connection to the server that the action changes */
    ActionCalls(ServerConnections connections, ServerGateway connection, Tasks tasks, StepStateStore stateStore) {
        this.connections = connections;
        this.connection = connection;
        this.tasks = tasks;
        this.stateStore = stateStore;
    }

    @Override
    public Call setDelay(ServerAction.SetDelay action) {
        return statement(() -> connection.channelSettings().setDelay(action.channel(), action.delay()));
    }

    @Override
    public Call skip(ServerAction.SkipTransaction action) {
        return () -> {
            Optional<FailingTransaction> transaction = connection.history().failingTransaction(action.channel());
            return transaction.isEmpty() ? Optional.empty() : skip(action, transaction.get());
        };
    }

    private Optional<String> skip(ServerAction.SkipTransaction action, FailingTransaction transaction)
            throws ServerException {
        if (transaction.errorNumber() != action.errorNumber()) {
            return Optional.of(
                    "it now fails with a different error, " + transaction.errorNumber() + ": " + transaction.message());
        }
        if (transaction.gtid().isPresent()) {
            connection.history().injectEmpty(transaction.gtid().get());
            return Optional.empty();
        }
        if (action.byGtid()) {
            return Optional.of("the server does not report the GTID of the failing transaction, which is needed to"
                    + " skip it with GTID_MODE = ON; check that performance_schema is on");
        }
        connection.history().skipNext(action.channel());
        return Optional.empty();
    }

    @Override
    public Call configureSemiSync(ServerAction.ConfigureSemiSync action) {
        return statement(() -> connection.configureSemiSync(action.settings()));
    }

    @Override
    public Call switchEvents(ServerAction.SwitchEvents action) {
        return statement(
                action.isEnabled()
                        ? () -> connection.enableEvents(action.events())
                        : () -> connection.disableEvents(action.events()));
    }

    @Override
    public Call injectEmpty(ServerAction.InjectEmpty action) {
        return statement(() -> connection.history().injectEmpty(action.gtid()));
    }

    @Override
    public Call removeErrantGtids(ServerAction.RemoveErrantGtids action) {
        return () -> historyReset().remove(action.errant());
    }

    private HistoryReset historyReset() {
        return new HistoryReset(connection.key(), connection::readStatus, connection.history(), tasks, stateStore);
    }

    @Override
    public Call setPurged(ServerAction.SetPurged action) {
        return () -> historyReset().restore(action.set());
    }

    @Override
    public Call flush(ServerAction.FlushBinaryLogs action) {
        return statement(() -> {
            for (int i = 0; i < action.times(); i++) {
                connection.binaryLogs().flush();
            }
        });
    }

    @Override
    public Call purge(ServerAction.PurgeBinaryLogs action) {
        return () -> purge(connection.binaryLogs(), action);
    }

    public static Optional<String> purge(BinaryLogs logs, ServerAction.PurgeBinaryLogs action) throws ServerException {
        Optional<String> purgeBlocker = purgeBlocker(logs, action);
        if (purgeBlocker.isPresent()) {
            return purgeBlocker;
        }
        logs.purgeTo(action.file());
        return checkPurged(logs, action.file());
    }

    /**
     * Checks that the purge took effect. {@code PURGE BINARY LOGS} reports success even when it keeps a file that a
     * replica is reading, and all later files.
     */
    private static Optional<String> checkPurged(BinaryLogs logs, String file) throws ServerException {
        return logs.list().stream()
                .map(BinaryLogFile::name)
                .findFirst()
                .filter(oldest -> !oldest.equals(file))
                .map(oldest -> "it kept " + oldest
                        + " and later files: a replica is still reading the file, or the server's settings"
                        + " prevent the purge; retry shortly");
    }

    private static Optional<String> purgeBlocker(BinaryLogs logs, ServerAction.PurgeBinaryLogs action)
            throws ServerException {
        List<String> files = logs.list().stream().map(BinaryLogFile::name).toList();
        if (!files.contains(action.file())) {
            String range = files.isEmpty() ? "no binary logs" : files.get(0) + " to " + files.get(files.size() - 1);
            return Optional.of("it has no binary log " + action.file() + "; it has " + range);
        }
        if (action.maxReaders().isEmpty()) {
            return Optional.empty();
        }
        List<String> readers = logs.dumpThreadHosts();
        int knownReplicas = action.maxReaders().getAsInt();
        return readers.size() <= knownReplicas
                ? Optional.empty()
                : Optional.of(readers.size() + " connection(s) read its binary log, but it has only " + knownReplicas
                        + " known replica(s); the readers' hosts: " + readers);
    }

    @Override
    public Call killQuery(ServerAction.KillQuery action) {
        return statement(() -> connection.killQuery(action.connectionId()));
    }

    @Override
    public Call setOfflineMode(ServerAction.SetOfflineMode action) {
        return statement(() -> connection.clients().setOfflineMode(action.isEnabled()));
    }

    @Override
    public Call releaseCommits(ServerAction.ReleaseCommits action) {
        return () -> {
            connection.binaryLogs().writePseudoGtid(ServerAction.ReleaseCommits.STATEMENT);
            return Optional.empty();
        };
    }

    @Override
    public Call disconnectClients(ServerAction.DisconnectClients action) {
        return statement(() -> connection.clients().disconnect());
    }

    @Override
    public Call prepareCloneDonor(ServerAction.PrepareCloneDonor action) {
        return () -> CloneRunner.prepareDonor(connections.to(action.donor()).cloning());
    }

    @Override
    public Call cloneInstance(ServerAction.CloneInstance action) {
        return () -> new CloneRunner(connection, tasks, CloneRunner.RESTART_TIMEOUT)
                .cloneFrom(action.donor(), action.timeout());
    }

    @Override
    public Call setSlavePosFromBinlog(ServerAction.SetSlavePosFromBinlog action) {
        return statement(() -> connection.history().mergeBinlogPosition());
    }

    @Override
    public Call setSlavePosFromCoordinates(ServerAction.SetSlavePosFromCoordinates action) {
        return () -> {
            Optional<BinlogCoordinates> appliedCoordinates = connection
                    .readStatus()
                    .channel(action.channel())
                    .map(ReplicationChannel::executedCoordinates)
                    .filter(coordinates -> !coordinates.isEmpty());
            if (appliedCoordinates.isEmpty()) {
                // The channel has never had coordinates, so gtid_slave_pos is all that is known.
                return Optional.empty();
            }
            Optional<MariaDbGtidSet> position =
                    connections.to(action.source()).history().positionAt(appliedCoordinates.get());
            if (position.isEmpty()) {
                return Optional.of(action.source() + " has no binary log event at " + appliedCoordinates.get()
                        + ", so the GTID position is unknown; let the replica apply its relay logs, then retry");
            }
            connection.history().setReplicaPosition(position.get());
            return Optional.empty();
        };
    }

    @Override
    public Call compareWithSource(ServerAction.CompareWithSource action) {
        return () -> new CompletenessCheck(connection, connections.to(action.source()), tasks).run(action);
    }

    @Override
    public Call renewAccount(ServerAction.RenewAccount action) {
        return () -> {
            Optional<ReplicationCredentials> credentials =
                    connection.channelSettings().readCredentials(action.channel());
            if (credentials.isEmpty()) {
                return Optional.of(
                        "the replication account cannot be read from the server; check ReplicationCredentialsQuery");
            }
            if (action.disablesTls()) {
                connection.channelSettings().copyOptions(action.channel(), Map.of(ChannelOption.SSL, "0"));
            }
            connection.channelSettings().setCredentials(action.channel(), credentials.get());
            return Optional.empty();
        };
    }
}
