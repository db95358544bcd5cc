package io.quorate.control.act.recovery.plan.takeover;

import io.quorate.model.FailureSummary;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.Topology;
import java.util.List;
import java.util.Optional;

/** An operator's command to replace a primary that was not diagnosed as dead. */
public sealed interface TakeoverCommand {

    /** The cluster as last observed. */
    Topology topology();

    /** The cluster's alias, or its name if it has no alias. */
    String clusterAlias();

    String clusterDomain();

    /** The command's name, which hooks and the recovery history show. */
    String command();

    boolean isDryRun();

    /** The plan ID from a dry run; the command runs only if the plan is unchanged. */
    Optional<String> planId();

    /** Swaps the roles of the primary and a replica without losing transactions. */
    record Graceful(
            Topology topology,
            String clusterAlias,
            String clusterDomain,
            TakeoverRequest request,
            boolean isDryRun,
            Optional<String> planId)
            implements TakeoverCommand {

        @Override
        public String command() {
            return "graceful-master-takeover";
        }
    }

    /**
     * Fails over as if the primary were dead.
     *
     * @param designated the replica to promote; if empty, the promotion rules choose
     * @param command {@code force-master-failover} or {@code force-master-takeover}; {@code recover} only for a dry run
     */
    record Forced(
            Topology topology,
            String clusterAlias,
            String clusterDomain,
            Optional<InstanceKey> designated,
            String command,
            boolean isDryRun,
            Optional<String> planId)
            implements TakeoverCommand {}

    /**
     * The entry for the recovery history and the hooks. As in orchestrator, its analysis is always {@code DeadMaster}.
     */
    default FailureSummary summary(
            InstanceKey primary, Topology currentTopology, String description, List<String> evidence) {
        return new FailureSummary(
                primary,
                "DeadMaster",
                description,
                evidence,
                currentTopology.name(),
                clusterAlias(),
                clusterDomain(),
                true,
                false,
                currentTopology.replicasOf(primary).stream().map(Member::key).toList(),
                command(),
                this instanceof Graceful ? FailureSummary.Trigger.TAKEOVER : FailureSummary.Trigger.FORCED_FAILOVER,
                Optional.empty());
    }
}
