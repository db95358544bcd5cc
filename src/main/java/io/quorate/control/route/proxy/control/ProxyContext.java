package io.quorate.control.route.proxy.control;

import io.quorate.base.concurrent.Tasks;
import io.quorate.control.act.operations.executor.LeaderLease;
import io.quorate.control.act.recovery.run.RecoveryServices;
import io.quorate.control.observe.readmodel.ClusterView;
import io.quorate.control.observe.readmodel.ReadModel;
import io.quorate.control.route.proxy.Proxy;
import io.quorate.control.route.proxy.ProxyException;
import io.quorate.model.Verdict;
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
            Verdict verdict = Verdict.refusedIf(isStopped.getAsBoolean(), "this node is shutting down")
                    .and(lease::check);
            if (verdict instanceof Verdict.Objection objection) {
                throw new ProxyException("nothing was sent: " + objection.reason());
            }
        };
    }
}
