package io.quorate.control.act.operations.executor;

import io.quorate.adapters.mysql.ChannelSettings;
import io.quorate.adapters.mysql.ReplicationThreads;
import io.quorate.adapters.mysql.ServerGateway;
import io.quorate.adapters.mysql.ServerWriter;
import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.base.concurrent.Deadline;
import io.quorate.base.concurrent.Tasks;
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
import io.quorate.control.act.operations.pseudogtid.LogServer;
import io.quorate.model.BinlogCoordinates;
import io.quorate.model.ClusterScope;
import io.quorate.model.Instance;
import io.quorate.model.ReplicationChannel;
import io.quorate.model.gtid.GtidSet;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;

/** Turns each {@link Step} into a blocking call to its server. */
final class StepCalls implements Step.Visitor<StepCalls.Call> {

    static final Duration POLL_INTERVAL = Duration.ofMillis(20);

    private final ServerConnections connections;
    private final ServerStepsRun.Context context;
    private final ServerWriter connection;
    private final Tasks tasks;
    private final StepResults results;
    private final StepStateStore stateStore;
    private final Eraser eraser;
    private final Supplier<Optional<String>> guard;
    private final Supplier<Optional<String>> reasonToStopWaiting;
    private final Supplier<Optional<String>> reasonNotToSetReadOnly;
    private final Runnable forbidRollback;
    private boolean wasRejectedByGuard;
    private String note = "";

    /**
     * @param connection the connection to the server of the step
     * @param guard returns why this node may no longer change the server; a step that has to wait before making its
     *     change calls the guard again after the wait
     * @param forbidRollback called before the server loses its GTID history. If a rollback then started replication,
     *     the server would apply all transactions a second time.
     */
    StepCalls(
            ServerWriter connection,
            ServerConnections connections,
            ServerStepsRun.Context context,
            Supplier<Optional<String>> guard,
            Runnable forbidRollback) {
        this.guard = guard;
        this.forbidRollback = forbidRollback;
        this.reasonToStopWaiting = context.guard()::reasonToStopWaiting;
        this.reasonNotToSetReadOnly = context.guard()::reasonNotToSetReadOnly;
        this.connections = connections;
        this.context = context;
        this.connection = connection;
        this.tasks = context.tasks();
        this.results = context.results();
        this.stateStore = context.stateStore();
        this.eraser = context.eraser();
    }

    /** What the call did beyond its step's description; usually empty. */
    String note() {
        return note;
    }

    /** Whether the guard stopped the call. */
    boolean wasRejectedByGuard() {
        return wasRejectedByGuard;
    }

    /**
     * Runs a step. Returns the reason for a failure, or empty on success; throws if the server or the connection fails.
     */
    interface Call {
        Optional<String> run() throws ServerException;
    }

    interface Statement {
        void run() throws ServerException;
    }

    static Call statement(Statement statement) {
        return () -> {
            statement.run();
            return Optional.empty();
        };
    }

    @Override
    public Call stop(Step.StopReplication step) {
        return statement(() -> connection.stopReplication(step.channel(), threads(step.threads())));
    }

    @Override
    public Call start(Step.StartReplication step) {
        return step.sourceMayHang()
                ? () -> startWithLowTimeout(step)
                : statement(() -> connection.startReplication(step.channel(), threads(step.threads())));
    }

    /**
     * Starts replication with a lowered {@code replica_net_timeout}. The timeout is lowered even if the source responds
     * now, because the source can still hang before the replica's handshake. If the original value cannot be saved,
     * replication starts with the timeout unchanged.
     */
    private Optional<String> startWithLowTimeout(Step.StartReplication step) throws ServerException {
        long originalTimeout = connection.netTimeout();
        boolean mayLowerTimeout = originalTimeout > ServerGateway.SHORT_CONNECT_TIMEOUT_SECONDS
                && stateStore.storeNetTimeout(step.key(), originalTimeout);
        Optional<String> rejectionReason = askGuardAgain();
        if (rejectionReason.isPresent()) {
            return rejectionReason;
        }
        if (mayLowerTimeout) {
            connection.startReplicationWithShortTimeout(step.channel());
            stateStore.markNetTimeoutRestored(step.key());
        } else {
            connection.startReplication(step.channel(), threads(step.threads()));
        }
        return Optional.empty();
    }

    @Override
    public Call awaitApplied(Step.AwaitRelayLogsApplied step) {
        return () -> new ExecutionWait(connection, reasonToStopWaiting).await(step);
    }

