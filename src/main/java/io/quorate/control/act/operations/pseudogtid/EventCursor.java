package io.quorate.control.act.operations.pseudogtid;

import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.control.act.operations.plan.pseudogtid.LoggedEvent;
import io.quorate.model.BinlogCoordinates;
import java.util.List;
import java.util.Optional;

/**
 * Reads a log in pages, across files, up to its current end. A later call returns any newly written events.
 *
 * <p>Servers do not always report where an event ends, so the start of the next page is unknown. Each query therefore
 * starts at the last event of the previous page and drops that event. Not thread-safe.
 */
final class EventCursor {

    private final EventLog log;
    private BinlogCoordinates position;
    private boolean wasEventAtPositionReturned;
    private Optional<String> nextFile = Optional.empty();

    /** The coordinates must be the start of an event or of a file. */
    EventCursor(EventLog log, BinlogCoordinates from) {
        this.log = log;
        this.position = from;
    }

    String file() {
        return position.file();
    }

    /** Returns an empty list at the current end of the log. */
    List<LoggedEvent> nextPage() throws ServerException {
        while (true) {
            List<LoggedEvent> page = nextPageOfFile();
            if (!page.isEmpty()) {
                return page;
            }
            // A file is complete once the next file exists. So check for the next file first, and then read the current
            // file once more.
            if (nextFile.isPresent()) {
                position = log.startOf(nextFile.get());
                wasEventAtPositionReturned = false;
                nextFile = Optional.empty();
                continue;
            }
            nextFile = log.nextFile(position.file());
            if (nextFile.isEmpty()) {
                return List.of();
            }
        }
    }

    /** Returns an empty list at the current end of the file. */
    List<LoggedEvent> nextPageOfFile() throws ServerException {
        List<LoggedEvent> page = log.page(position);
        List<LoggedEvent> newEvents =
                wasEventAtPositionReturned && !page.isEmpty() ? page.subList(1, page.size()) : page;
        if (!newEvents.isEmpty()) {
            position = newEvents.get(newEvents.size() - 1).coordinates();
            wasEventAtPositionReturned = true;
        }
        return newEvents;
    }
}
