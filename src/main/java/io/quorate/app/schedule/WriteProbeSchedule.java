package io.quorate.app.schedule;

import akka.actor.typed.ActorSystem;
import io.quorate.analysis.WriteTarget;
import io.quorate.concurrent.PeriodicTask;
import io.quorate.config.Configuration;
import io.quorate.config.LiveConfiguration;
import io.quorate.config.mapping.ToProbing;
import io.quorate.log.ReplicatedLog;
import io.quorate.model.InstanceKey;
import io.quorate.model.RecoveryRecord;
import io.quorate.mysql.WriteProbeTable;
import io.quorate.mysql.jdbc.JdbcServerGateways;
import io.quorate.probing.WriteProber;
import io.quorate.readmodel.ClusterView;
import io.quorate.readmodel.ReadModel;
import io.quorate.settings.RecoveryKeys;
import io.quorate.settings.TopologyKeys;
import io.quorate.supervision.Supervisors;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Makes the leader test, every {@code WriteProbeSeconds}, whether each primary accepts writes. */
public final class WriteProbeSchedule {

    private final ReplicatedLog log;
    private final ReadModel readModel;
    private final InstantSource clock;
    private final Function<Plan, WriteProber> factory;
    private Optional<Plan> plan = Optional.empty();
    private Optional<WriteProber> prober = Optional.empty();
    private long seconds;

    private record Plan(WriteProbeTable table, int intervalSeconds, Duration timeout) {
        static Optional<Plan> of(Configuration c) {
            return ToProbing.writeProbeTable(c)
                    .map(table -> new Plan(
                            table,
                            c.get(TopologyKeys.WRITE_PROBE_SECONDS),
                            c.duration(TopologyKeys.WRITE_PROBE_TIMEOUT_SECONDS)));
        }
    }

    private WriteProbeSchedule(
            ReplicatedLog log, ReadModel readModel, InstantSource clock, Function<Plan, WriteProber> factory) {
        this.log = log;
        this.readModel = readModel;
        this.clock = clock;
        this.factory = factory;
    }

    /** @param blocking runs the writes */
    public static void start(
            LiveConfiguration live,
            ActorSystem<?> system,
            ReplicatedLog log,
            ReadModel readModel,
            JdbcServerGateways gateways,
            Supervisors supervisors,
            Executor blocking,
            InstantSource clock) {
        if (live.current().get(RecoveryKeys.OBSERVE_ONLY)) {
            return;
        }
        WriteProbeSchedule schedule = new WriteProbeSchedule(
                log,
                readModel,
                clock,
                plan -> new WriteProber(
                        key -> gateways.forWriteProbe(key, plan.table(), plan.timeout()),
                        supervisors::observeWrite,
                        blocking,
                        clock));
        Supplier<Optional<Plan>> configured = live.part(Plan::of);
        PeriodicTask.schedule(
                Duration.ofSeconds(1), system, "Failed to run the write probes", () -> schedule.tick(configured.get()));
    }

    private synchronized void tick(Optional<Plan> configured) {
        if (!configured.equals(plan)) {
            prober.ifPresent(previous -> previous.round(Set.of()));
            prober = configured.map(factory);
            plan = configured;
        }
        if (plan.isPresent() && ++seconds % plan.get().intervalSeconds() == 0) {
            prober.orElseThrow().round(log.leadership().isLeader() ? targets() : Set.of());
        }
    }

    /** Returns the primaries to test. Clusters with a running recovery are skipped. */
    private Set<InstanceKey> targets() {
        Set<String> recoveringClusters = log.state().recoveries().recoveries().stream()
                .filter(RecoveryRecord::isRunning)
                .map(recovery -> recovery.failure().clusterName())
                .collect(Collectors.toSet());
        return readModel.view().clusters().stream()
                .map(ClusterView::topology)
                .filter(topology -> !recoveringClusters.contains(topology.name()))
                .flatMap(topology -> WriteTarget.of(topology, clock.instant()).stream())
                .collect(Collectors.toSet());
    }
}
