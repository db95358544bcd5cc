package io.quorate.operations.pseudogtid;

import io.quorate.model.BinlogCoordinates;
import io.quorate.model.BinlogCoordinates.Kind;
import io.quorate.model.InstanceKey;
import io.quorate.model.ReplicationChannel;
import io.quorate.model.ThreadState;
import io.quorate.mysql.sql.ServerException;
import io.quorate.operations.plan.Correlate;
import io.quorate.operations.plan.pseudogtid.Comparison;
import io.quorate.operations.plan.pseudogtid.Comparison.Pair;
import io.quorate.operations.plan.pseudogtid.EventForms;
import io.quorate.operations.plan.pseudogtid.LoggedEvent;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Finds where a replica has got to in the binary log of another server: the last marker in the replica's log, the same
 * marker in the other one, and from there both side by side. One that was rehearsed goes on where the rehearsal ended.
 */
public final class Correlation {

    private static final Duration BETWEEN_LOOKS = Duration.ofMillis(20);

    private final Correlate step;
    private final LogServer own;
    private final LogServer other;
    private final Matches matches;
    private final Consumer<Duration> pause;
    private final TimeLimit limit;

    /**
     * @param own the replica
     * @param other the other server
     * @param matches what the plan's steps have found before; the place goes in there
     */
    public Correlation(Correlate step, LogServer own, LogServer other, Matches matches, Consumer<Duration> pause) {
        this.step = step;
        this.own = own;
        this.other = other;
        this.matches = matches;
        this.pause = pause;
        this.limit = TimeLimit.of(step.limit());
    }

    private InstanceKey replica() {
        return step.key();
    }

    /** Why the place was not found; empty when it was. */
    public Optional<String> run() throws ServerException {
        String reason = "it has no binary log or relay log to match";
        for (Kind kind : step.logs()) {
            try {
                Optional<BinlogCoordinates> end = end(kind);
                if (end.isEmpty()) {
                    continue;
                }
                Optional<Optional<String>> told = compare(kind, end.get());
                if (told.isPresent()) {
                    return told.get();
                }
                reason = "there is no Pseudo-GTID entry in its "
                        + (kind == Kind.RELAY_LOG ? "relay logs" : "binary logs") + " up to " + end.get();
            } catch (Unmatched e) {
                return Optional.of(e.sentence());
            }
        }
        return Optional.of(reason);
    }

    private EventLog log(Kind kind) {
        return new EventLog(own.binaryLogs(), kind, step.channel(), step.rule().atATime());
    }

    private EventLog otherLog() {
        return new EventLog(other.binaryLogs(), Kind.BINARY_LOG, "", step.rule().atATime());
    }

    /** How far it has executed, in a log of its own. */
    private Optional<BinlogCoordinates> end(Kind kind) throws ServerException {
        Optional<BinlogCoordinates> end = kind == Kind.BINARY_LOG
                ? own.logEnd()
                : own.status().channel(step.channel()).map(ReplicationChannel::relayCoordinates);
        return end.filter(at -> !at.isEmpty());
    }

    /** What came of comparing from the rehearsal or from the last marker on; empty when there is neither. */
    private Optional<Optional<String>> compare(Kind kind, BinlogCoordinates end) throws ServerException, Unmatched {
        Optional<Pair> rehearsed = matches.compared(replica(), step.with(), kind);
        if (rehearsed.isPresent()) {
            try {
                return Optional.of(walk(kind, rehearsed.get(), end));
            } catch (ServerException e) {
                // A relay log that has been executed is deleted; the next one may hold a marker too.
                if (e.errorNumber() != EventLog.NO_SUCH_PLACE) {
                    throw e;
                }
            }
        }
        Optional<Pair> start = start(kind, end);
        return start.isPresent() ? Optional.of(walk(kind, start.get(), end)) : Optional.empty();
    }

    private Optional<Pair> start(Kind kind, BinlogCoordinates end) throws ServerException, Unmatched {
        Optional<LoggedEvent> mine =
                new PseudoGtidSearch(log(kind), limit).last(step.rule().markers(), end);
        return mine.isEmpty()
                ? Optional.empty()
                : Optional.of(new Pair(mine.get().at(), counterpart(mine.get()).at()));
    }

