package io.quorate.control.act.reconcile.plan;

import io.quorate.base.text.Plurals;
import io.quorate.control.act.operations.plan.SettingStep.ConfigureSemiSync;
import io.quorate.control.act.operations.plan.SettingStep.PrepareSemiSync;
import io.quorate.control.act.operations.plan.Step;
import io.quorate.control.act.operations.plan.Step.SetSemiSync;
import io.quorate.control.act.operations.plan.Step.SetSemiSync.Side;
import io.quorate.model.Acknowledgers;
import io.quorate.model.DurabilityPolicy;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.PrimaryRole;
import io.quorate.model.ReplicationChannel;
import java.util.List;
import java.util.Optional;

/** One step towards the declared durability of a cluster. */
public sealed interface DurabilityStep {

    /** Stores the primary's record. */
    record StoreRecord(Acknowledgers acknowledgers) implements DurabilityStep {}

    record RemoveRecord(InstanceKey server) implements DurabilityStep {}

    /** Replaces the settings that the restarted primary is to get back. */
    record StoreRole(InstanceKey primary, PrimaryRole role) implements DurabilityStep {}

    /** Waits briefly and probes again, because the next decision compares two probes. */
    record ProbeAgain() implements DurabilityStep {}

    /**
     * Ends the primary's connection to a replica, so that the replica can leave the record.
     *
     * @param reason a clause for the audit log
     */
    record Disconnect(Instance replica, String reason) implements DurabilityStep {}

    /**
     * Changes one server.
     *
     * @param message for the audit log; empty for a change that has no effect until a later promotion
     * @param recordFirst the record that must be committed before the server is changed
     * @param channelToReconnect present if the I/O thread must be restarted for the change to take effect
     */
    record ServerChange(
            List<Step> steps,
            String message,
            Optional<Acknowledgers> recordFirst,
            Optional<ReplicationChannel> channelToReconnect)
            implements DurabilityStep {

        public InstanceKey server() {
            return steps.get(0).key();
        }
    }

    private static DurabilityStep change(String message, Step... steps) {
        return new ServerChange(List.of(steps), message, Optional.empty(), Optional.empty());
    }

    static DurabilityStep loadPlugins(InstanceKey server) {
        return change("Loaded the semi-sync plugins on " + server, new PrepareSemiSync(server, true));
    }

    /** Sets the source-side variables of a replica for a later promotion, without enabling the source side. */
    static DurabilityStep presetSource(InstanceKey server) {
        return change(
                "",
                new PrepareSemiSync(server, false),
                new ConfigureSemiSync(server, DurabilityPolicy.sourceSettings(1)));
    }

    static DurabilityStep disableSource(InstanceKey server) {
        return change("Disabled source-side semi-sync on " + server, new SetSemiSync(server, Side.SOURCE, false));
    }

    /** Makes the primary's commits wait for this many replicas. The count 0 disables semi-sync. */
    static DurabilityStep waitForReplicas(InstanceKey primary, int count, Acknowledgers record) {
        Step enable = new SetSemiSync(primary, Side.SOURCE, count > 0);
        // The primary is prepared too, because a takeover can make it a semi-sync replica.
        return new ServerChange(
                count == 0
                        ? List.of(enable)
                        : List.of(
                                new PrepareSemiSync(primary, false),
                                new ConfigureSemiSync(primary, DurabilityPolicy.sourceSettings(count)),
                                enable),
                count == 0
                        ? "Disabled semi-sync on " + primary + ": its commits no longer wait for a replica"
                        : "Made the commits of " + primary + " wait for " + Plurals.of(count, "replica"),
                Optional.of(record.withCountAtMost(count)),
                Optional.empty());
    }

    static DurabilityStep release(Step step) {
        return change(
                "Released the commits of " + step.key() + " that waited although replicas had received them", step);
    }

    static DurabilityStep enableReplica(InstanceKey replica, ReplicationChannel channel, Acknowledgers record) {
        return new ServerChange(
                List.of(new PrepareSemiSync(replica, false), new SetSemiSync(replica, Side.REPLICA, true)),
                "Enabled replica-side semi-sync on " + replica,
                Optional.of(record),
                Optional.of(channel));
    }

    static DurabilityStep disableReplica(InstanceKey replica, Optional<ReplicationChannel> channelToReconnect) {
        return new ServerChange(
                List.of(new SetSemiSync(replica, Side.REPLICA, false)),
                "Disabled replica-side semi-sync on " + replica,
                Optional.empty(),
                channelToReconnect);
    }
}
