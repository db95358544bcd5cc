package io.quorate.control.route.publishing.external;

import io.quorate.control.route.publishing.HostNames;
import io.quorate.model.InstanceKey;
import java.net.InetAddress;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Returns the addresses that the test sets, for any host. */
final class FakeHostResolver implements HostNames {
    CompletableFuture<List<InetAddress>> addresses = CompletableFuture.completedFuture(List.of());

    @Override
    public CompletionStage<String> resolve(String host) {
        return CompletableFuture.completedFuture(host);
    }

    @Override
    public CompletionStage<Void> connect(InstanceKey key) {
        return CompletableFuture.failedFuture(new IllegalStateException("unexpected call of connect"));
    }

    @Override
    public CompletionStage<List<InetAddress>> addresses(String host) {
        return addresses;
    }

    @Override
    public SortedMap<String, String> cache() {
        return Collections.emptySortedMap();
    }

    @Override
    public void clear() {}
}
