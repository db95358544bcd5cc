package io.quorate.control.act.operations.pseudogtid;

import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.control.act.operations.plan.pseudogtid.LoggedEvent;
import io.quorate.model.BinlogCoordinates;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** The relay logs of one channel. Two replicas of the same source have the same source events in their relay logs. */
public final class RelayLogs {

    /** Event types that describe the relay log itself and so differ between replicas. */
    private static final Set<String> METADATA_EVENT_TYPES =
            Set.of("Format_desc", "Rotate", "Stop", "Previous_gtids", "Gtid_list");

    private final EventLog log;
    private final BinlogCoordinates executedCoordinates;
    private final TimeLimit timeLimit;

    /** @param executedCoordinates the replica's executed position in its relay log */
    public RelayLogs(EventLog log, BinlogCoordinates executedCoordinates, TimeLimit timeLimit) {
        this.log = log;
        this.executedCoordinates = executedCoordinates;
        this.timeLimit = timeLimit;
    }

    public BinlogCoordinates executedCoordinates() {
        return executedCoordinates;
    }

    /** An event, and the start of the next event if there is one. */
    public record ExecutedEvent(LoggedEvent event, Optional<BinlogCoordinates> next) {}

    /** Returns the last source event before the coordinates; empty if it has been purged. */
    public Optional<ExecutedEvent> lastEventBefore(BinlogCoordinates end) throws ServerException, CorrelationException {
        Optional<LoggedEvent> last = new PseudoGtidSearch(log, timeLimit).findLast(RelayLogs::isFromSource, end);
        return last.isPresent()
                ? Optional.of(new ExecutedEvent(last.get(), nextCoordinates(last.get())))
                : Optional.empty();
    }

    private static boolean isFromSource(LoggedEvent event) {
        return !METADATA_EVENT_TYPES.contains(event.type());
    }

    private Optional<BinlogCoordinates> nextCoordinates(LoggedEvent event) throws ServerException {
        EventCursor cursor = new EventCursor(log, event.coordinates());
        List<LoggedEvent> page = cursor.nextPage();
        List<LoggedEvent> followingEvents = page.size() > 1 ? page.subList(1, page.size()) : cursor.nextPage();
        return followingEvents.stream().findFirst().map(LoggedEvent::coordinates);
    }

    /**
     * Takes this replica's last source event before {@code end}, and finds the same event in the other replica's relay
     * logs. Returns three coordinates: the event's start on this replica, its start on the other replica, and the start
     * of the other replica's next event.
     */
    public List<BinlogCoordinates> correlateWith(RelayLogs other, BinlogCoordinates end)
            throws ServerException, CorrelationException {
        LoggedEvent ownEvent = lastEventBefore(end)
                .orElseThrow(() -> new CorrelationException("there is no event before " + end + " in the relay logs"))
                .event();
        // Search to the end of the other replica's relay logs, because it may have received the event without having
        // applied it.
        BinlogCoordinates otherEnd = new BinlogCoordinates(
                other.log.lastFile(other.executedCoordinates.file()),
                Long.MAX_VALUE,
                ownEvent.coordinates().kind());
        LoggedEvent otherEvent = new PseudoGtidSearch(other.log, timeLimit)
                .findLast(event -> isSameEvent(ownEvent, event), otherEnd)
                .orElseThrow(
                        () -> new CorrelationException("the other replica's relay logs do not contain " + ownEvent));
        BinlogCoordinates next = other.nextCoordinates(otherEvent).orElse(otherEvent.coordinates());
        return List.of(ownEvent.coordinates(), otherEvent.coordinates(), next);
    }

    /** In a relay log, an event's end position refers to the source's binary log, so it is the same on all replicas. */
    private static boolean isSameEvent(LoggedEvent first, LoggedEvent second) {
        return first.endPosition() == second.endPosition()
                && first.type().equals(second.type())
                && first.text().equals(second.text())
                && first.serverId() == second.serverId();
    }
}