    @Override
    public Call awaitExecuted(Step.AwaitExecuted step) {
        Wait wait = login -> new ExecutionWait(connection, reasonToStopWaiting).await(step, login);
        Step previous = stepBefore(step).orElse(step);
        if (previous instanceof ChannelStep.StartUntilGtids start) {
            return withLoginRetry(start.channel(), startUntilGtids(start), wait);
        }
        // Any other wait may be for a replica whose I/O thread must stay stopped.
        return previous instanceof Step.StartReplication start && start.threads() == Step.Threads.BOTH
                ? withLoginRetry(start.channel(), start(start), wait)
                : () -> wait.run(LoginRetry.Hook.NONE);
    }

    private interface Wait {
        Optional<String> run(LoginRetry.Hook login) throws ServerException;
    }

    private Call withLoginRetry(String channel, Call start, Wait wait) {
        return () -> {
            LoginRetry retry = new LoginRetry(connection, channel, start, this::askGuardAgain);
            Optional<String> failure = wait.run(retry::retryIfDenied);
            note = retry.result();
            return failure.map(reason -> note.isEmpty() ? reason : reason + "; " + note);
        };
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

    @Override
    public Call awaitReplicating(Step.AwaitReplicating step) {
        boolean sourceMayHang = stepBefore(step)
                .filter(previous -> previous instanceof Step.StartReplication start && start.sourceMayHang())
                .isPresent();
        Call start = start(
                sourceMayHang
                        ? Step.StartReplication.withShortNetTimeout(step.key(), step.channel())
                        : new Step.StartReplication(step.key(), step.channel(), Step.Threads.BOTH));
        return withLoginRetry(
                step.channel(),
                start,
                login -> new ReplicationStartCheck(connections, connection, tasks).await(step, login));
    }

    @Override
    public Call awaitSourceCatchUp(Step.AwaitSourceCatchUp step) {
        return () -> {
            Optional<GtidSet> replicaExecuted = results.executed(step.key());
            if (replicaExecuted.isEmpty()) {
                return Optional.of("its executed GTID set is unknown");
            }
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
                        .map(sourceGtids -> ClusterScope.restrictToCommonOrigins(replicaExecuted.get(), sourceGtids))
                        .orElse(replicaExecuted.get());
                if (sourceExecuted
                        .filter(sourceGtids -> sourceGtids.contains(requiredGtids))
                        .isPresent()) {
                    return Optional.empty();
                }
                if (deadline.isExpired() || reasonToStopWaiting.get().isPresent()) {
                    return Optional.of(step.source() + " lacks "
                            + sourceExecuted
                                    .map(requiredGtids::subtract)
                                    .orElse(requiredGtids)
                                    .toLine());
                }
                tasks.sleep(POLL_INTERVAL);
            }
        };
    }

    /**
     * Returns the error of a replication thread that has stopped with an error. An I/O thread that only lost its
     * connection is not reported, because it may still reconnect.
     */
    static Optional<String> threadError(ReplicationChannel channel) {
        if (!channel.sqlThread().isRunning() && channel.sqlError().isPresent()) {
            return Optional.of("its SQL thread stopped with error " + channel.sqlError());
        }
        boolean hasFatalIoError =
                channel.ioError().isPresent() && !channel.ioError().isLostConnection();
        return !channel.ioThread().isRunning() && hasFatalIoError
                ? Optional.of("its I/O thread stopped with error " + channel.ioError())
                : Optional.empty();
    }

    @Override
    public Call readPositions(Step.ReadPositions step) {
        return statement(() -> results.recordStatus(step.key(), connection.readStatus()));
    }

    @Override
    public Call readLogEnd(Step.ReadLogEnd step) {
        return () -> {
            Optional<BinlogCoordinates> end = connection.readBinlogEnd();
            end.ifPresent(binlogCoordinates -> results.recordLogEnd(step.key(), binlogCoordinates));
            return end.isPresent() ? Optional.empty() : Optional.of("it has no binary log");
        };
    }

    @Override
    public Call runUntil(Step.RunUntil step) {
        return () -> {
            Optional<BinlogCoordinates> until = results.resolve(step.until());
            return until.isEmpty()
                    ? SourceChangeCalls.unknownCoordinatesError(step.until())
                    : withLoginRetry(
                                    step.channel(),
                                    statement(() -> connection.startUntil(step.channel(), until.get())),
                                    login -> new RunUntilCall(connection, tasks, reasonToStopWaiting)
                                            .run(step, until.get(), login))
                            .run();
        };
    }

    @Override
    public Call changeSource(Step.ChangeSource step) {
        return sourceChanges().changeSource(step);
    }

    @Override
    public Call detach(Step.DetachSource step) {
        return sourceChanges().detach(step);
    }

    @Override
    public Call password(PasswordStep step) {
        return () -> new PasswordCalls(connection, connections, stateStore).run(step);
    }

    @Override
    public Call returnToSource(ReturnToSource step) {
        return sourceChanges().returnToSource(step);
    }

    private SourceChangeCalls sourceChanges() {
        return new SourceChangeCalls(connection, results, stateStore);
    }

