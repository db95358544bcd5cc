package io.quorate.control.diagnose.supervision.isolation;

import io.quorate.adapters.mysql.ReplicationStatus;
import io.quorate.adapters.mysql.ServerGateway;
import io.quorate.adapters.mysql.WriteClaim;
import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.base.concurrent.Tasks;
import io.quorate.config.keys.RecoveryKeys;
import io.quorate.consensus.log.BegunFence;
import io.quorate.consensus.log.RecordWriter;
import io.quorate.consensus.log.UncommittedFences;
import io.quorate.control.act.operations.executor.StepGuard;
import io.quorate.control.act.recovery.run.FenceExecutor;
import io.quorate.control.act.recovery.run.RecoveryServices;
import io.quorate.model.BinlogCoordinates;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.Observation;
import io.quorate.model.ProbeFailure;
import io.quorate.model.RecordEntry.IsolationFence;
import io.quorate.model.Topology;
import io.quorate.model.intent.WritesToRestore;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Fences (sets read-only) the primaries in this node's data center when the node has no Raft quorum and cannot reach
 * any of their replicas in other data centers. This class pings the servers itself, because regular probes are too slow
 * and may be assigned to other nodes.
 */
public final class IsolationGuard {
    public static final Duration TICK_INTERVAL = Duration.ofMillis(200);

