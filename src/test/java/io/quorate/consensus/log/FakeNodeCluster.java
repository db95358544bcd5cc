package io.quorate.consensus.log;

import io.quorate.consensus.log.NodeClusterStatus.MemberStatus;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** A fake {@link NodeCluster} that records the calls it receives. */
public final class FakeNodeCluster implements NodeCluster {

    /** A description of each call, in order. */
    public final List<String> calls = new ArrayList<>();

    private final String selfId;
    private final Map<String, MemberStatus> members = new TreeMap<>();
    private Optional<String> leader = Optional.empty();
    private boolean holdsLease;
    private boolean isRaft = true;
    private boolean isHealthy = true;
    private Optional<RuntimeException> failure = Optional.empty();
    private Optional<String> removalMessage = Optional.empty();

    /** Node n1 at 10.0.0.1:10008, with peers n2 and n3. Node n3 is unreachable, and there is no leader yet. */
    public static FakeNodeCluster ofThree() {
        FakeNodeCluster cluster = new FakeNodeCluster("n1");
        cluster.putMember("n1", "10.0.0.1:10008", "http://10.0.0.1:3000", true);
        cluster.putMember("n2", "10.0.0.2:10008", "http://10.0.0.2:3000", true);
        cluster.putMember("n3", "10.0.0.3:10008", "http://10.0.0.3:3000", false);
        return cluster;
    }

    private FakeNodeCluster(String selfId) {
        this.selfId = selfId;
    }

    /** Adds or replaces a member. */
    public synchronized void putMember(String id, String address, String httpUri, boolean active) {
        members.put(
                id,
                new MemberStatus(
                        id,
                        address,
                        Optional.of(httpUri),
                        true,
                        true,
                        active,
                        Optional.of(Duration.ofMillis(active ? 36 : 90_000)),
                        Optional.of(41L),
                        50,
                        Map.of("version", "1.0", "hostname", "machine-" + id)));
    }

    /** Makes the nodes share a backend instead of using Raft. */
    public synchronized FakeNodeCluster onSharedBackend() {
        isRaft = false;
        return this;
    }

    @Override
    public synchronized boolean isRaft() {
        return isRaft;
    }

    public synchronized FakeNodeCluster ledBy(String id) {
        leader = Optional.of(id);
        holdsLease = id.equals(selfId);
        return this;
    }

    public synchronized FakeNodeCluster withoutLeader() {
        leader = Optional.empty();
        holdsLease = false;
        isHealthy = false;
        return this;
    }

    /** Marks this node as removed from the cluster, with the given message. An empty value undoes the removal. */
    public synchronized void setRemovalMessage(Optional<String> message) {
        removalMessage = message;
    }

    /** This node keeps the leader role, but no longer holds a lease. */
    public synchronized void loseLease() {
        holdsLease = false;
    }

    public synchronized void failWith(RuntimeException exception) {
        failure = Optional.of(exception);
    }

    @Override
    public synchronized NodeClusterStatus status() {
        String role =
                leader.map(id -> id.equals(selfId) ? "Leader" : "Follower").orElse("Candidate");
        return new NodeClusterStatus(
                Optional.of("g1"),
                selfId,
                role,
                7,
                leader,
                leader.map(members::get).flatMap(MemberStatus::httpUri),
                isHealthy,
                List.copyOf(members.values()),
                3,
                1,
                42,
                7,
                42,
                41,
                30,
                6,
                Optional.of(Duration.ofMillis(36)),
                1,
                Optional.of(new NodeClusterStatus.AppendLatency(
                        Optional.of(Duration.ofMillis(2)), 3, Optional.of(Duration.ofMillis(730)))),
                removalMessage);
    }

    @Override
    public synchronized boolean holdsLeaderLease() {
        return holdsLease;
    }

    @Override
    public CompletionStage<Void> readBarrier() {
        return recordVoidCall("barrier");
    }

    @Override
    public CompletionStage<Void> add(String id, String address, Map<String, String> labels) {
        return recordVoidCall("add " + id + " at " + address + " " + new TreeMap<>(labels));
    }

    @Override
    public CompletionStage<Void> promote(String id) {
        return recordVoidCall("promote " + id);
    }

    @Override
    public CompletionStage<Void> remove(String id) {
        return recordVoidCall("remove " + id);
    }

    @Override
    public CompletionStage<Void> setPriority(String id, int priority) {
        return recordVoidCall("set priority of " + id + " to " + priority);
    }

    @Override
    public CompletionStage<String> transferLeadership(Optional<String> targetId) {
        return recordCall("transfer to " + targetId.orElse("any member"), targetId.orElse("n2"));
    }

    @Override
    public CompletionStage<Long> takeSnapshot() {
        return recordCall("snapshot", 41L);
    }

    private CompletionStage<Void> recordVoidCall(String description) {
        return recordCall(description, "").thenCompose(ignored -> CompletableFuture.completedFuture(null));
    }

    private synchronized <T> CompletionStage<T> recordCall(String description, T result) {
        calls.add(description);
        return failure.<CompletionStage<T>>map(CompletableFuture::failedFuture)
                .orElseGet(() -> CompletableFuture.completedFuture(result));
    }
}
