package io.quorate.control.act.operations.executor;

import io.quorate.adapters.mysql.ReplicationCredentials;
import io.quorate.adapters.mysql.SourceChange;
import io.quorate.adapters.mysql.TransactionHistory;
import io.quorate.adapters.mysql.jdbc.Statements;
import io.quorate.control.act.operations.plan.BinlogStep;
import io.quorate.control.act.operations.plan.ChannelStep;
import io.quorate.control.act.operations.plan.ClientStep;
import io.quorate.control.act.operations.plan.CloneStep;
import io.quorate.control.act.operations.plan.Correlate;
import io.quorate.control.act.operations.plan.PasswordStep;
import io.quorate.control.act.operations.plan.Position;
import io.quorate.control.act.operations.plan.ReturnToSource;
import io.quorate.control.act.operations.plan.RewindStep;
import io.quorate.control.act.operations.plan.SettingStep;
import io.quorate.control.act.operations.plan.Step;
import io.quorate.model.BinlogCoordinates;
import io.quorate.model.InstanceKey;
import io.quorate.model.Secret;
import io.quorate.model.ServerVersion;
import io.quorate.model.gtid.Gtid;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * The statements of a step in one server version's dialect, for previews. They contain no secrets. Values that are
 * known only at run time appear in angle brackets.
 */
final class StepSql implements Step.Visitor<List<String>> {

    /**
     * A sentinel for a binlog position that is known only at run time. The preview replaces it with {@code <position>}.
     */
    private static final long UNKNOWN_POSITION = Long.MAX_VALUE;

    private final Statements sql;
    private final Set<String> channelsKeepingGtidMode;
    private final UnaryOperator<InstanceKey> sourceNames;

    /** @param sourceNames maps a source to the name that its replicas connect to */
    StepSql(ServerVersion version, Set<String> channelsKeepingGtidMode, UnaryOperator<InstanceKey> sourceNames) {
        this.sql = Statements.of(version);
        this.channelsKeepingGtidMode = channelsKeepingGtidMode;
        this.sourceNames = sourceNames;
    }

    @Override
    public List<String> stop(Step.StopReplication step) {
        return List.of(sql.stop(step.channel(), StepCalls.threads(step.threads())));
    }

    @Override
    public List<String> start(Step.StartReplication step) {
        return step.sourceMayHang()
                ? sql.startWithShortTimeout(step.channel())
                : List.of(sql.start(step.channel(), StepCalls.threads(step.threads())));
    }

    @Override
    public List<String> awaitApplied(Step.AwaitRelayLogsApplied step) {
        return List.of();
    }

    @Override
    public List<String> awaitExecuted(Step.AwaitExecuted step) {
        return List.of();
    }

    @Override
    public List<String> awaitReplicating(Step.AwaitReplicating step) {
        return List.of();
    }

    @Override
    public List<String> awaitSourceCatchUp(Step.AwaitSourceCatchUp step) {
        return List.of();
    }

    @Override
    public List<String> readPositions(Step.ReadPositions step) {
        return List.of(sql.readStatus());
    }

    @Override
    public List<String> readLogEnd(Step.ReadLogEnd step) {
        return List.of(sql.readBinlogEnd());
    }

    @Override
    public List<String> startUntilGtids(ChannelStep.StartUntilGtids step) {
        return List.of(sql.startUntilGtids(step.channel(), step.until()));
    }

    @Override
    public List<String> runUntil(Step.RunUntil step) {
        return List.of(withPlaceholder(sql.startUntil(step.channel(), coordinates(step.until()))));
    }

    @Override
    public List<String> changeSource(Step.ChangeSource step) {
        SourceChange change = new SourceChange(
                sourceNames.apply(step.source()),
                SourceChangeCalls.positioning(step, channelsKeepingGtidMode),
                step.position().map(StepSql::coordinates));
        return List.of(withPlaceholder(sql.changeSource(step.channel(), change)));
    }

    private static BinlogCoordinates coordinates(Position position) {
        return position instanceof Position.Fixed fixed
                ? fixed.coordinates()
                : BinlogCoordinates.binary("<file: " + position.describe().replace("'", "") + ">", UNKNOWN_POSITION);
    }

