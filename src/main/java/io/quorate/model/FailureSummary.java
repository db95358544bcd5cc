package io.quorate.model;

import java.util.List;

/**
 * A diagnosis at the time of its registration, as stored in the history.
 *
 * @param analysis the diagnosis code under its orchestrator name, such as {@code DeadMaster}
 * @param description one sentence for display
 * @param evidence the observations behind the diagnosis, one sentence each
 * @param clusterName the replication cluster's name at that time
 * @param replicas the direct replicas at that time
 * @param commandHint the operator's command, such as {@code force-master-failover}; empty for an automatic diagnosis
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
        String commandHint) {

    public FailureSummary {
        evidence = List.copyOf(evidence);
        replicas = List.copyOf(replicas);
    }

    public FailureSummary withEvidence(List<String> newEvidence) {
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
                commandHint);
    }
}
