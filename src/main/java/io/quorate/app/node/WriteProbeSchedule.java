package io.quorate.app.node;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import io.quorate.analysis.WriteTarget;
import io.quorate.concurrent.PeriodicTask;
import io.quorate.config.Configuration;
import io.quorate.config.mapping.ToProbing;
import io.quorate.log.ReplicatedLog;
import io.quorate.model.InstanceKey;
import io.quorate.model.RecoveryRecord;
import io.quorate.mysql.jdbc.JdbcServerGateways;
import io.quorate.probing.WriteProbing;
import io.quorate.readmodel.ClusterView;
import io.quorate.readmodel.ReadModel;
import io.quorate.settings.RecoveryKeys;
import io.quorate.settings.TopologyKeys;
import io.quorate.supervision.Supervisors;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.stream.Collectors;

/** Has it tried every few seconds whether primaries can write ({@code WriteProbeSeconds}), by the node that leads. */
final class WriteProbeSchedule {

    private final ReplicatedLog log;
    private final ReadModel readModel;
    private final InstantSource clock;
    private final WriteProbing probing;

    private WriteProbeSchedule(ReplicatedLog log, ReadModel readModel, InstantSource clock, WriteProbing probing) {
        this.log = log;
        this.readModel = readModel;
        this.clock = clock;
        this.probing = probing;
    }

    /** @param blocking where writes run */
    static void start(
            Configuration configuration,
            ActorSystem<?> system,
            ReplicatedLog log,
            ReadModel readModel,
            JdbcServerGateways gateways,
            ActorRef<Supervisors.Command> supervisors,
            Executor blocking,
            InstantSource clock) {
        if (configuration.get(RecoveryKeys.OBSERVE_ONLY)) {
            return;
        }
        ToProbing.writes(configuration).ifPresent(table -> {
            Duration limit = configuration.duration(TopologyKeys.WRITE_PROBE_TIMEOUT_SECONDS);
            WriteProbing probing = new WriteProbing(
                    key -> gateways.forWriting(key, table, limit),
                    trial -> supervisors.tell(new Supervisors.Written(trial)),
                    blocking,
                    clock);
            WriteProbeSchedule trials = new WriteProbeSchedule(log, readModel, clock, probing);
            PeriodicTask.each(
                    configuration.duration(TopologyKeys.WRITE_PROBE_SECONDS),
                    system,
                    "Failed to run the write probes",
                    trials::round);
        });
    }

    private void round() {
        probing.round(log.leadership().isLeader() ? targets() : Set.of());
    }

    /** Whoever is being replaced, or replaces somebody, is left alone. */
    private Set<InstanceKey> targets() {
        Set<String> underRepair = log.state().recoveries().recoveries().stream()
                .filter(RecoveryRecord::isRunning)
                .map(recovery -> recovery.failure().clusterName())
                .collect(Collectors.toSet());
        return readModel.view().clusters().stream()
                .map(ClusterView::topology)
                .filter(topology -> !underRepair.contains(topology.name()))
                .flatMap(topology -> WriteTarget.of(topology, clock.instant()).stream())
                .collect(Collectors.toSet());
    }
}
