package io.quorate.recovery.run.failover;

import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.Topology;
import io.quorate.recovery.plan.Measurement;
import io.quorate.recovery.plan.failover.AcknowledgerQuorum;
import io.quorate.recovery.plan.failover.PrimaryFailure;
import io.quorate.recovery.run.RecoveryContext;
import java.time.Duration;
import java.util.List;

/**
 * Probes the acknowledging replicas of a lossless cluster after the freeze. A position does not show whether the replica
 * has restarted since the diagnosis, and so may have lost relay logs.
 */
final class AcknowledgerRecheck {

    private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(5);

    private AcknowledgerRecheck() {}

    /** Returns the measurement in which such replicas count as failed. Probes nothing in other clusters. */
    static Measurement run(RecoveryContext context, PrimaryFailure failure, Measurement measurement) {
        AcknowledgerQuorum quorum =
                AcknowledgerQuorum.of(failure, context.policy()).orElse(null);
        if (quorum == null) {
            return measurement;
        }
        List<InstanceKey> replicas = quorum.members().stream()
                .filter(key -> measurement.positions().containsKey(key)
                        && !measurement.connectingReplicas().contains(key))
                .filter(key -> failure.topology()
                        .member(key)
                        .filter(quorum::mayHaveLostRelayLogs)
                        .isEmpty())
                .toList();
        Topology probed = context.refresh(failure.topology(), replicas, PROBE_TIMEOUT);
        Measurement result = measurement;
        for (InstanceKey key : replicas) {
            Member replica = probed.member(key).orElseThrow();
            if (!replica.isLastCheckValid()) {
                result = result.withFailure(key, "it stopped answering");
            } else if (quorum.mayHaveLostRelayLogs(replica)) {
                result = result.withFailure(key, "it restarted during the failover");
            }
        }
        return result;
    }
}
