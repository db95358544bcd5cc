package io.quorate.app.migration;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.service.api.v2.ImportRequest;
import io.quorate.service.api.v2.ImportRequest.ImportedAcknowledgement;
import io.quorate.service.api.v2.ImportRequest.ImportedAlias;
import io.quorate.service.api.v2.ImportRequest.ImportedHostname;
import io.quorate.service.api.v2.ImportRequest.ImportedPeriod;
import io.quorate.service.api.v2.ImportRequest.ImportedPoolMember;
import io.quorate.service.api.v2.ImportRequest.ImportedRecovery;
import io.quorate.service.api.v2.ImportRequest.ImportedRule;
import io.quorate.service.api.v2.ImportRequest.ImportedStep;
import io.quorate.service.api.v2.ImportRequest.ImportedTag;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Reads the state of a running orchestrator or ham4db through its HTTP API, and converts it to an import request. Calls
 * only read-only endpoints.
 */
public final class ApiReader {

    /**
     * The assumed length of an imported maintenance period, because the API does not report when a period ends. The
     * value is orchestrator's default.
     */
    private static final Duration DEFAULT_MAINTENANCE_DURATION = Duration.ofMinutes(10);

    private static final int OFFSET_STEP_SECONDS = 15 * 60;

    private final SourceApi api;
    private final Instant now;
    private final List<JsonNode> instances;
    private final ZoneOffset offset;

    /** {@code "mysql/"} for ham4db, where some routes start with the database type; empty for orchestrator. */
    private final String typePrefix;

    private ApiReader(SourceApi api, Instant now) {
        this.api = api;
        this.now = now;
        Optional<JsonNode> orchestratorInstances = api.find("all-instances");
        typePrefix = orchestratorInstances.isPresent() ? "" : "mysql/";
        // For ham4db, list the servers with a search for ":", which matches every host:port. Its list-instance route is
        // unsuitable, because that route ignores the database type.
        instances = SourceApi.elements(orchestratorInstances.orElseGet(() -> api.get("mysql/search/%3A"))).stream()
                .filter(instance -> isMysql(instance.path("Key")))
                .toList();
        offset = backendOffset(instances, now);
    }

    public static ImportRequest read(SourceApi api, Instant now) {
        try {
            return new ApiReader(api, now).read();
        } catch (IllegalArgumentException | DateTimeException e) {
            throw new SourceException(
                    api.name(), e.getMessage() + "; check the URL, or import from the backend database");
        }
    }

    /**
     * Works out the UTC offset of the API's timestamps, which are in the backend's time zone. The API gives a server's
     * last probe both as a timestamp and as an age in seconds, so comparing the two yields the offset, rounded to 15
     * minutes.
     */
    private static ZoneOffset backendOffset(List<JsonNode> instances, Instant now) {
        return instances.stream()
                .filter(instance -> instance.at("/SecondsSinceLastSeen/Valid").asBoolean())
                .min(Comparator.comparingLong(ApiReader::secondsSinceLastSeen))
                .flatMap(instance -> SourceValues.optionalTime(text(instance, "LastSeenTimestamp"), ZoneOffset.UTC)
                        .map(localTime -> Duration.between(now.minusSeconds(secondsSinceLastSeen(instance)), localTime)
                                .toSeconds()))
                .map(seconds -> ZoneOffset.ofTotalSeconds(
                        Math.round((float) seconds / OFFSET_STEP_SECONDS) * OFFSET_STEP_SECONDS))
                .orElse(ZoneOffset.UTC);
    }

    private static long secondsSinceLastSeen(JsonNode instance) {
        return instance.at("/SecondsSinceLastSeen/Int64").asLong();
    }

    private ImportRequest read() {
        Set<String> clusters = instances.stream()
                .map(instance -> text(instance, "ClusterName"))
                .filter(name -> !name.isEmpty())
                .collect(Collectors.toCollection(TreeSet::new));
        return new ImportRequest(
                api.name(),
                areRecoveriesDisabled(),
                instances.stream().map(ApiReader::keyOf).toList(),
                aliases(clusters),
                instances.stream()
                        .filter(instance -> instance.path("IsDowntimed").asBoolean())
                        .map(this::downtime)
                        .toList(),
                api.list(typePrefix + "maintenance").stream()
                        .map(entry -> new ImportedPeriod(
                                keyOf(entry),
                                text(entry, "Owner"),
                                text(entry, "Reason"),
                                now,
                                now.plus(DEFAULT_MAINTENANCE_DURATION)))
                        .toList(),
                api.list("bulk-promotion-rules").stream()
                        .map(rule -> new ImportedRule(
                                server(rule),
                                SourceValues.rule(text(rule, "PromotionRule")),
                                time(rule, "LastSuggestedString")))
                        .toList(),
                instances.stream().flatMap(this::tags).toList(),
                clusters.stream().flatMap(this::poolMembers).toList(),
                instances.stream()
                        .map(instance -> new ImportedHostname(keyOf(instance), text(instance, "UnresolvedHostname")))
                        .filter(entry -> !entry.hostname().isEmpty())
                        .toList(),
                recoveries());
    }

    private boolean areRecoveriesDisabled() {
        JsonNode response = api.get("check-global-recoveries");
        return switch (details(response).asText()) {
            case "disabled" -> true;
            case "enabled" -> false;
            default ->
                throw new IllegalArgumentException("check-global-recoveries returned neither enabled nor disabled");
        };
    }

