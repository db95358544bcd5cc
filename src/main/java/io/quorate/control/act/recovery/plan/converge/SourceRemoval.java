package io.quorate.control.act.recovery.plan.converge;

import io.quorate.control.act.operations.plan.Plan;
import io.quorate.control.act.operations.plan.ServerSteps;
import io.quorate.control.act.operations.plan.ServerSteps.FailurePolicy;
import io.quorate.control.act.operations.plan.Stage;
import io.quorate.control.act.operations.plan.Step;
import io.quorate.control.act.recovery.plan.converge.NextAction.Adopt;
import io.quorate.control.act.recovery.plan.converge.NextAction.Done;
import io.quorate.control.act.recovery.plan.converge.NextAction.Run;
import io.quorate.control.act.recovery.plan.converge.NextAction.Wait;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.RecoveryKind;
import io.quorate.model.ReplicationChannel;
import io.quorate.model.intent.ServerIntent;
import io.quorate.model.intent.ServerIntent.Role;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Resets the replication of a new primary. Until then, the target of a takeover and the old primary look like co-primaries, and neither is
 * recovered or repaired as what it is.
 */
record SourceRemoval(ConvergenceInput input) {

    private static final Duration CATCH_UP_TIMEOUT = Duration.ofSeconds(5);

    NextAction next() {
        ServerIntent entry = input.entry();
        Instance target = input.server();
        for (ReplicationChannel channel : target.channels()) {
            if (entry.isOfFailover() && channel.source().equals(InstanceKey.NO_SOURCE)) {
                return Run.of(
                        List.of(
                                new Step.StopReplication(input.key(), channel.name(), Step.Threads.BOTH),
                                new Step.ResetReplication(input.key(), channel.name())),
                        /* isLast= */ true);
            }
        }
        if (entry.kind() != RecoveryKind.TAKEOVER
                || entry.role() != Role.CANDIDATE
                || target.channel().isEmpty()) {
            return new Done();
        }
        InstanceKey source = input.channel().source();
        if (!entry.previousSource().equals(Optional.of(source))) {
            return new Adopt("it was moved below " + source);
        }
        Optional<Instance> oldPrimary = input.others().probe(source);
        if (!input.isInRecovery() && oldPrimary.filter(Instance::isReadOnly).isEmpty()) {
            if (oldPrimary.filter(server -> !server.isReplica()).isPresent() && target.isReadOnly()) {
                return new Adopt(source + " is the primary again");
            }
            // A target that has restarted read-only can be opened only once it has no source.
            boolean isOnlyPrimary = !target.isReadOnly()
                    || (input.others().isFormerPrimary(source)
                            && input.channel().isSqlThreadUpToDate());
            if (oldPrimary.isPresent() || !isOnlyPrimary) {
                return new Wait(source + " is not known to be read-only");
            }
        }
        return new Run(plan(oldPrimary), /* isLast= */ true);
    }

    private Plan plan(Optional<Instance> oldPrimary) {
        InstanceKey key = input.key();
        ReplicationChannel channel = input.channel();
        InstanceKey source = channel.source();
        List<Stage> stages = new ArrayList<>();
        if (oldPrimary.isPresent() && channel.usesGtid() && channel.isReplicating()) {
            // A target that was writable before the takeover may not have caught up.
            stages.add(Stage.of(
                    "Apply the remaining transactions on " + key,
                    ServerSteps.of(
                            source,
                            FailurePolicy.REPORT_ONLY,
                            new Step.ReadPositions(source),
                            new Step.AwaitSourceCatchUp(source, key, CATCH_UP_TIMEOUT))));
        }
        if (oldPrimary.filter(server -> !Attachment.hasAccount(server)).isPresent()) {
            // The reset deletes what may be the only copy of the account.
            stages.add(Stage.of(
                    "Prepare " + source + " to replicate",
                    ServerSteps.of(
                            source,
                            FailurePolicy.ABORT,
                            new Step.StopReplication(source, channel.name(), Step.Threads.BOTH),
                            new Step.CopyAccount(source, channel.name(), key, channel.name()))));
        }
        stages.add(Stage.of(
                "Disconnect " + key + " from " + source,
                ServerSteps.of(
                        key,
                        FailurePolicy.ABORT,
                        new Step.StopReplication(key, channel.name(), Step.Threads.BOTH),
                        new Step.ResetReplication(key, channel.name()))));
        return new Plan(stages);
    }
}
