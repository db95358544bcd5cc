package io.quorate.control.act.operations.executor;

import io.quorate.adapters.mysql.ChannelSettings;
import io.quorate.adapters.mysql.ReplicationStatus;
import io.quorate.adapters.mysql.ReplicationThreads;
import io.quorate.adapters.mysql.ServerGateway;
import io.quorate.adapters.mysql.ServerWriter;
import io.quorate.adapters.mysql.SuperReadOnlyPermit;
import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.base.concurrent.Deadline;
import io.quorate.base.concurrent.Tasks;
import io.quorate.control.act.gate.WriteGate;
import io.quorate.control.act.operations.plan.BinlogStep;
import io.quorate.control.act.operations.plan.ChannelStep;
import io.quorate.control.act.operations.plan.Checked;
import io.quorate.control.act.operations.plan.ClientStep;
import io.quorate.control.act.operations.plan.CloneStep;
import io.quorate.control.act.operations.plan.Correlate;
import io.quorate.control.act.operations.plan.PasswordStep;
import io.quorate.control.act.operations.plan.PlanningResult.Refusal;
import io.quorate.control.act.operations.plan.RefusalCode;
import io.quorate.control.act.operations.plan.ReturnToSource;
import io.quorate.control.act.operations.plan.RewindStep;
import io.quorate.control.act.operations.plan.ServerSteps;
import io.quorate.control.act.operations.plan.SettingStep;
import io.quorate.control.act.operations.plan.Step;
import io.quorate.control.act.operations.pseudogtid.Correlation;
import io.quorate.control.act.operations.pseudogtid.CorrelationException;
import io.quorate.control.act.operations.pseudogtid.LogServer;
import io.quorate.model.BinlogCoordinates;
import io.quorate.model.ClusterScope;
import io.quorate.model.GtidsOff;
import io.quorate.model.Instance;
import io.quorate.model.ReplicationChannel;
import io.quorate.model.Verdict;
import io.quorate.model.gtid.GtidSet;
import java.time.Duration;
import java.util.Optional;

/** Runs each {@link Step} as blocking calls to its server. A {@link DryRun} records the same calls. */
final class StepCalls {

    static final Duration POLL_INTERVAL = Duration.ofMillis(20);

    private final ServerConnections connections;
    private final ServerStepsRun.Context context;
    private final ServerWriter connection;
    private final Tasks tasks;
    private final StepResults results;
    private final StepStateStore stateStore;
    private final Runnable forbidRollback;
    private boolean wasRejectedByGuard;
    private String note = "";

    /**
     * @param connection the connection to the server of the step
     * @param forbidRollback called before the server loses its GTID history. If a rollback then started replication,
     *     the server would apply all transactions a second time.
     */
    StepCalls(
            ServerWriter connection,
            ServerConnections connections,
            ServerStepsRun.Context context,
            Runnable forbidRollback) {
        this.forbidRollback = forbidRollback;
        this.connections = connections;
        this.context = context;
        this.connection = connection;
        this.tasks = context.tasks();
        this.results = context.results();
        this.stateStore = context.stateStore();
    }

    /** What the call did beyond its step's description; usually empty. */
    String note() {
        return note;
    }

    /** Whether the guard stopped the call. */
    boolean wasRejectedByGuard() {
        return wasRejectedByGuard;
    }

    interface Call {
        void run() throws ServerException, StepFailure;
    }