    @Override
    public Call copyAccount(Step.CopyAccount step) {
        return () -> {
            ServerConnections.Account account = connections.accountOf(step.accountSource(), step.accountChannel());
            ChannelSettings.Writer channelSettings = connection.channelSettings();
            if (step.copiesOptions()) {
                channelSettings.copyOptions(step.channel(), account.options());
            }
            if (account.credentials().isPresent()) {
                channelSettings.setCredentials(
                        step.channel(), account.credentials().get());
            }

            return Optional.empty();
        };
    }

    @Override
    public Call reset(Step.ResetReplication step) {
        return statement(() -> connection.resetReplication(step.channel()));
    }

    @Override
    public Call setReadOnly(Step.SetReadOnly step) {
        if (!step.readOnly()) {
            return () -> context.gate().open(connection, step.timeout(), context, this::askGuardAgain);
        }
        return statement(() -> {
            if (step.isForced()) {
                ForcedReadOnly.set(
                        connection,
                        context.writers().openFence(step.key()),
                        step.superReadOnly(),
                        step.timeout(),
                        context.writers().releasedCommits(),
                        tasks);
            } else {
                connection.setReadOnly(/* readOnly= */ true, step.superReadOnly(), step.timeout());
            }
        });
    }

    @Override
    public Call setSemiSync(Step.SetSemiSync step) {
        return statement(() -> {
            if (step.side() == Step.SetSemiSync.Side.SOURCE) {
                connection.setSemiSyncSource(step.enabled());
            } else {
                connection.setSemiSyncReplica(step.enabled());
            }
        });
    }

    @Override
    public Call correlate(Correlate step) {
        return () -> new Correlation(
                        step,
                        LogServer.of(connection),
                        LogServer.of(connections.to(step.target())),
                        results.correlationCache(),
                        tasks)
                .run();
    }

    @Override
    public Call setDelay(ChannelStep.SetDelay step) {
        return statement(() -> connection.channelSettings().setDelay(step.channel(), step.delay()));
    }

    @Override
    public Call skip(ChannelStep.SkipTransaction step) {
        return () -> {
            Optional<String> failure = stateStore.storeSkippedError(step.key(), step.errorNumber());
            return failure.isPresent() ? failure : ChannelCalls.skipTransaction(connection, step);
        };
    }

    @Override
    public Call endSemiSyncWait(ClientStep.EndSemiSyncWait step) {
        return () -> connection.clients().endSemiSyncWait(step.receivedGtids())
                ? Optional.empty()
                : Optional.of("no commit waits, or a newer commit has not been received");
    }

    @Override
    public Call disconnectReplica(ClientStep.DisconnectReplica step) {
        return () -> connection.clients().disconnectReplica(step.replica())
                ? Optional.empty()
                : Optional.of("no binlog dump thread has its UUID or address; kill its thread yourself");
    }

    @Override
    public Call prepareSemiSync(SettingStep.PrepareSemiSync step) {
        return statement(() -> {
            if (step.installsPlugins()) {
                connection.loadSemiSyncPlugins();
            }
            connection.limitSemiSyncStopWait();
        });
    }

    @Override
    public Call configureSemiSync(SettingStep.ConfigureSemiSync step) {
        return statement(() -> connection.configureSemiSync(step.settings()));
    }

    @Override
    public Call setEventsEnabled(SettingStep.SetEventsEnabled step) {
        return statement(
                step.isEnabled()
                        ? () -> connection.enableEvents(step.events())
                        : () -> connection.disableEvents(step.events()));
    }

    @Override
    public Call injectEmpty(BinlogStep.InjectEmpty step) {
        return statement(() -> connection.history().injectEmpty(step.gtid()));
    }

    @Override
    public Call advanceSequence(BinlogStep.AdvanceSequence step) {
        return statement(() -> connection.history().advanceSequence(step.domain()));
    }

    @Override
    public Call removeErrantGtids(BinlogStep.RemoveErrantGtids step) {
        return () -> historyReset().remove(step.errant(), this::admitErasure, forbidRollback);
    }

    private HistoryReset historyReset() {
        return new HistoryReset(connection.key(), connection::readStatus, connection.history(), tasks, stateStore);
    }

    @Override
    public Call setPurged(BinlogStep.SetPurged step) {
        return () -> historyReset().restore(step.gtids());
    }

    @Override
    public Call flush(BinlogStep.FlushBinaryLogs step) {
        return statement(() -> {
            for (int i = 0; i < step.times(); i++) {
                connection.binaryLogs().flush();
            }
        });
    }

    @Override
    public Call purge(BinlogStep.PurgeBinaryLogs step) {
        return () -> {
            Optional<Refusal> refusal = admitErasure().refusal();
            return refusal.isPresent()
                    ? refusal.map(Refusal::message)
                    : BinlogPurge.run(connection.binaryLogs(), step, tasks);
        };
    }

