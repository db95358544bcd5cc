package io.quorate.proxy.control;

import io.quorate.base.concurrent.Tasks;
import io.quorate.operations.executor.LeaderLease;
import io.quorate.proxy.Proxy;
import io.quorate.proxy.ProxyException;
import io.quorate.readmodel.ClusterView;
import io.quorate.readmodel.ReadModel;
import io.quorate.recovery.run.RecoveryServices;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** What the classes of this package need from the node. */
record ProxyContext(
        RecoveryServices services, ReadModel readModel, Supplier<ProxySettings> settings, BooleanSupplier isStopped) {

    Tasks tasks() {
        return services.tasks();
    }

    RouteRules rulesFor(ClusterView cluster) {
        return new RouteRules(
                cluster.topology(),
                services.log().state().recoveries(),
                settings.get().maxReplicaLag(),
                tasks().instant());
    }

    /** Allows changes only while the lease lasts and the node is not shutting down. */
    Proxy.Guard guard(LeaderLease lease) {
        return () -> {
            Optional<String> reason =
                    isStopped.getAsBoolean() ? Optional.of("this node is shutting down") : lease.rejectionReason();
            if (reason.isPresent()) {
                throw new ProxyException("nothing was sent: " + reason.get());
            }
        };
    }
}
