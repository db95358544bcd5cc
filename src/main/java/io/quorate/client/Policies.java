package io.quorate.client;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * Per-cluster overrides of the configuration. The manual's page on policies lists the settings. Each call returns all
 * of the cluster's settings with their current values.
 */
public final class Policies {

    private final QuorateClient client;

    Policies(QuorateClient client) {
        this.client = client;
    }

    /** Reads the cluster's settings. */
    public CompletableFuture<List<PolicySetting>> of(String clusterHint) {
        return requestSettings(Call.read(path(clusterHint)));
    }

    /**
     * Sets the given overrides and leaves the others unchanged. The whole request is refused if any name or value is
     * invalid.
     */
    public CompletableFuture<List<PolicySetting>> set(String clusterHint, Map<String, String> values) {
        ObjectNode settings = JsonNodeFactory.instance.objectNode();
        values.forEach(settings::put);
        return change(clusterHint, settings);
    }

    /** Removes these overrides, so that the configured values apply again. */
    public CompletableFuture<List<PolicySetting>> unset(String clusterHint, String... names) {
        ObjectNode settings = JsonNodeFactory.instance.objectNode();
        for (String name : names) {
            settings.putNull(name);
        }
        return change(clusterHint, settings);
    }

    private CompletableFuture<List<PolicySetting>> change(String clusterHint, ObjectNode settings) {
        ObjectNode body = JsonNodeFactory.instance.objectNode();
        body.set("settings", settings);
        return requestSettings(Call.patch(path(clusterHint), body));
    }

    private CompletableFuture<List<PolicySetting>> requestSettings(Call call) {
        return client.call(call).thenApply(answer -> Fields.list(answer.value().path("settings"), PolicySetting::of));
    }

    private static String path(String clusterHint) {
        return ApiPath.of("v2/clusters", clusterHint, "policy");
    }
}
