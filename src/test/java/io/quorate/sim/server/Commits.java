package io.quorate.sim.server;

import io.quorate.model.BusyClient;
import io.quorate.model.SemiSyncSettings;
import io.quorate.model.gtid.GtidSet;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** A server's commit path, with everything that can refuse or delay a commit: read_only, offline_mode and semi-sync. */
final class Commits {

    /** Longer timeouts would overflow the clock. */
    private static final long MAX_WAIT_MILLIS = Duration.ofDays(365).toMillis();

    /** A transaction that is in the binary log and waits for acknowledgements. */
    private record WaitingCommit(
            Transaction transaction, int index, long startNanos, boolean isReplicated, Runnable onCommit) {}

    private record PendingReadOnly(StatementExecution execution, boolean setsSuperReadOnly) {}

    private final SimServer server;
    private final Storage storage;
    private final Deque<WaitingCommit> waitingCommits = new ArrayDeque<>();
    private final List<PendingReadOnly> pendingReadOnlyRequests = new ArrayList<>();
    /** Writes that queue behind a pending {@code SET read_only}, or for the binary log. */
    private final List<Write> blockedWrites = new ArrayList<>();
    /** The replicas' connections, including dead ones that the server has not noticed yet. */
    final List<BinlogDumpThread> binlogDumpThreads = new ArrayList<>();

    private long timerDeadlineNanos = Long.MAX_VALUE;

    boolean isReadOnly;
    boolean isSuperReadOnly;
    boolean isOffline;
    boolean hasSemiSyncPlugins = true;
    boolean isSemiSyncEnabled;
    boolean isSemiSyncActive;
    SemiSyncSettings semiSyncSettings = new SemiSyncSettings(Duration.ofSeconds(10), 1, true, true);

    Commits(SimServer server, Storage storage) {
        this.server = server;
        this.storage = storage;
    }

    void write(Write write) {
        boolean isRefused = !write.isByAdministrator() && (isReadOnly || isOffline);
        if (isRefused || hasRow(write.row())) {
            write.end(Write.State.REJECTED);
        } else if (!pendingReadOnlyRequests.isEmpty() || isBinlogLocked()) {
            blockedWrites.add(write);
        } else {
            Transaction transaction = new Transaction(storage.nextId(), write, server.now());
            write.markLogged(transaction);
            commit(transaction, /* isReplicated= */ false, () -> {});
        }
    }

    /** On MariaDB, the second commit group holds the binary log's mutex while the first waits for semi-sync. */
    private boolean isBinlogLocked() {
        return server.isMariaDb()
                && semiSyncSettings.isLossless()
                && waitingCommits.size() >= 2
                && server.now() - waitingCommits.element().startNanos() > TimeUnit.SECONDS.toNanos(1);
    }

    boolean hasRow(long row) {
        for (WaitingCommit commit : waitingCommits) {
            Write write = commit.transaction().write();
            if (write != null && write.row() == row) {
                return true;
            }
        }
        return storage.rows.containsKey(row);
    }

    /** Logs the transaction, and commits it once semi-sync allows. The SQL thread waits for semi-sync too. */
    void commit(Transaction transaction, boolean isReplicated, Runnable onCommit) {
        WaitingCommit commit =
                new WaitingCommit(transaction, storage.binlog.size(), server.now(), isReplicated, onCommit);
        storage.binlog.append(transaction, isReplicated);
        binlogDumpThreads.forEach(BinlogDumpThread::scheduleSend);
        if (isSemiSyncActive
                && !semiSyncSettings.waitsAlone()
                && semiSyncClients() < semiSyncSettings.waitForReplicas()) {
            fallBackToAsync();
        }
        if (!isSemiSyncActive) {
            finish(commit, /* acknowledgers= */ List.of());
            return;
        }
        if (!semiSyncSettings.isLossless()) {
            storage.commit(transaction, isReplicated);
        }
        waitingCommits.add(commit);
        scheduleSemiSyncTimeout();
    }

