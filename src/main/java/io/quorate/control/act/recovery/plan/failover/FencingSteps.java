package io.quorate.control.act.recovery.plan.failover;

import io.quorate.control.act.operations.plan.ClientStep;
import io.quorate.control.act.operations.plan.EventHandover;
import io.quorate.control.act.operations.plan.Plan;
import io.quorate.control.act.operations.plan.ServerSteps;
import io.quorate.control.act.operations.plan.ServerSteps.FailurePolicy;
import io.quorate.control.act.operations.plan.SettingStep;
import io.quorate.control.act.operations.plan.Stage;
import io.quorate.control.act.operations.plan.Step;
import io.quorate.control.act.recovery.plan.RecoveryPolicy;
import io.quorate.model.InstanceKey;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Builds the steps that stop the writes of a failed primary or of a lost candidate, and those that restore the primary's. */
public record FencingSteps(RecoveryPolicy policy, PrimaryFailure failure) {

    /** Bounds the time spent on a dead server. The recovery does not wait for the fencing of such a server. */
    private static final Duration FENCING_TIMEOUT = Duration.ofSeconds(5);

    /**
     * Fences a server that may be writable; empty if the policy leaves that to hooks. The server is set read-only, then
     * its clients are disconnected so that they look for the new primary. Commits that wait for a semi-sync
     * acknowledgement are released last, when no client is left to see them succeed. A lossless primary keeps semi-sync,
     * which shows that it has acknowledged nothing since its failure.
     */
    public Plan fence(InstanceKey server) {
        if (!policy.promotion().appliesMySqlPromotion()) {
            return Plan.EMPTY;
        }
        List<Step> steps = new ArrayList<>();
        steps.add(new Step.SetReadOnly(
                server, /* readOnly= */ true, /* superReadOnly= */ true, FENCING_TIMEOUT, /* isForced= */ true));
        steps.add(new ClientStep.DisconnectClients(server));
        if (isSemiSyncSource(server) && !policy.durability().isLossless()) {
            steps.add(new Step.SetSemiSync(server, Step.SetSemiSync.Side.SOURCE, false));
        }
        failure.topology()
                .instance(server)
                .filter(oldPrimary -> policy.promotion().movesScheduledEvents())
                .flatMap(EventHandover::disableEventsStep)
                .ifPresent(steps::add);
        return Plan.of("Try to fence " + server, new ServerSteps(server, FailurePolicy.REPORT_ONLY, steps));
    }

    private boolean isSemiSyncSource(InstanceKey server) {
        return failure.topology()
                .instance(server)
                .filter(instance -> instance.semiSync().sourceEnabled())
                .isPresent();
    }

    /**
     * Sets the failed primary read-only, including {@code super_read_only}. Privileged accounts must be blocked too,
     * because two writable servers are worse than none.
     */
    public Plan setReadOnly() {
        return setReadOnly(FENCING_TIMEOUT, /* isForced= */ false);
    }

    /** Reads the status on the statement's own connection, because the server may have restarted since any probe. */
    public Plan readStatusAndSetReadOnly() {
        return setReadOnly(FENCING_TIMEOUT, /* isForced= */ false, new Step.ReadPositions(failure.failed()));
    }

    /**
     * For a primary that returns when the promotion can no longer be undone. Its semi-sync commits wait for replicas that are
     * stopped, so the plan releases those commits, as a fence does.
     */
    public Plan setReturnedPrimaryReadOnly() {
        return setReadOnly(FENCING_TIMEOUT, isSemiSyncSource(failure.failed()));
    }

    /**
     * As {@code setReadOnly()} with a short timeout. For a server whose commits hang, where the statement would wait
     * for those commits.
     */
    public Plan setReadOnlyQuickly() {
        return setReadOnly(Duration.ofSeconds(1), /* isForced= */ false);
    }

    private Plan setReadOnly(Duration timeout, boolean isForced, Step... firstSteps) {
        InstanceKey key = failure.failed();
        List<Step> steps = new ArrayList<>(List.of(firstSteps));
        steps.add(new Step.SetReadOnly(key, /* readOnly= */ true, /* superReadOnly= */ true, timeout, isForced));
        return Plan.of(
                "Try to set " + key + " read-only",
                ServerSteps.of(key, FailurePolicy.REPORT_ONLY, steps.toArray(Step[]::new)));
    }

    /**
     * Enables {@code offline_mode} on a primary that cannot be set read-only because its commits hang. Afterwards no
     * client gets a reply to a write.
     */
    public Plan enableOfflineMode() {
        return Plan.of(
                "Enable offline_mode on " + failure.failed(),
                ServerSteps.of(
                        failure.failed(),
                        FailurePolicy.REPORT_ONLY,
                        new SettingStep.SetOfflineMode(failure.failed(), true)));
    }

    /** Undoes {@link #setReadOnly()} and {@link #enableOfflineMode}. Each part runs even if the other fails. */
    public Plan restoreWrites(boolean wasOfflineModeEnabled) {
        List<Stage> stages = new ArrayList<>();
        stages.add(Stage.of(
                "Make " + failure.failed() + " writable again",
                ServerSteps.of(
                        failure.failed(),
                        FailurePolicy.REPORT_ONLY,
                        new Step.SetReadOnly(
                                failure.failed(),
                                /* readOnly= */ false,
                                /* superReadOnly= */ false,
                                FENCING_TIMEOUT))));
        if (wasOfflineModeEnabled) {
            stages.add(Stage.of(
                    "Disable offline_mode on " + failure.failed(),
                    ServerSteps.of(
                            failure.failed(),
                            FailurePolicy.REPORT_ONLY,
                            new SettingStep.SetOfflineMode(failure.failed(), false))));
        }
        return new Plan(stages);
    }
}
