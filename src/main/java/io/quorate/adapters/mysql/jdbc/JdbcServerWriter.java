package io.quorate.adapters.mysql.jdbc;

import io.quorate.adapters.mysql.ChannelOption;
import io.quorate.adapters.mysql.ReplicationCredentials;
import io.quorate.adapters.mysql.ReplicationThreads;
import io.quorate.adapters.mysql.ServerWriter;
import io.quorate.adapters.mysql.SourceChange;
import io.quorate.adapters.mysql.SuperReadOnlyPermit;
import io.quorate.adapters.mysql.WriteClaim;
import io.quorate.adapters.mysql.WritePermit;
import io.quorate.adapters.mysql.connection.ServerConnection;
import io.quorate.adapters.mysql.probe.ServerProfile;
import io.quorate.adapters.mysql.sql.CallDeadline;
import io.quorate.adapters.mysql.sql.Row;
import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.adapters.mysql.sql.SqlText;
import io.quorate.model.BinlogCoordinates;
import io.quorate.model.CommitSyncing;
import io.quorate.model.InstanceKey;
import io.quorate.model.ReplicationError;
import io.quorate.model.ScheduledEvents;
import io.quorate.model.SemiSyncSettings;
import io.quorate.model.gtid.GtidSet;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;

/** Adds the changing statements to a gateway. */
final class JdbcServerWriter extends JdbcServerGateway implements ServerWriter {

    /** A fence waits for this call. */
    private static final Duration MARK_TIMEOUT = Duration.ofMillis(500);

    private final WriteClaim claim;

    JdbcServerWriter(Parts parts, WriteClaim claim) {
        super(parts);
        this.claim = claim;
    }

    @Override
    void beforeCall(ServerConnection connection) {
        if (claim.needsAdmission()) {
            connection.requireAdmissionBy(session -> sessions.admit(key(), claim, session));
        }
    }

    @Override
    public void admit() throws ServerException {
        call(callTimeout, connection -> {
            connection.admit();
            return readServerId(connection);
        });
    }

    @Override
    public OptionalLong sessionId() {
        return guard.sessionId();
    }

    @Override
    public void startUntil(String channel, BinlogCoordinates until) throws ServerException {
        call(callTimeout, connection -> commands.startUntil(connection, channel, until));
    }

    @Override
    public void startUntilGtids(String channel, GtidSet until) throws ServerException {
        call(callTimeout, connection -> commands.startUntilGtids(connection, channel, until));
    }

    @Override
    public void stopReplication(String channel, ReplicationThreads threads) throws ServerException {
        call(callTimeout, connection -> {
            if (threads != ReplicationThreads.IO) {
                new PartialTransaction(this::readStatus, commands, channel).rollBack(connection);
            }
            return commands.stop(connection, channel, threads);
        });
    }

    @Override
    public void startReplication(String channel, ReplicationThreads threads) throws ServerException {
        call(callTimeout, connection -> {
            boolean isStarted = threads == ReplicationThreads.SQL
                    && new StoppedRelayLogs(this::readStatus, commands, channel)
                            .applyIfRecoverable(
                                    connection, CallDeadline.shorter(RELAY_LOG_WAIT, callTimeout.dividedBy(2)));
            return isStarted || commands.start(connection, channel, threads);
        });
    }

    @Override
    public void startReplicationWithShortTimeout(String channel) throws ServerException {
        Reconnection reconnection = new Reconnection(this::readStatus, commands, channel, netTimeoutOverride);
        call(callTimeout, connection -> {
            reconnection.startWithShortTimeout(connection);
            return true;
        });
    }

    @Override
    public boolean reconnectReplication(String channel, Duration timeout, BooleanSupplier mayStart)
            throws ServerException {
        Reconnection reconnection = new Reconnection(this::readStatus, commands, channel, netTimeoutOverride);
        return call(callTimeout, connection -> {
            commands.unstoredAccounts().requireRestartable(connection, channel);
            return reconnection.attempt(connection, timeout, mayStart);
        });
    }

    @Override
    public void restoreNetTimeout() throws ServerException {
        if (netTimeoutOverride.isLowered()) {
            call(callTimeout, connection -> {
                netTimeoutOverride.restore(connection);
                return true;
            });
        }
    }

    @Override
    public void restoreNetTimeout(long lowered, long original) throws ServerException {
        call(callTimeout, connection -> {
            netTimeoutOverride.undo(connection, new NetTimeoutOverride.TimeoutChange(original, lowered));
            return true;
        });
    }

    @Override
    public Optional<ReplicationError> tryConnecting(
            InstanceKey source, ReplicationCredentials credentials, Map<ChannelOption, String> options)
            throws ServerException {
        return new TrialChannel(this, new TimedCalls(), commands, netTimeoutOverride)
                .connect(source, credentials, options);
    }

