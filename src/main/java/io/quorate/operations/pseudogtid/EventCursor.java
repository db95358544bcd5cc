package io.quorate.operations.pseudogtid;

import io.quorate.model.BinlogCoordinates;
import io.quorate.mysql.sql.ServerException;
import io.quorate.operations.plan.pseudogtid.LoggedEvent;
import java.util.List;
import java.util.Optional;

/**
 * Walks a log from an event on, page by page and from file to file, to its present end; asked again later it goes on with
 * what has been written since. A page begins with the last event of the one before, which is dropped: where an event ends
 * is not always told. Used by one thread at a time.
 */
final class EventCursor {

    private final EventLog log;
    private BinlogCoordinates at;
    private boolean hasBeenGiven;
    private Optional<String> next = Optional.empty();

    /** @param from where an event begins, or a file */
    EventCursor(EventLog log, BinlogCoordinates from) {
        this.log = log;
        this.at = from;
    }

    /** The file that it is in. */
    String file() {
        return at.file();
    }

    /** The next events, at least one; none at the present end of the log. */
    List<LoggedEvent> more() throws ServerException {
        while (true) {
            List<LoggedEvent> page = moreOfThisFile();
            if (!page.isEmpty()) {
                return page;
            }
            // A file grows no more once the next one is there; so that one is asked for before it is read to its end.
            if (next.isPresent()) {
                at = log.begin(next.get());
                hasBeenGiven = false;
                next = Optional.empty();
                continue;
            }
            next = log.after(at.file());
            if (next.isEmpty()) {
                return List.of();
            }
        }
    }

    /** The next events of the same file; none at its present end. */
    List<LoggedEvent> moreOfThisFile() throws ServerException {
        List<LoggedEvent> page = log.page(at);
        List<LoggedEvent> fresh = hasBeenGiven && !page.isEmpty() ? page.subList(1, page.size()) : page;
        if (!fresh.isEmpty()) {
            at = fresh.get(fresh.size() - 1).at();
            hasBeenGiven = true;
        }
        return fresh;
    }
}
