package io.quorate.app.log;

import akka.Done;
import akka.actor.CoordinatedShutdown;
import akka.actor.typed.javadsl.ActorContext;
import io.quorate.app.process.NodeMode;
import io.quorate.app.settings.JournalSettingsMapper;
import io.quorate.app.settings.RaftSettingsMapper;
import io.quorate.base.concurrent.PeriodicTask;
import io.quorate.config.Configuration;
import io.quorate.config.keys.PublishingKeys;
import io.quorate.config.keys.RecoveryKeys;
import io.quorate.consensus.log.LogProgress;
import io.quorate.consensus.log.NodeCluster;
import io.quorate.consensus.log.ReplicatedLog;
import io.quorate.consensus.log.peer.PeerChannel;
import io.quorate.consensus.statemachine.RecoveryHistory;
import io.quorate.consensus.statemachine.ReplicatedState;
import io.quorate.control.act.operations.query.ServerQueries;
import io.quorate.service.backup.Backup;
import io.quorate.service.backup.Restore;
import io.quorate.service.port.LocalMember;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.ref.WeakReference;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Adds a {@link DataFileBackup} to a replicated log that is stored in SQLite. If an operator has loaded a dump into the
 * data file, {@code caughtUp} completes only after that dump has been restored.
 */
public final class DataFileLogProvider implements LogProvider {

    private static final Logger LOG = LoggerFactory.getLogger(DataFileLogProvider.class);
    private static final long CHECK_INTERVAL_MILLIS = 200;
    private static final long MIN_BACKUP_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(10);

    /**
     * Lengthens the pause between backups by two seconds per megabyte of state, so that the share of CPU time spent on
     * backups does not grow with the state.
     */
    private static final long PAUSE_NANOS_PER_BYTE = 2_000;

    /** How many times in a row a backup may be postponed because a recovery is running. */
    private static final int MAX_DEFERRALS = 25;

    private static final int MAX_DEFERRALS_IN_LARGE_OUTAGE = 300;

    private static final long SHUTDOWN_SECONDS = 2;
    private static final Duration LAST_BACKUP_TIMEOUT = Duration.ofSeconds(4);

    private final LogProvider delegate;
    private final DataFileBackup backup;
    private final String primaryKeyPrefix;
    private final InstantSource clock;
    private final ScheduledExecutorService executor = PeriodicTask.newDaemonScheduler("data-file-backup");
    private final CompletableFuture<Restore> restoreService = new CompletableFuture<>();
    private final CompletableFuture<String> failed = new CompletableFuture<>();
    private volatile boolean mayOverwriteBackup;
    private CompletableFuture<Void> catchUp =
            CompletableFuture.failedFuture(new IllegalStateException("the catch-up has not been requested yet"));
    private WeakReference<ReplicatedState> lastBackedUpState = new WeakReference<>(ReplicatedState.EMPTY);
    private long nextBackupNanos = System.nanoTime();
    private int deferrals;
    private boolean isFailing;

    private DataFileLogProvider(LogProvider delegate, Path file, Configuration configuration, InstantSource clock) {
        this.delegate = delegate;
        this.backup = new DataFileBackup(
                file, JournalSettingsMapper.file(configuration), RaftSettingsMapper.isRaftMode(configuration));
        this.primaryKeyPrefix = configuration.get(PublishingKeys.KV_CLUSTER_MASTER_PREFIX);
        this.clock = clock;
    }

    /** Returns the given provider unchanged if the node has no data file or must not write to it. */
    public static LogProvider wrap(
            LogProvider delegate, Configuration configuration, NodeMode mode, InstantSource clock) {
        return JournalSettingsMapper.separateSqliteDataFile(configuration)
                .filter(file -> mode == NodeMode.ALL && !configuration.get(RecoveryKeys.OBSERVE_ONLY))
                .<LogProvider>map(file -> new DataFileLogProvider(delegate, file, configuration, clock))
                .orElse(delegate);
    }

    @Override
    public void open(ActorContext<?> guardian) {
        delegate.open(guardian);
        CoordinatedShutdown.get(guardian.getSystem())
                .addTask(
                        CoordinatedShutdown.PhaseBeforeActorSystemTerminate(),
                        "data-file-backup",
                        () -> CompletableFuture.supplyAsync(this::stop, executor)
                                .completeOnTimeout(Done.getInstance(), SHUTDOWN_SECONDS, TimeUnit.SECONDS));
        guardian.getSystem().classicSystem().registerOnTermination((Runnable) this::awaitLastBackup);
    }

    /** A backup that takes longer than its phase of the shutdown must not write to the file of a stopped node. */
    private void awaitLastBackup() {
        if (!PeriodicTask.shutDownAndWait(executor, LAST_BACKUP_TIMEOUT)) {
            LOG.warn(
                    "The node stops during a backup to {}. Start it again before you take a dump of that file", backup);
        }
    }

