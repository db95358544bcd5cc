package io.quorate.service.local;

import io.quorate.consensus.log.LogUnavailable;
import io.quorate.model.InstanceKey;
import io.quorate.model.Observation;
import io.quorate.service.port.DiscoveryCommands;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;

/** Queues the probes that HTTP requests ask for, so that hanging hosts cannot use up the failure detection threads. */
public final class LimitedDiscovery implements DiscoveryCommands {

    /** The limit on concurrent probes: a third of the threads of the {@code quorate.probe-io} dispatcher. */
    static final int MAX_RUNNING = 100;

    static final int MAX_WAITING = 10_000;

    private final DiscoveryCommands discovery;
    private final Executor executor;
    private final Deque<CompletableFuture<Void>> waitingProbes = new ArrayDeque<>();
    private int runningCount;

    public LimitedDiscovery(DiscoveryCommands discovery, Executor executor) {
        this.discovery = discovery;
        this.executor = executor;
    }

    @Override
    public CompletionStage<Observation> probe(InstanceKey key) {
        return acquire()
                .thenComposeAsync(
                        ignored -> discovery.probe(key).whenComplete((observation, failure) -> release()), executor);
    }

    @Override
    public boolean isIgnored(InstanceKey key) {
        return discovery.isIgnored(key);
    }

    private synchronized CompletionStage<Void> acquire() {
        if (runningCount < MAX_RUNNING) {
            runningCount++;
            return CompletableFuture.completedFuture(null);
        }
        if (waitingProbes.size() >= MAX_WAITING) {
            return CompletableFuture.failedFuture(
                    new LogUnavailable(MAX_WAITING + " discoveries are waiting; retry later"));
        }
        CompletableFuture<Void> permit = new CompletableFuture<>();
        waitingProbes.add(permit);
        return permit;
    }

    private synchronized void release() {
        if (waitingProbes.isEmpty()) {
            runningCount--;
        } else {
            waitingProbes.remove().complete(null);
        }
    }
}