    private static String withPlaceholder(String statement) {
        return statement.replace(Long.toString(UNKNOWN_POSITION), "<position>");
    }

    @Override
    public List<String> copyAccount(Step.CopyAccount step) {
        ReplicationCredentials placeholderCredentials =
                ReplicationCredentials.of("<account of " + step.accountSource() + ">", Secret.of("<hidden>"));
        String account = sql.setCredentials(step.channel(), placeholderCredentials);
        return step.copiesOptions()
                ? List.of(sql.copyOptions(step.channel(), step.accountSource()), account)
                : List.of(account);
    }

    @Override
    public List<String> detach(Step.DetachSource step) {
        SourceChange change =
                new SourceChange(step.source().detached(), SourceChange.Positioning.UNCHANGED, Optional.empty());
        return List.of(sql.changeSource(step.channel(), change));
    }

    @Override
    public List<String> reset(Step.ResetReplication step) {
        return List.of(sql.resetReplication(step.channel()));
    }

    @Override
    public List<String> setReadOnly(Step.SetReadOnly step) {
        // Before a MariaDB server becomes writable, its GTID sequence numbers must continue from its applied position.
        List<String> statements = new ArrayList<>(step.readOnly() ? List.of() : sql.continueSequenceNumbers());
        statements.addAll(sql.setReadOnly(step.readOnly(), step.superReadOnly(), step.timeout()));
        return statements;
    }

    /** The variable's name depends on the plugin that the server has loaded. */
    @Override
    public List<String> setSemiSync(Step.SetSemiSync step) {
        return List.of(sql.setSemiSync(step.side() == Step.SetSemiSync.Side.SOURCE, step.enabled()));
    }

    @Override
    public List<String> correlate(Correlate step) {
        return List.of();
    }

    @Override
    public List<String> returnToSource(ReturnToSource step) {
        SourceChange change = new SourceChange(
                sourceNames.apply(step.source()),
                SourceChange.Positioning.FILE_AND_POSITION,
                Optional.of(coordinates(step.position())));
        return List.of(withPlaceholder(sql.changeSource(step.channel(), change)));
    }

    @Override
    public List<String> setDelay(ChannelStep.SetDelay step) {
        return List.of(sql.setDelay(step.channel(), step.delay()));
    }

    /** The GTID is read from the server at run time. */
    @Override
    public List<String> skip(ChannelStep.SkipTransaction step) {
        return step.requiresGtid()
                ? emptyTransaction("<GTID of the failing transaction>")
                : sql.skipNext(step.channel());
    }

    @Override
    public List<String> endSemiSyncWait(ClientStep.EndSemiSyncWait step) {
        return List.of();
    }

    @Override
    public List<String> disconnectReplica(ClientStep.DisconnectReplica step) {
        return List.of();
    }

    @Override
    public List<String> prepareSemiSync(SettingStep.PrepareSemiSync step) {
        return List.of();
    }

    @Override
    public List<String> configureSemiSync(SettingStep.ConfigureSemiSync step) {
        return sql.configureSemiSync(step.settings());
    }

    @Override
    public List<String> setEventsEnabled(SettingStep.SetEventsEnabled step) {
        return sql.setEventsEnabled(step.events(), step.isEnabled());
    }

    @Override
    public List<String> advanceSequence(BinlogStep.AdvanceSequence step) {
        return List.of(TransactionHistory.STATEMENT_WITHOUT_EFFECT);
    }

    @Override
    public List<String> injectEmpty(BinlogStep.InjectEmpty step) {
        Gtid gtid = step.gtid();
        return emptyTransaction(gtid.toString());
    }

    private static List<String> emptyTransaction(String gtid) {
        return List.of(Statements.setGtidNext(gtid), "BEGIN", "COMMIT", Statements.setGtidNext("AUTOMATIC"));
    }

    @Override
    public List<String> removeErrantGtids(BinlogStep.RemoveErrantGtids step) {
        String remainingGtids = "<gtid_executed without " + step.errant().toLine() + ">";
        return List.of(sql.resetBinaryLogs(), Statements.setGtidPurged(remainingGtids));
    }

