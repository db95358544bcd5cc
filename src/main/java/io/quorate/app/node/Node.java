package io.quorate.app.node;

import akka.actor.typed.ActorSystem;
import ch.qos.logback.classic.Level;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.quorate.app.process.ErrorText;
import io.quorate.app.process.LogLevel;
import io.quorate.app.process.NodeMode;
import io.quorate.app.process.SyslogAppender;
import io.quorate.app.settings.Features;
import io.quorate.app.settings.JournalSettingsMapper;
import io.quorate.app.settings.RaftSettingsMapper;
import io.quorate.base.dns.DnsCache;
import io.quorate.config.Configuration;
import io.quorate.config.LiveConfiguration;
import io.quorate.config.keys.ProcessKeys;
import io.quorate.consensus.log.NodeCluster;
import io.quorate.consensus.raft.actor.AkkaSettings;
import io.quorate.control.observe.readmodel.ReadModel;
import io.quorate.service.port.LocalMember;
import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;

/**
 * A running node. It starts the log, read model, probing, supervision and HTTP server in that order, and stops them in
 * reverse order.
 */
public final class Node implements AutoCloseable {

    private final ActorSystem<NodeGuardian.Command> system;
    private final NodeGuardian.Lifecycle lifecycle;

    private Node(ActorSystem<NodeGuardian.Command> system, NodeGuardian.Lifecycle lifecycle) {
        this.system = system;
        this.lifecycle = lifecycle;
    }

    /** Returns before the node has finished starting. */
    public static Node start(Configuration configuration) {
        return start(configuration, NodeMode.ALL);
    }

    public static Node start(Configuration configuration, NodeMode mode) {
        return start(LiveConfiguration.fixed(configuration, Features.configEnvironment()), mode);
    }

    public static Node start(LiveConfiguration liveConfiguration, NodeMode mode) {
        DnsCache.lowerTtls();
        Configuration configuration = liveConfiguration.current();
        NodeGuardian.Lifecycle lifecycle = new NodeGuardian.Lifecycle();
        if (configuration.get(ProcessKeys.DEBUG)) {
            LogLevel.set(Level.DEBUG);
        }
        Runnable stopSyslog = configuration.get(ProcessKeys.ENABLE_SYSLOG) ? SyslogAppender.install() : () -> {};
        Config config = JournalSettingsMapper.config(configuration)
                .withFallback(remotingConfig(configuration))
                .withFallback(ConfigFactory.load());
        ActorSystem<NodeGuardian.Command> system = ActorSystem.create(
                NodeGuardian.create(liveConfiguration, mode, lifecycle), AkkaSettings.SYSTEM, config);
        var _ = system.getWhenTerminated().thenRun(stopSyslog);
        return new Node(system, lifecycle);
    }

    /** Returns the Akka remoting configuration. It is empty without Raft, because only Raft needs remoting. */
    private static Config remotingConfig(Configuration configuration) {
        if (!RaftSettingsMapper.isRaftMode(configuration)) {
            return ConfigFactory.empty();
        }
        return AkkaSettings.of(RaftSettingsMapper.settings(configuration));
    }

    /**
     * Waits until the HTTP server listens, and returns its address.
     *
     * @throws IllegalStateException with the reason if the node failed to start
     */
    public InetSocketAddress awaitAddress() {
        return await(lifecycle.address());
    }

    /** Waits until the node has started, and returns its read model. Fails like {@link #awaitAddress()}. */
    public ReadModel readModel() {
        return await(lifecycle.readModel());
    }

    /** Runs the action once the log is open and probing has started; never if the start fails. */
    public void whenStarted(Consumer<ReadModel> action) {
        var _ = lifecycle.readModel().thenAccept(action);
    }

    /** Runs the action once the node answers requests; never if the start fails. */
    public void whenListening(Runnable action) {
        var _ = lifecycle.localMember().thenRun(action);
    }

    /**
     * Returns the nodes that replicate the log with this node. Empty on a single node, and until the node has started.
     */
    public Optional<NodeCluster> nodeCluster() {
        return lifecycle.localMember().getNow(Optional.empty()).map(LocalMember::nodeCluster);
    }

    /** Reloads the configuration on the calling thread. If the node is still starting, the reload runs afterwards. */
    public void reload() {
        CompletableFuture<Void> _ = lifecycle.liveConfigReloader().thenAccept(LiveConfigReloader::onSignal);
    }

    /**
     * Implements {@code -grab-election}: once the node has started, it takes the leader lease in the shared backend. A
     * failure is logged, and the node keeps running.
     */
    public void grabElection() {
        var _ = lifecycle
                .localMember()
                .thenAccept(
                        localMember -> localMember.map(LocalMember::nodeCluster).ifPresent(this::grabElection));
    }

    private void grabElection(NodeCluster nodeCluster) {
        if (nodeCluster.isRaft()) {
            system.log().warn("-grab-election has no effect with Raft; use \"quorate raft transfer\"");
            return;
        }
        var _ = nodeCluster
                .transferLeadership(Optional.of(nodeCluster.status().self()))
                .whenComplete((leader, failure) -> {
                    if (failure != null) {
                        system.log().warn("-grab-election failed: {}", ErrorText.of(failure));
                    }
                });
    }

    private static <T> T await(CompletableFuture<T> future) {
        try {
            return future.join();
        } catch (CompletionException e) {
            throw new IllegalStateException(ErrorText.of(e), e);
        }
    }

    /** Waits until the node has stopped. Returns the reason if it stopped because of a failure. */
    public Optional<String> awaitTermination() {
        system.getWhenTerminated().toCompletableFuture().join();
        return Optional.ofNullable(lifecycle.failure().getNow(null));
    }

    /** Completes with the reason when the node is about to stop because of a failure. */
    public CompletionStage<String> failure() {
        return lifecycle.failure().minimalCompletionStage();
    }

    /** Whether the node has stopped, or is about to stop, because of a failure. */
    public boolean hasFailed() {
        return lifecycle.failure().isDone();
    }

    /** Stops the node and waits up to 30 seconds for it to terminate. */
    @Override
    public void close() {
        system.terminate();
        try {
            system.getWhenTerminated().toCompletableFuture().get(30, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException | TimeoutException e) {
            system.log().warn("The node did not shut down cleanly: {}", ErrorText.of(e));
        }
    }
}