    void run(Step step) throws ServerException, StepFailure {
        switch (step) {
            case Step.StopReplication stop -> connection.stopReplication(stop.channel(), threads(stop.threads()));
            case Step.StartReplication start -> start(start);
            case Step.AwaitRelayLogsApplied wait -> new ExecutionWait(connection, this::mayWait).await(wait);
            case Step.AwaitExecuted wait -> awaitExecuted(wait);
            case Step.AwaitReplicating wait -> awaitReplicating(wait);
            case Step.AwaitSourceCatchUp wait -> awaitSourceCatchUp(wait);
            case Step.ReadPositions _ -> results.recordStatus(step.key(), connection.readStatus());
            case Step.ReadLogEnd _ ->
                results.recordLogEnd(
                        step.key(),
                        connection.readBinlogEnd().orElseThrow(() -> new StepFailure("it has no binary log")));
            case Step.RunUntil run -> runUntil(run);
            case Step.ChangeSource change -> sourceChanges().changeSource(change);
            case Step.DetachSource detach -> sourceChanges().detach(detach);
            case ReturnToSource back -> sourceChanges().returnToSource(back);
            case Step.CopyAccount copy -> copyAccount(copy);
            case Step.ResetReplication reset -> connection.resetReplication(reset.channel());
            case Step.SetReadOnly set -> setReadOnly(set);
            case Step.SetSemiSync set
            when set.side() == Step.SetSemiSync.Side.SOURCE -> connection.setSemiSyncSource(set.enabled());
            case Step.SetSemiSync set -> connection.setSemiSyncReplica(set.enabled());
            case Correlate correlate -> correlate(correlate);
            case PasswordStep password -> new PasswordCalls(connection, connections, stateStore).run(password);
            case RewindStep.UndoErrant _ -> {
                try (SuperReadOnlyPermit permit = permitFor(connection)) {
                    new RewindCalls(connection).undoErrant(context.eraser().rewind(), this::admitErasure, permit);
                }
            }
            case RewindStep.RestoreGtids restore -> new RewindCalls(connection).resume(restore.target());
            case BinlogStep binlog -> changeBinlog(binlog);
            case ChannelStep channel -> changeChannel(channel);
            case ClientStep client -> changeClients(client);
            case SettingStep setting -> changeSetting(setting);
            case CloneStep copy -> copyData(copy);
        }
    }

    private void changeBinlog(BinlogStep step) throws ServerException, StepFailure {
        switch (step) {
            case BinlogStep.InjectEmpty inject -> connection.history().injectEmpty(inject.gtid());
            case BinlogStep.AdvanceSequence advance -> connection.history().advanceSequence(advance.domain());
            case BinlogStep.RemoveErrantGtids remove ->
                historyReset().remove(remove.errant(), this::admitErasure, forbidRollback);
            case BinlogStep.SetPurged set -> historyReset().restore(set.gtids());
            case BinlogStep.SetSlavePosFromBinlog _ -> connection.history().mergeBinlogPosition();
            case BinlogStep.SetSlavePosFromCoordinates set ->
                MariaDbSlavePos.setFromCoordinates(connection, connections, set);
            case BinlogStep.FlushBinaryLogs flush -> {
                for (int i = 0; i < flush.times(); i++) {
                    connection.binaryLogs().flush();
                }
            }
            case BinlogStep.PurgeBinaryLogs purge -> {
                StepFailure.require(admitErasure());
                BinlogPurge.run(connection.binaryLogs(), purge, tasks);
            }
        }
    }

    private void changeChannel(ChannelStep step) throws ServerException, StepFailure {
        switch (step) {
            case ChannelStep.SetDelay set -> connection.channelSettings().setDelay(set.channel(), set.delay());
            case ChannelStep.RenewAccount renew -> ChannelCalls.renewAccount(connection, renew);
            case ChannelStep.ReplaceChannels replace -> ChannelCalls.replaceChannels(connection, replace);
            case ChannelStep.CompareWithSource compare ->
                new AttachedReplicaCheck(connection, connections.to(compare.source()), tasks).run(compare);
            case ChannelStep.SkipTransaction skip -> {
                stateStore.storeSkippedError(skip.key(), skip.errorNumber());

                ChannelCalls.skipTransaction(connection, skip);
            }
            case ChannelStep.StartUntilGtids start -> {
                if (connection
                        .readStatus()
                        .executed()
                        .filter(start.executed()::contains)
                        .isEmpty()) {
                    throw new StepFailure("it has executed a transaction since it was checked");
                }
                connection.startUntilGtids(start.channel(), start.until());
            }
        }
    }

