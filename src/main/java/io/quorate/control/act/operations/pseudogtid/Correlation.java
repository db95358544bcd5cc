package io.quorate.control.act.operations.pseudogtid;

import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.base.concurrent.Tasks;
import io.quorate.control.act.operations.plan.Correlate;
import io.quorate.control.act.operations.plan.pseudogtid.EventMatcher;
import io.quorate.control.act.operations.plan.pseudogtid.LogComparison;
import io.quorate.control.act.operations.plan.pseudogtid.LogComparison.MatchedCoordinates;
import io.quorate.control.act.operations.plan.pseudogtid.LoggedEvent;
import io.quorate.model.BinlogCoordinates;
import io.quorate.model.BinlogCoordinates.Kind;
import io.quorate.model.InstanceKey;
import io.quorate.model.ReplicationChannel;
import io.quorate.model.ThreadState;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Finds the coordinates in a target server's binary log that correspond to a replica's position. This class finds the
 * replica's last Pseudo-GTID entry, locates that entry on the target, and compares both logs from there. If an
 * earlier step (the precheck) has compared the logs while the replica was running, this comparison resumes from there.
 */
public final class Correlation {

    private static final Duration POLL_INTERVAL = Duration.ofMillis(20);

    private final Correlate step;
    private final LogServer replicaServer;
    private final LogServer targetServer;
    private final CorrelationCache correlationCache;
    private final Tasks tasks;
    private final TimeLimit timeLimit;

    /**
     * Prepares the correlation for one step.
     *
     * @param correlationCache the results of the plan's earlier steps; also receives this step's result
     */
    public Correlation(
            Correlate step,
            LogServer replicaServer,
            LogServer targetServer,
            CorrelationCache correlationCache,
            Tasks tasks) {
        this.step = step;
        this.replicaServer = replicaServer;
        this.targetServer = targetServer;
        this.correlationCache = correlationCache;
        this.tasks = tasks;
        this.timeLimit = TimeLimit.of(tasks, step.timeout());
    }

    private InstanceKey replica() {
        return step.key();
    }

    /** Returns when the result is in the cache, or when a precheck has found no difference. */
    public void run() throws ServerException, CorrelationException {
        String reason = "the replica has no binary log or relay log to match";
        for (Kind kind : step.logKinds()) {
            Optional<BinlogCoordinates> end = executedPosition(kind);
            if (end.isEmpty()) {
                continue;
            }
            if (compare(kind, end.get())) {
                return;
            }
            reason = "there is no Pseudo-GTID entry in its " + (kind == Kind.RELAY_LOG ? "relay logs" : "binary logs")
                    + " up to " + end.get();
        }
        throw new CorrelationException(reason);
    }

    private EventLog replicaLog(Kind kind) {
        return new EventLog(
                replicaServer.binaryLogs(),
                kind,
                step.channel(),
                step.settings().chunkSize());
    }

    private EventLog targetLog() {
        return new EventLog(
                targetServer.binaryLogs(), Kind.BINARY_LOG, "", step.settings().chunkSize());
    }

    /** The replica's executed position in its own binary log or relay log. */
    private Optional<BinlogCoordinates> executedPosition(Kind kind) throws ServerException {
        Optional<BinlogCoordinates> end = kind == Kind.BINARY_LOG
                ? replicaServer.logEnd()
                : replicaServer.status().channel(step.channel()).map(ReplicationChannel::relayCoordinates);
        return end.filter(coordinates -> !coordinates.isEmpty());
    }

    /**
     * Compares the logs from the end of the precheck, or else from the last Pseudo-GTID entry. Returns false if
     * neither starting point exists.
     */
    private boolean compare(Kind kind, BinlogCoordinates end) throws ServerException, CorrelationException {
        Optional<MatchedCoordinates> precheckEnd = correlationCache.lastMatch(replica(), step.target(), kind);
        if (precheckEnd.isPresent()) {
            try {
                compareFrom(kind, precheckEnd.get(), end);
                return true;
            } catch (ServerException e) {
                // The relay log file that the precheck read may have been applied and purged since. In that case, start
                // again from a Pseudo-GTID entry in a newer file.
                if (e.errorNumber() != EventLog.ER_ERROR_WHEN_EXECUTING_COMMAND) {
                    throw e;
                }
            }
        }
        Optional<MatchedCoordinates> start = findStartingPoint(kind, end);
        if (start.isPresent()) {
            compareFrom(kind, start.get(), end);
        }
        return start.isPresent();
    }

    private Optional<MatchedCoordinates> findStartingPoint(Kind kind, BinlogCoordinates end)
            throws ServerException, CorrelationException {
        Optional<LoggedEvent> replicaEntry = new PseudoGtidSearch(replicaLog(kind), timeLimit)
                .findLast(step.settings().pattern(), end);
        return replicaEntry.isEmpty()
                ? Optional.empty()
                : Optional.of(new MatchedCoordinates(
                        replicaEntry.get().coordinates(),
                        findOnTarget(replicaEntry.get()).coordinates()));
    }

