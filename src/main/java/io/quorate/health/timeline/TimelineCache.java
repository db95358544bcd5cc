package io.quorate.health.timeline;

import io.quorate.consensus.statemachine.AuditHistory;
import io.quorate.control.observe.readmodel.FleetView;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Reuses the timeline until a history, or the name or membership of a cluster, changes. Every probe makes a new view,
 * but few change the timeline. New audit records are added without a rebuild. Thread-safe.
 */
public final class TimelineCache {

    /** Keeps the parts of the view that the timeline was built from, and not the view with its probe results. */
    private record Cached(AuditHistory audits, List<Object> inputs, Timeline timeline) {}

    private final int defaultPort;
    private volatile @Nullable Cached cached;

    /** @param defaultPort the port of a server that a request named without one */
    public TimelineCache(int defaultPort) {
        this.defaultPort = defaultPort;
    }

    public Timeline of(FleetView view) {
        AuditHistory audits = view.state().audits();
        List<Object> inputs = List.of(
                view.state().recoveries(),
                view.state().clusters(),
                view.state().metadata().aliasOverrides(),
                view.clusterNameByServer(),
                view.clusterNameByAlias());
        Cached last = cached;
        if (last != null && areSameObjects(last.inputs(), inputs)) {
            if (areSameObjects(List.of(last.audits()), List.of(audits))) {
                return last.timeline();
            }
            TimelineBuilder builder = new TimelineBuilder(view, defaultPort);
            Optional<Timeline> updated = builder.update(last.timeline(), last.audits());
            if (updated.isPresent()) {
                return keep(builder, new Cached(audits, inputs, updated.get()));
            }
        }
        TimelineBuilder builder = new TimelineBuilder(view, defaultPort);
        return keep(builder, new Cached(audits, inputs, builder.build()));
    }

    private Timeline keep(TimelineBuilder builder, Cached result) {
        cached = builder.dependsOnProbes() ? null : result;
        return result.timeline();
    }

    /** The inputs are immutable, and a change replaces the object. */
    @SuppressWarnings("ReferenceEquality")
    private static boolean areSameObjects(List<Object> first, List<Object> second) {
        return IntStream.range(0, first.size()).allMatch(i -> first.get(i) == second.get(i));
    }
}
