package io.quorate.control.diagnose.supervision;

import io.quorate.control.observe.probing.Probers;
import io.quorate.model.InstanceKey;
import io.quorate.model.Observation;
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

    final BlockingQueue<Set<InstanceKey>> watchRequests = new LinkedBlockingQueue<>();
    final List<Set<InstanceKey>> probeNowRequests = new CopyOnWriteArrayList<>();
    final Set<InstanceKey> pingedServers = ConcurrentHashMap.newKeySet();
    final Map<InstanceKey, Observation> results = new ConcurrentHashMap<>();
    final Map<InstanceKey, CompletableFuture<Observation>> slowProbes = new ConcurrentHashMap<>();
    volatile Set<InstanceKey> awaitedServers = Set.of();

    @Override
    public void watch(Set<InstanceKey> servers) {
        watchRequests.add(servers);
    }

    @Override
    public void probeNow(Set<InstanceKey> servers) {
        probeNowRequests.add(servers);
    }

    @Override
    public CompletionStage<Observation> probe(InstanceKey server) {
        if (slowProbes.containsKey(server)) {
            return slowProbes.get(server);
        }
        Observation result = results.get(server);
        return result == null
                ? CompletableFuture.failedFuture(new TimeoutException())
                : CompletableFuture.completedFuture(result);
    }

    @Override
    public void setSource(InstanceKey server, boolean isSource) {
        if (!(isSource ? pingedServers.add(server) : pingedServers.remove(server))) {
            throw new IllegalStateException("redundant setSource call for " + server);
        }
    }

    @Override
    public void setAwaitedServers(Set<InstanceKey> servers) {
        awaitedServers = servers;
    }
}
