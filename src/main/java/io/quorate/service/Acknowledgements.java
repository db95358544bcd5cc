package io.quorate.service;

import io.quorate.consensus.statemachine.RecoveryChange.Acknowledge;
import io.quorate.consensus.statemachine.RecoveryChange.Acknowledge.Scope;
import io.quorate.control.observe.readmodel.ClusterRecoveries;
import io.quorate.model.InstanceKey;
import io.quorate.model.RecoveryRecord;
import io.quorate.service.api.v2.ProblemCode;
import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * Acknowledges recoveries, so that they no longer block the next recovery. Numeric results are the number of recoveries
 * acknowledged.
 */
public record Acknowledgements(FleetLookup fleet, Changes changes) {

    public record Note(String owner, String comment) {
        public Note {
            if (comment.isBlank()) {
                throw Rejected.invalidField("comment", "is empty; give the reason for the acknowledgement");
            }
        }
    }

    /** Refuses an unknown or running recovery. */
    public CompletionStage<RecoveryRecord> acknowledgeRecovery(Requester requester, String uid, Note note) {
        RecoveryRecord recovery = FleetLookup.recovery(fleet.state(), uid);
        if (recovery.isRunning()) {
            throw new Rejected(
                    ProblemCode.REFUSED_BY_STATE,
                    "the recovery of " + recovery.failure().key() + " is still running");
        }
        return changes.propose(requester, change(new Scope(Scope.Kind.UID, recovery.uid()), note))
                .thenApply(state -> FleetLookup.recovery(state, recovery.uid()));
    }

    /** Acknowledges the recovery with this numeric ID or UID. Completes with 0 if the recovery is unknown. */
    public CompletionStage<Long> acknowledgeIfPresent(Requester requester, String id, Note note) {
        boolean isNumericId = history().stream()
                .anyMatch(recovery -> Long.toString(recovery.id()).equals(id));
        return changes.proposeAndCount(
                requester, change(new Scope(isNumericId ? Scope.Kind.ID : Scope.Kind.UID, id), note));
    }

    /**
     * Acknowledges a cluster's recoveries. The hint is a cluster name, an alias, one of the cluster's servers, or a
     * name that the cluster had during a recovery.
     */
    public CompletionStage<Long> acknowledgeCluster(Requester requester, String hint, Note note) {
        List<Scope> scopes = ClusterRecoveries.scopesToAcknowledge(hint, fleet.findCluster(hint), history());
        if (scopes.isEmpty()) {
            throw fleet.unknownCluster(hint);
        }
        return acknowledgeEach(requester, scopes, note);
    }

    public CompletionStage<Long> acknowledgeInstance(Requester requester, InstanceKey key, Note note) {
        return acknowledgeEach(requester, ClusterRecoveries.scopesToAcknowledge(key, history()), note);
    }

    public CompletionStage<Long> acknowledgeAll(Requester requester, Note note) {
        return changes.proposeAndCount(requester, change(new Scope(Scope.Kind.ALL, ""), note));
    }

    private CompletionStage<Long> acknowledgeEach(Requester requester, List<Scope> scopes, Note note) {
        return changes.proposeAll(
                requester, scopes.stream().map(scope -> change(scope, note)).toList());
    }

    private Acknowledge change(Scope scope, Note note) {
        return new Acknowledge(scope, note.owner(), note.comment(), fleet.now());
    }

    private List<RecoveryRecord> history() {
        return fleet.state().recoveries().recoveries();
    }
}
