package io.quorate.consensus.raft.actor;

import akka.actor.CoordinatedShutdown;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.cluster.MemberStatus;
import akka.cluster.typed.Cluster;
import com.typesafe.config.ConfigFactory;
import io.quorate.consensus.raft.actor.transport.ArteryTransport;
import io.quorate.consensus.raft.core.RaftSettings;
import io.quorate.demo.sandbox.FreePort;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/** Several nodes in this process, each with its own actor system, TCP port and SQLite journal. */
final class InProcessNodes implements AutoCloseable {

    static final Duration TIMEOUT = Duration.ofSeconds(60);

    /** Shorter timeouts than in production, to keep the tests fast. */
    static final RaftSettings FAST_SETTINGS = RaftSettings.of(Duration.ofMillis(500));

    record RunningNode(ActorSystem<Void> system, RaftNode<List<String>> node) {}

    private final Path folder;
    private final List<String> addresses = new ArrayList<>();
    private final Map<String, RunningNode> runningNodes = new LinkedHashMap<>();
    final LinkFaults faults = new LinkFaults();

    InProcessNodes(Path folder, int count) {
        this.folder = folder;
        for (int i = 0; i < count; i++) {
            addresses.add("127.0.0.1:" + FreePort.allocate());
        }
    }

    List<String> addresses() {
        return addresses;
    }

    RaftNodeSettings settings(String address) {
        int port = Integer.parseInt(address.substring(address.lastIndexOf(':') + 1));
        return RaftNodeSettingsFixtures.defaults("127.0.0.1", port, addresses).withRaft(FAST_SETTINGS);
    }

    Path database(String address) {
        return folder.resolve(address.replace(':', '_') + ".db");
    }

    RaftNode<List<String>> start(String address) {
        return start(address, UnaryOperator.identity());
    }

    RaftNode<List<String>> start(String address, UnaryOperator<RaftNodeSettings> customizer) {
        RaftNodeSettings settings = customizer.apply(settings(address));
        RaftNode<List<String>> node = new RaftNode<>(
                settings,
                new WordListStateMachine(),
                context -> faults.wrap(settings.address(), startArteryTransport(context)));
        var config = ConfigFactory.parseMap(Map.of(
                        "quorate.journal.store.sqlite.file",
                        database(address).toString(),
                        "quorate.snapshot-store.store.sqlite.file",
                        database(address).toString(),
                        "akka.loglevel",
                        "WARNING",
                        "akka.coordinated-shutdown.run-by-actor-system-terminate",
                        "off"))
                .withFallback(AkkaSettings.of(settings))
                .withFallback(ConfigFactory.load());
        ActorSystem<Void> system = ActorSystem.create(
                Behaviors.setup(context -> {
                    context.spawn(node.behavior(), RaftNode.NAME);
                    return Behaviors.empty();
                }),
                AkkaSettings.SYSTEM,
                config);
        runningNodes.put(address, new RunningNode(system, node));
        return node;
    }

    private static ArteryTransport startArteryTransport(ActorContext<?> context) {
        return ArteryTransport.start(context);
    }

    /**
     * Starts all nodes and waits until each can vote. Before that point, the other nodes may be unable to form a
     * majority without the first leader.
     */
    void startAll() {
        addresses.forEach(this::start);
        waitUntil(
                "every node knows the incarnation of every member",
                () -> allNodes().stream()
                        .allMatch(node -> node.raftState()
                                .flatMap(raft -> raft.configuration())
                                .filter(knownConfiguration -> knownConfiguration.members().stream()
                                        .allMatch(member -> member.incarnation().isPresent()))
                                .isPresent()));
    }

    RaftNode<List<String>> node(String address) {
        return Objects.requireNonNull(runningNodes.get(address)).node();
    }

    RaftNode<List<String>> node(int index) {
        return node(addresses.get(index));
    }

    List<RaftNode<List<String>>> allNodes() {
        return runningNodes.values().stream().map(RunningNode::node).toList();
    }