    /**
     * Imports every alias as an operator's override, because the API does not distinguish detected aliases from
     * overrides.
     */
    private List<ImportedAlias> aliases(Set<String> clusters) {
        List<ImportedAlias> aliases = new ArrayList<>();
        for (JsonNode info : api.list(typePrefix + "clusters-info")) {
            String cluster = text(info, "ClusterName");
            String alias = text(info, "ClusterAlias");
            if (clusters.contains(cluster) && !alias.isEmpty() && !alias.equals(cluster)) {
                aliases.add(new ImportedAlias(cluster, alias, /* isDetected= */ false));
            }
        }
        return aliases;
    }

    private ImportedPeriod downtime(JsonNode instance) {
        return new ImportedPeriod(
                keyOf(instance),
                text(instance, "DowntimeOwner"),
                text(instance, "DowntimeReason"),
                now.minusNanos(instance.path("ElapsedDowntime").asLong()),
                time(instance, "DowntimeEndTimestamp"));
    }

    /** Older orchestrator versions have no {@code tags} route. */
    private Stream<ImportedTag> tags(JsonNode instance) {
        JsonNode key = instance.path("Key");
        return api
                .find("tags/" + SourceApi.encodeSegment(text(key, "Hostname")) + "/"
                        + key.path("Port").asInt())
                .stream()
                .flatMap(tags -> SourceApi.elements(tags).stream())
                .map(tag -> tag.asText().split("=", 2))
                .map(tag -> new ImportedTag(server(key), tag[0], tag.length > 1 ? tag[1] : ""));
    }

    private Stream<ImportedPoolMember> poolMembers(String cluster) {
        JsonNode response = api.get(typePrefix + "cluster-pool-instances/" + SourceApi.encodeSegment(cluster));
        JsonNode pools = details(response);
        List<ImportedPoolMember> members = new ArrayList<>();
        pools.fieldNames()
                .forEachRemaining(pool -> servers(pools.path(pool))
                        .forEach(server -> members.add(new ImportedPoolMember(server, pool, now))));
        return members.stream();
    }

    private List<ImportedRecovery> recoveries() {
        Map<String, JsonNode> recoveriesById = new LinkedHashMap<>();
        int previousCount = -1;
        for (int page = 0;
                recoveriesById.size() > previousCount && recoveriesById.size() < SourceValues.MAX_RECOVERIES;
                page++) {
            previousCount = recoveriesById.size();
            api.list(typePrefix + "audit-recovery/" + page)
                    .forEach(entry -> recoveriesById.putIfAbsent(text(entry, "Id"), entry));
        }
        List<ImportedRecovery> recoveries = new ArrayList<>();
        for (JsonNode entry : recoveriesById.values()) {
            if (isMysql(entry.at("/AnalysisEntry/AnalyzedInstanceKey"))) {
                recoveries.add(recovery(
                        entry,
                        recoveries.size() < SourceValues.MAX_RECOVERIES_WITH_STEPS
                                ? steps(text(entry, "UID"))
                                : List.of()));
            }
        }
        Collections.reverse(recoveries);
        return recoveries;
    }

    private List<ImportedStep> steps(String uid) {
        return uid.isEmpty()
                ? List.of()
                : api.list(typePrefix + "audit-recovery-steps/" + SourceApi.encodeSegment(uid)).stream()
                        .map(step -> new ImportedStep(time(step, "AuditAt"), text(step, "Message")))
                        .toList();
    }

    private ImportedRecovery recovery(JsonNode entry, List<ImportedStep> steps) {
        JsonNode analysis = entry.path("AnalysisEntry");
        Instant startedAt = time(entry, "RecoveryStartTimestamp");
        return new ImportedRecovery(
                SourceValues.uid(text(entry, "UID"), text(entry, "Id")),
                server(analysis.path("AnalyzedInstanceKey")),
                text(analysis, "Analysis"),
                text(analysis.path("ClusterDetails"), "ClusterName"),
                text(analysis.path("ClusterDetails"), "ClusterAlias"),
                text(entry, "ProcessingNodeHostname"),
                startedAt,
                SourceValues.optionalTime(text(entry, "RecoveryEndTimestamp"), offset),
                entry.path("IsActive").asBoolean(),
                Optional.of(entry.path("SuccessorKey"))
                        .filter(key -> entry.path("IsSuccessful").asBoolean()
                                && !text(key, "Hostname").isEmpty())
                        .map(ApiReader::server),
                servers(analysis.path("SlaveHosts")),
                servers(entry.path("LostReplicas")),
                SourceApi.elements(entry.path("AllErrors")).stream()
                        .map(JsonNode::asText)
                        .filter(error -> !error.isEmpty())
                        .toList(),
                entry.path("Acknowledged").asBoolean()
                        ? Optional.of(new ImportedAcknowledgement(
                                text(entry, "AcknowledgedBy"),
                                text(entry, "AcknowledgedComment"),
                                SourceValues.optionalTime(text(entry, "AcknowledgedAt"), offset)
                                        .orElse(startedAt)))
                        : Optional.empty(),
                steps);
    }

    private static JsonNode details(JsonNode response) {
        return response.path(response.has("Detail") ? "Detail" : "Details");
    }

    private static boolean isMysql(JsonNode key) {
        return Set.of("", "mysql").contains(text(key, "DBType"));
    }

    private static List<String> servers(JsonNode keys) {
        return SourceApi.elements(keys).stream()
                .filter(key -> !text(key, "Hostname").isEmpty())
                .map(ApiReader::server)
                .toList();
    }

    private static String keyOf(JsonNode entry) {
        return server(entry.path("Key"));
    }

    private static String server(JsonNode key) {
        return SourceValues.server(text(key, "Hostname"), text(key, "Port"));
    }

    private Instant time(JsonNode node, String field) {
        return SourceValues.time(text(node, field), offset);
    }

    private static String text(JsonNode node, String field) {
        return node.path(field).asText("");
    }
}
