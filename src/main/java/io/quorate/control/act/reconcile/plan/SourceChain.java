package io.quorate.control.act.reconcile.plan;

import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.ReplicationChannel;
import io.quorate.model.ThreadState;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * The servers that a server replicates from, directly or indirectly, nearest first.
 *
 * @param isComplete whether the chain ends at a reachable server without a source, or in a ring
 */
record SourceChain(List<InstanceKey> sources, boolean isComplete) {

    /**
     * Follows channels whose I/O thread is running or connecting.
     *
     * @param target the walk stops here, without looking this server up
     * @param serverLookup returns a server's current state, or empty if the server is unreachable
     */
    static SourceChain of(Instance start, InstanceKey target, Function<InstanceKey, Optional<Instance>> serverLookup) {
        List<InstanceKey> sources = new ArrayList<>();
        Optional<Instance> currentServer = Optional.of(start);
        while (currentServer.isPresent()) {
            Optional<InstanceKey> source = currentServer
                    .get()
                    .channel()
                    .filter(channel -> channel.ioThread() != ThreadState.STOPPED)
                    .map(ReplicationChannel::source);
            if (source.isEmpty() || sources.contains(source.get())) {
                return new SourceChain(
                        sources, source.isPresent() || !currentServer.get().isReplica());
            }
            sources.add(source.get());
            currentServer = source.filter(key -> !key.equals(target)).flatMap(serverLookup);
        }
        return new SourceChain(sources, false);
    }

    boolean contains(InstanceKey key) {
        return sources.contains(key);
    }
}
