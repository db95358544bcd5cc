package io.quorate.control.act.operations.pseudogtid;

import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.control.act.operations.plan.pseudogtid.LoggedEvent;
import io.quorate.control.act.operations.plan.pseudogtid.PseudoGtidPattern;
import io.quorate.model.BinlogCoordinates;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/** Searches one log for Pseudo-GTID entries. */
public final class PseudoGtidSearch {

    private final EventLog log;
    private final TimeLimit timeLimit;

    public PseudoGtidSearch(EventLog log, TimeLimit timeLimit) {
        this.log = log;
        this.timeLimit = timeLimit;
    }

    /** Returns the last entry before the coordinates, also searching older files. */
    public Optional<LoggedEvent> findLast(PseudoGtidPattern pattern, BinlogCoordinates end)
            throws ServerException, CorrelationException {
        return findLast(event -> pattern.isEntry().test(event.text()), end);
    }

    /** Returns the last event before the coordinates that matches the filter. */
    public Optional<LoggedEvent> findLast(Predicate<LoggedEvent> filter, BinlogCoordinates end)
            throws ServerException, CorrelationException {
        List<String> files = new ArrayList<>(log.filesUpTo(end.file()));
        for (int i = files.size() - 1; i >= 0; i--) {
            Optional<LoggedEvent> found = findLastInFile(files.get(i), filter, end);
            if (found.isPresent()) {
                return found;
            }
        }
        return Optional.empty();
    }

    private Optional<LoggedEvent> findLastInFile(String file, Predicate<LoggedEvent> filter, BinlogCoordinates end)
            throws ServerException, CorrelationException {
        Optional<LoggedEvent> last = Optional.empty();
        EventCursor cursor = new EventCursor(log, log.startOf(file));
        List<LoggedEvent> page = readPage(cursor);
        while (!page.isEmpty()) {
            for (LoggedEvent event : page) {
                if (event.coordinates().compareTo(end) >= 0) {
                    return last;
                }
                last = filter.test(event) ? Optional.of(event) : last;
            }
            page = readPage(cursor);
        }
        return last;
    }

    private List<LoggedEvent> readPage(EventCursor cursor) throws ServerException, CorrelationException {
        timeLimit.check();
        return cursor.nextPageOfFile();
    }

    /**
     * Finds the binary log event with exactly this text. If Pseudo-GTID entries are ordered
     * ({@code PseudoGTIDMonotonicHint}), a binary search over the first entry of each file selects the file to read.
     */
    public Optional<LoggedEvent> find(String text, PseudoGtidPattern pattern)
            throws ServerException, CorrelationException {
        List<String> files = log.files();
        Optional<String> sortKey = pattern.sortKey(text);
        if (sortKey.isEmpty()) {
            return findNewestInFiles(text, files);
        }
        int index = new BinarySearch(files, pattern).lastFileNotAfter(sortKey.get());
        // Entries from two writers in the same second may be out of order, so the previous file is searched too.
        return index < 0 ? Optional.empty() : findNewestInFiles(text, files.subList(Math.max(0, index - 1), index + 1));
    }

    /** Returns the first event with exactly this text in the newest binary log file that contains one. */
    public Optional<LoggedEvent> findNewest(String text) throws ServerException, CorrelationException {
        return findNewestInFiles(text, log.files());
    }

    private Optional<LoggedEvent> findNewestInFiles(String text, List<String> files)
            throws ServerException, CorrelationException {
        for (int i = files.size() - 1; i >= 0; i--) {
            Optional<LoggedEvent> found =
                    findFirstInFile(files.get(i), event -> event.text().equals(text));
            if (found.isPresent()) {
                return found;
            }
        }
        return Optional.empty();
    }

    private Optional<LoggedEvent> findFirstInFile(String file, Predicate<LoggedEvent> filter)
            throws ServerException, CorrelationException {
        EventCursor cursor = new EventCursor(log, log.startOf(file));
        List<LoggedEvent> page = readPage(cursor);
        while (!page.isEmpty()) {
            Optional<LoggedEvent> found = page.stream().filter(filter).findFirst();
            if (found.isPresent()) {
                return found;
            }
            page = readPage(cursor);
        }
        return Optional.empty();
    }

    /**
     * A binary search over log files by their first Pseudo-GTID entry. A file without an entry is compared by the first
     * entry of the next file that has one.
     */
    private final class BinarySearch {

        private final List<String> files;
        private final PseudoGtidPattern pattern;
        private final Map<Integer, Optional<String>> firstSortKeys = new HashMap<>();

        BinarySearch(List<String> files, PseudoGtidPattern pattern) {
            this.files = files;
            this.pattern = pattern;
        }

        /** Returns the index of the last file whose first entry is not after the key; -1 if there is none. */
        int lastFileNotAfter(String sortKey) throws ServerException, CorrelationException {
            int low = -1;
            int high = files.size();
            while (high - low > 1) {
                int middle = (low + high) >>> 1;
                if (startsAfter(middle, sortKey)) {
                    high = middle;
                } else {
                    low = middle;
                }
            }
            return low;
        }

        private boolean startsAfter(int index, String sortKey) throws ServerException, CorrelationException {
            for (int i = index; i < files.size(); i++) {
                Optional<String> first = firstSortKey(i);
                if (first.isPresent()) {
                    return first.get().compareTo(sortKey) > 0;
                }
            }
            return true;
        }

        private Optional<String> firstSortKey(int index) throws ServerException, CorrelationException {
            Optional<String> cached = firstSortKeys.get(index);
            if (cached == null) {
                cached = findFirstInFile(
                                files.get(index), e -> pattern.isEntry().test(e.text()))
                        .flatMap(event -> pattern.sortKey(event.text()));
                firstSortKeys.put(index, cached);
            }
            return cached;
        }
    }
}