    private LoggedEvent counterpart(LoggedEvent mine) throws ServerException, Unmatched {
        Optional<LoggedEvent> theirs = matches.marker(step.with(), mine.text());
        while (theirs.isEmpty()) {
            theirs = new PseudoGtidSearch(otherLog(), limit)
                    .find(mine.text(), step.rule().markers());
            if (theirs.isEmpty()) {
                String missing = "the binary logs of " + step.with() + " lack '" + mine.text()
                        + "', the last Pseudo-GTID entry of " + replica();
                if (!isStillReplicating() || limit.isOver()) {
                    throw new Unmatched(missing + ": it is behind, has purged it, or never had it");
                }
                pause.accept(Duration.ofMillis(200));
            }
        }
        matches.marker(step.with(), theirs.get());
        return theirs.get();
    }

    private Optional<String> walk(Kind kind, Pair start, BinlogCoordinates end) throws ServerException, Unmatched {
        Comparison comparison = new Comparison(new EventForms(step.rule().passedOver()));
        EventCursor mine = new EventCursor(log(kind), start.own());
        EventCursor theirs = new EventCursor(otherLog(), start.other());
        while (true) {
            switch (comparison.advance()) {
                case WANTS_OWN -> readOwn(comparison, mine, end);
                case WANTS_OTHER -> {
                    if (!readOther(comparison, theirs) && !mayWait()) {
                        remember(kind, comparison);
                        return behind(comparison);
                    }
                }
                case DIFFERENT -> {
                    return comparison
                            .difference()
                            .map(what -> "the logs of " + replica() + " and " + step.with() + " differ " + what);
                }
                case FOUND -> {
                    remember(kind, comparison);
                    matches.place(replica(), step.with(), comparison.place().orElseThrow());
                    return Optional.empty();
                }
            }
        }
    }

    private void remember(Kind kind, Comparison comparison) {
        comparison.last().ifPresent(pair -> matches.compared(replica(), step.with(), kind, pair));
    }

    /** Up to its end, and no further; what is written behind that is nothing that it has executed. */
    private void readOwn(Comparison comparison, EventCursor cursor, BinlogCoordinates end)
            throws ServerException, Unmatched {
        limit.check();
        List<LoggedEvent> page = cursor.more();
        List<LoggedEvent> executed =
                page.stream().filter(e -> e.at().compareTo(end) < 0).toList();
        comparison.addOwn(executed);
        if (executed.size() == page.size() && !page.isEmpty()) {
            return;
        }
        Optional<LoggedEvent> next = page.stream().skip(executed.size()).findFirst();
        boolean isCut = next.filter(e -> e.at().file().equals(end.file()) && e.at().position() != end.position())
                .filter(e -> end.position() > 4)
                .isPresent();
        if (isCut && !step.isRehearsal()) {
            throw new Unmatched("no event of " + replica() + " begins at its executed position " + end);
        }
        comparison.endOwn();
    }

    /** Whether there was anything new to tell. */
    private boolean readOther(Comparison comparison, EventCursor cursor) throws ServerException, Unmatched {
        limit.check();
        Optional<BinlogCoordinates> end = other.logEnd();
        List<LoggedEvent> page = cursor.more();
        if (!page.isEmpty()) {
            comparison.addOther(page);
            return true;
        }
        boolean isEndKnown = end.isPresent() && end.get().file().equals(cursor.file());
        if (isEndKnown && comparison.waiting().isEmpty()) {
            comparison.endOther(end.get());
            return true;
        }
        return end.isPresent() && !isEndKnown;
    }

    /** A replica that is behind gets there if it goes on; nothing need be waited for in a rehearsal. */
    private boolean mayWait() throws ServerException {
        if (step.isRehearsal() || limit.isOver() || !isStillReplicating()) {
            return false;
        }
        pause.accept(BETWEEN_LOOKS);
        return true;
    }

    private boolean isStillReplicating() throws ServerException {
        return other.status().channels().stream().anyMatch(c -> c.sqlThread() != ThreadState.STOPPED);
    }

    private Optional<String> behind(Comparison comparison) throws ServerException {
        if (step.isRehearsal() && isStillReplicating()) {
            return Optional.empty();
        }
        String more = comparison.waiting().map(e -> ": " + e).orElse("");
        return Optional.of(step.with() + " is behind " + replica() + ", which has executed more" + more
                + (isStillReplicating() ? "" : "; match " + step.with() + " below " + replica() + " instead"));
    }
}
