package io.quorate.model.health;

import io.quorate.model.DurabilityPolicy;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.LostTransactions;
import io.quorate.model.Member;
import io.quorate.model.ReplicaStall;
import io.quorate.model.SemiSync;
import io.quorate.model.Topology;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Which replicas acknowledge the commits of a cluster's primary, according to the latest probes. */
public record SemiSyncCluster(Topology topology, Instance primary, DurabilityPolicy policy) {

    /** Empty if the primary is unreachable, or if Quorate {@linkplain #isSupported cannot manage} its semi-sync. */
    public static Optional<SemiSyncCluster> of(Topology topology, DurabilityPolicy policy) {
        return topology.primary()
                .filter(primary -> primary.isLastCheckValid() && isSupported(primary))
                .flatMap(Member::instance)
                .map(primary -> new SemiSyncCluster(topology, primary, policy));
    }

    /** False for a co-primary, a member of a replication group and a detached replica. */
    public static boolean isSupported(Member primary) {
        return primary.instance()
                .filter(server -> !server.isReplica() && server.group().isEmpty() && !server.isBinlogServer())
                .isPresent();
    }

    public AcknowledgerChoice choice() {
        return new AcknowledgerChoice(policy, topology, primary);
    }

    /** The primary and the servers below it. A new probe can show that a member of the topology has left the cluster. */
    public Stream<Member> servers() {
        return topology.members().stream()
                .filter(server ->
                        server.key().equals(primary.key()) || topology.isAncestor(primary.key(), server.key()));
    }

    public List<Member> directReplicas() {
        return topology.replicasOf(primary.key());
    }

    /** The reachable direct replicas that acknowledge now, or will once their I/O thread has connected. */
    public List<Member> mayAcknowledge() {
        return directReplicas().stream()
                .filter(replica -> !isSilent(replica) && semiSync(replica).mayAcknowledge())
                .toList();
    }

    /** The reachable direct replicas that are connected with semi-sync. */
    public List<Member> acknowledging() {
        return directReplicas().stream()
                .filter(SemiSyncCluster::isAcknowledging)
                .toList();
    }

    /** The acknowledging replicas that satisfy the policy. */
    public List<Member> suitableAcknowledging() {
        return acknowledging().stream().filter(choice()::isSuitable).toList();
    }

    /** The number of {@link #suitableAcknowledging} replicas, or the primary's count of them if that is lower. */
    public int readyCount() {
        return Math.min(suitableAcknowledging().size(), primary.semiSync().sourceClients());
    }

    /**
     * Whether the primary has semi-sync clients besides the {@link #acknowledging} replicas. Such a client may be an
     * unreachable replica, a server that Quorate does not monitor, or a dead connection.
     */
    public boolean hasOtherClients() {
        return primary.semiSync().sourceClients() > acknowledging().size();
    }

    /** Whether there are more {@linkplain #hasOtherClients other clients} than {@link #silentReplicas}. */
    public boolean hasUnknownClients() {
        return primary.semiSync().sourceClients()
                > acknowledging().size() + silentReplicas().size();
    }

    /** The replicas that are unreachable or cannot write their relay log. Only the primary shows whether they are connected. */
    public List<Member> silentReplicas() {
        return directReplicas().stream().filter(SemiSyncCluster::isSilent).toList();
    }

    private static boolean isSilent(Member replica) {
        return !replica.isLastCheckValid() || ReplicaStall.stopsReceiverOf(replica);
    }

    /** How many acknowledgements a commit waits for now, whatever the timeout and the wait point. */
    public int awaitedCount() {
        SemiSync semiSync = primary.semiSync();
        return semiSync.sourceEnabled() && semiSync.sourceActive() ? semiSync.waitForReplicas() : 0;
    }

    /** Whether a reconnect would send the replica GTIDs that the primary has lost in a restart, and may have reused. */
    public boolean mustStayDisconnected(InstanceKey server) {
        List<Member> replicas = directReplicas();
        return replicas.stream()
                        .anyMatch(replica ->
                                replica.key().equals(server) && (!isConnected(replica) || holdsLost(replica)))
                && replicas.stream().anyMatch(this::holdsLost);
    }

    private boolean holdsLost(Member replica) {
        return replica.channel()
                .flatMap(channel -> LostTransactions.lostByCoordinates(primary, channel))
                .isPresent();
    }

    /** Whether commits waited at both probes, and none has completed in between. */
    public boolean isStalledSince(SemiSyncCluster earlier) {
        return earlier.primary.semiSync().waitingCommits() > 0
                && primary.semiSync().waitingCommits() > 0
                && primary.hasNoCommitSince(earlier.primary);
    }

    public static boolean isAcknowledging(Member replica) {
        return isConnected(replica) && semiSync(replica).replicaActive();
    }

    /** Whether the replica is reachable, and its I/O thread is running and able to write. */
    public static boolean isConnected(Member replica) {
        return !isSilent(replica)
                && replica.channel()
                        .filter(channel -> channel.ioThread().isRunning())
                        .isPresent();
    }

    public static SemiSync semiSync(Member server) {
        return server.instance().map(Instance::semiSync).orElse(SemiSync.NONE);
    }
}