    private static final Logger LOG = LoggerFactory.getLogger(IsolationGuard.class);
    private static final Duration PING_TIMEOUT = Duration.ofSeconds(1);
    private static final int PING_ATTEMPTS = 2;
    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);

    /**
     * If a replica was already refusing connections this long before the quorum was lost, it counts as down. Its
     * failure is then no evidence that this node is isolated.
     */
    private static final Duration DOWN_AFTER_REFUSING_FOR = Duration.ofSeconds(3);

    /**
     * As {@code DOWN_AFTER_REFUSING_FOR}, for a replica that timed out. Longer, because the links to other data centers
     * can fail one after another.
     */
    private static final Duration DOWN_AFTER_TIMING_OUT_FOR = Duration.ofSeconds(30);

    private final RecoveryServices services;
    private final String dataCenter;
    private final Supplier<List<Topology>> clusters;
    private final Supplier<Optional<Duration>> timeSinceLeaderContact;
    private final UncommittedFences<IsolationFence> uncommittedFences;
    private final UncommittedFences<BegunFence> begunFences;

    /** The begun fences that an earlier process has left. */
    private final Map<InstanceKey, BegunFence> interruptedFences;
    /** When each cluster may be checked again; {@code Instant.MAX} while a check is running. */
    private final Map<String, Instant> nextCheckAt = new ConcurrentHashMap<>();

    private final Set<InstanceKey> fencesBeingCommitted = ConcurrentHashMap.newKeySet();

    private volatile Optional<Instant> lastQuorumAt = Optional.empty();

    /**
     * @param timeSinceLeaderContact the time since this node last heard from the leader; empty without a quorum
     * @param file stores the fences until they can be committed to the Raft log
     */
    public IsolationGuard(
            RecoveryServices services,
            String dataCenter,
            Supplier<List<Topology>> clusters,
            Supplier<Optional<Duration>> timeSinceLeaderContact,
            Path file) {
        this.services = services;
        this.dataCenter = dataCenter;
        this.clusters = clusters;
        this.timeSinceLeaderContact = timeSinceLeaderContact;
        this.uncommittedFences = UncommittedFences.applied(file);
        this.begunFences = UncommittedFences.begun(file);
        this.interruptedFences = new ConcurrentHashMap<>(begunFences.all());
    }

    /**
     * Runs one check without blocking. Does nothing until the node has had a quorum once, because before that it cannot
     * tell an isolation from its own start-up.
     */
    public void tick() {
        Instant now = services.tasks().instant();
        Optional<Duration> contactAge = timeSinceLeaderContact.get();
        if (contactAge.isPresent()) {
            lastQuorumAt = contactAge.map(now::minus);
            if (!nextCheckAt.containsValue(Instant.MAX)) {
                begunFences.all().forEach(this::settle);
            }
            uncommittedFences.all().forEach(this::commitFence);
            return;
        }
        nextCheckAt.values().removeIf(now::isAfter);
        lastQuorumAt.ifPresent(lastQuorumTime -> clusters.get().stream()
                .filter(cluster -> !nextCheckAt.containsKey(cluster.name()))
                .filter(cluster ->
                        services.policies().of(cluster.name()).values().get(RecoveryKeys.FENCE_ISOLATED_PRIMARY))
                .forEach(cluster -> check(cluster, lastQuorumTime)));
    }

    private void check(Topology cluster, Instant lastQuorumTime) {
        // Check all local servers and not just the primary, because this node may not have seen the latest takeover.
        List<Member> localMembers =
                cluster.members().stream().filter(this::isLocal).toList();
        List<Member> remoteMembers = cluster.members().stream()
                .filter(member ->
                        !isLocal(member) && !member.location().dataCenter().isEmpty())
                .toList();
        if (localMembers.isEmpty()
                || remoteMembers.stream().allMatch(member -> wasDown(member.observation(), lastQuorumTime))) {
            return;
        }
        nextCheckAt.put(cluster.name(), Instant.MAX);
        services.tasks().execute(() -> fenceIfIsolated(cluster.name(), localMembers, remoteMembers));
    }

    private void fenceIfIsolated(String cluster, List<Member> localMembers, List<Member> remoteMembers) {
        Tasks tasks = services.tasks();
        try {
            if (!tasks.inParallel(remoteMembers, member -> respondsToPing(member.key()))
                    .contains(true)) {
                tasks.inParallel(localMembers, member -> {
                    fence(member);
                    return member;
                });
            }
        } catch (RuntimeException e) {
            LOG.error("Isolation check of {} failed", cluster, e);
        } finally {
            nextCheckAt.put(cluster, tasks.instant().plus(CHECK_INTERVAL));
        }
    }

    private boolean isLocal(Member member) {
        return member.location().dataCenter().equals(dataCenter);
    }

    private static boolean wasDown(Observation observation, Instant lastQuorumTime) {
        boolean isRefused = observation
                .failure()
                .filter(failure -> failure.kind() == ProbeFailure.Kind.REFUSED)
                .isPresent();
        return observation
                .failingSince()
                .filter(lastQuorumTime.minus(isRefused ? DOWN_AFTER_REFUSING_FOR : DOWN_AFTER_TIMING_OUT_FOR)::isAfter)
                .isPresent();
    }

    /**
     * Whether the server answers a ping. An error reply, such as a denied login, counts too, because it also proves
     * that the network works.
     */
    private boolean respondsToPing(InstanceKey key) {
        for (int ping = 0; ping < PING_ATTEMPTS; ping++) {
            try (ServerGateway server = services.gateways().withTimeout(key, PING_TIMEOUT)) {
                server.ping(PING_TIMEOUT);
                return true;
            } catch (ServerException e) {
                if (!e.failure().isUnreachable() && e.failure().kind() != ProbeFailure.Kind.UNKNOWN_HOST) {
                    return true;
                }
            }
        }
        return false;
    }

    private void fence(Member member) {
        InstanceKey key = member.key();
        Instance lastKnownInstance = member.instance().orElseThrow();
        try (ServerGateway server = services.gateways().withTimeout(key, FenceExecutor.READ_ONLY_TIMEOUT)) {
            // Read only the status: a full probe could hang on the binary log while commits wait for semi-sync.
            ReplicationStatus status = server.readStatus();
            if (!status.isReadOnly()) {
                boolean isPrimary = member.depth() == 0
                        || member.isCoPrimary()
                        || status.channels().isEmpty();
                if (!isPrimary
                        || lastKnownInstance.group().isPresent()
                        || lastKnownInstance.isBinlogServer()
                        || timeSinceLeaderContact.get().isPresent()) {
                    return;
                }
                if (!begunFences.all().containsKey(key) || interruptedFences.remove(key) != null) {
                    begunFences.put(key, new BegunFence(services.tasks().instant(), status.isSemiSyncSource()));
                }
                // If the result stays unknown, the next check finds the server read-only and records the begun fence.
                WriteClaim claim = WriteClaim.isolationFence();
                services.activity().fences().setReadOnly(services, key, Optional.empty(), claim, StepGuard.ALLOW_ALL);
                LOG.warn(
                        "Set {} read-only: this node has no quorum and reaches no replica outside data center {}",
                        key,
                        dataCenter);
            }
            BegunFence begun = begunFences.all().get(key);
            // The statement of an earlier attempt may still be on its way.
            if (begun != null && !interruptedFences.containsKey(key) && server.endIsolationFences()) {
                recordFence(server, begun);
            }
        } catch (ServerException | FenceExecutor.Failed e) {
            LOG.warn(
                    "Data center {} is isolated, and {} may still accept writes; retrying: {}",
                    dataCenter,
                    key,
                    e.getMessage());
        }
    }

    private void recordFence(ServerGateway server, BegunFence begun) throws ServerException {
        String binlogEnd = server.readBinlogEnd().orElse(BinlogCoordinates.NONE).toString();
        uncommittedFences.put(server.key(), new IsolationFence(binlogEnd, begun.hadSemiSync()));
        begunFences.remove(server.key(), begun);
    }

    /**
     * Ends an attempt whose result is unknown, and records it if it has taken effect. It must not be kept: if an operator sets
     * the server read-only in the meantime, a later isolation would record that as this node's fence.
     */
    private void settle(InstanceKey key, BegunFence begun) {
        if (!fencesBeingCommitted.add(key)) {
            return;
        }
        services.tasks().execute(() -> {
            try (ServerGateway server = services.gateways().withTimeout(key, PING_TIMEOUT)) {
                if (!server.endIsolationFences()) {
                    return;
                }
                Duration age = Duration.between(begun.at(), services.tasks().instant());
                if (age.compareTo(WritesToRestore.TIME_LIMIT) < 0
                        && server.readStatus().isReadOnly()
                        && server.uptime().compareTo(age) >= 0) {
                    recordFence(server, begun);
                }
                begunFences.remove(key, begun);
                interruptedFences.remove(key, begun);
            } catch (ServerException e) {
                LOG.debug(
                        "Failed to read {}, whose isolation fence has an unknown result; retrying: {}",
                        key,
                        e.toString());
            } finally {
                fencesBeingCommitted.remove(key);
            }
        });
    }

    private void commitFence(InstanceKey key, IsolationFence fence) {
        if (fencesBeingCommitted.add(key)) {
            services.tasks().execute(() -> {
                try {
                    if (services.tasks()
                            .await(new RecordWriter(services.log()).put(key, fence))
                            .isDone()) {
                        uncommittedFences.remove(key, fence);
                    }
                } catch (RuntimeException e) {
                    LOG.debug("Failed to commit the isolation fence of {}; retrying: {}", key, e.toString());
                } finally {
                    fencesBeingCommitted.remove(key);
                }
            });
        }
    }
}