    @Override
    public void changeSource(String channel, SourceChange change) throws ServerException {
        SourceChange resolvedChange = registeredNames.withRegisteredName(change);
        call(callTimeout, connection -> {
            commands.changeSource(connection, channel, resolvedChange);
            return true;
        });
    }

    @Override
    public void resetReplication(String channel) throws ServerException {
        call(callTimeout, connection -> commands.run(connection, dialect -> dialect.resetReplicaAll(channel)));
    }

    @Override
    public void setReadOnly(boolean withSuperReadOnly, Duration lockWaitTimeout) throws ServerException {
        Duration timeout = lockWaitTimeout.plus(GRACE_PERIOD);
        call(timeout.compareTo(callTimeout) < 0 ? callTimeout : timeout, connection -> {
            commands.setReadOnly(connection, withSuperReadOnly, lockWaitTimeout);
            return true;
        });
    }

    @Override
    public void restoreSuperReadOnly() throws ServerException {
        call(callTimeout, connection -> {
            SuperReadOnly.restore(connection, commands.isMariaDb(connection));
            return true;
        });
    }

    @Override
    public void makeWritable(WritePermit permit) throws ServerException {
        call(callTimeout, connection -> {
            knownProcess.requireUnchanged(connection);
            commands.makeWritable(connection, permit);
            return true;
        });
    }

    @Override
    public void setSemiSyncSource(boolean enabled) throws ServerException {
        call(callTimeout, connection -> {
            commands.setSemiSyncEnabled(connection, ServerProfile::semiSyncSourceVariable, enabled);
            return true;
        });
    }

    @Override
    public boolean isSemiSyncSourceEnabled() throws ServerException {
        return call(callTimeout, commands::isSemiSyncSourceEnabled);
    }

    /** MariaDB's GTID positions include the waiting commits. The position of a snapshot does not. */
    @Override
    public CommitMark markCommitted() throws ServerException {
        return call(MARK_TIMEOUT, session -> {
            if (!commands.isMariaDb(session)) {
                Optional<GtidSet> executed = Row.firstOf(session.query("SELECT @@global.gtid_executed"))
                        .flatMap(GtidSet::tryParse);
                return () -> executed;
            }
            Map<String, String> snapshot = session.query("SHOW GLOBAL STATUS LIKE 'Binlog_snapshot_%'").stream()
                    .collect(
                            Collectors.toMap(row -> row.textOrEmpty("variable_name"), row -> row.textOrEmpty("value")));
            String query = "SELECT BINLOG_GTID_POS(" + SqlText.quote(snapshot.getOrDefault("Binlog_snapshot_file", ""))
                    + ", " + SqlText.quote(snapshot.getOrDefault("Binlog_snapshot_position", "")) + ")";
            return () ->
                    call(callTimeout, later -> Row.firstOf(later.query(query)).flatMap(GtidSet::tryParse));
        });
    }

    @Override
    public void setSemiSyncReplica(boolean enabled) throws ServerException {
        call(callTimeout, connection -> {
            commands.setSemiSyncEnabled(connection, ServerProfile::semiSyncReplicaVariable, enabled);
            return true;
        });
    }

    @Override
    public void loadSemiSyncPlugins(SuperReadOnlyPermit permit) throws ServerException {
        call(callTimeout, connection -> {
            SemiSyncPlugins.install(connection, script.reloadProfile(connection), permit);
            return script.reloadProfile(connection);
        });
    }

    @Override
    public void limitSemiSyncStopWait() throws ServerException {
        call(callTimeout, connection -> {
            SemiSyncPlugins.limitStopWait(connection, script.loadProfile(connection));
            return true;
        });
    }

    @Override
    public void configureSemiSync(SemiSyncSettings semiSyncSettings) throws ServerException {
        call(callTimeout, connection -> {
            commands.configureSemiSync(connection, semiSyncSettings);
            return true;
        });
    }

    @Override
    public void enableEvents(List<ScheduledEvents.Name> events) throws ServerException {
        call(
                callTimeout,
                connection -> new ScheduledEventCommands(connection, script.loadProfile(connection)).enable(events));
    }

    @Override
    public void disableEvents(List<ScheduledEvents.Name> events, SuperReadOnlyPermit permit) throws ServerException {
        call(
                callTimeout,
                connection ->
                        new ScheduledEventCommands(connection, script.loadProfile(connection)).disable(events, permit));
    }

    @Override
    public void killQuery(long connectionId) throws ServerException {
        call(callTimeout, connection -> connection.query(Statements.killQuery(connectionId)));
    }

    @Override
    public void setSyncing(CommitSyncing syncing) throws ServerException {
        for (String statement : Statements.setSyncing(syncing)) {
            call(callTimeout, connection -> connection.query(statement));
        }
    }
}
