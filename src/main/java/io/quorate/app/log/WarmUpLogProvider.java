package io.quorate.app.log;

import akka.actor.typed.javadsl.ActorContext;
import io.quorate.consensus.log.SingleNodeLog;
import io.quorate.consensus.log.peer.PeerChannel;
import io.quorate.service.port.LocalMember;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * The log for the simulated failovers that warm up the JVM. Unlike {@link SingleLogProvider},
 * this provider uses no database or data file.
 */
public record WarmUpLogProvider(String node, SingleNodeLog log) implements LogProvider {

    @Override
    public void open(ActorContext<?> guardian) {
        guardian.spawn(log.behavior(), "log");
    }

    @Override
    public PeerChannel startPeerChannel(ActorContext<?> guardian) {
        return new LoopbackPeers(node);
    }

    @Override
    public CompletionStage<?> ready() {
        return log.ready();
    }

    @Override
    public CompletionStage<String> failed() {
        return log.failed();
    }

    @Override
    public Optional<String> unavailabilityReason() {
        return Optional.empty();
    }

    @Override
    public Optional<LocalMember> localMember() {
        return Optional.empty();
    }

    @Override
    public CompletionStage<Void> caughtUp() {
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public CompletionStage<Void> transferLeadership() {
        return CompletableFuture.completedFuture(null);
    }
}
