package io.quorate.demo.sandbox;

import java.time.Duration;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * A replica to start in a topology.
 *
 * @param name identifies the replica within the topology
 * @param source the name of the server it replicates from
 * @param serverCustomizer modifies the topology's common server spec
 * @param channelSpec the replication channel's settings
 */
public record ReplicaSpec(
        String name, String source, UnaryOperator<ServerSpec> serverCustomizer, ChannelSpec channelSpec) {

    /** A read-only replica of the primary, with the topology's common options. */
    public static ReplicaSpec named(String name) {
        return new ReplicaSpec(name, SandboxTopology.PRIMARY, spec -> spec, ChannelSpec.standard());
    }

    /** Replicates from the named server, which must be declared first. */
    public ReplicaSpec below(String otherSource) {
        return new ReplicaSpec(name, otherSource, serverCustomizer, channelSpec);
    }

    /** Uses a different version than the rest of the topology. */
    public ReplicaSpec withDistribution(ServerDistribution distribution) {
        return with(spec ->
                new ServerSpec(distribution, spec.options(), spec.isBehindLink(), spec.isSupervised(), spec.isStock()));
    }

    /** Adds server options. */
    public ReplicaSpec with(String... options) {
        return with(spec -> spec.with(options));
    }

    /** Makes clients reach the replica through a {@link StallableLink}. */
    public ReplicaSpec behindStallableLink() {
        return with(ServerSpec::behindLink);
    }

    private ReplicaSpec with(UnaryOperator<ServerSpec> change) {
        return new ReplicaSpec(name, source, spec -> change.apply(serverCustomizer.apply(spec)), channelSpec);
    }

    /** Sets the replication delay. */
    public ReplicaSpec delayedBy(Duration delay) {
        return withChannelSpec(new ChannelSpec(channelSpec.account(), Optional.of(delay), channelSpec.heartbeat()));
    }

    /**
     * Uses a separate replication account, which the topology creates, so that a {@link StallableLink} can single out
     * this replica.
     */
    public ReplicaSpec withAccount(String account) {
        return withChannelSpec(new ChannelSpec(account, channelSpec.delay(), channelSpec.heartbeat()));
    }

    private ReplicaSpec withChannelSpec(ChannelSpec newChannelSpec) {
        return new ReplicaSpec(name, source, serverCustomizer, newChannelSpec);
    }
}
