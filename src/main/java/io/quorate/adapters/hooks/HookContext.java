package io.quorate.adapters.hooks;

import io.quorate.model.InstanceKey;
import io.quorate.model.RecoveryCost;
import java.util.List;
import java.util.Optional;

/**
 * The facts about a failure and its recovery that hooks receive. {@link Placeholder} lists the placeholders and
 * environment variables that expose these facts.
 *
 * @param node the name of the node that runs the hook
 * @param recoveryUid identifies the recovery in the audit log; the same for all hooks of one recovery
 * @param command {@code force-master-failover}, {@code force-master-takeover} or {@code graceful-master-takeover};
 *     empty for an automatic recovery
 * @param lostReplicas the replicas that could not be moved below the successor; empty until the replicas have
 *     been moved
 * @param successor the promoted server, or the intended one in a planned takeover; empty if unknown
 * @param cost empty until the recovery has ended
 */
public record HookContext(
        Failure failure,
        ReplicationCluster cluster,
        String node,
        String recoveryUid,
        String command,
        List<InstanceKey> lostReplicas,
        Optional<Successor> successor,
        Optional<RecoveryCost.Verdict> cost)
        implements HookValues {

    public HookContext {
        lostReplicas = List.copyOf(lostReplicas);
    }

    /** The context of an automatic recovery that has no outcome yet. */
    public static HookContext of(Failure failure, ReplicationCluster cluster, String node, String recoveryUid) {
        return new HookContext(failure, cluster, node, recoveryUid, "", List.of(), Optional.empty(), Optional.empty());
    }

    public HookContext withCommand(String newCommand) {
        return new HookContext(failure, cluster, node, recoveryUid, newCommand, lostReplicas, successor, cost);
    }

    public HookContext withLostReplicas(List<InstanceKey> newLostReplicas) {
        return new HookContext(failure, cluster, node, recoveryUid, command, newLostReplicas, successor, cost);
    }

    public HookContext withSuccessor(Successor newSuccessor) {
        return new HookContext(
                failure, cluster, node, recoveryUid, command, lostReplicas, Optional.of(newSuccessor), cost);
    }

    public HookContext withCost(Optional<RecoveryCost.Verdict> newCost) {
        return new HookContext(failure, cluster, node, recoveryUid, command, lostReplicas, successor, newCost);
    }

    @Override
    public Optional<String> value(Placeholder placeholder) {
        return placeholder.read(this);
    }

    /**
     * The failed server and its diagnosis.
     *
     * @param type the API name of the diagnosis, such as {@code DeadMaster}
     * @param instance the failed server
     * @param replicaCount the number of replicas that the diagnosis counted
     * @param replicas the server's known replicas
     */
    public record Failure(
            String type,
            String description,
            InstanceKey instance,
            Role role,
            boolean isPrimary,
            boolean isCoPrimary,
            int replicaCount,
            List<InstanceKey> replicas,
            boolean isDowntimed) {

        public Failure {
            replicas = List.copyOf(replicas);
        }
    }

    /** The role of the failed server, with the name that is passed to hooks. */
    public enum Role {
        PRIMARY("master"),
        CO_PRIMARY("co-master"),
        INTERMEDIATE_SOURCE("intermediate-master"),
        GROUP_MEMBER("group-member");

        private final String hookName;

        Role(String hookName) {
            this.hookName = hookName;
        }

        public String hookName() {
            return hookName;
        }
    }

    /**
     * The replication cluster of the failed server.
     *
     * @param name the {@code host:port} of its primary
     * @param alias defaults to the name if empty
     * @param domain defaults to the name if empty
     * @param recoversPrimary whether the configuration enables primary recovery for this cluster
     * @param recoversIntermediateSource whether the configuration enables intermediate source recovery for this cluster
     */
    public record ReplicationCluster(
            String name, String alias, String domain, boolean recoversPrimary, boolean recoversIntermediateSource) {

        public ReplicationCluster {
            alias = alias.isEmpty() ? name : alias;
            domain = domain.isEmpty() ? name : domain;
        }
    }

    /**
     * The promoted server.
     *
     * @param alias its instance alias; may be empty
     * @param binlogCoordinates its coordinates at promotion, as {@code file:position}; empty if unknown
     */
    public record Successor(InstanceKey instance, String alias, Optional<String> binlogCoordinates) {}

    @Override
    public String uid() {
        return recoveryUid;
    }
}
