package io.quorate.control.act.recovery.plan.converge;

import io.quorate.control.act.operations.plan.SettingStep;
import io.quorate.control.act.operations.plan.Step;
import io.quorate.model.SemiSync;
import io.quorate.model.SemiSyncSettings;
import io.quorate.model.intent.ServerIntent;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Restores the semi-sync settings of a candidate that was not promoted. Its applier would otherwise wait for replicas. */
record CandidateSettings(ConvergenceInput input) {

    List<Step> restoreSteps() {
        SemiSync current = input.server().semiSync();
        Optional<ServerIntent.Previous> previous = input.entry().previous();
        List<Step> steps = new ArrayList<>();
        if (current.sourceEnabled()
                && !previous.map(ServerIntent.Previous::isSemiSyncSource).orElseGet(this::hasOwnAcknowledger)) {
            steps.add(new Step.SetSemiSync(input.key(), Step.SetSemiSync.Side.SOURCE, false));
        }
        previous.flatMap(ServerIntent.Previous::semiSync)
                .filter(settings -> current.isAvailable()
                        && !input.policy().durability().isManaged()
                        && !settings.equals(SemiSyncSettings.of(current)))
                .ifPresent(settings -> steps.add(new SettingStep.ConfigureSemiSync(input.key(), settings)));
        return steps;
    }

    private boolean hasOwnAcknowledger() {
        return input.server().replicas().stream()
                .filter(key -> !input.others().formerReplicas().contains(key))
                .flatMap(key -> input.others().probe(key).stream())
                .anyMatch(replica -> replica.semiSync().replicaEnabled());
    }
}
