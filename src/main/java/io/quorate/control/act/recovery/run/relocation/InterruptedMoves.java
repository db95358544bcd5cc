package io.quorate.control.act.recovery.run.relocation;

import io.quorate.control.act.operations.plan.Plan;
import io.quorate.control.act.operations.plan.ServerSteps;
import io.quorate.control.act.operations.plan.Stage;
import io.quorate.control.act.operations.plan.Step;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.ReplicationChannel;
import io.quorate.model.Topology;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/** The replicas that an interrupted recovery has repointed, and may or may not have started. */
record InterruptedMoves(Topology topology, InstanceKey failedSource) {

    Plan restartPlan(Collection<InstanceKey> replicas, Duration timeout) {
        List<ServerSteps> startSteps = new ArrayList<>();
        for (InstanceKey key : replicas) {
            channelOf(key)
                    .filter(channel -> !channel.source().equals(failedSource)
                            && !channel.ioThread().isRunning())
                    .ifPresent(channel -> startSteps.add(ServerSteps.of(
                            key,
                            ServerSteps.FailurePolicy.REPORT_ONLY,
                            new Step.StartReplication(key, channel.name(), Step.Threads.BOTH),
                            new Step.AwaitReplicating(key, channel.name(), timeout))));
        }
        return startSteps.isEmpty()
                ? Plan.EMPTY
                : Plan.of(new Stage("Start the replicas that were repointed and are still stopped", startSteps));
    }

    /** The replicas that already replicate from a new source. */
    List<InstanceKey> alreadyReplicating(Collection<InstanceKey> replicas) {
        return replicas.stream()
                .filter(key -> channelOf(key)
                        .filter(channel -> !channel.source().equals(failedSource)
                                && channel.ioThread().isRunning())
                        .isPresent())
                .toList();
    }

    private Optional<ReplicationChannel> channelOf(InstanceKey key) {
        return topology.member(key).filter(Member::isLastCheckValid).flatMap(Member::channel);
    }
}