    @Override
    public void onProbingStarted(ServerQueries servers) {
        restoreService.complete(new Restore(log(), servers::probe, primaryKeyPrefix, clock));
        var _ = executor.scheduleWithFixedDelay(this::restoreOrBackUp, 0, CHECK_INTERVAL_MILLIS, TimeUnit.MILLISECONDS);
    }

    @Override
    public CompletionStage<Void> caughtUp() {
        return mayOverwriteBackup
                ? delegate.caughtUp()
                : delegate.caughtUp().runAfterBothAsync(restoreService, this::restoreIfNeeded, executor);
    }

    private void restoreIfNeeded() {
        try {
            mayOverwriteBackup = mayOverwriteBackup || backup.restoreIfNeeded(restoreService.join());
        } catch (Backup.UnreadableException e) {
            failed.complete("cannot restore from " + backup + ": " + e.getMessage()
                    + ". To start without the backup, drop the table quorate_backup");
            throw new UncheckedIOException(e);
        } catch (SQLException | IOException e) {
            warnOnce(e);
        }
    }

    private void restoreOrBackUp() {
        try {
            if (!mayOverwriteBackup && catchUp.isCompletedExceptionally()) {
                catchUp = delegate.caughtUp().toCompletableFuture();
            }
            if (!mayOverwriteBackup && catchUp.isDone() && !catchUp.isCompletedExceptionally()) {
                restoreIfNeeded();
            }
            if (shouldWriteBackup() && System.nanoTime() - nextBackupNanos >= 0 && !tryDeferForRecovery()) {
                writeBackup();
            }
        } catch (SQLException | IOException | RuntimeException e) {
            warnOnce(e);
        }
    }

    /**
     * Whether a new backup is needed and may be written. No backup is written while the log reports a problem, for
     * example while orchestrator is active on the same file or the journal is failing.
     */
    @SuppressWarnings("ReferenceEquality") // The state is immutable, so identity shows a change.
    private boolean shouldWriteBackup() {
        return mayOverwriteBackup
                && log().state() != lastBackedUpState.get()
                && unavailabilityReason().isEmpty();
    }

    private boolean tryDeferForRecovery() {
        RecoveryHistory history = log().state().recoveries();
        return history.isLargeOutage(clock.instant())
                ? deferrals++ < MAX_DEFERRALS_IN_LARGE_OUTAGE
                : !history.running().isEmpty() && deferrals++ < MAX_DEFERRALS;
    }

    private void writeBackup() throws SQLException, IOException {
        ReplicatedState state = log().state();
        nextBackupNanos = System.nanoTime() + RETRY_NANOS;
        int size = backup.write(Backup.of(state, clock.instant()));
        nextBackupNanos = System.nanoTime() + MIN_BACKUP_PAUSE_NANOS + size * PAUSE_NANOS_PER_BYTE;
        lastBackedUpState = new WeakReference<>(state);
        deferrals = 0;
        isFailing = false;
    }

    private void warnOnce(Exception failure) {
        if (!isFailing && !failed.isDone()) {
            LOG.warn(
                    "Cannot use SQLite3DataFile {}, so a dump of that file would lack the current state; retrying: {}",
                    backup,
                    failure.toString());
        }
        isFailing = true;
    }

    private Done stop() {
        executor.shutdown();
        try (backup) {
            if (shouldWriteBackup()) {
                writeBackup();
            }
        } catch (SQLException | IOException e) {
            warnOnce(e);
        }
        return Done.getInstance();
    }

    @Override
    public CompletionStage<String> failed() {
        return failed.applyToEither(delegate.failed(), reason -> reason);
    }

    @Override
    public CompletionStage<?> ready() {
        return delegate.ready();
    }

    @Override
    public Optional<String> unavailabilityReason() {
        return delegate.unavailabilityReason();
    }

    @Override
    public ReplicatedLog log() {
        return delegate.log();
    }

    @Override
    public String node() {
        return delegate.node();
    }

    @Override
    public Optional<LocalMember> localMember() {
        return delegate.localMember();
    }

    @Override
    public NodeCluster nodeCluster() {
        return delegate.nodeCluster();
    }

    @Override
    public LogProgress progress() {
        return delegate.progress();
    }

    @Override
    public CompletionStage<Void> transferLeadership() {
        return delegate.transferLeadership();
    }

    @Override
    public PeerChannel startPeerChannel(ActorContext<?> guardian) {
        return delegate.startPeerChannel(guardian);
    }

    @Override
    public void reportProblems(List<String> problems) {
        delegate.reportProblems(problems);
    }
}
