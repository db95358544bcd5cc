package io.quorate.control.act.recovery.run.failover;

import io.quorate.control.act.recovery.plan.Measurement;
import io.quorate.control.act.recovery.plan.failover.AcknowledgerQuorum;
import io.quorate.control.act.recovery.plan.failover.PrimaryFailure;
import io.quorate.control.act.recovery.run.RecoveryContext;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.Topology;
import java.time.Duration;
import java.util.List;

/**
 * Makes sure that the freeze of a lossless cluster is final. A position does not show whether a replica has restarted
 * since the diagnosis, and so may have lost relay logs, or whether its I/O thread is about to be started again.
 */
final class AcknowledgerRecheck {

    private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(10);

    private AcknowledgerRecheck() {}

    /**
     * Before the freeze, waits for forced reconnects that began before the recovery. Such a reconnect could start an I/O
     * thread after the freeze, and the replica would then acknowledge commits again.
     */
    static void awaitReconnects(RecoveryContext context, PrimaryFailure failure) {
        List<InstanceKey> members = AcknowledgerQuorum.of(failure, context.policy())
                .map(AcknowledgerQuorum::members)
                .orElse(List.of());
        long deadline = context.tasks().nanoTime() + PROBE_TIMEOUT.toNanos();
        while (members.stream().anyMatch(context.services().activity()::isReconnecting)
                && context.tasks().nanoTime() - deadline < 0) {
            context.tasks().sleep(POLL_INTERVAL);
        }
    }

    /** After the freeze, returns the measurement in which restarted replicas count as failed. Probes nothing in other clusters. */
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
        Topology probed = context.probes().refresh(failure.topology(), replicas, PROBE_TIMEOUT);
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
