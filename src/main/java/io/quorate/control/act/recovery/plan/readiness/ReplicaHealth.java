package io.quorate.control.act.recovery.plan.readiness;

import io.quorate.control.diagnose.analysis.Diagnosis;
import io.quorate.control.diagnose.analysis.DiagnosisCode;
import io.quorate.control.diagnose.analysis.ServerRole;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.ReplicationChannel;
import java.util.List;
import java.util.Optional;

/** Finds diagnoses of stalled replicas, which cannot fetch or are not applying their source's transactions. */
final class ReplicaHealth {

    private ReplicaHealth() {}

    static Optional<Diagnosis> findStallDiagnosis(InstanceKey replica, List<Diagnosis> diagnoses) {
        return diagnoses.stream()
                .filter(diagnosis -> diagnosis.key().equals(replica) && isStalled(diagnosis.code()))
                .findFirst();
    }

    /** As {@link #findStallDiagnosis}, but empty if a failover would end the stall by starting the SQL thread. */
    static Optional<Diagnosis> findLastingStall(InstanceKey replica, ReadinessEvaluator.ClusterSnapshot snapshot) {
        boolean wouldBeStarted = snapshot.topology()
                .member(replica)
                .flatMap(Member::channel)
                .filter(ReplicationChannel::isOnlySqlThreadStopped)
                .isPresent();
        return findStallDiagnosis(replica, snapshot.diagnoses())
                .filter(diagnosis -> !wouldBeStarted || diagnosis.code() != DiagnosisCode.STUCK_REPLICA);
    }

    /**
     * Whether the code means that a replica is stalled. A failure to connect does not count, because that is also the
     * first sign of a primary's failure.
     */
    private static boolean isStalled(DiagnosisCode code) {
        return switch (code) {
            case WRITABLE_REPLICA,
                    FIRST_TIER_REPLICA_FAILING_TO_CONNECT_TO_PRIMARY,
                    BINLOG_SERVER_FAILING_TO_CONNECT_TO_SOURCE -> false;
            default -> code.serverRole() == ServerRole.REPLICA;
        };
    }

    static String describe(Diagnosis diagnosis) {
        return diagnosis.key() + " is diagnosed as " + diagnosis.code().apiName() + ": " + diagnosis.description();
    }
}
