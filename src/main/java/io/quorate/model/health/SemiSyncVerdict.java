package io.quorate.model.health;

import static io.quorate.model.health.SemiSyncCluster.semiSync;

import io.quorate.model.Acknowledgers;
import io.quorate.model.DurabilityPolicy;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.PrimaryRole;
import io.quorate.model.SemiSync;
import io.quorate.model.Topology;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Answers the two questions about a semi-sync source: whether an acknowledged commit can be lost ({@link #protection}),
 * and whether commits can complete ({@link #canCommit}).
 *
 * @param guaranteedCount how many replicas have received each commit when it becomes visible; 0 unless the protection
 *     is {@link Protection#LOSSLESS}
 * @param neededCount how many acknowledging replicas commits need in order not to hang
 * @param availableCount how many replicas acknowledge
 */
public record SemiSyncVerdict(Protection protection, int guaranteedCount, int neededCount, int availableCount) {

    /** Long enough for a failover to fence the primary before that server falls back to asynchronous replication. */
    private static final Duration MIN_SAFE_TIMEOUT = Duration.ofHours(1);

    /** The default of {@code rpl_semi_sync_source_timeout}. Commits that wait no longer than this do not hang. */
    private static final Duration TOLERATED_WAIT = Duration.ofSeconds(10);

    /** What a source's settings promise about a commit, weakest first. */
    public enum Protection {
        ASYNCHRONOUS,
        /** Commits wait for replicas, but stop waiting after a short timeout or when too few replicas are connected. */
        MAY_FALL_BACK,
        /** No acknowledged commit can be lost, but other sessions can read a commit that no replica has received. */
        VISIBLE_BEFORE_ACKNOWLEDGED,
        LOSSLESS
    }

    /** The verdict from the server's own variables and its own count of semi-sync clients. */
    public static SemiSyncVerdict of(Instance source) {
        return of(source.semiSync());
    }

    /** See {@link #of(Instance)}. */
    public static SemiSyncVerdict of(SemiSync source) {
        return of(source, source.sourceActive(), source.sourceClients());
    }

    /** The verdict for a server that has these settings, and this many acknowledging replicas, after a promotion. */
    public static SemiSyncVerdict asPrimary(SemiSync settings, long acknowledgingReplicas) {
        return of(settings, /* isActive= */ true, (int) acknowledgingReplicas);
    }

    private static SemiSyncVerdict of(SemiSync source, boolean isActive, int availableCount) {
        int count = source.sourceEnabled() && isActive ? source.waitForReplicas() : 0;
        Protection protection;
        if (count < 1) {
            protection = Protection.ASYNCHRONOUS;
        } else if (hasShortTimeout(source) || !source.waitsWithoutReplicas()) {
            protection = Protection.MAY_FALL_BACK;
        } else {
            protection = source.isLossless() ? Protection.LOSSLESS : Protection.VISIBLE_BEFORE_ACKNOWLEDGED;
        }
        // Without wait_no_replica, only the commits that were waiting when the last replica left go on waiting.
        boolean hangs = (source.waitsWithoutReplicas() || source.waitingCommits() > 0)
                && source.sourceTimeout().compareTo(TOLERATED_WAIT) > 0;
        return new SemiSyncVerdict(
                protection, protection == Protection.LOSSLESS ? count : 0, hangs ? count : 0, availableCount);
    }

    /**
     * The verdict for a source while some of its replicas are down. Settings that the source has lost in a restart
     * count as needed, because Quorate is about to restore them.
     *
     * @param replicas all direct replicas of the source, also the absent ones
     * @param blocksWrites see {@link DurabilityPolicy#blocksWrites}
     */
    public static SemiSyncVerdict without(
            Set<InstanceKey> absent, Member source, List<Member> replicas, boolean blocksWrites) {
        SemiSync current = semiSync(source);
        SemiSync intended =
                PrimaryRole.withIntendedSemiSync(source).map(Instance::semiSync).orElse(current);
        int restoredCount = Math.max(
                current.sourceEnabled() && !current.sourceActive()
                        ? 0
                        : asPrimary(intended, 0).neededCount(),
                blocksWrites && !source.isReplica() ? requiredCount(source) : 0);
        // A source goes on counting a replica that has left, so only its clients beyond the known replicas are trusted.
        long available = replicas.stream()
                        .filter(replica -> !absent.contains(replica.key()) && SemiSyncCluster.isAcknowledging(replica))
                        .count()
                + Math.max(0, current.sourceClients() - replicas.size());
        SemiSyncVerdict now = of(current);
        return new SemiSyncVerdict(
                now.protection, now.guaranteedCount, restoredCount, (int) Math.min(available, current.sourceClients()));
    }

    /**
     * The verdict for a direct replica after a failover has promoted it. The failed primary does not follow it.
     *
     * @param absent servers that do not follow the successor either
     */
    public static SemiSyncVerdict afterFailover(
            Topology topology, Member primary, Instance successor, DurabilityPolicy policy, Set<InstanceKey> absent) {
        Stream<Member> followers = Stream.of(topology.replicasOf(primary.key()), topology.replicasOf(successor.key()))
                .flatMap(Collection::stream)
                .filter(replica -> !replica.key().equals(successor.key()) && !absent.contains(replica.key()))
                .filter(replica -> replica.isLastCheckValid()
                        && replica.channel()
                                .filter(channel -> channel.sqlThread().isRunning() || !channel.isStoppedByOperator())
                                .isPresent());
        SemiSync settings = successor.semiSync();
        if (!policy.isManaged() || !SemiSyncCluster.isSupported(primary)) {
            return asPrimary(
                    settings.priority() > 0 ? settings.withSourceEnabled() : settings,
                    followers
                            .filter(replica -> semiSync(replica).replicaEnabled())
                            .count());
        }
        int available = (int) followers
                .filter(replica -> semiSync(replica).isAvailable())
                .filter(new AcknowledgerChoice(policy, topology, successor)::isSuitable)
                .count();
        int count = policy.isLossless() ? countAfterPromotion(policy, primary, successor, available) : 0;
        return new SemiSyncVerdict(count > 0 ? Protection.LOSSLESS : Protection.ASYNCHRONOUS, count, count, available);
    }

    /** How many acknowledgements a lossless policy makes a new primary wait for, given how many replicas can send one. */
    public static int countAfterPromotion(
            DurabilityPolicy policy, Member oldPrimary, Instance successor, int availableCount) {
        int count = Math.max(availableCount, policy.blocksWrites() ? requiredCount(oldPrimary) : 0);
        return successor.semiSync().isAvailable() ? Math.min(count, policy.countFor(successor)) : 0;
    }

    private static int requiredCount(Member primary) {
        return Acknowledgers.of(primary).map(Acknowledgers::requiredCount).orElse(0);
    }

    /**
     * The verdict for planned work, which must neither block commits nor make semi-sync give up its guarantee. So the
     * needed count includes what the policy declares, and what a source with a short timeout waits for.
     */
    public static SemiSyncVerdict forPlannedAbsence(Set<InstanceKey> absent, SemiSyncCluster cluster) {
        DurabilityPolicy policy = cluster.policy();
        SemiSync settings = cluster.primary().semiSync();
        SemiSyncVerdict now = of(settings);
        int needed = Math.max(
                settings.sourceEnabled() ? settings.waitForReplicas() : 0,
                policy.isLossless() ? policy.countFor(cluster.primary()) : 0);
        long available = (policy.isLossless() ? cluster.suitableAcknowledging() : cluster.acknowledging())
                .stream().filter(replica -> !absent.contains(replica.key())).count();
        return new SemiSyncVerdict(
                now.protection, now.guaranteedCount, needed, (int) Math.min(available, settings.sourceClients()));
    }

    /** Whether a source with this timeout could fall back to asynchronous replication before a failover fences it. */
    public static boolean hasShortTimeout(SemiSync source) {
        return source.sourceTimeout().compareTo(MIN_SAFE_TIMEOUT) < 0;
    }

    /** Whether the server is a replica whose applier commits to the binary log, and hangs there or is about to. */
    public static boolean blocksApplier(Instance server) {
        return !of(server).canCommit()
                && server.upstream().isPresent()
                && server.group().isEmpty()
                && server.binaryLog().isEnabled()
                && server.binaryLog().logsReplicaUpdates();
    }

    public boolean canCommit() {
        return availableCount >= neededCount;
    }
}
