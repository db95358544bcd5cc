package io.quorate.sim;

import io.quorate.consensus.log.Leadership;
import io.quorate.consensus.statemachine.Change;
import io.quorate.consensus.statemachine.Formats;
import io.quorate.consensus.statemachine.HousekeepingChange;
import io.quorate.consensus.statemachine.Outcome;
import io.quorate.consensus.statemachine.ReplicatedState;
import io.quorate.consensus.statemachine.Transition;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Models Raft's guarantees, with the default timeouts: a total order of changes, one leader per epoch, and a
 * lease that ends before the next election. The Raft protocol itself is tested by a separate simulation. Each
 * node uses this model through a {@link SimLog}.
 */
final class SimRaft {

    private static final Duration HEARTBEAT_INTERVAL = Duration.ofMillis(100);
    private static final long ELECTION_TIMEOUT_NANOS = Duration.ofSeconds(1).toNanos();
    private static final long LEASE_NANOS = ELECTION_TIMEOUT_NANOS * 4 / 5;
    private static final int ELECTION_RANDOM_KEY = "election".hashCode();

    interface Listener {
        /** Called on the proposing task. */
        default void proposed(String node, Change change) {}

        default void committed(String node, Change change, Transition transition) {}

        default void elected(String node) {}
    }

    private final EventLoop loop;
    private final int nodeCount;
    private final SortedMap<String, SimLog> members = new TreeMap<>();
    private final Set<String> isolatedNodes = new HashSet<>();
    private final List<ReplicatedState> states = new ArrayList<>();
    private final Map<String, Outcome> outcomesByRequestId = new HashMap<>();
    private final List<Listener> listeners = new ArrayList<>();
    private SimLog leader;
    private long epoch;
    private long electionAt;
    private long electedAt;
    private long leaseSuspendedUntil;

    /** The newest log format that all nodes support. */
    int supportedFormat = Integer.getInteger("simulation.format", Formats.CURRENT);

    SimRaft(EventLoop loop, int nodeCount) {
        this.loop = loop;
        this.nodeCount = nodeCount;
        states.add(new HousekeepingChange.ActivateFormat(supportedFormat)
                .applyTo(ReplicatedState.EMPTY)
                .state());
        loop.environmentTasks().every(HEARTBEAT_INTERVAL, this::heartbeat);
    }

    void listen(Listener listener) {
        listeners.add(listener);
    }

    /** Creates the log of a starting node. It begins with the entries that the node applied before it crashed. */
    SimLog join(String node, SimTasks tasks) {
        SimLog previous = members.get(node);
        SimLog log = new SimLog(this, loop, node, tasks, previous == null ? 0 : previous.appliedIndex());
        members.put(node, log);
        return log;
    }

    /** The latest committed state. */
    ReplicatedState state() {
        return states.get(lastIndex());
    }

    ReplicatedState stateAt(int index) {
        return states.get(index);
    }

    long epoch() {
        return epoch;
    }

    int lastIndex() {
        return states.size() - 1;
    }

    long lastElectionNanos() {
        return electedAt;
    }

    /** The latest elected node, unless it has been deposed or has crashed. */
    Optional<String> leader() {
        return Optional.ofNullable(leader)
                .filter(log -> !log.tasks().isCrashed())
                .map(SimLog::node);
    }

    /** Whether this node can communicate with the other nodes. */
    boolean isConnected(String node) {
        return members.containsKey(node) && isConnected(members.get(node));
    }

    boolean isConnected(SimLog member) {
        return !member.tasks().isCrashed() && !member.tasks().isPaused() && !isolatedNodes.contains(member.node());
    }

    boolean hasLeaderContact(String node) {
        return isConnected(node) && canCommit();
    }

    boolean canCommit() {
        return leader != null && isConnected(leader) && hasQuorum() && loop.now() >= leaseSuspendedUntil;
    }

    private boolean hasQuorum() {
        int connectedCount = 0;
        for (SimLog member : members.values()) {
            connectedCount += isConnected(member) ? 1 : 0;
        }
        return connectedCount > nodeCount / 2;
    }

    void removeListener(Listener listener) {
        listeners.remove(listener);
    }

    void notifyProposed(String node, Change change) {
        listeners.forEach(listener -> listener.proposed(node, change));
    }

    /** Appends the change. The nodes apply it a little later. */
    Outcome commit(String node, Change change, Optional<String> requestId) {
        Outcome earlierOutcome = requestId.map(outcomesByRequestId::get).orElse(null);
        if (earlierOutcome != null) {
            return earlierOutcome;
        }
        Transition transition = change.applyTo(state());
        states.add(transition.state());
        requestId.ifPresent(id -> outcomesByRequestId.put(id, transition.outcome()));
        listeners.forEach(listener -> listener.committed(node, change, transition));
        members.values().stream().filter(this::isConnected).forEach(member -> member.scheduleApply(member == leader));
        return transition.outcome();
    }

    private void heartbeat() {
        long now = loop.now();
        if (canCommit()) {
            confirmLeader();
        } else if (now >= electionAt && now >= leaseSuspendedUntil) {
            leader = null;
            List<SimLog> candidates =
                    members.values().stream().filter(this::isConnected).toList();
            if (hasQuorum()) {
                elect(candidates.get((int) loop.randomLong(ELECTION_RANDOM_KEY, 0, candidates.size())));
            }
        }
        members.values().forEach(member -> member.tick(now - 2 * ELECTION_TIMEOUT_NANOS));
    }

    private void confirmLeader() {
        long now = loop.now();
        electionAt = now + loop.randomLong(ELECTION_RANDOM_KEY, ELECTION_TIMEOUT_NANOS, 2 * ELECTION_TIMEOUT_NANOS);
        leader.setLease(now + LEASE_NANOS);
        for (SimLog member : members.values()) {
            if (isConnected(member)) {
                member.onHeartbeat(new Leadership(member == leader, epoch, Optional.of(leader.node())));
            }
        }
    }

    private void elect(SimLog winner) {
        members.values().forEach(SimLog::commitRandomPrefixOfProposals);
        leader = winner;
        electedAt = loop.now();
        epoch++;
        loop.trace().add("raft", winner.node() + " is the leader of epoch " + epoch);
        listeners.forEach(listener -> listener.elected(winner.node()));
        confirmLeader();
    }

    // Faults

    /** Ends the leader's lease at once, and elects the given node a few milliseconds later. */
    void transferTo(String node) {
        SimLog previous = leader;
        if (!canCommit() || !isConnected(node)) {
            return;
        }
        previous.setLease(0);
        leader = null;
        loop.environmentTasks()
                .after(Duration.ofNanos(loop.randomLong(ELECTION_RANDOM_KEY, 2_000_000, 20_000_000)), () -> {
                    if (leader == null && isConnected(node) && hasQuorum()) {
                        elect(members.get(node));
                    }
                });
    }

    /** The leader loses its lease and commits nothing for a while, but keeps its epoch. */
    void suspendLease(Duration duration) {
        if (canCommit()) {
            leader.setLease(0);
            leaseSuspendedUntil = loop.now() + duration.toNanos();
        }
    }

    void setIsolated(String node, boolean isIsolated) {
        if (isIsolated) {
            isolatedNodes.add(node);
        } else {
            isolatedNodes.remove(node);
        }
    }
}
