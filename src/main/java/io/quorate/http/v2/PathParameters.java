package io.quorate.http.v2;

import java.util.Map;

/** The descriptions of path parameters. A name has the same meaning in every path. */
final class PathParameters {

    private static final Map<String, String> DESCRIPTIONS = Map.ofEntries(
            Map.entry("cluster", "A cluster's name or alias, or one of its servers."),
            Map.entry("clusterHint", "A cluster's name or alias, or one of its servers."),
            Map.entry(
                    "instance",
                    "host:port, a host (the default port is assumed), or a host without its domain. A read accepts any unique part of a name."),
            Map.entry("alias", "A cluster's exact alias."),
            Map.entry("stream", "The ID in the first event of a route's stream."),
            Map.entry("tag", "Name of a tag."),
            Map.entry("uid", "The uid of a recovery."),
            Map.entry("id", "The resource's ID."),
            Map.entry("host", "A host name."),
            Map.entry("attribute", "Name of an attribute."),
            Map.entry("pool", "Name of a pool."),
            Map.entry("priority", "The leader priority, from 0 to 100."));

    private PathParameters() {}

    static String description(String name) {
        String description = DESCRIPTIONS.get(name);
        if (description == null) {
            throw new IllegalStateException("the path parameter " + name + " has no description");
        }
        return description;
    }
}
