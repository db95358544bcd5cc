package io.quorate.reconcile.plan;

import io.quorate.model.Acknowledgers;
import io.quorate.model.InstanceKey;
import io.quorate.text.Plurals;
import java.util.Optional;
import java.util.stream.Collectors;

/** The sentences with which the audit log and the timeline describe the steps towards a declared durability. */
public final class DurabilityMessages {

    private DurabilityMessages() {}

    /** Empty if neither the guarantee nor the acknowledging replicas have changed. */
    public static Optional<String> ofRecord(InstanceKey primary, Acknowledgers before, Acknowledgers after) {
        if (before.count() == after.count() && before.servers().equals(after.servers())) {
            return Optional.empty();
        }
        String servers = after.servers().stream().map(InstanceKey::toString).collect(Collectors.joining(", "));
        if (after.isGuaranteed()) {
            return Optional.of(
                    "Every acknowledged commit of " + primary + " is on at least " + after.count() + " of " + servers);
        }
        return Optional.of(
                before.isGuaranteed()
                        ? "Commits of " + primary + " are no longer guaranteed to survive a failover"
                        : "Chose " + servers + " to acknowledge the commits of " + primary);
    }

    /** Empty for a change that has no effect until a later promotion. */
    public static Optional<String> ofChange(DurabilityStep.ServerChange change) {
        InstanceKey server = change.server();
        if (change instanceof DurabilityStep.LoadPlugins) {
            return Optional.of("Loaded the semi-sync plugins on " + server);
        } else if (change instanceof DurabilityStep.DisableSource) {
            return Optional.of("Disabled source-side semi-sync on " + server);
        } else if (change instanceof DurabilityStep.WaitForReplicas wait) {
            return Optional.of(
                    wait.count() == 0
                            ? "Disabled semi-sync on " + server + ": its commits no longer wait for a replica"
                            : "Made the commits of " + server + " wait for " + Plurals.of(wait.count(), "replica"));
        } else if (change instanceof DurabilityStep.EnableReplica) {
            return Optional.of("Enabled replica-side semi-sync on " + server);
        } else if (change instanceof DurabilityStep.DisableReplica) {
            return Optional.of("Disabled replica-side semi-sync on " + server);
        } else if (change instanceof DurabilityStep.ReleaseCommits || change instanceof DurabilityStep.EndWait) {
            return Optional.of(
                    "Released the commits of " + server + " that waited although replicas had received them");
        }
        return Optional.empty();
    }
}
