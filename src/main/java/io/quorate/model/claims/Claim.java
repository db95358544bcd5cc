package io.quorate.model.claims;

import io.quorate.model.InstanceKey;
import io.quorate.model.Maintenance;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.Topology;
import java.time.Instant;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;

/**
 * The right to change servers. Claims are derived from replicated records, and are never stored themselves.
 *
 * @param holder names the work for operators, such as "recovery 7 of db1:3306"
 * @param cluster the name that a recovery's cluster had when the recovery began; empty if only the servers are claimed
 * @param expiry empty if the claim lasts until its work ends
 */
public record Claim(
        ClaimPriority priority,
        String holder,
        Optional<String> cluster,
        Set<InstanceKey> servers,
        Optional<Instant> expiry) {

    /** The claim that the recovery holds while it runs. */
    public static Claim of(RecoveryRecord recovery) {
        return new Claim(
                ClaimPriority.of(recovery.kind()),
                "recovery " + recovery.id() + " of " + recovery.failure().key(),
                Optional.of(recovery.failure().clusterName()),
                Set.copyOf(serversOf(recovery)),
                Optional.empty());
    }

    /** The servers that the recovery claims while it runs. */
    public static Set<InstanceKey> serversOf(RecoveryRecord recovery) {
        Set<InstanceKey> servers = new HashSet<>(recovery.failure().replicas());
        servers.add(recovery.failure().key());
        recovery.intent().ifPresent(intent -> {
            servers.addAll(intent.stoppedReplicas());
            intent.successor().ifPresent(servers::add);
        });
        return servers;
    }

    public static Claim of(Maintenance record) {
        return new Claim(
                record.isLock() ? ClaimPriority.OPERATION : ClaimPriority.MAINTENANCE,
                record.owner() + ": " + record.reason(),
                Optional.empty(),
                Set.of(record.key()),
                record.ends());
    }

    /** A claim on one server that lasts until its work ends. */
    public static Claim of(ClaimPriority priority, String holder, InstanceKey server) {
        return new Claim(priority, holder, Optional.empty(), Set.of(server), Optional.empty());
    }

    /**
     * Whether the whole topology is claimed. Its name is not enough: a candidate whose replication is reset forms a
     * topology of its own, with the replicas that already follow it. A multi-source replica does not carry the claim
     * into its other clusters.
     */
    public boolean covers(Topology topology) {
        return cluster.isPresent()
                && (cluster.get().equals(topology.name())
                        || servers.stream()
                                .flatMap(server -> topology.member(server).stream())
                                .anyMatch(member ->
                                        member.observation().multiSource().isEmpty()));
    }

    /** Whether the recovery claims this server of the named cluster while it runs. */
    public static boolean covers(RecoveryRecord recovery, String clusterName, InstanceKey server) {
        return recovery.failure().clusterName().equals(clusterName)
                || serversOf(recovery).contains(server);
    }

    /** Whether work of the wanted priority must wait for this claim, or stop because of it. */
    public boolean blocks(ClaimPriority wanted) {
        return !wanted.preempts(priority);
    }

    /** Says why other work cannot change the claimed servers. */
    public String describe() {
        if (priority.isRecovery()) {
            return holder + " is running";
        }
        InstanceKey server = servers.iterator().next();
        return priority == ClaimPriority.JOB || priority == ClaimPriority.COPY
                ? server + " is held by " + holder
                : server + " is in maintenance, started by " + holder;
    }
}
