package io.quorate.audit;

import io.quorate.statemachine.AuditChange.Entry;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Records on their way to one place, and whether somebody is taking them there. Thread-safe. */
final class Waiting {

    private static final Logger LOG = LoggerFactory.getLogger(Waiting.class);
    private static final int MOST = 10_000;

    private final Deque<Entry> entries = new ArrayDeque<>();
    private boolean isBusy;
    private long lost;

    /** Whether the caller is the one to take them there now. */
    synchronized boolean add(Entry entry) {
        if (entries.size() >= MOST) {
            lost++;
            return false;
        }
        entries.add(entry);
        boolean isFirst = !isBusy;
        isBusy = true;
        return isFirst;
    }

    /** The next ones; none when there are no more, and then the next to come needs somebody else. */
    synchronized List<Entry> take(int most) {
        if (lost > 0) {
            LOG.warn("{} audit records were dropped: the queue was full", lost);
            lost = 0;
        }
        List<Entry> taken = new ArrayList<>();
        while (taken.size() < most && !entries.isEmpty()) {
            taken.add(entries.remove());
        }
        isBusy = !taken.isEmpty();
        return taken;
    }
}
