package io.quorate.readiness;

import io.quorate.recovery.plan.outlook.IdleEntry;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Which entries of filters have found nothing for a while, each told once; again only after it had found something. Not
 * thread-safe.
 */
final class FilterWatch {

    private final int patience;
    private final Map<IdleEntry, Integer> rounds = new HashMap<>();
    private final Set<IdleEntry> told = new HashSet<>();

    /** @param patience for how many rounds an entry must have found nothing: servers are discovered one by one */
    FilterWatch(int patience) {
        this.patience = patience;
    }

    /** What is to be told after one more round. */
    List<IdleEntry> after(List<IdleEntry> idle) {
        rounds.keySet().retainAll(idle);
        told.retainAll(idle);
        idle.forEach(entry -> rounds.merge(entry, 1, Integer::sum));
        return idle.stream()
                .filter(entry -> rounds.getOrDefault(entry, 0) >= patience)
                .filter(told::add)
                .toList();
    }
}
