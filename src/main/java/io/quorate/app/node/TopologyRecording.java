package io.quorate.app.node;

import akka.actor.typed.ActorSystem;
import io.quorate.app.process.ErrorText;
import io.quorate.concurrent.PeriodicTask;
import io.quorate.config.Configuration;
import io.quorate.log.ReplicatedLog;
import io.quorate.model.TopologySnapshot;
import io.quorate.readmodel.ReadModel;
import io.quorate.readmodel.TopologyRecorder;
import io.quorate.settings.DiscoveryKeys;
import io.quorate.statemachine.TopologyChange.RecordTopologies;
import io.quorate.statemachine.TopologyHistory;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;

/** Records the topologies every few hours, on the node that leads ({@code SnapshotTopologiesIntervalHours}). */
final class TopologyRecording {

    private static final Duration LOOKS_EVERY = Duration.ofMinutes(1);

    private TopologyRecording() {}

    static void start(
            Configuration configuration,
            ActorSystem<?> system,
            ReplicatedLog log,
            ReadModel readModel,
            InstantSource clock) {
        Duration interval = configuration.duration(DiscoveryKeys.SNAPSHOT_TOPOLOGIES_INTERVAL_HOURS);
        if (interval.isZero()) {
            return;
        }
        Runnable look = () -> {
            Instant now = clock.instant();
            if (log.leadership().isLeader() && isDue(log.state().topologies(), now, interval)) {
                for (RecordTopologies change : TopologyRecorder.changes(readModel.view(), now)) {
                    log.propose(change).whenComplete((outcome, failure) -> {
                        if (failure != null) {
                            system.log().warn("Failed to record the topology history: {}", ErrorText.of(failure));
                        }
                    });
                }
            }
        };
        PeriodicTask.each(LOOKS_EVERY, system, "Failed to record the topology history", look);
    }

    /** Counted from the newest record, so that a new leader goes on where the last one stopped. */
    static boolean isDue(TopologyHistory history, Instant now, Duration interval) {
        List<TopologySnapshot> taken = history.snapshots();
        return taken.isEmpty() || !now.isBefore(taken.get(taken.size() - 1).at().plus(interval));
    }
}
