package io.quorate.operations.pseudogtid;

import io.quorate.model.BinlogCoordinates;
import io.quorate.mysql.sql.ServerException;
import io.quorate.operations.plan.pseudogtid.LoggedEvent;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** The relay logs of one channel. Two replicas of the same source have the same source events in their relay logs. */
public final class RelayLogs {

    /** Event types that describe the relay log itself and so differ between replicas. */
    private static final Set<String> HOUSEKEEPING_TYPES =
            Set.of("Format_desc", "Rotate", "Stop", "Previous_gtids", "Gtid_list");

    private final EventLog log;
    private final BinlogCoordinates executed;
    private final TimeLimit timeLimit;

    /** The coordinates are the replica's executed position in its relay log. */
    public RelayLogs(EventLog log, BinlogCoordinates executed, TimeLimit timeLimit) {
        this.log = log;
        this.executed = executed;
        this.timeLimit = timeLimit;
    }

    public BinlogCoordinates executed() {
        return executed;
    }

    /** An event, and the start of the next event if there is one. */
    public record Executed(LoggedEvent event, Optional<BinlogCoordinates> next) {}

    /** Returns the last source event before the coordinates; empty if it has been purged. */
    public Optional<Executed> lastBefore(BinlogCoordinates end) throws ServerException, CorrelationException {
        Optional<LoggedEvent> last = new PseudoGtidSearch(log, timeLimit).last(RelayLogs::isFromSource, end);
        return last.isPresent() ? Optional.of(new Executed(last.get(), nextCoordinates(last.get()))) : Optional.empty();
    }

    private static boolean isFromSource(LoggedEvent event) {
        return !HOUSEKEEPING_TYPES.contains(event.type());
    }

    private Optional<BinlogCoordinates> nextCoordinates(LoggedEvent event) throws ServerException {
        EventCursor cursor = new EventCursor(log, event.coordinates());
        List<LoggedEvent> page = cursor.nextPage();
        List<LoggedEvent> more = page.size() > 1 ? page.subList(1, page.size()) : cursor.nextPage();
        return more.stream().findFirst().map(LoggedEvent::coordinates);
    }

    /**
     * Takes this replica's last source event before {@code end}, and finds the same event in the other replica's relay
     * logs. Returns three coordinates: the event's start on this replica, its start on the other replica, and the start
     * of the other replica's next event.
     */
    public List<BinlogCoordinates> correlateWith(RelayLogs other, BinlogCoordinates end)
            throws ServerException, CorrelationException {
        LoggedEvent ownEvent = lastBefore(end)
                .orElseThrow(() -> new CorrelationException("there is no event before " + end + " in the relay logs"))
                .event();
        // Search to the end of the other replica's relay logs, because it may have received the event without having
        // applied it.
        BinlogCoordinates otherEnd = new BinlogCoordinates(
                other.log.lastFile(other.executed.file()),
                Long.MAX_VALUE,
                ownEvent.coordinates().kind());
        LoggedEvent otherEvent = new PseudoGtidSearch(other.log, timeLimit)
                .last(event -> isSame(ownEvent, event), otherEnd)
                .orElseThrow(() -> new CorrelationException("the other replica's relay logs do not contain " + ownEvent));
        BinlogCoordinates next = other.nextCoordinates(otherEvent).orElse(otherEvent.coordinates());
        return List.of(ownEvent.coordinates(), otherEvent.coordinates(), next);
    }

    /** In a relay log, an event's end position refers to the source's binary log, so it is the same on all replicas. */
    private static boolean isSame(LoggedEvent one, LoggedEvent other) {
        return one.endPosition() == other.endPosition()
                && one.type().equals(other.type())
                && one.text().equals(other.text())
                && one.serverId() == other.serverId();
    }
}
