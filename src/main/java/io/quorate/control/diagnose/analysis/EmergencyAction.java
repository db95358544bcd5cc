package io.quorate.control.diagnose.analysis;

import io.quorate.model.InstanceKey;
import java.time.Duration;
import java.util.List;

/**
 * An action that collects evidence which a diagnosis lacks. Every analysis requests it again until the evidence
 * arrives, and {@link EmergencyThrottle} limits its rate.
 *
 * @param targets the servers to probe or reconnect
 * @param source the server whose state is in doubt
 * @param minInterval the minimum time between two runs on one target; for reconnects, the interval applies separately
 *     to each source
 * @param reason one clause for the audit log
 */
public record EmergencyAction(
        Kind kind, List<InstanceKey> targets, InstanceKey source, Duration minInterval, String reason) {

    public EmergencyAction {
        targets = List.copyOf(targets);
    }

    public EmergencyAction withTargets(List<InstanceKey> newTargets) {
        return new EmergencyAction(kind, newTargets, source, minInterval, reason);
    }

    public EmergencyAction withMinInterval(Duration newMinInterval) {
        return new EmergencyAction(kind, targets, source, newMinInterval, reason);
    }

    public enum Kind {
        /** An immediate full probe of the source. */
        PROBE_SOURCE,
        /** Immediate full probes of the replicas. */
        PROBE_REPLICAS,
        /**
         * Restarts the targets' I/O threads so that they must reconnect to their source, then probes the targets. The
         * replica of a hung source otherwise waits for {@code replica_net_timeout}, by default a minute. A reconnect
         * shows the source's state within a second or two.
         *
         * <p>{@code replica_net_timeout} is also the connect timeout, so it must be lowered to one second while the
         * thread starts. If the source is hung, the replica then reports a lost connection after one second. With the
         * default timeout, the thread would still be connecting when a recovery starts. Stopping the thread would then
         * block the recovery for two seconds (MySQL) or for the whole timeout (MariaDB).
         *
         * <p>This action changes servers, so it is audited and obeys the global recovery switch and the cluster
         * filters.
         */
        RESTART_REPLICA_IO_THREADS
    }
}
