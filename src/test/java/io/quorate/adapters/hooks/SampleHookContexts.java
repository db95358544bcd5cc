package io.quorate.adapters.hooks;

import io.quorate.adapters.hooks.HookContext.Failure;
import io.quorate.adapters.hooks.HookContext.ReplicationCluster;
import io.quorate.adapters.hooks.HookContext.Role;
import io.quorate.adapters.hooks.HookContext.Successor;
import io.quorate.model.InstanceKey;
import java.util.List;
import java.util.Optional;

/** Hook contexts for the recovery of a dead primary. */
final class SampleHookContexts {

    static final InstanceKey PRIMARY = new InstanceKey("db1", 3306);
    static final InstanceKey SUCCESSOR = new InstanceKey("db2", 3307);

    private SampleHookContexts() {}

    static HookContext deadPrimary() {
        return deadPrimary("shop");
    }

    static HookContext deadPrimary(String alias) {
        Failure failure = new Failure(
                "DeadMaster",
                "The primary is unreachable",
                PRIMARY,
                Role.PRIMARY,
                /* isPrimary= */ true,
                /* isCoPrimary= */ false,
                2,
                List.of(SUCCESSOR, new InstanceKey("db3", 3306)),
                /* isDowntimed= */ false);
        ReplicationCluster cluster = new ReplicationCluster(
                "db1:3306", alias, "", /* recoversPrimary= */ true, /* recoversIntermediateSource= */ false);
        return HookContext.of(failure, cluster, "node1", "1:abc");
    }

    static HookContext afterRecovery() {
        return deadPrimary()
                .withCommand("force-master-failover")
                .withLostReplicas(List.of(new InstanceKey("db3", 3306)))
                .withSuccessor(new Successor(SUCCESSOR, "second", Optional.of("bin.000007:4")));
    }
}