    /** Only the oldest commit has a timer, so that a busy server does not fill the event queue. */
    private void scheduleSemiSyncTimeout() {
        WaitingCommit oldest = waitingCommits.peek();
        if (oldest == null) {
            return;
        }
        long deadline = oldest.startNanos()
                + TimeUnit.MILLISECONDS.toNanos(
                        Math.min(semiSyncSettings.timeout().toMillis(), MAX_WAIT_MILLIS));
        if (deadline <= server.now()) {
            fallBackToAsync();
        } else if (deadline < timerDeadlineNanos) {
            timerDeadlineNanos = deadline;
            server.schedule(deadline - server.now(), () -> {
                timerDeadlineNanos = timerDeadlineNanos == deadline ? Long.MAX_VALUE : timerDeadlineNanos;
                scheduleSemiSyncTimeout();
            });
        }
    }

    private void finish(WaitingCommit commit, List<String> acknowledgers) {
        storage.commit(commit.transaction(), commit.isReplicated());
        Write write = commit.transaction().write();
        if (write != null && !commit.isReplicated()) {
            write.markCommitted(acknowledgers);
        }
        commit.onCommit().run();
    }

    /** A replica has acknowledged more of the binary log. */
    void onAcknowledgement() {
        if (isSemiSyncEnabled && !isSemiSyncActive && isAcknowledgedByReplicas(storage.binlog.size() - 1)) {
            isSemiSyncActive = true;
            server.trace("semi-sync is active again");
        }
        while (!waitingCommits.isEmpty()
                && isAcknowledgedByReplicas(waitingCommits.element().index())) {
            WaitingCommit commit = waitingCommits.remove();
            finish(commit, acknowledgersOf(commit.index()));
        }
        completePendingReadOnly();
    }

    private boolean isAcknowledgedByReplicas(int index) {
        return acknowledgersOf(index).size() >= semiSyncSettings.waitForReplicas();
    }

    private List<String> acknowledgersOf(int index) {
        return binlogDumpThreads.stream()
                .filter(thread -> thread.hasAcknowledged(index))
                .map(thread -> thread.replica.name())
                .toList();
    }

    void fallBackToAsync() {
        server.trace("semi-sync falls back to asynchronous replication");
        isSemiSyncActive = false;
        releaseWaitingCommits();
    }

    private void releaseWaitingCommits() {
        while (!waitingCommits.isEmpty()) {
            finish(waitingCommits.remove(), /* acknowledgers= */ List.of());
        }
        completePendingReadOnly();
    }

    /** Disabling semi-sync releases the waiting commits, and their clients are told that they succeeded. */
    void setSemiSyncEnabled(boolean isEnabled) {
        if (isEnabled != isSemiSyncEnabled) {
            isSemiSyncEnabled = isEnabled;
            isSemiSyncActive = isEnabled;
            releaseWaitingCommits();
        }
    }

    int semiSyncClients() {
        return (int)
                binlogDumpThreads.stream().filter(BinlogDumpThread::isSemiSync).count();
    }

    List<BusyClient> waitingClients(Duration minAge) {
        return waitingCommits.stream()
                .filter(commit -> !commit.isReplicated() && server.now() - commit.startNanos() > minAge.toNanos())
                .map(commit -> new BusyClient(
                        commit.index(),
                        "app@client",
                        BusyClient.Activity.WRITES,
                        Duration.ofSeconds(TimeUnit.NANOSECONDS.toSeconds(server.now() - commit.startNanos()))))
                .toList();
    }

    Stream<Transaction> waitingTransactions() {
        return waitingCommits.stream().map(WaitingCommit::transaction);
    }

    boolean lacksSemiSyncReplicas() {
        return isSemiSyncActive
                && semiSyncSettings.waitsAlone()
                && semiSyncSettings.timeout().toHours() > 0
                && semiSyncClients() < semiSyncSettings.waitForReplicas();
    }

    GtidSet committedGtids() {
        Gtids committed = storage.binlog.loggedGtids.copy();
        waitingTransactions().forEach(transaction -> committed.remove(transaction.id()));
        return committed.toSet();
    }

