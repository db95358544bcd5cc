package io.quorate.control.act.recovery.run;

import io.quorate.control.diagnose.analysis.DiagnosisCode;
import io.quorate.model.FailureSummary;
import io.quorate.model.InstanceKey;
import io.quorate.model.RecoveryKind;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.Topology;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The input of one recovery.
 *
 * @param uid identifies the recovery from its detection to its last hook
 * @param failure the diagnosis, as it is stored in the history
 * @param kind empty to only record the failure and run the detection hooks
 * @param topology the cluster at the time of the diagnosis
 * @param isForced whether the global recovery switch, cluster filters and block periods are ignored, as for an
 *     operator's command
 * @param designatedSuccessor the replica that the operator wants promoted; empty to let the rules choose
 * @param predecessor the interrupted recovery that is being resumed
 */
public record RecoveryRequest(
        String uid,
        FailureSummary failure,
        Optional<RecoveryKind> kind,
        Topology topology,
        boolean isForced,
        Optional<InstanceKey> designatedSuccessor,
        boolean skipsHooks,
        Optional<RecoveryRecord> predecessor) {

    public static RecoveryRequest automatic(
            String uid, FailureSummary failure, Optional<RecoveryKind> kind, Topology topology) {
        return new RecoveryRequest(uid, failure, kind, topology, false, Optional.empty(), false, Optional.empty());
    }

    public static RecoveryRequest forced(
            String uid,
            FailureSummary failure,
            RecoveryKind kind,
            Topology topology,
            Optional<InstanceKey> designatedSuccessor,
            boolean skipsHooks) {
        return new RecoveryRequest(
                uid,
                kind == RecoveryKind.TAKEOVER
                        ? failure
                        : withOptions(failure, new FailureSummary.Options(designatedSuccessor, skipsHooks)),
                Optional.of(kind),
                topology,
                true,
                designatedSuccessor,
                skipsHooks,
                Optional.empty());
    }

    /** Before log format 10, only these lines of evidence are stored. */
    private static FailureSummary withOptions(FailureSummary failure, FailureSummary.Options options) {
        List<String> evidence = new ArrayList<>(failure.evidence());
        evidence.add("requested by an operator");
        options.successor().ifPresent(successor -> evidence.add("requested successor: " + successor.toUriAuthority()));
        if (options.skipsHooks()) {
            evidence.add("requested without hooks");
        }
        return failure.with(evidence, failure.trigger(), Optional.of(options));
    }

    /**
     * A request that resumes an interrupted recovery, with the operator's options. If the interrupted recovery had
     * already chosen a successor, the request is forced, so that no switch or filter can leave the failover half done.
     */
    public static RecoveryRequest resuming(String uid, RecoveryRecord interruptedRecovery, Topology topology) {
        Optional<FailureSummary.Options> options = interruptedRecovery.failure().options();
        boolean hasChosenSuccessor = interruptedRecovery
                .intent()
                .flatMap(intent -> intent.successor())
                .isPresent();
        return new RecoveryRequest(
                uid,
                interruptedRecovery.failure(),
                Optional.of(interruptedRecovery.kind()),
                topology,
                hasChosenSuccessor || options.isPresent(),
                interruptedRecovery.designatedSuccessor(),
                options.filter(FailureSummary.Options::skipsHooks).isPresent(),
                Optional.of(interruptedRecovery));
    }

    public boolean isTakeover() {
        return kind.equals(Optional.of(RecoveryKind.TAKEOVER));
    }

    /**
     * Whether the primary to be replaced may still be running: an operator forces the failover, or the primary is
     * reachable but cannot write or refuses clients.
     */
    public boolean primaryMayBeRunning() {
        return failure.trigger() == FailureSummary.Trigger.FORCED_FAILOVER
                || primaryCannotWrite()
                || primaryRefusesClients();
    }

    /**
     * Whether the primary is being replaced because it refuses new clients. It still serves its open connections, so it
     * must be set read-only before a promotion.
     */
    public boolean primaryRefusesClients() {
        return failure.analysis().equals(DiagnosisCode.REFUSES_CLIENTS.apiName())
                && failure.trigger() != FailureSummary.Trigger.FORCED_FAILOVER;
    }

    /**
     * Whether the primary is being replaced because it cannot commit. It may resume at any moment, so its writes must
     * be stopped before a promotion.
     */
    public boolean primaryCannotWrite() {
        return failure.analysis().equals(DiagnosisCode.PRIMARY_CANNOT_WRITE.apiName());
    }

    /** The intent of the interrupted recovery; empty if it had not begun to change servers. */
    public Optional<RecoveryRecord.RecoveryIntent> inheritedIntent() {
        return predecessor.flatMap(RecoveryRecord::intent);
    }
}
