package io.quorate.operations.pseudogtid;

import io.quorate.model.BinlogCoordinates;
import io.quorate.mysql.sql.ServerException;
import io.quorate.operations.plan.pseudogtid.LoggedEvent;
import io.quorate.operations.plan.pseudogtid.MarkerRule;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/** Looks for markers in one log. */
public final class PseudoGtidSearch {

    private final EventLog log;
    private final TimeLimit limit;

    public PseudoGtidSearch(EventLog log, TimeLimit limit) {
        this.log = log;
        this.limit = limit;
    }

    /** The last marker before that place, in its file or in an older one; empty when there is none any more. */
    public Optional<LoggedEvent> last(MarkerRule rule, BinlogCoordinates end) throws ServerException, Unmatched {
        return last(event -> rule.isMarker().test(event.text()), end);
    }

    /** The last event of that kind before that place. */
    public Optional<LoggedEvent> last(Predicate<LoggedEvent> kind, BinlogCoordinates end)
            throws ServerException, Unmatched {
        List<String> files = new ArrayList<>(log.filesUpTo(end.file()));
        for (int i = files.size() - 1; i >= 0; i--) {
            Optional<LoggedEvent> found = lastIn(files.get(i), kind, end);
            if (found.isPresent()) {
                return found;
            }
        }
        return Optional.empty();
    }

    private Optional<LoggedEvent> lastIn(String file, Predicate<LoggedEvent> kind, BinlogCoordinates end)
            throws ServerException, Unmatched {
        Optional<LoggedEvent> last = Optional.empty();
        EventCursor cursor = new EventCursor(log, log.begin(file));
        List<LoggedEvent> page = page(cursor);
        while (!page.isEmpty()) {
            for (LoggedEvent event : page) {
                if (event.at().compareTo(end) >= 0) {
                    return last;
                }
                last = kind.test(event) ? Optional.of(event) : last;
            }
            page = page(cursor);
        }
        return last;
    }

    private List<LoggedEvent> page(EventCursor cursor) throws ServerException, Unmatched {
        limit.check();
        return cursor.moreOfThisFile();
    }

    /**
     * An event with exactly this text, in the binary log. Where markers ascend the file is found by halving: the first
     * marker of each file tells which files can hold it.
     */
    public Optional<LoggedEvent> find(String text, MarkerRule rule) throws ServerException, Unmatched {
        List<String> files = log.files();
        Optional<String> wanted = rule.order(text);
        if (wanted.isEmpty()) {
            return newestWith(text, files);
        }
        int index = new Halving(files, rule).lastNotAfter(wanted.get());
        // Within a second, markers of two writers may stand the other way round: the file before is looked at too.
        return index < 0 ? Optional.empty() : newestWith(text, files.subList(Math.max(0, index - 1), index + 1));
    }

    /** The first event with exactly this text in the newest file of the binary log that holds one. */
    public Optional<LoggedEvent> newest(String text) throws ServerException, Unmatched {
        return newestWith(text, log.files());
    }

    private Optional<LoggedEvent> newestWith(String text, List<String> files) throws ServerException, Unmatched {
        for (int i = files.size() - 1; i >= 0; i--) {
            Optional<LoggedEvent> found =
                    firstIn(files.get(i), event -> event.text().equals(text));
            if (found.isPresent()) {
                return found;
            }
        }
        return Optional.empty();
    }

    private Optional<LoggedEvent> firstIn(String file, Predicate<LoggedEvent> kind) throws ServerException, Unmatched {
        EventCursor cursor = new EventCursor(log, log.begin(file));
        List<LoggedEvent> page = page(cursor);
        while (!page.isEmpty()) {
            Optional<LoggedEvent> found = page.stream().filter(kind).findFirst();
            if (found.isPresent()) {
                return found;
            }
            page = page(cursor);
        }
        return Optional.empty();
    }

    /** Finds a file by the first marker in each; a file without one counts as what comes after it. */
    private final class Halving {

        private final List<String> files;
        private final MarkerRule rule;
        private final Map<Integer, Optional<String>> known = new HashMap<>();

        Halving(List<String> files, MarkerRule rule) {
            this.files = files;
            this.rule = rule;
        }

        /** The last file that begins no later than that marker; -1 when all begin later. */
        int lastNotAfter(String wanted) throws ServerException, Unmatched {
            int below = -1;
            int above = files.size();
            while (above - below > 1) {
                int middle = (below + above) >>> 1;
                if (beginsLater(middle, wanted)) {
                    above = middle;
                } else {
                    below = middle;
                }
            }
            return below;
        }

        private boolean beginsLater(int index, String wanted) throws ServerException, Unmatched {
            for (int i = index; i < files.size(); i++) {
                Optional<String> first = first(i);
                if (first.isPresent()) {
                    return first.get().compareTo(wanted) > 0;
                }
            }
            return true;
        }

        private Optional<String> first(int index) throws ServerException, Unmatched {
            Optional<String> before = known.get(index);
            if (before == null) {
                before = firstIn(files.get(index), e -> rule.isMarker().test(e.text()))
                        .flatMap(event -> rule.order(event.text()));
                known.put(index, before);
            }
            return before;
        }
    }
}
