package io.quorate.app.schedule;

import akka.actor.typed.ActorSystem;
import io.quorate.adapters.mysql.WriteProbeTable;
import io.quorate.adapters.mysql.jdbc.JdbcServerGateways;
import io.quorate.base.concurrent.PeriodicTask;
import io.quorate.config.Configuration;
import io.quorate.config.LiveConfiguration;
import io.quorate.config.keys.RecoveryKeys;
import io.quorate.config.keys.TopologyKeys;
import io.quorate.consensus.log.ReplicatedLog;
import io.quorate.consensus.statemachine.Claims;
import io.quorate.control.diagnose.analysis.WriteTarget;
import io.quorate.control.diagnose.policy.Policies;
import io.quorate.control.diagnose.supervision.Supervisors;
import io.quorate.control.observe.probing.WriteProber;
import io.quorate.control.observe.readmodel.ClusterView;
import io.quorate.control.observe.readmodel.ReadModel;
import io.quorate.model.InstanceKey;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Schedules write probes: every {@code WriteProbeSeconds}, the leader tests whether each primary accepts writes. */
public final class WriteProbeSchedule {

    private final ReplicatedLog log;
    private final ReadModel readModel;
    private final Policies policies;
    private final InstantSource clock;
    private final Function<WriteProbeSettings, WriteProber> proberFactory;
    private Optional<WriteProbeSettings> settings = Optional.empty();
    private Optional<WriteProber> prober = Optional.empty();
    private long elapsedSeconds;

    private record WriteProbeSettings(WriteProbeTable table, int intervalSeconds, Duration timeout) {
        static Optional<WriteProbeSettings> of(Configuration c) {
            // Without a stated interval, each cluster's policy decides whether it is tested.
            int interval = c.isSetByUser(TopologyKeys.WRITE_PROBE_SECONDS)
                    ? c.get(TopologyKeys.WRITE_PROBE_SECONDS)
                    : TopologyKeys.USUAL_WRITE_PROBE_SECONDS;
            return WriteProbeTable.parse(c.get(TopologyKeys.WRITE_PROBE_TABLE))
                    .filter(_ -> interval > 0)
                    .map(table -> new WriteProbeSettings(
                            table, interval, c.duration(TopologyKeys.WRITE_PROBE_TIMEOUT_SECONDS)));
        }
    }

    private WriteProbeSchedule(
            ReplicatedLog log,
            ReadModel readModel,
            Policies policies,
            InstantSource clock,
            Function<WriteProbeSettings, WriteProber> proberFactory) {
        this.log = log;
        this.readModel = readModel;
        this.policies = policies;
        this.clock = clock;
        this.proberFactory = proberFactory;
    }

    /** @param blockingExecutor runs the writes */
    public static void start(
            LiveConfiguration liveConfiguration,
            ActorSystem<?> system,
            ReplicatedLog log,
            ReadModel readModel,
            Policies policies,
            JdbcServerGateways gateways,
            Supervisors supervisors,
            Executor blockingExecutor,
            InstantSource clock) {
        if (liveConfiguration.current().get(RecoveryKeys.OBSERVE_ONLY)) {
            return;
        }
        WriteProbeSchedule schedule = new WriteProbeSchedule(
                log,
                readModel,
                policies,
                clock,
                settings -> new WriteProber(
                        key -> gateways.forWriteProbe(key, settings.table(), settings.timeout()),
                        supervisors::observeWrite,
                        blockingExecutor,
                        clock));
        Supplier<Optional<WriteProbeSettings>> configuredSettings = liveConfiguration.derive(WriteProbeSettings::of);
        PeriodicTask.schedule(
                Duration.ofSeconds(1),
                system,
                "Failed to run the write probes",
                () -> schedule.tick(configuredSettings.get()));
    }

    private synchronized void tick(Optional<WriteProbeSettings> configuredSettings) {
        if (!configuredSettings.equals(settings)) {
            prober.ifPresent(previousProber -> previousProber.probeAll(Set.of(), this::isSuspected));
            prober = configuredSettings.map(proberFactory);
            settings = configuredSettings;
        }
        if (settings.isPresent() && ++elapsedSeconds % settings.get().intervalSeconds() == 0) {
            prober.orElseThrow().probeAll(log.leadership().isLeader() ? targets() : Set.of(), this::isSuspected);
        }
    }

    private boolean isSuspected(InstanceKey primary) {
        return readModel.view().member(primary).filter(WriteTarget::isSuspected).isPresent();
    }

    /** Returns the primaries to test. Clusters with a running recovery are skipped. */
    private Set<InstanceKey> targets() {
        return readModel.view().clusters().stream()
                .map(ClusterView::topology)
                .filter(topology -> policies.of(topology.name()).hasWriteProbe())
                .filter(topology -> Claims.recoveryIn(log.state(), topology).isEmpty())
                .flatMap(topology -> WriteTarget.of(topology, clock.instant()).stream())
                .collect(Collectors.toSet());
    }
}
