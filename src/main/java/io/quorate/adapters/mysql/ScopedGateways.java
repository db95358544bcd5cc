package io.quorate.adapters.mysql;

import io.quorate.model.ClusterScope;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.Topology;
import io.quorate.model.health.ReleasedCommits;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Gateways for the recovery of one cluster. They hide the other clusters that a multi-source replica belongs to. A
 * probe of a multi-source replica returns this cluster's {@link ClusterScope view} of it, and the replica's status
 * contains only this cluster's channel and transactions. All other calls, and all calls to other servers, are passed on
 * unchanged.
 */
public final class ScopedGateways implements ServerGateways {

    private final ServerGateways delegate;
    private final Topology cluster;
    private final ClusterScope scope;

    private ScopedGateways(ServerGateways delegate, Topology cluster) {
        this.delegate = delegate;
        this.cluster = cluster;
        this.scope = ClusterScope.of(cluster);
    }

    /** Returns the given gateways if the cluster has no multi-source replica. */
    public static ServerGateways of(ServerGateways delegate, Topology cluster) {
        return cluster.members().stream().anyMatch(ScopedGateways::isMultiSource)
                ? new ScopedGateways(delegate, cluster)
                : delegate;
    }

    private static boolean isMultiSource(Member member) {
        return member.observation().multiSource().isPresent();
    }

    @Override
    public ServerGateway forProbing(InstanceKey key) {
        return scoped(ServerGateway.class, key, delegate.forProbing(key));
    }

    @Override
    public ServerGateway forOperations(InstanceKey key) {
        return scoped(ServerGateway.class, key, delegate.forOperations(key));
    }

    @Override
    public ServerGateway withTimeout(InstanceKey key, Duration timeout) {
        return scoped(ServerGateway.class, key, delegate.withTimeout(key, timeout));
    }

    @Override
    public ServerWriter forChanges(InstanceKey key, WriteClaim claim) {
        return scoped(ServerWriter.class, key, delegate.forChanges(key, claim));
    }

    @Override
    public ServerWriter forChanges(InstanceKey key, WriteClaim claim, Duration timeout) {
        return scoped(ServerWriter.class, key, delegate.forChanges(key, claim, timeout));
    }

    @Override
    public boolean isHostNameUnresolved(InstanceKey key) {
        return delegate.isHostNameUnresolved(key);
    }

    @Override
    public ReleasedCommits releasedCommits() {
        return delegate.releasedCommits();
    }

    private <G extends ServerGateway> G scoped(Class<G> type, InstanceKey key, G gateway) {
        return cluster.member(key)
                .filter(ScopedGateways::isMultiSource)
                .flatMap(Member::instance)
                .map(server -> Proxy.newProxyInstance(
                        ServerGateway.class.getClassLoader(),
                        new Class<?>[] {type},
                        (proxy, method, arguments) -> call(server, gateway, method, arguments)))
                .map(type::cast)
                .orElse(gateway);
    }

    private @Nullable Object call(Instance server, ServerGateway gateway, Method method, Object @Nullable [] arguments)
            throws Throwable {
        try {
            Object result = method.invoke(gateway, arguments);
            if (result instanceof Instance probedInstance) {
                return scope.view(probedInstance);
            }
            return result instanceof ReplicationStatus status ? restrict(server, status) : result;
        } catch (InvocationTargetException e) {
            throw e.getTargetException();
        }
    }

    private ReplicationStatus restrict(Instance server, ReplicationStatus status) {
        return scope.channelOf(server.key(), status.channels())
                .map(channel -> status.with(
                        List.of(scope.restrict(channel)),
                        status.executed().flatMap(set -> scope.executed(server, channel, set))))
                .orElseGet(() -> status.with(List.of(), status.executed()));
    }
}