    private LoggedEvent findOnTarget(LoggedEvent replicaEntry) throws ServerException, CorrelationException {
        Optional<LoggedEvent> targetEntry = correlationCache.entry(step.target(), replicaEntry.text());
        while (targetEntry.isEmpty()) {
            targetEntry = new PseudoGtidSearch(targetLog(), timeLimit)
                    .find(replicaEntry.text(), step.settings().pattern());
            if (targetEntry.isEmpty()) {
                String missingEntryMessage = "the binary logs of " + step.target() + " lack '" + replicaEntry.text()
                        + "', the last Pseudo-GTID entry of " + replica();
                if (!isTargetReplicating() || timeLimit.isExpired()) {
                    throw new CorrelationException(missingEntryMessage
                            + ": the target is lagging, has purged the entry, or never received it");
                }
                tasks.sleep(Duration.ofMillis(200));
            }
        }
        correlationCache.putEntry(step.target(), targetEntry.get());
        return targetEntry.get();
    }

    private void compareFrom(Kind kind, MatchedCoordinates start, BinlogCoordinates end)
            throws ServerException, CorrelationException {
        LogComparison comparison =
                new LogComparison(new EventMatcher(step.settings().skipTexts()));
        EventCursor replicaCursor = new EventCursor(replicaLog(kind), start.replicaCoordinates());
        EventCursor targetCursor = new EventCursor(targetLog(), start.targetCoordinates());
        while (true) {
            switch (comparison.advance()) {
                case NEEDS_REPLICA_EVENTS -> readReplicaLog(comparison, replicaCursor, end);
                case NEEDS_TARGET_EVENTS -> {
                    if (!readTargetLog(comparison, targetCursor) && !waitForTarget()) {
                        cacheLastMatch(kind, comparison);
                        if (step.isPrecheck() && isTargetReplicating()) {
                            return;
                        }
                        throw targetIsBehind(comparison);
                    }
                }
                case DIFFERENT ->
                    throw new CorrelationException("the logs of " + replica() + " and " + step.target() + " differ "
                            + comparison.difference().orElseThrow());
                case FOUND -> {
                    cacheLastMatch(kind, comparison);
                    correlationCache.putMatchedCoordinates(
                            replica(), step.target(), comparison.coordinates().orElseThrow());
                    return;
                }
            }
        }
    }

    private void cacheLastMatch(Kind kind, LogComparison comparison) {
        comparison.lastMatch().ifPresent(pair -> correlationCache.putLastMatch(replica(), step.target(), kind, pair));
    }

    /** Adds the next page of the replica's log to the comparison, up to the replica's executed position. */
    private void readReplicaLog(LogComparison comparison, EventCursor cursor, BinlogCoordinates end)
            throws ServerException, CorrelationException {
        timeLimit.check();
        List<LoggedEvent> page = cursor.nextPage();
        List<LoggedEvent> executed =
                page.stream().filter(e -> e.coordinates().compareTo(end) < 0).toList();
        comparison.addReplicaEvents(executed);
        if (executed.size() == page.size() && !page.isEmpty()) {
            return;
        }
        Optional<LoggedEvent> next = page.stream().skip(executed.size()).findFirst();
        // The first event of a log file starts at position 4.
        boolean endsInsideEvent = next.filter(e -> e.coordinates().file().equals(end.file())
                        && e.coordinates().position() != end.position())
                .filter(e -> end.position() > 4)
                .isPresent();
        if (endsInsideEvent && !step.isPrecheck()) {
            throw new CorrelationException("no event of " + replica() + " begins at its executed position " + end);
        }
        comparison.endReplicaLog();
    }

    /**
     * Adds the next page of the target's log to the comparison. Returns false if the target has nothing more to read
     * for now, so that the caller must wait or give up.
     */
    private boolean readTargetLog(LogComparison comparison, EventCursor cursor)
            throws ServerException, CorrelationException {
        timeLimit.check();
        Optional<BinlogCoordinates> end = targetServer.logEnd();
        List<LoggedEvent> page = cursor.nextPage();
        if (!page.isEmpty()) {
            comparison.addTargetEvents(page);
            return true;
        }
        boolean isEndKnown = end.isPresent() && end.get().file().equals(cursor.file());
        if (isEndKnown && comparison.pendingReplicaEvent().isEmpty()) {
            comparison.endTargetLog(end.get());
            return true;
        }
        return end.isPresent() && !isEndKnown;
    }

    /**
     * Sleeps briefly and returns true if the target is still replicating and may catch up. Returns false in a precheck
     * and after the time limit.
     */
    private boolean waitForTarget() throws ServerException {
        if (step.isPrecheck() || timeLimit.isExpired() || !isTargetReplicating()) {
            return false;
        }
        tasks.sleep(POLL_INTERVAL);
        return true;
    }

    private boolean isTargetReplicating() throws ServerException {
        return targetServer.status().channels().stream().anyMatch(c -> c.sqlThread() != ThreadState.STOPPED);
    }

    private CorrelationException targetIsBehind(LogComparison comparison) throws ServerException {
        String pendingEventText =
                comparison.pendingReplicaEvent().map(e -> ": " + e).orElse("");
        return new CorrelationException(step.target() + " is behind " + replica() + ", which has executed more"
                + pendingEventText
                + (isTargetReplicating() ? "" : "; match " + step.target() + " below " + replica() + " instead"));
    }
}
