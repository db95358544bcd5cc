package io.quorate.adapters.mysql.jdbc;

import io.quorate.adapters.mysql.Accounts;
import io.quorate.adapters.mysql.BinaryLogs;
import io.quorate.adapters.mysql.ChannelOption;
import io.quorate.adapters.mysql.ChannelSettings;
import io.quorate.adapters.mysql.Clients;
import io.quorate.adapters.mysql.Cloning;
import io.quorate.adapters.mysql.MySqlSettings;
import io.quorate.adapters.mysql.ReplicationCredentials;
import io.quorate.adapters.mysql.ReplicationStatus;
import io.quorate.adapters.mysql.ReplicationThreads;
import io.quorate.adapters.mysql.Rewinding;
import io.quorate.adapters.mysql.ServerLifecycle;
import io.quorate.adapters.mysql.ServerWriter;
import io.quorate.adapters.mysql.SourceChange;
import io.quorate.adapters.mysql.SuperReadOnlyPermit;
import io.quorate.adapters.mysql.TransactionHistory;
import io.quorate.adapters.mysql.WritePermit;
import io.quorate.adapters.mysql.dialect.Dialect;
import io.quorate.adapters.mysql.probe.BlockageReader;
import io.quorate.adapters.mysql.probe.ServerProfile;
import io.quorate.adapters.mysql.sql.Row;
import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.model.BinlogCoordinates;
import io.quorate.model.ChannelSecurity;
import io.quorate.model.CommitSyncing;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.ReplicationChannel;
import io.quorate.model.ReplicationError;
import io.quorate.model.ReplicationLag;
import io.quorate.model.ScheduledEvents;
import io.quorate.model.Secret;
import io.quorate.model.SemiSyncSettings;
import io.quorate.model.ServerVersion;
import io.quorate.model.ThreadState;
import io.quorate.model.gtid.GtidSet;
import io.quorate.model.gtid.MariaDbGtidSet;
import io.quorate.model.rewind.Irreversible;
import io.quorate.model.rewind.Reversal;
import io.quorate.model.rewind.Reversibility;
import io.quorate.model.rewind.RewindTarget;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;

/**
 * A writer for dry runs. It runs the code of a real writer on a {@link RecordingSession}, and answers that code's queries from the
 * server's last probe. It has no connection and no account, so it can neither send a statement nor show a password. Values that are
 * known only at run time appear in angle brackets. Statements that only an unusual answer would cause do not appear.
 */
public final class RecordingWriter implements ServerWriter {

    private static final Secret HIDDEN = Secret.of("<hidden>");

    private final InstanceKey key;
    private final Instance server;
    private final UnaryOperator<InstanceKey> sourceNames;
    private final RecordingSession session = new RecordingSession();
    private final ReplicationCommands commands;
    private Optional<GtidSet> executed;
    private List<ReplicationChannel> channels;
    private BinlogCoordinates applied;

    /**
     * @param server gives the version and the state
     * @param sourceNames maps a source to the name that its replicas connect to
     */
    public RecordingWriter(InstanceKey key, Instance server, UnaryOperator<InstanceKey> sourceNames) {
        this.key = key;
        this.server = server;
        this.sourceNames = sourceNames;
        this.commands = new ReplicationCommands(
                _ -> profile(/* hasSemiSync= */ true), "", _ -> ReplicationCommands.Protection.NONE);
        session.answer("@@global.super_read_only", Row.of("is_on", server.isSuperReadOnly() ? "1" : "0"));
        this.executed = server.executedGtids();
        this.channels = server.channels();
        this.applied = unknownCoordinates("the executed position of " + key);
    }

    /** A probe does not keep the names of the variables, so these are the defaults of the server's version. */
    private ServerProfile profile(boolean hasSemiSync) {
        ServerVersion version = server.version();
        Set<String> variables = new HashSet<>();
        if (!version.isMariaDb() && version.isAtLeast(5, 7, 8)) {
            variables.add("super_read_only");
        }
        if (hasSemiSync) {
            boolean hasNewNames = !version.isMariaDb() && version.isAtLeast(8, 0, 26);
            variables.add(hasNewNames ? "rpl_semi_sync_source_enabled" : "rpl_semi_sync_master_enabled");
            variables.add(hasNewNames ? "rpl_semi_sync_replica_enabled" : "rpl_semi_sync_slave_enabled");
        }
        return new ServerProfile(version, variables, /* hasPerformanceSchema= */ true, Optional.empty());
    }

    public List<String> statements() {
        return session.statements();
    }

    /** Without this call, only changes are recorded. */
    public void recordQueries() {
        session.recordQueries();
    }