    private void changeClients(ClientStep step) throws ServerException, StepFailure {
        switch (step) {
            case ClientStep.KillQuery kill -> connection.killQuery(kill.connectionId());
            case ClientStep.DisconnectClients _ -> connection.clients().disconnect();
            case ClientStep.ReleaseCommits _ ->
                connection.binaryLogs().writePseudoGtid(ClientStep.ReleaseCommits.STATEMENT);
            case ClientStep.EndSemiSyncWait end -> {
                if (!connection.clients().endSemiSyncWait(end.receivedGtids())) {
                    throw new StepFailure("no commit waits, or a newer commit has not been received");
                }
            }
            case ClientStep.DisconnectReplica disconnect -> {
                if (!connection.clients().disconnectReplica(disconnect.replica())) {
                    throw new StepFailure("no binlog dump thread has its UUID or address; kill its thread yourself");
                }
            }
        }
    }

    private void changeSetting(SettingStep step) throws ServerException, StepFailure {
        switch (step) {
            case SettingStep.ConfigureSemiSync configure -> connection.configureSemiSync(configure.settings());
            case SettingStep.SetEventsEnabled set when set.isEnabled() -> connection.enableEvents(set.events());
            case SettingStep.SetEventsEnabled set -> {
                try (SuperReadOnlyPermit permit = permitFor(connection)) {
                    connection.disableEvents(set.events(), permit);
                }
            }
            case SettingStep.RestoreSuperReadOnly _ -> {
                if (!connection.readStatus().isReadOnly()) {
                    throw new StepFailure("it has been made writable");
                }
                connection.restoreSuperReadOnly();
            }
            case SettingStep.Restart restart -> connection.lifecycle().restartIfStartedAt(restart.startTime());
            case SettingStep.SetSyncing set -> connection.setSyncing(set.syncing());
            case SettingStep.SetOfflineMode set -> connection.clients().setOfflineMode(set.isEnabled());
            case SettingStep.PrepareSemiSync prepare -> {
                if (prepare.installsPlugins()) {
                    try (SuperReadOnlyPermit permit = permitFor(connection)) {
                        connection.loadSemiSyncPlugins(permit);
                    }
                }
                connection.limitSemiSyncStopWait();
            }
        }
    }

    private void copyData(CloneStep step) throws ServerException, StepFailure {
        switch (step) {
            case CloneStep.PrepareCloneDonor prepare -> {
                ServerWriter donor = context.writers().to(prepare.donor());
                try (SuperReadOnlyPermit permit = permitFor(donor)) {
                    CloneRunner.prepareDonor(donor.cloning(), permit);
                }
            }
            case CloneStep.RunCopyHooks _ -> context.eraser().runCopyHooks(StepFailure.require(admitErasure()));
            case CloneStep.CloneInstance clone -> {
                try (SuperReadOnlyPermit permit = permitFor(connection)) {
                    new CloneRunner(
                                    connection,
                                    context.writers().openFence(step.key()),
                                    tasks,
                                    CloneRunner.RESTART_TIMEOUT,
                                    this::mayFenceAfterClone)
                            .cloneFrom(clone.donor(), step.timeout(), this::admitErasure, permit);
                }
            }
        }
    }

    /**
     * For a source that may hang, lowers {@code replica_net_timeout}. The timeout is lowered even if the source responds
     * now, because the source can still hang before the replica's handshake. If the original value cannot be saved,
     * replication starts with the timeout unchanged.
     */
    private void start(Step.StartReplication step) throws ServerException, StepFailure {
        if (step.sourceMayHang()) {
            long originalTimeout = connection.netTimeout();
            boolean mayLowerTimeout = originalTimeout > ServerGateway.SHORT_CONNECT_TIMEOUT_SECONDS
                    && stateStore.storeNetTimeout(step.key(), originalTimeout);
            StepFailure.require(askGuardAgain());
            if (mayLowerTimeout) {
                connection.startReplicationWithShortTimeout(step.channel());
                stateStore.markNetTimeoutRestored(step.key());
                return;
            }
        }
        if (step.threads() == Step.Threads.SQL) {
            storeIfGtidsGoOff(step);
        }
        connection.startReplication(step.channel(), threads(step.threads()));
    }

