package io.quorate.consensus.raft.core;

import io.quorate.consensus.raft.core.Output.Outbound;
import io.quorate.consensus.raft.core.log.Bytes;
import io.quorate.consensus.raft.core.log.DurableState;
import io.quorate.consensus.raft.core.log.Entry;
import io.quorate.consensus.raft.core.log.SnapshotMeta;
import io.quorate.consensus.raft.core.log.Write;
import io.quorate.consensus.raft.core.membership.Configuration;
import io.quorate.consensus.raft.core.membership.Incarnation;
import io.quorate.consensus.raft.core.membership.Member;
import io.quorate.consensus.raft.core.membership.NodeId;
import io.quorate.consensus.raft.core.membership.RaftClusterId;
import io.quorate.consensus.raft.core.membership.Suffrage;
import io.quorate.consensus.raft.core.message.Message;
import io.quorate.consensus.raft.core.message.SnapshotChunk;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Predicate;

/**
 * A few Raft cores on one thread, with a manual clock, disks that sync immediately unless stalled, and a network that
 * drops the packets that the test selects. Unlike the simulation, it injects no random faults.
 */
final class ManualCluster {

    static final RaftSettings SETTINGS = RaftSettings.of(Duration.ofSeconds(1));
    static final Duration TICK = Duration.ofMillis(10);
    static final RaftClusterId CLUSTER_ID = new RaftClusterId(new UUID(1, 1));

    /** A message in flight. */
    record Packet(NodeId from, Incarnation incarnation, NodeId to, Message message) {}

    final RaftSettings settings;
    final NavigableMap<NodeId, ManualNode> nodes = new TreeMap<>();
    final Deque<Packet> packetsInFlight = new ArrayDeque<>();
    /** Every packet sent so far, including dropped packets. */
    final List<Packet> sentPackets = new ArrayList<>();

    Predicate<Packet> dropFilter = packet -> false;
    long now = 1_000_000_000L;

    /** Settings with small append batches and windows, and the given snapshot limits. */
    static RaftSettings settings(int snapshotEntries, int retainedEntries) {
        RaftSettings defaults = SETTINGS;
        return new RaftSettings(
                defaults.electionTimeout(),
                defaults.heartbeat(),
                defaults.lease(),
                defaults.leaseReads(),
                200,
                4,
                4,
                400,
                defaults.maxPendingProposals(),
                defaults.maxPendingBytes(),
                snapshotEntries,
                defaults.snapshotBytes(),
                retainedEntries);
    }

    ManualCluster(RaftSettings settings) {
        this.settings = settings;
    }

    /** Starts the named nodes as voters of one configuration, which the first node bootstraps. */
    static ManualCluster bootstrapped(String... names) {
        return bootstrapped(SETTINGS, names);
    }

    static ManualCluster bootstrapped(RaftSettings settings, String... names) {
        ManualCluster cluster = new ManualCluster(settings);
        for (String name : names) {
            cluster.start(name);
        }
        cluster.step(names[0], new Input.Bootstrap(configuration(names)));
        return cluster;
    }

    static Configuration configuration(String... names) {
        List<Member> members = new ArrayList<>();
        for (String name : names) {
            members.add(voter(name));
        }
        return new Configuration(CLUSTER_ID, members);
    }

    static Member voter(String name) {
        return new Member(id(name), Optional.of(incarnation(name)), Suffrage.VOTER, 50, new TreeMap<>(Map.of()));
    }

    static Member learner(String name) {
        return voter(name).with(Suffrage.LEARNER);
    }

    static NodeId id(String name) {
        return new NodeId(name);
    }

    static Incarnation incarnation(String name) {
        return new Incarnation(UUID.nameUUIDFromBytes(name.getBytes(java.nio.charset.StandardCharsets.UTF_8)));
    }

    static Bytes bytes(String text) {
        return Bytes.wrap(text.getBytes(java.nio.charset.StandardCharsets.UTF_8));
    }

    ManualNode start(String name) {
        return start(name, incarnation(name));
    }

    ManualNode start(String name, Incarnation incarnation) {
        ManualNode node = new ManualNode(this, id(name), incarnation);
        nodes.put(node.id, node);
        return node;
    }

    /**
     * Starts a node from the given disk state. The start is backdated by one election timeout, so the node may vote.
     */
    ManualNode start(String name, DurableState disk) {
        ManualNode node = start(name);
        node.disk = disk;
        now -= SETTINGS.electionTimeout().toNanos();
        node.restart();
        now += SETTINGS.electionTimeout().toNanos();
        return node;
    }

    /**
     * A disk whose log has one entry for each given term. The first entry holds the configuration, and the node's
     * current term is the term of the last entry.
     */
    static DurableState diskWithLog(Configuration configuration, long... terms) {
        List<Entry> entries = new ArrayList<>();
        for (int i = 0; i < terms.length; i++) {
            Entry.Content content = i == 0
                    ? new Entry.Membership(configuration)
                    : new Entry.Command(Optional.empty(), bytes(terms[i] + "." + (i + 1)));
            entries.add(new Entry(i + 1, terms[i], 0, content));
        }
        return DurableState.EMPTY
                .with(new Write.HardState(terms[terms.length - 1], Optional.empty()))
                .with(new Write.Splice(1, entries));
    }