    int waitingCount() {
        return waitingCommits.size();
    }

    void setReadOnly(boolean setsSuperReadOnly, Duration lockWaitTimeout, StatementExecution execution) {
        PendingReadOnly request = new PendingReadOnly(execution, setsSuperReadOnly);
        pendingReadOnlyRequests.add(request);
        completePendingReadOnly();
        if (!execution.isDone()) {
            server.schedule(TimeUnit.SECONDS.toNanos(Math.max(1, lockWaitTimeout.toSeconds())), () -> {
                if (pendingReadOnlyRequests.remove(request)) {
                    execution.fail(server.error(1205, "Lock wait timeout exceeded; try restarting transaction"));
                    retryBlockedWrites();
                }
            });
        }
    }

    void cancelReadOnly(StatementExecution execution) {
        if (pendingReadOnlyRequests.removeIf(request -> request.execution() == execution)) {
            execution.fail(server.error(1317, "Query execution was interrupted"));
            retryBlockedWrites();
        }
    }

    boolean isReadOnlyPending() {
        return !pendingReadOnlyRequests.isEmpty();
    }

    private void completePendingReadOnly() {
        if (pendingReadOnlyRequests.isEmpty()) {
            retryBlockedWrites();
            return;
        }
        if (!waitingCommits.isEmpty() && !isReadOnly) {
            return;
        }
        isReadOnly = true;
        for (PendingReadOnly request : pendingReadOnlyRequests) {
            isSuperReadOnly |= request.setsSuperReadOnly() && !server.isMariaDb();
            request.execution().succeed();
        }
        pendingReadOnlyRequests.clear();
        retryBlockedWrites();
    }

    private void retryBlockedWrites() {
        List<Write> queuedWrites = List.copyOf(blockedWrites);
        blockedWrites.clear();
        queuedWrites.forEach(this::write);
    }

    void makeWritable() {
        isReadOnly = false;
        isSuperReadOnly = false;
    }

    /** {@code offline_mode} also disconnects replicas, because their account has no administrative privileges. */
    void setOffline(boolean isEnabled) {
        isOffline = isEnabled;
        if (isEnabled) {
            killClients();
            closeBinlogDumpThreads();
        }
    }

    void closeBinlogDumpThreads() {
        List.copyOf(binlogDumpThreads).forEach(BinlogDumpThread::closeBySource);
    }

    /** On MySQL the commit of a killed connection keeps waiting. On MariaDB it completes. */
    int killClients() {
        int killedCount = blockedWrites.size();
        blockedWrites.forEach(write -> write.end(Write.State.UNKNOWN));
        blockedWrites.clear();
        for (WaitingCommit commit : List.copyOf(waitingCommits)) {
            Write write = commit.transaction().write();
            if (write != null && !commit.isReplicated()) {
                killedCount += write.state() == Write.State.PENDING ? 1 : 0;
                write.end(Write.State.UNKNOWN);
                if (server.isMariaDb()) {
                    waitingCommits.remove(commit);
                    finish(commit, /* acknowledgers= */ List.of());
                }
            }
        }
        completePendingReadOnly();
        return killedCount;
    }

    /** {@code KILL QUERY}. On MySQL the commits keep waiting. On MariaDB they succeed. */
    void killWaitingStatements() {
        if (server.isMariaDb()) {
            releaseWaitingCommits();
        }
    }

    /** Crash recovery commits every transaction that is in the binary log, even if no replica has received it. */
    void crash() {
        pendingReadOnlyRequests.clear();
        blockedWrites.forEach(write -> write.end(Write.State.UNKNOWN));
        blockedWrites.clear();
        for (WaitingCommit commit : waitingCommits) {
            storage.commit(commit.transaction(), commit.isReplicated());
            Write write = commit.transaction().write();
            if (write != null && !commit.isReplicated()) {
                write.end(Write.State.UNKNOWN);
            }
        }
        waitingCommits.clear();
        timerDeadlineNanos = Long.MAX_VALUE;
        closeBinlogDumpThreads();
    }
}
