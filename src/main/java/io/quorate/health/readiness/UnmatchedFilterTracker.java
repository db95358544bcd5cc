package io.quorate.health.readiness;

import io.quorate.control.act.recovery.plan.readiness.UnmatchedFilterEntry;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Reports each filter entry that has matched nothing in several consecutive checks. An entry is reported a second time
 * only if it has matched something since the first report. Not thread-safe.
 */
final class UnmatchedFilterTracker {

    private final int minChecks;
    private final Map<UnmatchedFilterEntry, Integer> unmatchedCheckCounts = new HashMap<>();
    private final Set<UnmatchedFilterEntry> reportedEntries = new HashSet<>();

    /**
     * Creates a tracker.
     *
     * @param minChecks for how many checks an entry must stay unmatched; this allows time for server discovery
     */
    UnmatchedFilterTracker(int minChecks) {
        this.minChecks = minChecks;
    }

    /** Records the result of one check, and returns the entries to report. */
    List<UnmatchedFilterEntry> update(List<UnmatchedFilterEntry> unmatchedEntries) {
        unmatchedCheckCounts.keySet().retainAll(unmatchedEntries);
        reportedEntries.retainAll(unmatchedEntries);
        unmatchedEntries.forEach(entry -> unmatchedCheckCounts.merge(entry, 1, Integer::sum));
        return unmatchedEntries.stream()
                .filter(entry -> unmatchedCheckCounts.getOrDefault(entry, 0) >= minChecks)
                .filter(reportedEntries::add)
                .toList();
    }
}
