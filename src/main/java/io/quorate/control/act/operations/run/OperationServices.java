package io.quorate.control.act.operations.run;

import io.quorate.adapters.mysql.ServerGateways;
import io.quorate.base.concurrent.Tasks;
import io.quorate.consensus.log.ReplicatedLog;
import io.quorate.control.act.operations.plan.OperationPolicy;
import io.quorate.model.InstanceKey;
import io.quorate.model.Topology;
import io.quorate.model.users.RightsCheck;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * The dependencies of this node's operations.
 *
 * @param node this node's name
 * @param view the topologies as last probed
 * @param refresher probes a server on demand
 * @param policySupplier supplies the current policy
 * @param tasks runs operations and their calls to servers
 * @param equivalences the equivalent coordinates that this node's operations have verified
 * @param roleSwapListener notified when two servers have swapped roles
 * @param exportDirectory supplies {@code ErrantTransactionsDirectory}
 * @param rights checks the caller who ordered an operation, before that operation is resumed
 */
public record OperationServices(
        String node,
        ReplicatedLog log,
        ServerGateways gateways,
        View view,
        Refresher refresher,
        Supplier<OperationPolicy> policySupplier,
        Tasks tasks,
        EquivalenceRegistry equivalences,
        RoleSwapListener roleSwapListener,
        CopyHooks copyHooks,
        Supplier<String> exportDirectory,
        RightsCheck rights) {

    /** The current policy. */
    public OperationPolicy policy() {
        return policySupplier.get();
    }

    /** A listener for a replica that swaps roles with its source. Called on any thread; must not block. */
    @FunctionalInterface
    public interface RoleSwapListener {
        /**
         * Reports that {@code promoted} is now the source of {@code demoted}. The stage completes when the listener has
         * finished.
         */
        CompletionStage<?> onRolesSwapped(InstanceKey promoted, InstanceKey demoted);
    }

    /** Looks up the last probed topologies. Called on any thread; must return quickly. */
    @FunctionalInterface
    public interface View {
        /** The cluster that the server belongs to, as last seen; empty when it is not known. */
        Optional<Topology> clusterOf(InstanceKey key);
    }

    /** Probes a server on demand. Called on any thread; must not block. */
    @FunctionalInterface
    public interface Refresher {
        /** Probes the server; completes when the view shows the result. */
        CompletionStage<?> probe(InstanceKey key);
    }
}
