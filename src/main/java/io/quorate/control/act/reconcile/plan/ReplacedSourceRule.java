package io.quorate.control.act.reconcile.plan;

import static io.quorate.model.ReservedTags.REPLACED_SOURCE_TAG;

import io.quorate.consensus.statemachine.Claims;
import io.quorate.control.act.operations.plan.OperationScope;
import io.quorate.control.act.operations.plan.PlanContext;
import io.quorate.control.act.operations.plan.PlanningResult;
import io.quorate.control.act.operations.plan.PlanningResult.Refusal;
import io.quorate.control.act.operations.plan.RefusalCode;
import io.quorate.control.act.operations.plan.SingleServerOperation;
import io.quorate.control.act.operations.plan.server.ResetReplica;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.Topology;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Completes a takeover that could not reset the replication of its target. Until then the old and the new primary look
 * like co-primaries, and neither is recovered or repaired as what it is.
 */
final class ReplacedSourceRule {
    private static final Duration RETRY_DELAY = Duration.ofSeconds(5);

    private ReplacedSourceRule() {}

    static Optional<ServerRepair> nextRepair(ServerFacts facts) {
        return facts.tag(REPLACED_SOURCE_TAG)
                .flatMap(InstanceKey::parse)
                .filter(oldPrimary ->
                        Claims.recoveryOn(facts.state(), facts.key()).isEmpty())
                .flatMap(oldPrimary -> nextRepair(facts, oldPrimary));
    }

    private static Optional<ServerRepair> nextRepair(ServerFacts facts, InstanceKey oldPrimary) {
        if (isObsolete(facts, oldPrimary)) {
            return Optional.of(new ServerRepair.RemoveTag(facts.key(), REPLACED_SOURCE_TAG));
        }
        Reset reset = new Reset(facts.key(), oldPrimary);
        return facts.topology()
                .filter(cluster -> !facts.policy(cluster).scope().isObserveOnly()
                        && facts.obstacle(cluster).isEmpty()
                        && reset.isNeededIn(cluster))
                .map(cluster -> repair(reset));
    }

    /** Whether the source is gone, or the roles have changed again. */
    private static boolean isObsolete(ServerFacts facts, InstanceKey oldPrimary) {
        boolean hasLostSource = probedSinceTag(facts, facts.key())
                .filter(server -> !server.upstream().equals(Optional.of(oldPrimary)))
                .isPresent();
        boolean wasReplaced = facts.state().recoveries().involving(facts.key()).stream()
                .filter(recovery -> recovery.kind().replacesPrimary())
                .flatMap(recovery -> recovery.successor().stream())
                .reduce((earlier, later) -> later)
                .filter(successor -> !successor.equals(facts.key()))
                .isPresent();
        boolean isOldPrimaryBack = probedSinceTag(facts, oldPrimary)
                .filter(server -> !server.isReadOnly() && !server.isReplica())
                .isPresent();
        return hasLostSource || wasReplaced || isOldPrimaryBack;
    }

    /** An earlier probe may show the roles from before the takeover. */
    private static Optional<Instance> probedSinceTag(ServerFacts facts, InstanceKey server) {
        return facts.probedSince(server, facts.tagFirstSeenAt(REPLACED_SOURCE_TAG));
    }

    private static ServerRepair repair(Reset reset) {
        InstanceKey key = reset.key();
        return new ServerRepair.RunOperation(
                reset,
                REPLACED_SOURCE_TAG,
                RETRY_DELAY,
                new ServerRepair.LogMessages(
                        "Reset replication on " + key + ", which a takeover had left with its old source",
                        /* logsSuccessAsWarning= */ false,
                        key + " keeps its old source for now",
                        "Failed to reset replication on the new primary " + key + "; retrying"),
                Optional.of(new ServerRepair.RemoveTag(key, REPLACED_SOURCE_TAG)));
    }

    private record Reset(InstanceKey key, InstanceKey oldPrimary) implements SingleServerOperation {
        @Override
        public String name() {
            return new ResetReplica(key).name();
        }

        @Override
        public String describe() {
            return "disconnect the new primary " + key + " from " + oldPrimary;
        }

        @Override
        public OperationScope scope(Topology knownTopology) {
            return OperationScope.changing(namedServers()).alsoProbing(List.of(oldPrimary));
        }

        @Override
        public PlanningResult plan(PlanContext planContext) {
            return isNeededIn(planContext.topology())
                    ? new ResetReplica(key).plan(planContext)
                    : Refusal.of(
                            RefusalCode.TOPOLOGY_CHANGED,
                            oldPrimary + " is no longer a read-only replica of the writable " + key);
        }

        /** The old primary must have a replication account, because the reset deletes the new primary's copy. */
        boolean isNeededIn(Topology topology) {
            return replicaOf(oldPrimary, key, topology)
                            .filter(server -> !server.isReadOnly())
                            .isPresent()
                    && replicaOf(key, oldPrimary, topology)
                            .filter(Instance::isReadOnly)
                            .flatMap(Instance::channel)
                            .filter(channel -> !channel.user().isEmpty())
                            .isPresent();
        }

        private static Optional<Instance> replicaOf(InstanceKey source, InstanceKey replica, Topology topology) {
            return topology.member(replica)
                    .filter(Member::isLastCheckValid)
                    .flatMap(Member::instance)
                    .filter(server -> server.upstream().equals(Optional.of(source)));
        }
    }
}
