package io.quorate.consensus.log.peer;

import io.quorate.model.nodes.PeerNode;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * Carries requests directly between nodes, bypassing the replicated log. Examples are probe results and votes on
 * failures. Thread-safe; no method blocks.
 */
public interface PeerChannel {

    /** Answers the requests of one topic. Must not block. */
    @FunctionalInterface
    interface Handler {
        CompletionStage<byte[]> answer(byte[] request);
    }

    /** This node's ID. The replicated log identifies the leader by the same ID. */
    String self();

    /** All nodes, including this one and those that are down. */
    List<PeerNode> nodes();

    /** Sends a request at most once. Fails if no reply arrives in time. Requests and replies are smaller than 1 MiB. */
    CompletionStage<byte[]> ask(String node, String topic, byte[] request, Duration timeout);

    void registerHandler(String topic, Handler handler);
}
