package io.quorate.readiness;

import io.quorate.recovery.plan.readiness.UnmatchedFilterEntry;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Reports each filter entry that has matched nothing for several rounds. An entry is reported again only after it has
 * matched in between. Not thread-safe.
 */
final class UnmatchedFilterTracker {

    private final int minRounds;
    private final Map<UnmatchedFilterEntry, Integer> unmatchedRoundCounts = new HashMap<>();
    private final Set<UnmatchedFilterEntry> reportedEntries = new HashSet<>();

    /**
     * Creates a tracker.
     *
     * @param minRounds how many rounds an entry must stay unmatched, because servers are discovered gradually
     */
    UnmatchedFilterTracker(int minRounds) {
        this.minRounds = minRounds;
    }

    /** Counts one more round, and returns the entries to report. */
    List<UnmatchedFilterEntry> update(List<UnmatchedFilterEntry> unmatchedEntries) {
        unmatchedRoundCounts.keySet().retainAll(unmatchedEntries);
        reportedEntries.retainAll(unmatchedEntries);
        unmatchedEntries.forEach(entry -> unmatchedRoundCounts.merge(entry, 1, Integer::sum));
        return unmatchedEntries.stream()
                .filter(entry -> unmatchedRoundCounts.getOrDefault(entry, 0) >= minRounds)
                .filter(reportedEntries::add)
                .toList();
    }
}