    @Override
    public List<String> setPurged(BinlogStep.SetPurged step) {
        return List.of(Statements.setGtidPurged(step.gtids().toLine()));
    }

    @Override
    public List<String> flush(BinlogStep.FlushBinaryLogs step) {
        return Collections.nCopies(step.times(), Statements.FLUSH_BINARY_LOGS);
    }

    @Override
    public List<String> purge(BinlogStep.PurgeBinaryLogs step) {
        return List.of(Statements.purgeBinaryLogs(step.file()));
    }

    @Override
    public List<String> killQuery(ClientStep.KillQuery step) {
        return List.of(Statements.killQuery(step.connectionId()));
    }

    /** The preview shows one placeholder; at run time each client connection gets its own {@code KILL}. */
    @Override
    public List<String> disconnectClients(ClientStep.DisconnectClients step) {
        return List.of("KILL …");
    }

    @Override
    public List<String> restart(SettingStep.Restart step) {
        return List.of("RESTART");
    }

    @Override
    public List<String> setSyncing(SettingStep.SetSyncing step) {
        return Statements.setSyncing(step.syncing());
    }

    @Override
    public List<String> setOfflineMode(SettingStep.SetOfflineMode step) {
        return List.of(Statements.setOfflineMode(step.isEnabled()));
    }

    @Override
    public List<String> releaseCommits(ClientStep.ReleaseCommits step) {
        return List.of(ClientStep.ReleaseCommits.STATEMENT);
    }

    /** Shows no statements, because this step sends its statements to the donor, not to the server of the step. */
    @Override
    public List<String> prepareCloneDonor(CloneStep.PrepareCloneDonor step) {
        return List.of();
    }

    @Override
    public List<String> cloneInstance(CloneStep.CloneInstance step) {
        InstanceKey donor = step.donor();
        return List.of(
                Statements.INSTALL_CLONE,
                Statements.allowDonor(donor),
                Statements.cloneFrom(donor, "<topology account>", Secret.of("<hidden>")));
    }

    @Override
    public List<String> runCopyHooks(CloneStep.RunCopyHooks step) {
        return List.of();
    }

    @Override
    public List<String> rewind(RewindStep step) {
        return step instanceof RewindStep.UndoErrant
                ? List.of("BINLOG '<the earlier rows>'", sql.resetBinaryLogs() + " TO <the next file number>")
                : List.of();
    }

    @Override
    public List<String> setSlavePosFromBinlog(BinlogStep.SetSlavePosFromBinlog step) {
        return List.of(Statements.setReplicaPosition("<per domain, the later of gtid_slave_pos and gtid_binlog_pos>"));
    }

    @Override
    public List<String> setSlavePosFromCoordinates(BinlogStep.SetSlavePosFromCoordinates step) {
        return List.of(
                Statements.setReplicaPosition("<BINLOG_GTID_POS of its applied coordinates on " + step.source() + ">"));
    }

    @Override
    public List<String> compareWithSource(ChannelStep.CompareWithSource step) {
        return List.of();
    }

    @Override
    public List<String> renewAccount(ChannelStep.RenewAccount step) {
        String account = sql.setAccount(step.channel());
        return step.disablesTls() ? List.of(sql.disableTls(step.channel()), account) : List.of(account);
    }

    @Override
    public List<String> replaceChannels(ChannelStep.ReplaceChannels step) {
        List<String> statements = new ArrayList<>(List.of(sql.resetReplication("<each channel of the donor>")));
        step.own().map(sql::restoreChannel).ifPresent(statements::addAll);
        return statements;
    }

    @Override
    public List<String> password(PasswordStep step) {
        if (!(step instanceof PasswordStep.Store store)) {
            return List.of();
        }
        List<String> account = List.of(sql.setAccount(store.channel()));
        return store.restartsSqlThread()
                ? Stream.of(
                                stop(new Step.StopReplication(store.key(), store.channel(), Step.Threads.SQL)),
                                account,
                                start(new Step.StartReplication(store.key(), store.channel(), Step.Threads.SQL)))
                        .flatMap(List::stream)
                        .toList()
                : account;
    }
}