    private void storeIfGtidsGoOff(Step.StartReplication step) throws ServerException, StepFailure {
        ReplicationStatus status = connection.readStatus();
        Optional<GtidSet> received = status.channel(step.channel())
                .filter(channel -> status.executed()
                        .filter(channel::hasRecoverableRelayLogs)
                        .isPresent())
                .flatMap(ReplicationChannel::retrievedGtids);
        if (received.isPresent()) {
            stateStore.storeGtidsOff(
                    step.key(), new GtidsOff(step.channel(), received.get(), /* isRestoring= */ false));
            StepFailure.require(askGuardAgain());
        }
    }

    private void awaitExecuted(Step.AwaitExecuted step) throws ServerException, StepFailure {
        Wait wait = login -> new ExecutionWait(connection, this::mayWait).await(step, login);
        switch (stepBefore(step).orElse(step)) {
            case ChannelStep.StartUntilGtids start -> withLoginRetry(start.channel(), () -> run(start), wait);
            case Step.StartReplication start
            when start.threads() == Step.Threads.BOTH -> withLoginRetry(start.channel(), () -> start(start), wait);
            // Any other wait may be for a replica whose I/O thread must stay stopped.
            default -> wait.run(LoginRetry.Hook.NONE);
        }
    }

    private interface Wait {
        void run(LoginRetry.Hook login) throws ServerException, StepFailure;
    }

    private void withLoginRetry(String channel, Call start, Wait wait) throws ServerException, StepFailure {
        LoginRetry retry = new LoginRetry(connection, channel, start, this::askGuardAgain);
        try {
            wait.run(retry::retryIfDenied);
        } catch (StepFailure failure) {
            throw retry.result().isEmpty() ? failure : new StepFailure(failure.reason() + "; " + retry.result());
        }
        note = retry.result();
    }

    /** The step of the same server that the plan has just before this one. */
    private Optional<Step> stepBefore(Step step) {
        return context.plan().stages().stream()
                .flatMap(stage -> stage.stepsPerServer().stream())
                .map(ServerSteps::steps)
                .filter(steps -> steps.indexOf(step) > 0)
                .map(steps -> steps.get(steps.indexOf(step) - 1))
                .findFirst();
    }

    private void awaitReplicating(Step.AwaitReplicating step) throws ServerException, StepFailure {
        boolean sourceMayHang =
                stepBefore(step).orElse(step) instanceof Step.StartReplication start && start.sourceMayHang();
        withLoginRetry(
                step.channel(),
                () -> start(new Step.StartReplication(step.key(), step.channel(), Step.Threads.BOTH, sourceMayHang)),
                login -> new ReplicationStartCheck(connections, connection, tasks).await(step, login));
    }

    private void awaitSourceCatchUp(Step.AwaitSourceCatchUp step) throws ServerException, StepFailure {
        GtidSet replicaExecuted =
                results.executed(step.key()).orElseThrow(() -> new StepFailure("its executed GTID set is unknown"));
        boolean isMultiSource = Optional.ofNullable(results.statuses().get(step.key()))
                .filter(status ->
                        ClusterScope.channelsWithSource(status.channels()).size() > 1)
                .isPresent();
        Deadline deadline = tasks.deadline(step.timeout());
        while (true) {
            Optional<GtidSet> sourceExecuted =
                    connections.to(step.source()).readStatus().executed();
            GtidSet requiredGtids = sourceExecuted
                    .filter(sourceGtids -> isMultiSource)
                    .map(sourceGtids -> ClusterScope.restrictToCommonOrigins(replicaExecuted, sourceGtids))
                    .orElse(replicaExecuted);
            if (sourceExecuted
                    .filter(sourceGtids -> sourceGtids.contains(requiredGtids))
                    .isPresent()) {
                return;
            }
            if (deadline.isExpired() || !mayWait().isAllowed()) {
                throw new StepFailure(step.source() + " lacks "
                        + sourceExecuted
                                .map(requiredGtids::subtract)
                                .orElse(requiredGtids)
                                .toLine());
            }
            tasks.sleep(POLL_INTERVAL);
        }
    }

