package io.quorate.client;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** Reads the state of the proxies that Quorate controls. Every node checks them, so this also works without a leader. */
public final class Proxies {

    private final QuorateClient client;

    Proxies(QuorateClient client) {
        this.client = client;
    }

    public CompletableFuture<List<ClusterProxy>> all() {
        return pagesFrom("v2/proxies?limit=1000");
    }

    public CompletableFuture<List<ClusterProxy>> ofCluster(String cluster) {
        return pagesFrom("v2/clusters/" + ApiPath.element(cluster) + "/proxies?limit=1000");
    }

    private CompletableFuture<List<ClusterProxy>> pagesFrom(String path) {
        return client.readFromAnyNode(path).thenCompose(page -> {
            List<ClusterProxy> items = Fields.list(page.value().path("items"), ClusterProxy::of);
            Optional<String> next = Fields.text(page.value().path("next"));
            if (next.isEmpty()) {
                return CompletableFuture.completedFuture(items);
            }
            String nextQuery = next.get().substring(next.get().indexOf('?'));
            return pagesFrom(path.substring(0, path.indexOf('?')) + nextQuery)
                    .thenApply(
                            rest -> Stream.concat(items.stream(), rest.stream()).toList());
        });
    }
}
