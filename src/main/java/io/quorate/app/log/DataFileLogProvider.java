package io.quorate.app.log;

import akka.Done;
import akka.actor.CoordinatedShutdown;
import akka.actor.typed.javadsl.ActorContext;
import io.quorate.app.process.NodeMode;
import io.quorate.concurrent.PeriodicTask;
import io.quorate.config.Configuration;
import io.quorate.config.mapping.ToJournal;
import io.quorate.config.mapping.ToRaft;
import io.quorate.log.LogProgress;
import io.quorate.log.NodeCluster;
import io.quorate.log.ReplicatedLog;
import io.quorate.log.peer.PeerChannel;
import io.quorate.model.RecoveryRecord;
import io.quorate.operations.query.ServerQueries;
import io.quorate.service.backup.Backup;
import io.quorate.service.backup.Restore;
import io.quorate.service.port.LocalMember;
import io.quorate.settings.PublishingKeys;
import io.quorate.settings.RecoveryKeys;
import io.quorate.statemachine.ReplicatedState;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.ref.WeakReference;
import java.nio.file.Path;
import java.sql.SQLException;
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
    private static final long CHECK_MILLIS = 200;
    private static final long MIN_BACKUP_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(10);

    /**
     * Lengthens the pause between backups by two seconds per megabyte of state, so that the share of CPU time spent on
     * backups does not grow with the state.
     */
    private static final long PAUSE_NANOS_PER_BYTE = 2_000;

    /** How many times in a row a backup may be postponed because a recovery is running. */
    private static final int MAX_DEFERRALS = 25;

    private static final long SHUTDOWN_SECONDS = 2;

    private final LogProvider inner;
    private final DataFileBackup backup;
    private final String primaryPrefix;
    private final InstantSource clock;
    private final ScheduledExecutorService thread = PeriodicTask.onOwnThread("data-file-backup");
    private final CompletableFuture<Restore> restore = new CompletableFuture<>();
    private final CompletableFuture<String> failed = new CompletableFuture<>();
    private volatile boolean mayWrite;
    private CompletableFuture<Void> barrier =
            CompletableFuture.failedFuture(new IllegalStateException("the catch-up has not been requested yet"));
    private WeakReference<ReplicatedState> written = new WeakReference<>(ReplicatedState.EMPTY);
    private long dueAt = System.nanoTime();
    private int deferrals;
    private boolean isFailing;

    private DataFileLogProvider(LogProvider inner, Path file, Configuration configuration, InstantSource clock) {
        this.inner = inner;
        this.backup = new DataFileBackup(file, ToJournal.file(configuration), ToRaft.isRaftMode(configuration));
        this.primaryPrefix = configuration.get(PublishingKeys.KV_CLUSTER_MASTER_PREFIX);
        this.clock = clock;
    }

    /** Returns the given provider unchanged if the node has no data file or must not write to it. */
    public static LogProvider around(
            LogProvider inner, Configuration configuration, NodeMode mode, InstantSource clock) {
        return ToJournal.dataFile(configuration)
                .filter(file -> mode == NodeMode.ALL && !configuration.get(RecoveryKeys.OBSERVE_ONLY))
                .<LogProvider>map(file -> new DataFileLogProvider(inner, file, configuration, clock))
                .orElse(inner);
    }

    @Override
    public void open(ActorContext<?> guardian) {
        inner.open(guardian);
        CoordinatedShutdown.get(guardian.getSystem())
                .addTask(
                        CoordinatedShutdown.PhaseBeforeActorSystemTerminate(),
                        "data-file-backup",
                        () -> CompletableFuture.supplyAsync(this::stop, thread)
                                .completeOnTimeout(Done.getInstance(), SHUTDOWN_SECONDS, TimeUnit.SECONDS));
    }

    @Override
    public void started(ServerQueries servers) {
        restore.complete(new Restore(log(), servers::probe, primaryPrefix, clock));
        var unused = thread.scheduleWithFixedDelay(this::check, 0, CHECK_MILLIS, TimeUnit.MILLISECONDS);
    }

    @Override
    public CompletionStage<Void> caughtUp() {
        return mayWrite ? inner.caughtUp() : inner.caughtUp().runAfterBothAsync(restore, this::restoreIfNeeded, thread);
    }

    private void restoreIfNeeded() {
        try {
            mayWrite = mayWrite || backup.restoreIfNeeded(restore.join());
        } catch (Backup.Unreadable e) {
            failed.complete("cannot restore from " + backup + ": " + e.getMessage()
                    + ". To start without the backup, drop the table quorate_backup");
            throw new UncheckedIOException(e);
        } catch (SQLException | IOException e) {
            warn(e);
        }
    }

    private void check() {
        try {
            if (!mayWrite && barrier.isCompletedExceptionally()) {
                barrier = inner.caughtUp().toCompletableFuture();
            }
            if (!mayWrite && barrier.isDone() && !barrier.isCompletedExceptionally()) {
                restoreIfNeeded();
            }
            if (isOutdated() && System.nanoTime() - dueAt >= 0 && !defersToRecovery()) {
                write();
            }
        } catch (SQLException | IOException | RuntimeException e) {
            warn(e);
        }
    }

    /**
     * Whether a new backup is needed and may be written. No backup is written while the log reports a problem, for
     * example while orchestrator is active on the same file or the journal is failing.
     */
    @SuppressWarnings("ReferenceEquality") // The state is immutable, so identity shows a change.
    private boolean isOutdated() {
        return mayWrite && log().state() != written.get() && problem().isEmpty();
    }

    private boolean defersToRecovery() {
        return log().state().recoveries().recoveries().stream().anyMatch(RecoveryRecord::isRunning)
                && deferrals++ < MAX_DEFERRALS;
    }

    private void write() throws SQLException, IOException {
        ReplicatedState state = log().state();
        dueAt = System.nanoTime() + RETRY_NANOS;
        int size = backup.write(Backup.of(state, clock.instant()));
        dueAt = System.nanoTime() + MIN_BACKUP_PAUSE_NANOS + size * PAUSE_NANOS_PER_BYTE;
        written = new WeakReference<>(state);
        deferrals = 0;
        isFailing = false;
    }

    private void warn(Exception failure) {
        if (!isFailing && !failed.isDone()) {
            LOG.warn(
                    "Cannot use SQLite3DataFile {}, so a dump of it lacks the current state; retrying: {}",
                    backup,
                    failure.toString());
        }
        isFailing = true;
    }

    private Done stop() {
        thread.shutdown();
        try (backup) {
            if (isOutdated()) {
                write();
            }
        } catch (SQLException | IOException e) {
            warn(e);
        }
        return Done.getInstance();
    }

    @Override
    public CompletionStage<String> failed() {
        return failed.applyToEither(inner.failed(), reason -> reason);
    }

    @Override
    public CompletionStage<?> ready() {
        return inner.ready();
    }

    @Override
    public Optional<String> problem() {
        return inner.problem();
    }

    @Override
    public ReplicatedLog log() {
        return inner.log();
    }

    @Override
    public String node() {
        return inner.node();
    }

    @Override
    public Optional<LocalMember> localMember() {
        return inner.localMember();
    }

    @Override
    public NodeCluster group() {
        return inner.group();
    }

    @Override
    public LogProgress progress() {
        return inner.progress();
    }

    @Override
    public CompletionStage<Void> transferLeadership() {
        return inner.transferLeadership();
    }

    @Override
    public PeerChannel peers(ActorContext<?> guardian) {
        return inner.peers(guardian);
    }

    @Override
    public void report(List<String> problems) {
        inner.report(problems);
    }
}
