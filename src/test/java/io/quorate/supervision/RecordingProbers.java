package io.quorate.supervision;

import io.quorate.model.InstanceKey;
import io.quorate.model.Observation;
import io.quorate.probing.Probers;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeoutException;

/** Records the requests, and answers probes from {@link #results}. */
final class RecordingProbers implements Probers {

    final BlockingQueue<Set<InstanceKey>> watched = new LinkedBlockingQueue<>();
    final List<Set<InstanceKey>> probedNow = new CopyOnWriteArrayList<>();
    final Set<InstanceKey> pinged = ConcurrentHashMap.newKeySet();
    final Map<InstanceKey, Observation> results = new ConcurrentHashMap<>();
    volatile Set<InstanceKey> awaited = Set.of();

    @Override
    public void watch(Set<InstanceKey> servers) {
        watched.add(servers);
    }

    @Override
    public void probeNow(Set<InstanceKey> servers) {
        probedNow.add(servers);
    }

    @Override
    public CompletionStage<Observation> probe(InstanceKey server) {
        Observation result = results.get(server);
        return result == null
                ? CompletableFuture.failedFuture(new TimeoutException())
                : CompletableFuture.completedFuture(result);
    }

    @Override
    public void setSource(InstanceKey server, boolean isSource) {
        if (!(isSource ? pinged.add(server) : pinged.remove(server))) {
            throw new IllegalStateException("redundant setSource call for " + server);
        }
    }

    @Override
    public void awaitReturn(Set<InstanceKey> servers) {
        awaited = servers;
    }
}
