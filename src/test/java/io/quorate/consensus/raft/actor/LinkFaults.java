package io.quorate.consensus.raft.actor;

import io.quorate.consensus.raft.actor.transport.Payload;
import io.quorate.consensus.raft.actor.transport.RaftTransport;
import io.quorate.consensus.raft.actor.transport.WireMessage;
import io.quorate.consensus.raft.core.message.AppendRequest;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/** Wraps the real transport and drops the messages on selected links. Each direction is cut separately. */
final class LinkFaults {

    private record Link(String from, String to) {}

    private final Set<Link> cutLinks = ConcurrentHashMap.newKeySet();
    private final Set<String> isolatedAddresses = ConcurrentHashMap.newKeySet();

    private final AtomicBoolean isolatesFirstLeader = new AtomicBoolean();

    void cut(String from, String to) {
        cutLinks.add(new Link(from, to));
    }

    void isolate(String address) {
        isolatedAddresses.add(address);
    }

    /** Isolates the first leader before it has replicated any entry. */
    void isolateFirstLeader() {
        isolatesFirstLeader.set(true);
    }

    Set<String> isolatedAddresses() {
        return isolatedAddresses;
    }

    void heal() {
        cutLinks.clear();
        isolatedAddresses.clear();
    }

    RaftTransport wrap(String ownAddress, RaftTransport delegate) {
        return new RaftTransport() {
            @Override
            public void send(String address, WireMessage message) {
                if (message.payload() instanceof Payload.Protocol protocol
                        && protocol.message() instanceof AppendRequest
                        && isolatesFirstLeader.compareAndSet(true, false)) {
                    isolate(ownAddress);
                }
                if (!cutLinks.contains(new Link(ownAddress, address))
                        && !isolatedAddresses.contains(ownAddress)
                        && !isolatedAddresses.contains(address)) {
                    delegate.send(address, message);
                }
            }

            @Override
            public void setReceiver(Consumer<WireMessage> sink) {
                delegate.setReceiver(sink);
            }
        };
    }
}
