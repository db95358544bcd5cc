package io.quorate.control.act.operations.executor;

import io.quorate.adapters.mysql.ServerWriter;
import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.base.concurrent.Deadline;
import io.quorate.base.concurrent.Tasks;
import io.quorate.model.gtid.GtidSet;
import io.quorate.model.health.ReleasedCommits;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sets a former primary read-only while commits on it wait for semi-sync acknowledgements that no replica will send.
 * Setting {@code read_only} would wait for those commits forever. The committing clients must not be told that they
 * succeeded, because no other server has the transactions. The steps therefore run in this order:
 *
 * <ol>
 *   <li>Start setting {@code read_only}. While that statement waits, no other commit begins.
 *   <li>Disconnect all clients. In MySQL the commit of a killed connection keeps waiting. In MariaDB it finishes
 *       together with its commit group, so that connection is killed last. While a stalled disk hides which connection
 *       that is, none is killed.
 *   <li>Disable semi-sync. The commits finish, and no client receives the result.
 *   <li>Enable semi-sync again. If a stalled disk or a lock makes the statement fail, nothing else stops the next commits.
 * </ol>
 *
 * <p>What had committed before the second step is noted in {@link ReleasedCommits}, as evidence for a later rewind.
 *
 * <p>Observed with MySQL 9.7 and MariaDB 11.4.
 */
public final class ForcedReadOnly {

    private static final Logger LOG = LoggerFactory.getLogger(ForcedReadOnly.class);

    /** Long enough for {@code read_only} to take effect if nothing blocks it. */
    private static final Duration CHECK_INTERVAL = Duration.ofMillis(100);

    private static final Duration RESTORE_TIMEOUT = Duration.ofSeconds(1);

    private final ServerWriter secondConnection;
    private final ReleasedCommits releases;
    private final Tasks tasks;

    /**
     * No client is disconnected after this deadline, which is half the statement's time limit. Closer to that limit,
     * {@code SET read_only} could time out while clients are being disconnected, and the server would accept new
     * commits again.
     */
    private final Deadline deadline;

    /** True if the statement has succeeded. */
    private final CompletableFuture<Boolean> statementEnded = new CompletableFuture<>();

    /** Incomplete while semi-sync may be disabled. */
    private volatile CompletableFuture<Boolean> releaseEnded = CompletableFuture.completedFuture(true);

    /** Present once clients are being disconnected. */
    private volatile Optional<ServerWriter.CommitMark> committedBefore = Optional.empty();

    private volatile boolean hadSemiSync;

    private ForcedReadOnly(ServerWriter secondConnection, ReleasedCommits releases, Tasks tasks, Deadline deadline) {
        this.releases = releases;
        this.secondConnection = secondConnection;
        this.tasks = tasks;
        this.deadline = deadline;
    }

    /**
     * Returns when the server is read-only.
     *
     * @param secondConnection another connection to the server; closed after each use
     * @param superReadOnly also sets {@code super_read_only}
     * @param limit how long the statement may wait for locks
     */
    public static void set(
            ServerWriter connection,
            ServerWriter secondConnection,
            boolean superReadOnly,
            Duration limit,
            ReleasedCommits releases,
            Tasks tasks)
            throws ServerException {
        ForcedReadOnly forcedReadOnly =
                new ForcedReadOnly(secondConnection, releases, tasks, tasks.deadline(limit.dividedBy(2)));
        tasks.schedule(CHECK_INTERVAL, forcedReadOnly::releaseCommits);
        try {
            connection.setReadOnly(superReadOnly, limit);
            forcedReadOnly.statementEnded.complete(true);
        } finally {
            forcedReadOnly.statementEnded.complete(false);
            tasks.waitFor(forcedReadOnly.releaseEnded, RESTORE_TIMEOUT);
        }
    }

    private void releaseCommits() {
        try {
            if (mayReleaseCommits()
                    && secondConnection.clients().isSetReadOnlyPending()
                    && !secondConnection.clients().hasCommitsBeforeSemiSyncWait()) {
                if (committedBefore.isEmpty()) {
                    committedBefore = Optional.of(markCommitted());
                }
                secondConnection.clients().disconnect();
                if (secondConnection.isSemiSyncSourceEnabled()) {
                    hadSemiSync = true;
                    suspendSemiSync();
                }
            }
        } catch (ServerException e) {
            LOG.debug(
                    "Failed to kill the sessions that block read_only on {}: {}",
                    secondConnection.key(),
                    e.getMessage());
        } finally {
            secondConnection.close();
        }
        if (mayReleaseCommits()) {
            tasks.schedule(CHECK_INTERVAL, this::releaseCommits);
        } else if (hadSemiSync) {
            committedBefore.ifPresent(this::recordRelease);
        }
    }

    /** The fence goes on without this evidence. */
    private ServerWriter.CommitMark markCommitted() {
        try {
            return secondConnection.markCommitted();
        } catch (ServerException e) {
            LOG.debug("Failed to read what has committed on {}: {}", secondConnection.key(), e.getMessage());
            return Optional::empty;
        }
    }

    /** On a server that is still writable, further commits may be waiting, and their clients are connected. */
    private void recordRelease(ServerWriter.CommitMark before) {
        try {
            Optional<GtidSet> after = statementEnded.getNow(false)
                    ? secondConnection.readStatus().executed()
                    : secondConnection.markCommitted().read();
            before.read()
                    .flatMap(committed -> after.map(all ->
                            new ReleasedCommits.Release(secondConnection.key(), tasks.instant(), committed, all)))
                    .ifPresent(releases::add);
        } catch (ServerException e) {
            LOG.debug("Failed to read the released commits of {}: {}", secondConnection.key(), e.getMessage());
        } finally {
            secondConnection.close();
        }
    }

    private void suspendSemiSync() throws ServerException {
        CompletableFuture<Boolean> ended = new CompletableFuture<>();
        releaseEnded = ended;
        try {
            if (mayReleaseCommits()) {
                try {
                    secondConnection.setSemiSyncSource(false);
                    tasks.waitFor(statementEnded, deadline.remaining());
                } finally {
                    secondConnection.setSemiSyncSource(true);
                }
            }
        } finally {
            ended.complete(true);
        }
    }

    private boolean mayReleaseCommits() {
        return !statementEnded.isDone() && !deadline.isExpired();
    }
}