    /** The file's name sorts before every real name, so that a replica at these coordinates has reached no others. */
    public BinlogCoordinates unknownCoordinates(String description) {
        return BinlogCoordinates.binary(
                "!" + session.unknown("file: " + description.replace("'", "")), session.unknown("position"));
    }

    public Reversal unknownReversal() {
        RewindTarget target = new RewindTarget(
                unknownGtids("its GTIDs without the errant ones"), session.unknown("the next file number"));
        return new Reversal(
                executed.orElse(target.gtids()), BinlogCoordinates.NONE, target, List.of(), /* isUndone= */ false);
    }

    private GtidSet unknownGtids(String placeholder) {
        return GtidSet.parse((server.version().isMariaDb() ? "0-1-" : "00000000-0000-0000-0000-000000000001:")
                + session.unknown(placeholder));
    }

    public void assumeExecuted(GtidSet gtids) {
        executed = Optional.of(gtids);
    }

    public void assumeNoGtids() {
        assumeExecuted(GtidSet.parse(""));
    }

    public void assumeOldestBinaryLog(String file) {
        session.answer("SHOW BINARY LOGS", Row.of("log_name", file));
    }

    public void assumeResetFor(RewindTarget target) {
        assumeNoGtids();
        assumeOldestBinaryLog("binlog." + target.resetFileNumber());
    }

    public void assumeStartTime(long startTime) {
        session.answer("UNIX_TIMESTAMP", Row.of("now", Long.toString(startTime)));
        session.answer("Uptime", Row.of("value", "0"));
    }

    public void assumeChannels(List<String> names) {
        channels = names.stream()
                .map(name -> channel(
                        name,
                        key,
                        ThreadState.STOPPED,
                        ReplicationError.NONE,
                        Optional.empty(),
                        ReplicationChannel.Positioning.FILE_AND_POSITION))
                .toList();
    }

    /** The I/O thread is stopped, as the steps that change a channel expect. */
    private ReplicationChannel channel(
            String name,
            InstanceKey source,
            ThreadState sqlThread,
            ReplicationError sqlError,
            Optional<GtidSet> retrieved,
            ReplicationChannel.Positioning positioning) {
        return new ReplicationChannel(
                name,
                source,
                "",
                "",
                ThreadState.STOPPED,
                sqlThread,
                ReplicationError.NONE,
                sqlError,
                applied,
                applied,
                BinlogCoordinates.NONE,
                retrieved,
                positioning,
                ReplicationLag.UNKNOWN,
                Duration.ZERO,
                /* isFiltered= */ false,
                ChannelSecurity.PLAIN);
    }

    private ReplicationStatus status() {
        List<ReplicationChannel> current = channels.stream()
                .map(c -> channel(
                        c.name(),
                        c.source(),
                        c.sqlError().isPresent() ? ThreadState.STOPPED : ThreadState.RUNNING,
                        c.sqlError(),
                        c.retrievedGtids(),
                        c.gtidMode()))
                .toList();
        return new ReplicationStatus(
                current,
                executed,
                server.isReadOnly(),
                server.isSuperReadOnly(),
                server.semiSync().sourceEnabled());
    }

    private interface Change {
        void run() throws SQLException;
    }

    private void run(Change change) throws ServerException {
        session.call(_ -> {
            change.run();
            return true;
        });
    }

    @Override
    public void startUntil(String channel, BinlogCoordinates until) throws ServerException {
        run(() -> commands.startUntil(session, channel, until));
        applied = until;
    }

    @Override
    public void startUntilGtids(String channel, GtidSet until) throws ServerException {
        run(() -> commands.startUntilGtids(session, channel, until));
    }

    @Override
    public void stopReplication(String channel, ReplicationThreads threads) throws ServerException {
        run(() -> commands.stop(session, channel, threads));
    }

    @Override
    public void startReplication(String channel, ReplicationThreads threads) throws ServerException {
        run(() -> commands.start(session, channel, threads));
    }

    @Override
    public void startReplicationWithShortTimeout(String channel) throws ServerException {
        session.answer("net_timeout", Row.of("value", Long.toString(netTimeout())));
        channels = List.of();
        run(() -> new Reconnection(_ -> status(), commands, channel, new NetTimeoutOverride(key, new HashMap<>()))
                .startWithShortTimeout(session));
    }

    @Override
    public void changeSource(String channel, SourceChange change) throws ServerException {
        SourceChange resolved =
                new SourceChange(sourceNames.apply(change.source()), change.positioning(), change.coordinates());
        run(() -> commands.changeSource(session, channel, resolved));
    }

