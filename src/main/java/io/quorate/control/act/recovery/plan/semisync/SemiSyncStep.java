package io.quorate.control.act.recovery.plan.semisync;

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
import io.quorate.model.SemiSyncSettings;
import io.quorate.model.health.SemiSyncCluster;
import io.quorate.model.health.SemiSyncVerdict;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** One step towards a {@link SemiSyncTarget}. */
public sealed interface SemiSyncStep {

    /** Stores the primary's record. */
    record StoreRecord(Acknowledgers acknowledgers) implements SemiSyncStep {}

    record RemoveRecord(InstanceKey server, Acknowledgers acknowledgers) implements SemiSyncStep {}

    /** Replaces the settings that the restarted primary is to get back. */
    record StoreRole(PrimaryRole role) implements SemiSyncStep {}

    /** Waits briefly and probes again, because the next decision compares two probes. */
    record ProbeAgain() implements SemiSyncStep {}

    /**
     * Ends the primary's connection to a replica, so that the replica can leave the record.
     *
     * @param reason a clause for the audit log
     */
    record Disconnect(Instance replica, String reason) implements SemiSyncStep {}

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
            implements SemiSyncStep {

        public InstanceKey server() {
            return steps.get(0).key();
        }
    }

    /** Makes a decision that compares two probes, or asks for the second probe. */
    static Optional<SemiSyncStep> compareWith(
            Optional<SemiSyncCluster> earlier, Function<SemiSyncCluster, Optional<SemiSyncStep>> decision) {
        return earlier.map(decision).orElseGet(() -> Optional.of(new ProbeAgain()));
    }

    private static SemiSyncStep change(String message, Step... steps) {
        return new ServerChange(List.of(steps), message, Optional.empty(), Optional.empty());
    }

    static SemiSyncStep loadPlugins(InstanceKey server) {
        return change("Loaded the semi-sync plugins on " + server, new PrepareSemiSync(server, true));
    }

    /** Sets the source-side variables of a replica for a later promotion, without enabling the source side. */
    static SemiSyncStep presetSource(InstanceKey server) {
        return change(
                "",
                new PrepareSemiSync(server, false),
                new ConfigureSemiSync(server, DurabilityPolicy.sourceSettings(1)));
    }

    static SemiSyncStep disableSource(Instance server) {
        String advice = SemiSyncVerdict.blocksApplier(server)
                ? ", where it blocked the applier; remove the setting from its option file and persisted variables"
                : "";
        return change(
                "Disabled source-side semi-sync on " + server.key() + advice,
                new SetSemiSync(server.key(), Side.SOURCE, false));
    }

    static SemiSyncStep enableSource(InstanceKey primary, SemiSyncSettings settings) {
        return change(
                "Enabled semi-sync on " + primary + ", which now has enough acknowledging replicas",
                new ConfigureSemiSync(primary, settings),
                new SetSemiSync(primary, Side.SOURCE, true));
    }

    /** Makes the primary's commits wait for this many replicas. The count 0 disables semi-sync. */
    static SemiSyncStep waitForReplicas(InstanceKey primary, int count, Acknowledgers record) {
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

    static SemiSyncStep release(Step step) {
        return change(
                "Released the commits of " + step.key() + " that waited although replicas had received them", step);
    }

    /** @param record the source's record with this replica; only a lossless primary has one */
    static SemiSyncStep enableReplica(InstanceKey replica, ReplicationChannel channel, Optional<Acknowledgers> record) {
        Step enable = new SetSemiSync(replica, Side.REPLICA, true);
        return new ServerChange(
                record.isPresent() ? List.of(new PrepareSemiSync(replica, false), enable) : List.of(enable),
                "Enabled replica-side semi-sync on " + replica,
                record,
                Optional.of(channel));
    }

    static SemiSyncStep disableReplica(InstanceKey replica, Optional<ReplicationChannel> channelToReconnect) {
        return new ServerChange(
                List.of(new SetSemiSync(replica, Side.REPLICA, false)),
                "Disabled replica-side semi-sync on " + replica,
                Optional.empty(),
                channelToReconnect);
    }
}
