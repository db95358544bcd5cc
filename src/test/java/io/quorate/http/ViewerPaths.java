package io.quorate.http;

import akka.http.javadsl.model.HttpMethods;
import io.quorate.http.routing.EndpointTable;
import io.quorate.http.routing.RouteAccess;
import io.quorate.http.server.ApiRoutes;
import io.quorate.http.server.SharedResources;
import io.quorate.model.InstanceKey;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/** The routes of both APIs that the role viewer can read. */
public final class ViewerPaths {

    private ViewerPaths() {}

    /** The paths below {@code /api}, with parameters that name the server, its cluster, and the recovery number 1. */
    public static List<String> about(InstanceKey server, String alias, String recoveryUid) {
        HttpSettings settings = SampleUsers.DEFAULT.settings();
        try (TestNode node = new TestNode(settings)) {
            return ApiRoutes.table(
                            node.system, node.ports, settings, SharedResources.of(node.system, settings, node.ports))
                    .endpoints()
                    .stream()
                    .filter(route -> RouteAccess.of(route) == RouteAccess.ANY_ROLE
                            || !RouteAccess.of(route).needsCredentials())
                    .filter(route ->
                            route.requiredMethod().orElse(HttpMethods.GET).equals(HttpMethods.GET))
                    .map(EndpointTable.Endpoint::pattern)
                    .map(pattern -> pattern.stream()
                            .map(element -> valueOf(element, server, alias, recoveryUid))
                            .collect(Collectors.joining("/")))
                    .toList();
        }
    }

    private static String valueOf(String element, InstanceKey server, String alias, String recoveryUid) {
        String name = element.toLowerCase(Locale.ROOT);
        if (!name.startsWith(":")) {
            return element;
        }
        if (name.endsWith("host")) {
            return server.host();
        }
        if (name.endsWith("port")) {
            return Integer.toString(server.port());
        }
        if (name.startsWith(":cluster") || name.equals(":alias")) {
            return alias;
        }
        return switch (name) {
            case ":instance" -> server.toString();
            case ":uid" -> recoveryUid;
            case ":page" -> "0";
            default -> "1";
        };
    }
}
