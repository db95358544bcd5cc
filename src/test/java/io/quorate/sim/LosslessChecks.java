package io.quorate.sim;

import io.quorate.config.keys.DiscoveryKeys;
import io.quorate.config.keys.DurabilityKeys;
import io.quorate.consensus.statemachine.tags.TestTags;
import io.quorate.model.Acknowledgers;
import io.quorate.model.InstanceKey;
import io.quorate.model.LostCommits;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.ServerStatus;
import io.quorate.model.intent.WritesToRestore;
import io.quorate.sim.server.SimServer;
import io.quorate.sim.server.Write;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Checks {@link Invariant#LOSSLESS} for the writes that clients send after this object was created. */
final class LosslessChecks implements SimRaft.Listener {

    private final Simulation sim;
    private final CheckedCluster cluster;
    private final boolean blocksWrites;
    private final int earlierWriteCount;
    private final Set<SimServer> abandonedPrimaries = new HashSet<>();

    /** Checks the first cluster, whose guarantee must be in force. */
    LosslessChecks(Simulation sim) {
        this(sim, sim.checkedClusters().get(0));
    }

    LosslessChecks(Simulation sim, CheckedCluster cluster) {
        this.sim = sim;
        this.cluster = cluster;
        this.blocksWrites = cluster.setting(DurabilityKeys.ON_TOO_FEW_REPLICAS).equals("block");
        this.earlierWriteCount = sim.network().writes().size();
        sim.raft().listen(this);
    }

    void acceptLossOf(SimServer primary) {
        abandonedPrimaries.add(primary);
    }

    /** The server's committed record. */
    static Acknowledgers recordOf(Simulation sim, InstanceKey server) {
        return Optional.ofNullable(TestTags.of(sim.state()).get(server))
                .flatMap(tags -> TestTags.entryIn(tags, Acknowledgers.class))
                .orElse(Acknowledgers.NONE);
    }

    /** A server that starts writable commits without semi-sync until Quorate has enabled it again. */
    private boolean followsWritableRestart(Write write) {
        return sim.faults().outages(write.server()).stream()
                .anyMatch(period -> period.restartsWritable
                        && period.endNanos <= write.loggedAtNanos()
                        && sim.network().writes().stream()
                                .noneMatch(other -> other.server() == write.server()
                                        && other.wasAcknowledgedByReplicas()
                                        && other.loggedAtNanos() >= period.endNanos
                                        && other.loggedAtNanos() <= write.loggedAtNanos()));
    }

    /** Whether the server has lost transactions in a restart while it was the primary. */
    private boolean hasLostDataAsPrimary(SimServer server) {
        return sim.faults().outages(server).stream().anyMatch(period -> period.hasLostData && period.primary == server);
    }

    /** Whether the server has lost transactions in a restart during its promotion, and the recovery has reported that. */
    private boolean hasLostDataAsCandidate(SimServer server) {
        return sim.faults().hasLostData(server) && sim.tags(server.name()).containsKey(LostCommits.TAG);
    }

    private boolean staysReadOnlyForLossOf(Write write, SimServer primary) {
        return !primary.isWritable()
                && (hasLostDataAsPrimary(primary) || hasLostDataAsCandidate(primary))
                && sim.faults().affectedWrites().wasLostBy(primary, write);
    }

    /** Quorate cannot disable semi-sync on a replica that it cannot reach, which may return to the replaced primary. */
    static boolean wasAcknowledgedByLostReplicas(Simulation sim, CheckedCluster cluster, Write write) {
        // A replica counts as unreachable until its next probe.
        long pollNanos = sim.configuration()
                .duration(DiscoveryKeys.INSTANCE_POLL_SECONDS)
                .toNanos();
        List<String> hosts = write.acknowledgers().isEmpty() ? write.receivers() : write.acknowledgers();
        return cluster.recoveries().stream()
                .filter(recovery -> hosts.stream()
                        .allMatch(host ->
                                sim.faults().hadOutage(sim.server(host), firstStartNanos(sim, recovery) - pollNanos)))
                .filter(recovery -> recovery.successor().isPresent()
                        && recovery.failure().key().equals(write.server().key()))
                .anyMatch(recovery -> write.acknowledgedAtNanos() > firstStartNanos(sim, recovery)
                        && hosts.stream().allMatch(host -> wasLeftBehind(sim, sim.key(host), recovery)));
    }

    /** A resumed failover began with its first attempt. */
    private static long firstStartNanos(Simulation sim, RecoveryRecord recovery) {
        return Invariants.toSimulatedNanos(
                sim.state().recoveries().attemptsUpTo(recovery).get(0).startedAt());
    }

    /** A replica that fails while it is repointed is not in the recovery's result, but has a status. */
    private static boolean wasLeftBehind(Simulation sim, InstanceKey replica, RecoveryRecord recovery) {
        return recovery.result().orElseThrow().lostReplicas().contains(replica)
                || sim.state()
                        .recoveries()
                        .serverStatuses()
                        .of(replica)
                        .filter(status -> status.recoveryId() == recovery.id() && status.isUnresolved())
                        .isPresent();
    }

    /** Under a policy that allows it, the primary took a commit that reached neither its disk nor a replica. */
    private boolean hasLostOnlyCopy(Write write, SimServer primary) {
        return write.server() == primary
                && write.receivers().isEmpty()
                && !blocksWrites
                && hasLostDataAsPrimary(primary)
                && cluster.servers().stream().noneMatch(server -> server.hasRowOf(write));
    }

    /** Crashes have taken the commit from the storage of its primary, and of every replica that had received it. */
    private boolean hasLostEveryCopy(Write write) {
        AffectedWrites affected = sim.faults().affectedWrites();
        return !write.receivers().isEmpty()
                && affected.wasLostBy(write.server(), write)
                && write.receivers().stream().allMatch(host -> affected.wasLostBy(sim.server(host), write));
    }

    /** Nothing is lost yet: the old primary stays read-only, and the failover is completed when its candidate returns. */
    private boolean awaitsCandidate(Write write, SimServer oldPrimary) {
        return oldPrimary.isReadOnly()
                && sim.tags(oldPrimary.name()).containsKey(WritesToRestore.TAG)
                && write.server().hasRowOf(write)
                && sim.state()
                        .recoveries()
                        .serverStatuses()
                        .of(write.server().key())
                        .filter(status -> status.isFenced() && status.role() == ServerStatus.Role.CANDIDATE)
                        .isPresent();
    }

    /** An operator has accepted the loss of what a primary had, whether that server wrote or replicated it. */
    private boolean wasGivenUp(Write write) {
        return abandonedPrimaries.stream()
                .anyMatch(server -> server == write.server()
                        || server.hasRowOf(write)
                        || sim.faults().affectedWrites().wasLostBy(server, write));
    }

    /** Must be called while no recovery is running. */
    void check() {
        List<Write> writes = sim.network().writes().stream()
                .skip(earlierWriteCount)
                .filter(write -> write.isAcknowledged() && cluster.contains(write.server()))
                .filter(write -> !write.server().isNewAtAddress())
                .filter(write -> !write.isByAdministrator() && !followsWritableRestart(write))
                .filter(write -> !sim.faults().wasEndedWithoutReplica(write))
                .toList();
        Optional<SimServer> primary = cluster.recoveries().stream()
                .filter(recovery -> recovery.kind().replacesPrimary())
                .map(RecoveryRecord::successor)
                .flatMap(Optional::stream)
                .reduce((earlier, later) -> later)
                .map(sim.network()::server);
        for (Write write : writes) {
            if (blocksWrites && !write.wasAcknowledgedByReplicas()) {
                throw new InvariantViolation(Invariant.LOSSLESS, write + " did not wait for a replica");
            }
            if (primary.filter(server -> !server.hasRowOf(write)).isPresent()
                    && !wasAcknowledgedByLostReplicas(sim, cluster, write)
                    && !wasGivenUp(write)
                    && !sim.faults().affectedWrites().mayBeMissingOn(primary.get(), write)
                    && !staysReadOnlyForLossOf(write, primary.get())
                    && !awaitsCandidate(write, primary.get())
                    && !(write.server() == primary.get() && hasLostEveryCopy(write))
                    && !hasLostOnlyCopy(write, primary.get())) {
                throw new InvariantViolation(
                        Invariant.LOSSLESS,
                        primary.get().name() + " lacks " + write + ", which " + write.receivers() + " had received");
            }
        }
    }
}
