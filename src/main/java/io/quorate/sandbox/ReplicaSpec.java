package io.quorate.sandbox;

import java.time.Duration;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * A replica to start in a topology.
 *
 * @param name identifies the replica within the topology
 * @param source the name of the server it replicates from
 * @param serverCustomizer modifies the topology's common server spec
 * @param link the replication channel's settings
 */
public record ReplicaSpec(
        String name, String source, UnaryOperator<ServerSpec> serverCustomizer, ReplicationLink link) {

    /** A read-only replica of the primary, with the topology's common options. */
    public static ReplicaSpec named(String name) {
        return new ReplicaSpec(name, SandboxTopology.PRIMARY, spec -> spec, ReplicationLink.standard());
    }

    /** Replicates from the named server, which must be declared first. */
    public ReplicaSpec below(String otherSource) {
        return new ReplicaSpec(name, otherSource, serverCustomizer, link);
    }

    /** Uses a different version than the rest of the topology. */
    public ReplicaSpec withDistribution(ServerDistribution distribution) {
        return with(spec -> new ServerSpec(distribution, spec.options(), spec.isBehindLink()));
    }

    /** Adds server options. */
    public ReplicaSpec with(String... options) {
        return with(spec -> spec.with(options));
    }

    /** Makes clients reach the replica through a {@link StallableLink}. */
    public ReplicaSpec behindLink() {
        return with(ServerSpec::behindLink);
    }

    private ReplicaSpec with(UnaryOperator<ServerSpec> change) {
        return new ReplicaSpec(name, source, spec -> change.apply(serverCustomizer.apply(spec)), link);
    }

    /** Sets the replication delay. */
    public ReplicaSpec delayedBy(Duration delay) {
        return withLink(new ReplicationLink(link.account(), Optional.of(delay), link.heartbeat()));
    }

    /**
     * Uses a separate replication account, which the topology creates, so that a {@link StallableLink} can single out
     * this replica.
     */
    public ReplicaSpec withAccount(String account) {
        return withLink(new ReplicationLink(account, link.delay(), link.heartbeat()));
    }

    private ReplicaSpec withLink(ReplicationLink newLink) {
        return new ReplicaSpec(name, source, serverCustomizer, newLink);
    }
}