    @Override
    public void resetReplication(String channel) throws ServerException {
        run(() -> commands.run(session, dialect -> dialect.resetReplicaAll(channel)));
    }

    @Override
    public void setReadOnly(boolean withSuperReadOnly, Duration lockWaitTimeout) throws ServerException {
        run(() -> commands.setReadOnly(session, withSuperReadOnly, lockWaitTimeout));
    }

    @Override
    public void restoreSuperReadOnly() throws ServerException {
        run(() -> SuperReadOnly.restore(session, server.version().isMariaDb()));
    }

    @Override
    public void makeWritable(WritePermit permit) throws ServerException {
        run(() -> commands.makeWritable(session, permit));
    }

    @Override
    public void setSemiSyncSource(boolean enabled) throws ServerException {
        run(() -> commands.setSemiSyncEnabled(session, ServerProfile::semiSyncSourceVariable, enabled));
    }

    @Override
    public void setSemiSyncReplica(boolean enabled) throws ServerException {
        run(() -> commands.setSemiSyncEnabled(session, ServerProfile::semiSyncReplicaVariable, enabled));
    }

    @Override
    public void loadSemiSyncPlugins(SuperReadOnlyPermit permit) throws ServerException {
        run(() -> SemiSyncPlugins.install(session, profile(server.semiSync().isAvailable()), permit));
    }

    @Override
    public void limitSemiSyncStopWait() throws ServerException {
        run(() -> SemiSyncPlugins.limitStopWait(session, profile(/* hasSemiSync= */ true)));
    }

    @Override
    public void configureSemiSync(SemiSyncSettings settings) throws ServerException {
        run(() -> commands.configureSemiSync(session, settings));
    }

    @Override
    public void enableEvents(List<ScheduledEvents.Name> events) throws ServerException {
        run(() -> commandsFor(events, "DISABLED").enable(events));
    }

    @Override
    public void disableEvents(List<ScheduledEvents.Name> events, SuperReadOnlyPermit permit) throws ServerException {
        run(() -> commandsFor(events, "ENABLED").disable(events, permit));
    }

    private ScheduledEventCommands commandsFor(List<ScheduledEvents.Name> events, String status) {
        String same = "<unchanged>";
        session.answer(
                "information_schema.events",
                events.stream()
                        .map(event -> Row.of(
                                "event_schema",
                                event.schema(),
                                "event_name",
                                event.name(),
                                "status",
                                status,
                                "definer",
                                same,
                                "sql_mode",
                                same,
                                "character_set_client",
                                same,
                                "collation_connection",
                                same))
                        .toArray(Row[]::new));
        return new ScheduledEventCommands(session, profile(/* hasSemiSync= */ true));
    }

    @Override
    public void killQuery(long connectionId) {
        session.query(Statements.killQuery(connectionId));
    }

    @Override
    public void setSyncing(CommitSyncing syncing) {
        session.queryAll(Statements.setSyncing(syncing));
    }

    @Override
    public BinaryLogs.Writer binaryLogs() {
        return new JdbcBinaryLogs(session, commands);
    }

    @Override
    public TransactionHistory.Writer history() {
        session.answer("gtid_domain_id", Row.of());
        if (server.gtid().mode().equals("ON")) {
            session.answer(
                    "replication_applier_status_by_worker",
                    Row.of(
                            "gtid",
                            unknownGtids("GTID of the failing transaction").toLine()));
        }
        return new History();
    }

    /** Each new position is computed from positions that are known only at run time. */
    private final class History extends JdbcTransactionHistory {
        private Optional<GtidSet> beforeReset = Optional.empty();

        History() {
            super(session, RecordingWriter.this.commands, _ -> status());
        }

        @Override
        public void reset() throws ServerException {
            super.reset();
            beforeReset = executed;
            assumeNoGtids();
        }

        @Override
        public void setPurged(GtidSet set) throws ServerException {
            super.setPurged(beforeReset
                    .map(all -> unknownGtids(
                            "gtid_executed without " + all.subtract(set).toLine()))
                    .orElse(set));
        }

        @Override
        public Optional<MariaDbGtidSet> positionAt(BinlogCoordinates coordinates) {
            return Optional.of(MariaDbGtidSet.empty());
        }

        @Override
        public void setReplicaPosition(MariaDbGtidSet position) {
            session.query(Statements.setReplicaPosition("<BINLOG_GTID_POS of its applied coordinates on its source>"));
        }

        @Override
        public void mergeBinlogPosition() {
            session.query(
                    Statements.setReplicaPosition("<per domain, the later of gtid_slave_pos and gtid_binlog_pos>"));
        }

