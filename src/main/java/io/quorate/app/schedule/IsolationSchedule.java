package io.quorate.app.schedule;

import akka.actor.typed.ActorSystem;
import io.quorate.base.concurrent.PeriodicTask;
import io.quorate.config.Configuration;
import io.quorate.config.keys.RaftKeys;
import io.quorate.consensus.log.NodeClusterStatus;
import io.quorate.control.act.recovery.run.RecoveryServices;
import io.quorate.control.diagnose.supervision.isolation.IsolationGuard;
import io.quorate.control.observe.readmodel.ClusterView;
import io.quorate.control.observe.readmodel.ReadModel;
import io.quorate.service.port.LocalMember;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/**
 * Starts the periodic checks for {@code FenceIsolatedPrimary}. They run even if that setting is off, because a
 * cluster's policy can enable it at any time.
 */
public final class IsolationSchedule {
    private IsolationSchedule() {}

    public static void start(
            Configuration configuration,
            ActorSystem<?> system,
            RecoveryServices services,
            ReadModel readModel,
            LocalMember member) {
        if (configuration.get(RaftKeys.RAFT_DATA_DIR).isEmpty()) {
            return;
        }
        configuration.optionalText(RaftKeys.DATA_CENTER).ifPresent(dataCenter -> {
            IsolationGuard guard = new IsolationGuard(
                    services,
                    dataCenter,
                    () -> readModel.lookupView().clusters().stream()
                            .filter(cluster -> services.policies()
                                    .of(cluster.name())
                                    .fencesIsolatedPrimary(cluster.name(), cluster.alias()))
                            .map(ClusterView::topology)
                            .toList(),
                    () -> Optional.of(member.nodeCluster().status())
                            .filter(NodeClusterStatus::healthy)
                            .map(status -> status.lastContact().orElse(Duration.ZERO)),
                    Path.of(configuration.get(RaftKeys.RAFT_DATA_DIR), "isolation-fences.properties"));
            PeriodicTask.schedule(IsolationGuard.TICK_INTERVAL, system, "Isolation check failed", guard::tick);
        });
    }
}