    /** The number of members that are up in the given node's view of the Akka cluster. */
    long akkaClusterSize(String address) {
        return Cluster.get(Objects.requireNonNull(runningNodes.get(address)).system())
                .state()
                .members()
                .filter(member -> member.status().equals(MemberStatus.up()))
                .size();
    }

    void stop(String address) {
        RunningNode runningNode = Objects.requireNonNull(runningNodes.remove(address));
        runningNode.system().terminate();
        awaitResult(runningNode.system().getWhenTerminated());
    }

    /** Stops the node as SIGTERM does, so that it also leaves the Akka cluster. */
    void shutDownGracefully(String address) {
        RunningNode runningNode = Objects.requireNonNull(runningNodes.remove(address));
        awaitResult(CoordinatedShutdown.get(runningNode.system()).runAll(CoordinatedShutdown.unknownReason()));
    }

    /** Waits for a leader that holds a lease. */
    RaftNode<List<String>> leader() {
        List<RaftNode<List<String>>> leaders = new ArrayList<>();
        waitUntil("a leader is elected", () -> {
            allNodes().stream().filter(RaftNode::holdsLeaderLease).findFirst().ifPresent(leaders::add);
            return !leaders.isEmpty();
        });
        return leaders.get(0);
    }

    /** Repeats the transfer until the node leads, because a transfer can time out on a busy machine. */
    void transferLeadershipTo(RaftNode<List<String>> target) {
        waitUntil("the target node is the leader", () -> {
            if (!target.holdsLeaderLease()) {
                var _ = leader().transferLeadership(
                                Optional.of(target.settings().node()));
            }
            return target.holdsLeaderLease();
        });
    }

    RaftNode<List<String>> follower() {
        RaftNode<List<String>> leader = leader();
        waitUntil(
                "all nodes agree on the leader",
                () -> allNodes().stream()
                        .allMatch(n -> n.leaderInfo()
                                .leader()
                                .equals(leader.leaderInfo().leader())));
        return allNodes().stream().filter(node -> node != leader).findFirst().orElseThrow();
    }

    /** Retries until the proposal is accepted, because leadership can move at any time on a busy machine. */
    static String propose(RaftNode<List<String>> node, String word) {
        return retryUntilAccepted(() -> proposeOnce(node, word));
    }

    /** Throws if the node refuses the proposal. */
    static String proposeOnce(RaftNode<List<String>> node, String word) {
        return WordListStateMachine.text(awaitResult(node.propose(WordListStateMachine.bytes(word), Optional.empty())));
    }

    static <T> T retryUntilAccepted(Supplier<T> request) {
        List<T> answers = new ArrayList<>();
        waitUntil("the request is accepted", () -> {
            try {
                answers.add(request.get());
                return true;
            } catch (NotProposed e) {
                return false;
            }
        });
        return answers.get(0);
    }

    static <T> T awaitResult(CompletionStage<T> stage) {
        try {
            return stage.toCompletableFuture().get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        } catch (InterruptedException | TimeoutException e) {
            throw new AssertionError("the request did not complete: " + e, e);
        } catch (ExecutionException e) {
            if (e.getCause() instanceof RuntimeException runtimeException) {
                throw runtimeException;
            }
            throw new AssertionError(e.getCause());
        }
    }

    static void waitUntil(String description, BooleanSupplier condition) {
        long deadlineNanos = System.nanoTime() + TIMEOUT.toNanos();
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() - deadlineNanos > 0) {
                throw new AssertionError("timed out after " + TIMEOUT + " while waiting until: " + description);
            }
            LockSupport.parkNanos(5_000_000);
        }
    }

    @Override
    public void close() {
        runningNodes.values().forEach(runningNode -> runningNode.system().terminate());
        runningNodes
                .values()
                .forEach(runningNode -> awaitResult(runningNode.system().getWhenTerminated()));
    }
}
