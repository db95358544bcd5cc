package io.quorate.control.act.operations.plan.server;

import io.quorate.control.act.operations.plan.EventHandover;
import io.quorate.control.act.operations.plan.Plan;
import io.quorate.control.act.operations.plan.PlanContext;
import io.quorate.control.act.operations.plan.SettingStep;
import io.quorate.control.act.operations.plan.Step;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.PrimaryRole;
import java.util.List;
import java.util.Optional;

/**
 * Restores the semi-sync settings and scheduled events that a primary had before it restarted;
 * see {@link PrimaryRole}.
 *
 * @param semiSyncSteps the steps that restore semi-sync; they must succeed before the server is made writable
 * @param scheduledEventsPlan the plan that enables scheduled events. It runs after the server is writable, because an
 *     event that fires on a read-only server fails and can stop MySQL's event scheduler.
 */
record RoleRestoration(List<Step> semiSyncSteps, Plan scheduledEventsPlan) {

    static final RoleRestoration NONE = new RoleRestoration(List.of(), Plan.EMPTY);

    static RoleRestoration of(Instance server, PlanContext planContext) {
        InstanceKey key = server.key();
        Optional<PrimaryRole> role = planContext.member(key).flatMap(PrimaryRole::pendingRestore);
        return new RoleRestoration(
                role.flatMap(previousRole -> previousRole.semiSyncToRestoreOn(server))
                        .map(settings -> List.<Step>of(
                                new SettingStep.ConfigureSemiSync(key, settings),
                                new Step.SetSemiSync(key, Step.SetSemiSync.Side.SOURCE, true)))
                        .orElse(List.of()),
                role.map(previousRole -> EventHandover.setEnabledPlan(
                                key, previousRole.eventsToRunOn(server), /* isEnabled= */ true))
                        .orElse(Plan.EMPTY));
    }
}
