package io.quorate.sim;

import io.quorate.consensus.statemachine.Change;
import io.quorate.consensus.statemachine.MetadataChange;
import io.quorate.consensus.statemachine.Outcome;
import io.quorate.consensus.statemachine.RecoveryChange;
import io.quorate.consensus.statemachine.Transition;
import io.quorate.model.RecoveryRecord;
import java.util.Optional;

/** Writes the committed changes to the trace, and counts the {@link Coverage} events among them. */
record LogRecorder(Simulation simulation, Trace trace) implements SimRaft.Listener {

    @Override
    public void proposed(String node, Change change) {
        simulation.faults().countStepAndInjectDueFaults();
    }

    @Override
    public void elected(String node) {
        if (simulation.raft().epoch() > 1) {
            simulation.recordCoverage(Coverage.LEADER_CHANGE);
        }
    }

    @Override
    public void committed(String node, Change change, Transition transition) {
        Outcome outcome = transition.outcome();
        // The log messages already show the timeline.
        if (!(change instanceof RecoveryChange.RecordSteps)) {
            trace.add(
                    node, () -> "commit " + describe(change) + outcome.fold(id -> "", reason -> " REFUSED: " + reason));
        }
        if (outcome.isDone()) {
            coverageOf(change).ifPresent(simulation::recordCoverage);
        }
    }

    private static String describe(Change change) {
        String name = change.getClass().getSimpleName();
        if (change instanceof RecoveryChange.RegisterRecovery registration) {
            return name + " " + registration.kind() + " "
                    + registration.failure().analysis() + " of "
                    + registration.failure().key();
        }
        if (change instanceof RecoveryChange.RegisterDetection detection) {
            return name + " " + detection.failure().analysis() + " of "
                    + detection.failure().key();
        }
        if (change instanceof RecoveryChange.ReplaceRecovery replacement) {
            return name + " " + describe(replacement.replacement());
        }
        if (change instanceof RecoveryChange.RecordIntent intent) {
            return name + " " + intent.intent();
        }
        if (change instanceof RecoveryChange.ResolveRecovery resolution) {
            RecoveryRecord.Result result = resolution.result();
            return name + (result.isSuccessful() ? " successful " : " unsuccessful ") + result.successor() + " lost="
                    + result.lostReplicas() + " errors=" + result.errors();
        }
        if (change instanceof RecoveryChange.SetServerStatus status) {
            return name + " " + status.key() + " " + status.event() + " " + status.message();
        }
        return change instanceof MetadataChange || change instanceof RecoveryChange.AbandonRecovery
                ? change.toString()
                : name;
    }

    private Optional<Coverage> coverageOf(Change change) {
        if (change instanceof RecoveryChange.ResolveRecovery resolution) {
            return simulation.state().recoveries().recovery(resolution.uid()).map(LogRecorder::coverageOf);
        }
        if (change instanceof RecoveryChange.ReplaceRecovery) {
            return Optional.of(Coverage.RESUMED_RECOVERY);
        }
        if (change instanceof RecoveryChange.AbandonRecovery) {
            return Optional.of(Coverage.ABANDONED_RECOVERY);
        }
        if (change instanceof RecoveryChange.SetServerStatus status) {
            return switch (status.event()) {
                case REPOINT_PENDING -> Optional.of(Coverage.PENDING_REPOINT);
                case REJOINED ->
                    Optional.of(Coverage.REJOIN)
                            .filter(event -> !status.message().isEmpty());
                default -> Optional.empty();
            };
        }
        return Optional.of(Coverage.FORCED_RECONNECT)
                .filter(event -> change.forOlderNodes() instanceof MetadataChange.PutTag tag
                        && tag.name().equals(StatementChecks.RECONNECT_TAG));
    }

    private static Coverage coverageOf(RecoveryRecord endedRecovery) {
        if (!endedRecovery.result().orElseThrow().isSuccessful()) {
            return Coverage.UNSUCCESSFUL_RECOVERY;
        }
        return switch (endedRecovery.kind()) {
            case PRIMARY, CO_PRIMARY ->
                Invariants.isForced(endedRecovery) ? Coverage.FORCED_FAILOVER : Coverage.FAILOVER;
            case TAKEOVER -> Coverage.TAKEOVER;
            case INTERMEDIATE_SOURCE, GROUP_MEMBER -> Coverage.RELOCATION;
            case SEMI_SYNC, WRITABILITY -> Coverage.ADJUSTMENT;
        };
    }
}
