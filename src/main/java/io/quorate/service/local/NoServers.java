package io.quorate.service.local;

import io.quorate.control.route.publishing.HostNames;
import io.quorate.model.InstanceKey;
import io.quorate.model.Observation;
import io.quorate.service.port.DiscoveryCommands;
import io.quorate.service.port.RecoveryCommands;
import java.net.InetAddress;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** The ports of a key-value node, which refuses all requests about servers. */
public final class NoServers implements DiscoveryCommands, RecoveryCommands, HostNames {

    private static final String REASON = "this node runs as 'quorate kv' and monitors no servers";

    private static <T> CompletionStage<T> refused() {
        return CompletableFuture.failedFuture(new IllegalStateException(REASON));
    }

    @Override
    public CompletionStage<Observation> probe(InstanceKey key) {
        return refused();
    }

    @Override
    public boolean isIgnored(InstanceKey key) {
        return true;
    }

    @Override
    public CompletionStage<ManualRecoveryResult> recover(
            InstanceKey failed, Optional<InstanceKey> candidate, boolean skipHooks) {
        return CompletableFuture.completedFuture(new ManualRecoveryResult(Optional.empty(), REASON));
    }

    @Override
    public CompletionStage<String> resolve(String host) {
        return refused();
    }

    @Override
    public CompletionStage<Void> connect(InstanceKey key) {
        return refused();
    }

    @Override
    public CompletionStage<List<InetAddress>> addresses(String host) {
        return refused();
    }

    @Override
    public SortedMap<String, String> cache() {
        return Collections.unmodifiableSortedMap(new TreeMap<>());
    }

    @Override
    public void clear() {}

    @Override
    public boolean monitorsServers() {
        return false;
    }
}