    /** The messages of one type sent to the node, oldest first. */
    <M extends Message> List<M> sentTo(String name, Class<M> messageType) {
        return sentPackets.stream()
                .filter(packet -> packet.to().equals(id(name)) && messageType.isInstance(packet.message()))
                .map(packet -> messageType.cast(packet.message()))
                .toList();
    }

    ManualNode node(String name) {
        ManualNode node = nodes.get(id(name));
        if (node == null) {
            throw new AssertionError("the cluster has no node named " + name);
        }
        return node;
    }

    RaftState state(String name) {
        return node(name).state;
    }

    /** The leader's view of the named peer. */
    PeerStatus peer(String leader, String name) {
        PeerStatus status = state(leader).peers().get(id(name));
        if (status == null) {
            throw new AssertionError(leader + " has no peer status for " + name);
        }
        return status;
    }

    /** Feeds one input to the node. The messages that it sends are queued, not delivered. */
    Output step(String name, Input input) {
        return node(name).step(input);
    }

    void deliver(String to, String from, Message message) {
        step(to, new Input.Received(id(from), node(from).incarnation, message));
    }

    void send(ManualNode from, List<Outbound> messages) {
        for (Outbound outbound : messages) {
            Packet packet = new Packet(from.id, from.incarnation, outbound.to(), outbound.message());
            sentPackets.add(packet);
            packetsInFlight.addLast(packet);
        }
    }

    /** Delivers messages until none is in flight. */
    void deliverAll() {
        for (int i = 0; i < 100_000 && !packetsInFlight.isEmpty(); i++) {
            Packet packet = packetsInFlight.removeFirst();
            ManualNode receiver = nodes.get(packet.to());
            if (receiver != null && receiver.isUp && !dropFilter.test(packet)) {
                receiver.step(new Input.Received(packet.from(), packet.incarnation(), packet.message()));
            }
        }
        if (!packetsInFlight.isEmpty()) {
            throw new AssertionError("message delivery does not terminate: " + packetsInFlight.peekFirst());
        }
    }

    /** Advances the clock tick by tick, and delivers all messages after each tick. */
    void run(Duration duration) {
        for (long endNanos = now + duration.toNanos(); now - endNanos < 0; ) {
            now += TICK.toNanos();
            for (ManualNode node : List.copyOf(nodes.values())) {
                if (node.isUp) {
                    node.step(new Input.Tick());
                }
            }
            deliverAll();
        }
    }

    /** Runs until a leader holds a lease. */
    ManualNode elect() {
        for (int i = 0; i < 1000; i++) {
            run(TICK);
            Optional<ManualNode> leader = leader();
            if (leader.isPresent() && leader.get().state.holdsLeaseAt(now)) {
                return leader.get();
            }
        }
        throw new AssertionError("no leader within 10 s: "
                + nodes.values().stream().map(n -> n.state.toString()).toList());
    }

    /** The leader of the highest term among the nodes that are up. */
    Optional<ManualNode> leader() {
        return nodes.values().stream()
                .filter(node -> node.isUp && node.state.role() == Role.LEADER)
                .max(java.util.Comparator.comparingLong(node -> node.state.term()));
    }

    /** Elects a leader, and transfers leadership to the named node if necessary. */
    ManualNode elect(String name) {
        ManualNode leader = elect();
        if (!leader.id.equals(id(name))) {
            leader.step(new Input.Transfer(1, Optional.of(id(name))));
            deliverAll();
            run(Duration.ofMillis(200));
        }
        ManualNode currentLeader = elect();
        if (!currentLeader.id.equals(id(name))) {
            throw new AssertionError(currentLeader.id + " is the leader, but the test expected " + name);
        }
        return currentLeader;
    }

    void isolate(String... names) {
        List<NodeId> isolatedNodes =
                java.util.Arrays.stream(names).map(ManualCluster::id).toList();
        dropFilter = packet -> isolatedNodes.contains(packet.from()) != isolatedNodes.contains(packet.to());
    }

    void heal() {
        dropFilter = packet -> false;
    }

    /** Proposes one command on the node and returns its index. Fails if the proposal is refused. */
    long propose(String name, String text) {
        Output output = step(
                name,
                new Input.Propose(List.of(new Input.Proposal(7, Optional.empty(), bytes(text))), now / 1_000_000));
        Output.ProposalResult answer = output.proposalResults().get(0);
        if (answer instanceof Output.ProposalResult.Appended appended) {
            return appended.index();
        }
        throw new AssertionError(answer);
    }

    List<Long> logTerms(String name) {
        return state(name)
                .log()
                .slice(state(name).log().firstIndex(), state(name).log().lastIndex())
                .stream()
                .map(Entry::term)
                .toList();
    }

    java.util.Set<NodeId> leaseHolders() {
        java.util.Set<NodeId> leaseHolders = new TreeSet<>();
        nodes.values().stream().filter(n -> n.isUp && n.state.holdsLeaseAt(now)).forEach(n -> leaseHolders.add(n.id));
        return leaseHolders;
    }

    /** A whole snapshot as a single chunk. */
    static SnapshotChunk chunk(long term, SnapshotMeta meta, long round) {
        return new SnapshotChunk(term, meta, 0, 0, 0, Bytes.EMPTY, round);
    }
}
