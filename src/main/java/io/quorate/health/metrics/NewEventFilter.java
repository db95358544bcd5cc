package io.quorate.health.metrics;

import io.quorate.control.observe.readmodel.FleetEvent;
import io.quorate.control.observe.readmodel.ReadModel;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;

/**
 * Forwards each new detection, recovery and leader change to a listener once. It drops the history that a node replays
 * after a restart, and leadership events that only confirm a known leader.
 */
public final class NewEventFilter implements Consumer<FleetEvent> {

    private final Instant nodeStartedAt;
    private final Consumer<FleetEvent> listener;
    private final AtomicReference<Optional<String>> leader;

    public NewEventFilter(ReadModel readModel, Consumer<FleetEvent> listener) {
        this.nodeStartedAt = readModel.node().startedAt();
        this.leader = new AtomicReference<>(readModel.leadership().leader());
        this.listener = listener;
    }

    @Override
    public void accept(FleetEvent event) {
        if (isNew(event)) {
            listener.accept(event);
        }
    }

    private boolean isNew(FleetEvent event) {
        if (event instanceof FleetEvent.FailureDetected detectedEvent) {
            return detectedEvent.detection().startedAt().isAfter(nodeStartedAt);
        }
        if (event instanceof FleetEvent.RecoveryStarted startedEvent) {
            return startedEvent.recovery().startedAt().isAfter(nodeStartedAt);
        }
        if (event instanceof FleetEvent.RecoveryEnded endedEvent) {
            return endedEvent.recovery().ended().filter(nodeStartedAt::isBefore).isPresent();
        }
        return event instanceof FleetEvent.LeadershipChanged leadershipEvent
                && !leader.getAndSet(leadershipEvent.leadership().leader())
                        .equals(leadershipEvent.leadership().leader());
    }
}
