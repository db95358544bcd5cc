package io.quorate.http.routing;

import io.quorate.http.ApiRequest;
import io.quorate.model.AuditRecord;
import java.util.Map;
import java.util.TreeMap;

/**
 * Selects the arguments of a request that are stored with its audit record, so that the timeline can describe the
 * request. Only the listed parameters are stored, because other parameters may hold secrets.
 */
final class AuditArguments {

    /** Maps a parameter's name in the path to its stored name. */
    private static final Map<String, String> PATH_PARAMETERS = Map.ofEntries(
            Map.entry("cluster", "cluster"),
            Map.entry("clusterAlias", "cluster"),
            Map.entry("clusterHint", "cluster"),
            Map.entry("clusterName", "cluster"),
            Map.entry("instance", "instance"),
            Map.entry("pool", "pool"),
            Map.entry("promotionRule", "promotionRule"),
            Map.entry("reason", "reason"),
            Map.entry("recoveryId", "uid"),
            Map.entry("tag", "tag"),
            Map.entry("tagName", "tag"),
            Map.entry("uid", "uid"),
            Map.entry("virtualname", "host"));

    private static final String[] QUERY_PARAMETERS = {"comment", "tag"};

    private AuditArguments() {}

    static Map<String, String> of(ApiRequest request, boolean isDone) {
        Map<String, String> arguments = new TreeMap<>();
        PATH_PARAMETERS.forEach((name, storedName) -> {
            if (request.hasPathParameter(name)) {
                arguments.put(storedName, request.path(name).strip());
            }
        });
        if (request.hasPathParameter("tagValue")) {
            arguments.put("tag", request.path("tagName") + "=" + request.path("tagValue"));
        }
        for (String name : QUERY_PARAMETERS) {
            arguments.putIfAbsent(name, request.query(name));
        }
        arguments.putAll(request.auditArguments());
        arguments.put(AuditRecord.OUTCOME, isDone ? AuditRecord.DONE : AuditRecord.FAILED);
        arguments.values().removeIf(String::isEmpty);
        return arguments;
    }
}