    /** An I/O thread that only lost its connection passes, because it may still reconnect. */
    static void requireNoThreadError(ReplicationChannel channel) throws StepFailure {
        if (!channel.sqlThread().isRunning() && channel.sqlError().isPresent()) {
            throw new StepFailure("its SQL thread stopped with error " + channel.sqlError());
        }
        if (!channel.ioThread().isRunning()
                && channel.ioError().isPresent()
                && !channel.ioError().isLostConnection()) {
            throw new StepFailure("its I/O thread stopped with error " + channel.ioError());
        }
    }

    private void runUntil(Step.RunUntil step) throws ServerException, StepFailure {
        BinlogCoordinates until = results.require(step.until());
        withLoginRetry(
                step.channel(),
                () -> connection.startUntil(step.channel(), until),
                login -> new RunUntilCall(connection, tasks, this::mayWait).run(step, until, login));
    }

    private SourceChangeCalls sourceChanges() {
        return new SourceChangeCalls(connection, results, stateStore);
    }

    private void copyAccount(Step.CopyAccount step) throws ServerException {
        ServerConnections.Account account = connections.accountOf(step.accountSource(), step.accountChannel());
        ChannelSettings.Writer channelSettings = connection.channelSettings();
        if (step.copiesOptions()) {
            channelSettings.copyOptions(step.channel(), account.options());
        }
        if (account.credentials().isPresent()) {
            channelSettings.setCredentials(step.channel(), account.credentials().get());
        }
    }

    private void setReadOnly(Step.SetReadOnly step) throws ServerException, StepFailure {
        if (!step.readOnly()) {
            WriteGate.Context plan = new WriteGate.Context(context.connections()::to, tasks);
            StepFailure.require(context.gate().open(connection, plan, this::askGuardAgain));
        } else if (step.isForced()) {
            ForcedReadOnly.set(
                    connection,
                    context.writers().openFence(step.key()),
                    step.superReadOnly(),
                    step.timeout(),
                    context.writers().releasedCommits(),
                    tasks);
        } else {
            connection.setReadOnly(step.superReadOnly(), step.timeout());
        }
    }

    private SuperReadOnlyPermit permitFor(ServerWriter server) throws ServerException {
        return WriteGate.permitClearingSuperReadOnly(server, stateStore.superReadOnlyJournal(), this::askGuardAgain);
    }

    private void correlate(Correlate step) throws ServerException, StepFailure {
        LogServer target = LogServer.of(connections.to(step.target()));
        try {
            new Correlation(step, LogServer.of(connection), target, results.correlationCache(), tasks).run();
        } catch (CorrelationException e) {
            throw new StepFailure(e.reason());
        }
    }

    private HistoryReset historyReset() {
        return new HistoryReset(connection.key(), connection::readStatus, connection.history(), tasks, stateStore);
    }

    /** Call just before a destructive statement. Asks the guard again, because the gate's reading can take seconds. */
    private Checked<Instance> admitErasure() {
        return context.eraser()
                .admit()
                .check(server -> askGuardAgain().objection().map(reason -> Refusal.of(RefusalCode.NOT_LEADER, reason)));
    }

    /** For a step that has had to wait before its change. */
    private Verdict askGuardAgain() {
        Verdict verdict = context.guard().awaitDecision(tasks);
        wasRejectedByGuard = !verdict.isAllowed();
        return verdict;
    }

    /** Asks for the guard's decision first, because only that call waits for a temporary rejection to end. */
    private Verdict mayFenceAfterClone() {
        Verdict verdict = askGuardAgain().isAllowed()
                ? Verdict.allowed()
                : context.guard().maySetReadOnly();
        wasRejectedByGuard = !verdict.isAllowed();
        return verdict;
    }

    private Verdict mayWait() {
        return context.guard().mayWait();
    }

    private static ReplicationThreads threads(Step.Threads threads) {
        return switch (threads) {
            case BOTH -> ReplicationThreads.BOTH;
            case IO -> ReplicationThreads.IO;
            case SQL -> ReplicationThreads.SQL;
        };
    }
}
