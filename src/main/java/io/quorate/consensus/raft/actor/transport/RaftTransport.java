package io.quorate.consensus.raft.actor.transport;

import java.util.OptionalLong;
import java.util.function.Consumer;

/** Delivers messages to other nodes at most once, possibly late. Thread-safe and non-blocking. */
public interface RaftTransport {

    /**
     * Sends a message without any guarantee of delivery.
     *
     * @param address {@code host:port} as the other node advertises it
     */
    void send(String address, WireMessage message);

    /**
     * The {@link System#nanoTime} of the last completed round trip to that address. On a working link it is at most
     * about two seconds old. Empty if there was no round trip, or if the transport does not measure round trips.
     */
    default OptionalLong lastReplyAtNanos(String address) {
        return OptionalLong.empty();
    }

    /** Sets the consumer of incoming messages, which runs on the transport's threads. Call once. */
    void setReceiver(Consumer<WireMessage> receiver);
}
