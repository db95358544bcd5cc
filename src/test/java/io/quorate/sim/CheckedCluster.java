package io.quorate.sim;

import io.quorate.config.Configuration;
import io.quorate.config.keys.DurabilityKeys;
import io.quorate.config.keys.Key;
import io.quorate.consensus.statemachine.ClusterRegistry;
import io.quorate.control.diagnose.policy.ClusterPolicy;
import io.quorate.control.diagnose.policy.ConfiguredPolicy;
import io.quorate.model.InstanceKey;
import io.quorate.model.RecoveryRecord;
import io.quorate.sim.server.Flavor;
import io.quorate.sim.server.SimServer;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The servers that a script has set up as one cluster, with their recoveries and their policy. The invariants apply
 * to each such cluster, however Quorate groups the servers.
 */
final class CheckedCluster {

    private final Simulation sim;
    private final String name;
    private Optional<String> id = Optional.empty();
    private Optional<CachedPolicy> cachedPolicy = Optional.empty();
    private final Set<String> tamperedHosts = new HashSet<>();

    private record CachedPolicy(Configuration configuration, Map<String, String> settings, ClusterPolicy policy) {}

    CheckedCluster(Simulation sim, String name) {
        this.sim = sim;
        this.name = name;
    }

    /** The first primary comes first. */
    List<SimServer> servers() {
        return sim.servers().stream().filter(this::contains).toList();
    }

    boolean contains(SimServer server) {
        return sim.checkedCluster(server) == this;
    }

    boolean contains(InstanceKey key) {
        return sim.network().find(key).filter(this::contains).isPresent();
    }

    /** Oldest first. */
    List<RecoveryRecord> recoveries() {
        return sim.recoveries().stream()
                .filter(recovery -> contains(recovery.failure().key()))
                .toList();
    }

    List<RecoveryRecord> runningRecoveries() {
        return sim.state().recoveries().running().stream()
                .filter(recovery -> contains(recovery.failure().key()))
                .toList();
    }

    /** The successor that a recovery has recorded last, or else the first primary. */
    SimServer newestPrimary() {
        return recoveries().stream()
                .filter(recovery -> recovery.kind().replacesPrimary())
                .flatMap(recovery -> recovery.successor().stream())
                .reduce((earlier, later) -> later)
                .map(sim.network()::server)
                .orElseGet(() -> servers().get(0));
    }

    boolean hasBeenPrimary(SimServer server) {
        return server == servers().get(0) || wasPromoted(server);
    }

    private boolean wasPromoted(SimServer server) {
        return recoveries().stream()
                .anyMatch(recovery -> recovery.kind().replacesPrimary()
                        && recovery.successor().equals(Optional.of(server.key())));
    }

    /** Empty until the leader has recorded the cluster. */
    Optional<ClusterRegistry.Entry> entry() {
        ClusterRegistry registry = sim.state().clusters();
        Optional<ClusterRegistry.Entry> entry = id.flatMap(registry::nameOf)
                .flatMap(registry::findByName)
                .or(() -> registry.findByMember(newestPrimary().key()));
        id = entry.map(ClusterRegistry.Entry::id);
        return entry;
    }

    /** The configuration with the cluster's committed settings. */
    @SuppressWarnings("ReferenceEquality") // An unchanged configuration is the same object.
    ClusterPolicy policy() {
        Configuration configuration = sim.configuration();
        Map<String, String> settings = entry().<Map<String, String>>map(ClusterRegistry.Entry::settings)
                .orElse(Map.of());
        cachedPolicy = cachedPolicy
                .filter(cached -> cached.configuration() == configuration
                        && cached.settings().equals(settings))
                .or(() -> Optional.of(new CachedPolicy(
                        configuration,
                        settings,
                        new ConfiguredPolicy(configuration, configuration.explicitKeyNames(), name)
                                .forCluster(settings))));
        return cachedPolicy.orElseThrow().policy();
    }

    <T> T setting(Key<T> key) {
        return policy().values().get(key);
    }

    boolean isLossless() {
        return setting(DurabilityKeys.DURABILITY).startsWith("lossless");
    }

    /** Whether the declared durability makes commits wait when too few replicas are left. */
    boolean blocksWrites() {
        return isLossless() && setting(DurabilityKeys.ON_TOO_FEW_REPLICAS).equals("block");
    }

    /** Whether enough of the servers could acknowledge the commits of this primary, as the durability demands. */
    boolean canAcknowledge(SimServer primary, List<SimServer> servers) {
        boolean needsOtherDataCenter = setting(DurabilityKeys.DURABILITY).equals("lossless-cross-dc");
        long count = servers.stream()
                .filter(server -> server != primary && !server.isDelayed())
                .filter(server -> !needsOtherDataCenter
                        || !(server.dataCenter().isEmpty()
                                || primary.dataCenter().isEmpty()
                                || server.dataCenter().equals(primary.dataCenter())))
                .count();
        return count >= (primary.flavor() == Flavor.MARIADB ? 1 : setting(DurabilityKeys.ACKNOWLEDGEMENTS));
    }

    /** Records that someone has changed the server's identity, data or role behind Quorate's back. */
    void markTampered(SimServer server) {
        tamperedHosts.add(server.name());
    }

    /** Only for the choices of a scenario. A check asks {@link #isTampered} about each server. */
    boolean hasTampering() {
        return !tamperedHosts.isEmpty();
    }

    /** Whether the server, or one from which it replicates, was tampered with. A promotion ends that. */
    boolean isTampered(SimServer server) {
        if (tamperedHosts.isEmpty()) {
            return false;
        }
        return Stream.iterate(
                        Optional.of(server),
                        Optional::isPresent,
                        current -> current.flatMap(SimServer::source).flatMap(sim.network()::find))
                .limit(sim.servers().size())
                .map(Optional::orElseThrow)
                .anyMatch(current ->
                        tamperedHosts.contains(current.name()) && (current.isNewAtAddress() || !wasPromoted(current)));
    }

    /**
     * Whether a writable stranger has the primary's address, and no replica shows that. Either there is none, or the
     * stranger's GTIDs cover theirs.
     */
    boolean hasUnrecognizablePrimary() {
        SimServer primary = newestPrimary();
        List<SimServer> replicas = servers().stream()
                .filter(server -> server.source().equals(Optional.of(primary.key())))
                .toList();
        return primary.isNewAtAddress()
                && primary.isWritable()
                && (replicas.stream().allMatch(replica -> primary.executed().contains(replica.executed()))
                        || replicas.stream().anyMatch(SimServer::isReplicating));
    }

    /** The servers to which the invariants of roles apply. */
    List<SimServer> untamperedServers() {
        return servers().stream().filter(server -> !isTampered(server)).toList();
    }

    @Override
    public String toString() {
        return name;
    }
}