    @Override
    public Call killQuery(ClientStep.KillQuery step) {
        return statement(() -> connection.killQuery(step.connectionId()));
    }

    @Override
    public Call restart(SettingStep.Restart step) {
        return statement(() -> connection.lifecycle().restartIfStartedAt(step.startTime()));
    }

    @Override
    public Call setSyncing(SettingStep.SetSyncing step) {
        return statement(() -> connection.setSyncing(step.syncing()));
    }

    @Override
    public Call setOfflineMode(SettingStep.SetOfflineMode step) {
        return statement(() -> connection.clients().setOfflineMode(step.isEnabled()));
    }

    @Override
    public Call releaseCommits(ClientStep.ReleaseCommits step) {
        return statement(() -> connection.binaryLogs().writePseudoGtid(ClientStep.ReleaseCommits.STATEMENT));
    }

    @Override
    public Call disconnectClients(ClientStep.DisconnectClients step) {
        return statement(() -> connection.clients().disconnect());
    }

    @Override
    public Call prepareCloneDonor(CloneStep.PrepareCloneDonor step) {
        return () -> CloneRunner.prepareDonor(context.writers().to(step.donor()).cloning());
    }

    @Override
    public Call cloneInstance(CloneStep.CloneInstance step) {
        return () -> new CloneRunner(
                        connection,
                        context.writers().openFence(step.key()),
                        tasks,
                        CloneRunner.RESTART_TIMEOUT,
                        this::rejectionAfterClone)
                .cloneFrom(step.donor(), step.timeout(), this::admitErasure);
    }

    /** Asks {@code guard} first, because only that call waits for a temporary rejection to end. */
    private Optional<String> rejectionAfterClone() {
        Optional<String> reason = guard.get().flatMap(rejection -> reasonNotToSetReadOnly.get());
        wasRejectedByGuard = reason.isPresent();
        return reason;
    }

    @Override
    public Call runCopyHooks(CloneStep.RunCopyHooks step) {
        return () -> {
            Checked<Instance> server = admitErasure();
            return server.value().isPresent()
                    ? eraser.runCopyHooks(server.value().get())
                    : server.refusal().map(Refusal::message);
        };
    }

    @Override
    public Call rewind(RewindStep step) {
        return () -> {
            if (step instanceof RewindStep.RestoreGtids restore) {
                // On MariaDB, setting the GTIDs resets the binary log again.
                connection.binaryLogs().disconnectReaders();
                return RewindCalls.restoreGtids(connection.rewinding(), restore.target());
            }
            return eraser.rewind(this::admitErasure);
        };
    }

    /** Call just before a destructive statement. Asks the guard again, because the gate's reading can take seconds. */
    private Checked<Instance> admitErasure() {
        return eraser.admit()
                .check(server -> askGuardAgain().map(reason -> Refusal.of(RefusalCode.NOT_LEADER, reason)));
    }

    private Optional<String> askGuardAgain() {
        Optional<String> rejection = guard.get();
        wasRejectedByGuard = rejection.isPresent();
        return rejection;
    }

    @Override
    public Call setSlavePosFromBinlog(BinlogStep.SetSlavePosFromBinlog step) {
        return statement(() -> connection.history().mergeBinlogPosition());
    }

    @Override
    public Call setSlavePosFromCoordinates(BinlogStep.SetSlavePosFromCoordinates step) {
        return () -> MariaDbSlavePos.setFromCoordinates(connection, connections, step);
    }

    @Override
    public Call startUntilGtids(ChannelStep.StartUntilGtids step) {
        return () -> {
            if (connection
                    .readStatus()
                    .executed()
                    .filter(step.executed()::contains)
                    .isEmpty()) {
                return Optional.of("it has executed a transaction since it was checked");
            }
            connection.startUntilGtids(step.channel(), step.until());
            return Optional.empty();
        };
    }

    @Override
    public Call compareWithSource(ChannelStep.CompareWithSource step) {
        return () -> new AttachedReplicaCheck(connection, connections.to(step.source()), tasks).run(step);
    }

    @Override
    public Call renewAccount(ChannelStep.RenewAccount step) {
        return () -> ChannelCalls.renewAccount(connection, step);
    }

    @Override
    public Call replaceChannels(ChannelStep.ReplaceChannels step) {
        return statement(() -> ChannelCalls.replaceChannels(connection, step));
    }

    static ReplicationThreads threads(Step.Threads threads) {
        return switch (threads) {
            case BOTH -> ReplicationThreads.BOTH;
            case IO -> ReplicationThreads.IO;
            case SQL -> ReplicationThreads.SQL;
        };
    }
}
