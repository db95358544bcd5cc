package io.quorate.operations.pseudogtid;

import io.quorate.model.BinlogCoordinates;
import io.quorate.mysql.sql.ServerException;
import io.quorate.operations.plan.pseudogtid.LoggedEvent;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** The relay logs of a channel, for what two replicas of one source have in common: the source's events as they came. */
public final class RelayLogs {

    /** Written by the replica, or for it. */
    private static final Set<String> NOT_OF_THE_SOURCE =
            Set.of("Format_desc", "Rotate", "Stop", "Previous_gtids", "Gtid_list");

    private final EventLog log;
    private final BinlogCoordinates executed;
    private final TimeLimit limit;

    /** @param executed how far the replica has executed */
    public RelayLogs(EventLog log, BinlogCoordinates executed, TimeLimit limit) {
        this.log = log;
        this.executed = executed;
        this.limit = limit;
    }

    public BinlogCoordinates executed() {
        return executed;
    }

    /** An event, and where the one after it begins, if there is one. */
    public record Executed(LoggedEvent event, Optional<BinlogCoordinates> next) {}

    /** The last event of the source before that place; empty when it is gone. */
    public Optional<Executed> lastBefore(BinlogCoordinates place) throws ServerException, Unmatched {
        Optional<LoggedEvent> last = new PseudoGtidSearch(log, limit).last(RelayLogs::isOfTheSource, place);
        return last.isPresent() ? Optional.of(new Executed(last.get(), after(last.get()))) : Optional.empty();
    }

    private static boolean isOfTheSource(LoggedEvent event) {
        return !NOT_OF_THE_SOURCE.contains(event.type());
    }

    private Optional<BinlogCoordinates> after(LoggedEvent event) throws ServerException {
        EventCursor cursor = new EventCursor(log, event.at());
        List<LoggedEvent> page = cursor.more();
        List<LoggedEvent> more = page.size() > 1 ? page.subList(1, page.size()) : cursor.more();
        return more.stream().findFirst().map(LoggedEvent::at);
    }

    /**
     * Where the last event before that place begins, here and in the other's relay logs, and where the other's next one
     * begins.
     */
    public List<BinlogCoordinates> sameIn(RelayLogs other, BinlogCoordinates place) throws ServerException, Unmatched {
        LoggedEvent mine = lastBefore(place)
                .orElseThrow(() -> new Unmatched("there is no event before " + place + " in the relay logs"))
                .event();
        // The other one may have received it and not executed it yet.
        BinlogCoordinates everything = new BinlogCoordinates(
                other.log.lastFile(other.executed.file()),
                Long.MAX_VALUE,
                mine.at().kind());
        LoggedEvent theirs = new PseudoGtidSearch(other.log, limit)
                .last(event -> isSame(mine, event), everything)
                .orElseThrow(() -> new Unmatched("the other relay logs do not hold " + mine));
        BinlogCoordinates next = other.after(theirs).orElse(theirs.at());
        return List.of(mine.at(), theirs.at(), next);
    }

    /** In relay logs the end of an event is where it ends in the source's log. */
    private static boolean isSame(LoggedEvent one, LoggedEvent other) {
        return one.end() == other.end()
                && one.type().equals(other.type())
                && one.text().equals(other.text())
                && one.serverId() == other.serverId();
    }
}
