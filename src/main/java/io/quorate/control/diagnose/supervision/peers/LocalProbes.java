package io.quorate.control.diagnose.supervision.peers;

import io.quorate.control.observe.probing.ProbeSharing;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Observation;
import io.quorate.model.nodes.ProbePlan;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;

/**
 * This node's part in shared probing: the servers that the leader's plan assigns to it, its probe results for the other
 * nodes, and the servers that it fails to reach. Thread-safe.
 */
final class LocalProbes implements ProbeSharing {

    /**
     * How long most servers must be unreachable before this node reports the outage. The delay gives the other nodes
     * time to notice the same outage.
     */
    private static final Duration MIN_FAILURE_DURATION = Duration.ofSeconds(15);

    /** Whether this node probes a server, and the inputs of that decision. */
    private record Assignment(ProbePlan plan, String dataCenter, boolean isSource, boolean isOwner) {
        boolean isFor(ProbePlan currentPlan, String currentDataCenter, boolean isSourceNow) {
            return isSource == isSourceNow && dataCenter.equals(currentDataCenter) && plan.equals(currentPlan);
        }
    }

    private final String self;
    private final boolean isShared;
    private final ResultFeed feed = new ResultFeed();

    /** Every known server. Ranking the nodes for a server costs several hashes, so the answer is kept. */
    private final Map<InstanceKey, Assignment> assignments = new ConcurrentHashMap<>();

    private final Set<InstanceKey> assignedServers = ConcurrentHashMap.newKeySet();
    private final Set<InstanceKey> failingServers = ConcurrentHashMap.newKeySet();
    private final Map<InstanceKey, InstanceKey> sources = new ConcurrentHashMap<>();
    private final Set<InstanceKey> replicatingServers = ConcurrentHashMap.newKeySet();
    private volatile ProbePlan plan = ProbePlan.ALL_NODES_PROBE_ALL;
    private volatile Instant mostServersReachableAt;

    LocalProbes(String self, boolean isShared, Instant now) {
        this.self = self;
        this.isShared = isShared;
        this.mostServersReachableAt = now;
    }

    @Override
    public ProbeSharing.Role assignRole(Observation server, boolean isSource) {
        String dataCenter = server.instance()
                .map(instance -> instance.location().dataCenter())
                .orElse("");
        sources.compute(
                server.key(),
                (_, _) -> server.instance().flatMap(Instance::upstream).orElse(null));
        if (server.isLastCheckValid()
                && server.instance().filter(Instance::isReplicating).isPresent()) {
            replicatingServers.add(server.key());
        } else {
            replicatingServers.remove(server.key());
        }
        ProbePlan currentPlan = plan;
        Assignment assignment = assignments.get(server.key());
        if (assignment == null || !assignment.isFor(currentPlan, dataCenter, isSource)) {
            boolean isOwner = !isShared || currentPlan.isOwner(self, server.key(), dataCenter, isSource);
            assignment = new Assignment(currentPlan, dataCenter, isSource, isOwner);
            assignments.put(server.key(), assignment);
        }
        if (!assignment.isOwner()) {
            assignedServers.remove(server.key());
            return ProbeSharing.Role.STANDBY;
        }
        assignedServers.add(server.key());
        return isShared ? ProbeSharing.Role.OWNER : ProbeSharing.Role.INDEPENDENT;
    }

    @Override
    public void onProbed(Observation result) {
        onPinged(result.key(), result.isLastCheckValid());
        // Do not share the probe of a server that reports another name. That server is about to be renamed, and each
        // node finds that out by its own probe.
        if (isShared
                && result.instance().map(Instance::key).orElse(result.key()).equals(result.key())) {
            feed.add(result);
        }
    }

    @Override
    public void onPinged(InstanceKey server, boolean isReached) {
        if (isReached) {
            failingServers.remove(server);
        } else {
            failingServers.add(server);
        }
    }

    @Override
    public void forget(InstanceKey server) {
        assignments.remove(server);
        sources.remove(server);
        replicatingServers.remove(server);
        assignedServers.remove(server);
        failingServers.remove(server);
        feed.remove(server);
    }

    void tick(Instant now) {
        if (2 * failingServers.size() <= assignments.size()) {
            mostServersReachableAt = now;
        }
    }

    boolean cannotReachMostServers(Instant now) {
        return 2 * failingServers.size() > assignments.size()
                && now.isAfter(mostServersReachableAt.plus(MIN_FAILURE_DURATION));
    }

    void setPlan(ProbePlan newPlan) {
        if (!newPlan.equals(plan)) {
            plan = newPlan;
        }
    }

    ProbePlan plan() {
        return plan;
    }

    ResultFeed feed() {
        return feed;
    }

    boolean isShared() {
        return isShared;
    }

    /**
     * The servers that this node fails to reach. Empty unless probes are shared, because without sharing the node's own
     * observations already show these failures.
     */
    Set<InstanceKey> unreachableServers() {
        return isShared ? failingServers : Set.of();
    }

    Set<InstanceKey> failingServers() {
        return failingServers;
    }

    /** Each replica with its source. */
    SortedMap<InstanceKey, InstanceKey> failingReplicas(boolean isSourceFailing) {
        SortedMap<InstanceKey, InstanceKey> links = new TreeMap<>();
        for (InstanceKey replica : failingServers) {
            InstanceKey source = sources.get(replica);
            if (source != null && failingServers.contains(source) == isSourceFailing) {
                links.put(replica, source);
            }
        }
        return links;
    }

    /** The failing servers that are a replica of a healthy source, or that still have a working replica. */
    SortedSet<InstanceKey> failingServersInUse() {
        SortedSet<InstanceKey> servers =
                new TreeSet<>(failingReplicas(/* isSourceFailing= */ false).keySet());
        sources.forEach((replica, source) -> {
            if (failingServers.contains(source)
                    && replicatingServers.contains(replica)
                    && !failingServers.contains(replica)) {
                servers.add(source);
            }
        });
        return servers;
    }

    int knownServerCount() {
        return assignments.size();
    }

    int assignedServerCount() {
        return assignedServers.size();
    }
}
