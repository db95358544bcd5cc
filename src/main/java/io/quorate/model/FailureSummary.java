package io.quorate.model;

import java.util.List;
import java.util.Optional;

/**
 * A diagnosis at the time of its registration, as stored in the history.
 *
 * @param analysis the diagnosis code under its orchestrator name, such as {@code DeadMaster}
 * @param description one sentence for display
 * @param evidence the observations behind the diagnosis, one sentence each
 * @param clusterName the replication cluster's name at that time
 * @param replicas the direct replicas at that time
 * @param commandHint the operator's command, such as {@code force-master-failover}; empty for an automatic diagnosis
 * @param options present if an operator asked for the recovery. A takeover has none
 */
public record FailureSummary(
        InstanceKey key,
        String analysis,
        String description,
        List<String> evidence,
        String clusterName,
        String clusterAlias,
        String clusterDomain,
        boolean isPrimary,
        boolean isCoPrimary,
        List<InstanceKey> replicas,
        String commandHint,
        Trigger trigger,
        Optional<Options> options) {

    /** A line of the evidence of a takeover. Stores hold it, so it must not change. */
    public static final String PRIMARY_WAS_READ_ONLY = "the primary was read-only before the takeover";

    /** What has established the failure. The constant names are stored. */
    public enum Trigger {
        DIAGNOSIS,
        FORCED_FAILOVER,
        TAKEOVER
    }

    /** @param successor the replica that the operator wants promoted */
    public record Options(Optional<InstanceKey> successor, boolean skipsHooks) {}

    /** A failure that the analysis has found. */
    public FailureSummary(
            InstanceKey key,
            String analysis,
            String description,
            List<String> evidence,
            String clusterName,
            String clusterAlias,
            String clusterDomain,
            boolean isPrimary,
            boolean isCoPrimary,
            List<InstanceKey> replicas,
            String commandHint) {
        this(
                key,
                analysis,
                description,
                evidence,
                clusterName,
                clusterAlias,
                clusterDomain,
                isPrimary,
                isCoPrimary,
                replicas,
                commandHint,
                Trigger.DIAGNOSIS,
                Optional.empty());
    }

    public FailureSummary {
        evidence = List.copyOf(evidence);
        replicas = List.copyOf(replicas);
    }

    public FailureSummary withEvidence(List<String> newEvidence) {
        return with(newEvidence, trigger, options);
    }

    public FailureSummary with(List<String> newEvidence, Trigger newTrigger, Optional<Options> newOptions) {
        return new FailureSummary(
                key,
                analysis,
                description,
                newEvidence,
                clusterName,
                clusterAlias,
                clusterDomain,
                isPrimary,
                isCoPrimary,
                replicas,
                commandHint,
                newTrigger,
                newOptions);
    }
}
