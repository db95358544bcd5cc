package io.quorate.client;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/** A query for audit entries, detections and recoveries. Immutable; each filter method returns a narrower query. */
public final class Timeline {

    /** The largest page that a node returns. */
    private static final int MAX_PAGE_SIZE = 1_000;

    private final QuorateClient client;
    private final String path;
    private final Map<String, String> filters;

    Timeline(QuorateClient client) {
        this(client, "v2/timeline", Map.of());
    }

    private Timeline(QuorateClient client, String path, Map<String, String> filters) {
        this.client = client;
        this.path = path;
        this.filters = filters;
    }

    /**
     * Selects the events of one cluster, including those from before its primary changed.
     *
     * @param clusterHint the cluster's name or alias, or {@code host:port} of one member
     */
    public Timeline cluster(String clusterHint) {
        return new Timeline(client, ApiPath.of("v2/clusters", clusterHint, "timeline"), filters);
    }

    public Timeline server(ServerKey server) {
        return withFilter("server", server.toString());
    }

    public Timeline user(String name) {
        return withFilter("user", name);
    }

    public Timeline since(Instant start) {
        return withFilter("from", start.toString());
    }

    public Timeline until(Instant end) {
        return withFilter("to", end.toString());
    }

    private Timeline withFilter(String name, String value) {
        Map<String, String> newFilters = new TreeMap<>(filters);
        newFilters.put(name, value);
        return new Timeline(client, path, newFilters);
    }

    /** Reads at most {@code limit} matching events, newest first. */
    public CompletableFuture<List<TimelineEntry>> latest(int limit) {
        if (limit < 1) {
            throw new IllegalArgumentException("the limit must be at least 1, but is " + limit);
        }
        StringBuilder firstPage = new StringBuilder(path).append("?limit=").append(Math.min(limit, MAX_PAGE_SIZE));
        filters.forEach(
                (name, value) -> firstPage.append('&').append(name).append('=').append(ApiPath.query(value)));
        return readPages(firstPage.toString(), new ArrayList<>(), limit);
    }

    private CompletableFuture<List<TimelineEntry>> readPages(String page, List<TimelineEntry> entries, int limit) {
        return client.call(Call.read(page)).thenCompose(answer -> {
            JsonNode items = answer.value().path("items");
            entries.addAll(Fields.list(items, TimelineEntry::of));
            Optional<String> next = Fields.text(answer.value().path("next"));
            if (next.isEmpty() || items.isEmpty() || entries.size() >= limit) {
                return CompletableFuture.completedFuture(
                        List.copyOf(entries.subList(0, Math.min(limit, entries.size()))));
            }
            // Only the query is taken from the link, because the link's path includes the node's URLPrefix.
            return readPages(path + "?" + next.get().substring(next.get().indexOf('?') + 1), entries, limit);
        });
    }
}
