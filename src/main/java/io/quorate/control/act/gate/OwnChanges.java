package io.quorate.control.act.gate;

import io.quorate.control.act.operations.plan.Plan;
import io.quorate.control.act.operations.plan.Step;
import io.quorate.model.InstanceKey;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListSet;

/** The changes of one piece of work that no record shows. They can only add to its {@link WriteRequirements}. Thread-safe. */
final class OwnChanges {

    private final Set<InstanceKey> opened = new ConcurrentSkipListSet<>();
    private final Map<InstanceKey, Boolean> semiSyncSources = new ConcurrentHashMap<>();

    void add(Plan plan) {
        for (Step step : plan.steps()) {
            if (step instanceof Step.SetSemiSync change && change.side() == Step.SetSemiSync.Side.SOURCE) {
                semiSyncSources.put(change.key(), change.enabled());
            }
        }
    }

    void addOpened(InstanceKey server) {
        opened.add(server);
    }

    /** The servers to which the statement that makes them writable may have been sent. */
    Set<InstanceKey> opened() {
        return opened;
    }

    boolean hasEnabledSemiSync(InstanceKey server) {
        return semiSyncSources.getOrDefault(server, false);
    }
}