        @Override
        public void continueSequenceNumbers() {
            if (server.version().isMariaDb()) {
                session.query(Statements.setReplicaPosition(
                        "<applied GTID position; sent only if the binary log position is lower>"));
            }
        }
    }

    @Override
    public ChannelSettings.Writer channelSettings() {
        // A channel that shows any option exists.
        session.answer(
                Dialect.of(server.version()).replicationStatus().getFirst(),
                channels.stream()
                        .map(channel -> Row.of("channel_name", channel.name(), "connect_retry", "60"))
                        .toArray(Row[]::new));
        return new JdbcChannelSettings(
                session, commands, "", Optional.of(ReplicationCredentials.of("<account of " + key + ">", HIDDEN))) {
            @Override
            public Map<ChannelOption, String> readOptions(String channel) {
                return Map.of(ChannelOption.SSL, "<SSL and other connection options copied from " + key + ">");
            }
        };
    }

    @Override
    public Clients.Writer clients() {
        session.answer(
                "SELECT id, host, command", Row.of("id", Long.toString(session.unknown("each client connection"))));
        return new JdbcClients(
                session,
                commands,
                new BlockageReader(session, _ -> profile(/* hasSemiSync= */ true), () -> {}),
                String::equals);
    }

    @Override
    public Cloning.Writer cloning() {
        session.answer(
                "@@server_uuid",
                Row.of(
                        "uuid",
                        server.serverUuid(),
                        "executed",
                        executed.map(GtidSet::toLine).orElse("")));
        MySqlSettings.Tls tls = new MySqlSettings.Tls(
                MySqlSettings.Tls.Use.OPTIONAL,
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                /* skipVerify= */ false);
        return new JdbcCloning(session, _ -> List.of(new Accounts.Account("<topology account>", HIDDEN)), tls);
    }

    @Override
    public Rewinding.Writer rewinding() {
        Rewinding.Writer real = new JdbcRewinding(session, commands, _ -> status(), binaryLogs(), () -> {});
        return new Rewinding.Writer() {
            @Override
            public Reversibility assess(GtidSet own, GtidSet elsewhere, Optional<BinlogCoordinates> hint) {
                throw notAStep();
            }

            // The real statements are made from the server's binary log.
            @Override
            public Optional<Irreversible> undo(Reversal reversal, SuperReadOnlyPermit permit) {
                session.query("BINLOG '<the earlier rows>'");
                return Optional.empty();
            }

            @Override
            public void resetBinaryLogs(Reversal reversal) throws ServerException {
                real.resetBinaryLogs(reversal);
                assumeResetFor(reversal.target());
            }

            @Override
            public boolean restoreGtids(RewindTarget target) throws ServerException {
                return real.restoreGtids(target);
            }
        };
    }

    @Override
    public ServerLifecycle.Writer lifecycle() {
        return new JdbcServerLifecycle(session);
    }

    @Override
    public boolean endIsolationFences() {
        return true;
    }

    @Override
    public boolean wasReadOnlySetByAnotherAccount() {
        return false;
    }

    @Override
    public InstanceKey key() {
        return key;
    }

    @Override
    public Instance probe() {
        return server;
    }

    @Override
    public ReplicationStatus readStatus() {
        session.query(Dialect.of(server.version()).replicationStatus().getFirst());
        return status();
    }

    @Override
    public Optional<BinlogCoordinates> readBinlogEnd() throws ServerException {
        return session.call(commands::readBinlogEnd);
    }

    @Override
    public long netTimeout() {
        return session.unknown("original value");
    }

    @Override
    public Optional<ReplicationCredentials> configuredReplicationAccount() {
        return Optional.of(ReplicationCredentials.of("<ReplicationUser>", HIDDEN));
    }

    @Override
    public boolean awaitRelayLogsApplied(String channel, Duration timeout) {
        return true;
    }

    @Override
    public boolean awaitExecuted(GtidSet set, Duration timeout) {
        return true;
    }

    @Override
    public Optional<Duration> ioErrorAge(String channel) {
        return Optional.empty();
    }

    @Override
    public void ping(Duration timeout) {}

    @Override
    public void close() {}

    @Override
    public boolean reconnectReplication(String channel, Duration timeout, BooleanSupplier mayStart) {
        throw notAStep();
    }

    @Override
    public void restoreNetTimeout(long lowered, long original) {
        throw notAStep();
    }

    @Override
    public Optional<ReplicationError> tryConnecting(
            InstanceKey source, ReplicationCredentials credentials, Map<ChannelOption, String> options) {
        throw notAStep();
    }

    private static UnsupportedOperationException notAStep() {
        return new UnsupportedOperationException("no step of a plan makes this call");
    }
}
