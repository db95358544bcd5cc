package io.quorate.control.diagnose.supervision;

import io.quorate.control.act.reconcile.ForcedReconnects;
import io.quorate.control.act.recovery.run.RecoveryServices;
import io.quorate.control.act.recovery.run.control.RecoveryRunner;
import io.quorate.control.diagnose.policy.ClusterPolicy;
import io.quorate.control.diagnose.supervision.peers.Agreement;
import io.quorate.control.observe.probing.Probers;
import io.quorate.control.observe.readmodel.ReadModel;
import io.quorate.control.observe.readmodel.ViewPublisher;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * The services that all supervisors of a node share.
 *
 * @param views receives each cluster's topology and diagnoses
 * @param readModel gives cluster aliases and the servers of other clusters
 * @param recovery the recovery services, which include the replicated log, the clock and the policies
 * @param changelogRetention how long changes of diagnoses are kept ({@code UnseenInstanceForgetHours})
 * @param startedAt when this process began to probe; older observations do not count as evidence
 * @param agreement collects the other nodes' votes on failures
 * @param background runs tasks at a lower priority than the supervisors' other work
 * @param largeFleetSize from this number of servers on, healthy clusters are reviewed in batches and less often
 */
public record SupervisionServices(
        Probers probers,
        ViewPublisher views,
        ReadModel readModel,
        RecoveryServices recovery,
        RecoveryRunner runner,
        ForcedReconnects reconnects,
        Supplier<Duration> changelogRetention,
        Instant startedAt,
        Agreement agreement,
        Executor background,
        int largeFleetSize) {

    boolean isFleetLarge() {
        return recovery.log().state().fleet().known().size() >= largeFleetSize;
    }

    /** The cluster's current settings. */
    ClusterPolicy policy(String clusterName) {
        return recovery.policies().of(clusterName);
    }
}
