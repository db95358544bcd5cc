package io.quorate.app.schedule;

import akka.actor.typed.ActorSystem;
import io.quorate.app.process.ErrorText;
import io.quorate.base.concurrent.PeriodicTask;
import io.quorate.config.Configuration;
import io.quorate.config.keys.DiscoveryKeys;
import io.quorate.consensus.log.ReplicatedLog;
import io.quorate.consensus.statemachine.TopologyChange.RecordTopologies;
import io.quorate.consensus.statemachine.TopologyHistory;
import io.quorate.control.observe.readmodel.ReadModel;
import io.quorate.control.observe.readmodel.TopologyRecorder;
import io.quorate.model.TopologySnapshot;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;

/** Takes a snapshot of all topologies on the leader, every {@code SnapshotTopologiesIntervalHours}. */
public final class TopologySnapshotSchedule {

    private static final Duration CHECK_INTERVAL = Duration.ofMinutes(1);

    private TopologySnapshotSchedule() {}

    public static void start(
            Configuration configuration,
            ActorSystem<?> system,
            ReplicatedLog log,
            ReadModel readModel,
            InstantSource clock) {
        Duration interval = configuration.duration(DiscoveryKeys.SNAPSHOT_TOPOLOGIES_INTERVAL_HOURS);
        if (interval.isZero()) {
            return;
        }
        Runnable recordIfDue = () -> {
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
        PeriodicTask.schedule(CHECK_INTERVAL, system, "Failed to record the topology history", recordIfDue);
    }

    /** The interval counts from the newest snapshot, so a new leader continues the previous leader's schedule. */
    static boolean isDue(TopologyHistory history, Instant now, Duration interval) {
        List<TopologySnapshot> snapshots = history.snapshots();
        return snapshots.isEmpty()
                || !now.isBefore(snapshots.get(snapshots.size() - 1).at().plus(interval));
    }
}
