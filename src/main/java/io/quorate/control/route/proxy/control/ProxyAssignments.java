package io.quorate.control.route.proxy.control;

import io.quorate.base.concurrent.Deadline;
import io.quorate.control.observe.readmodel.ClusterView;
import io.quorate.control.observe.readmodel.LeftBehindServers;
import io.quorate.control.route.proxy.Proxy;
import io.quorate.control.route.proxy.ProxyKind;
import io.quorate.model.ClusterFilter;
import io.quorate.model.proxies.ProxyDefinition;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Matches the configured proxies with the clusters. Thread-safe; no method blocks. */
final class ProxyAssignments {

    /** During a promotion, no topology may have the cluster's alias for a moment. */
    private static final Duration ABSENCE_LIMIT = Duration.ofSeconds(30);

    /** Two definitions that name the same parts at one address are one proxy, so they cannot overwrite each other. */
    private record Target(String address, List<String> parts) {}

    private record Claim(ProxyDefinition definition, List<String> aliases) {}

    private record Assignment(RouteCheck check, Duration timeout, Deadline expiry) {}

    private final ProxyContext context;
    private final List<ProxyKind> kinds;
    private final DriverGroups drivers;

    /** Guarded by {@code this}. */
    private final Map<Target, Assignment> assignments = new LinkedHashMap<>();

    private volatile List<RouteCheck> checks = List.of();

    ProxyAssignments(ProxyContext context, List<ProxyKind> kinds, DriverGroups drivers) {
        this.context = context;
        this.drivers = drivers;
        this.kinds = List.copyOf(kinds);
    }

    /** The configured proxies, and the JDBC drivers of each cluster. */
    List<RouteCheck> all() {
        return Stream.concat(checks.stream(), drivers.checks().stream()).toList();
    }

    List<RouteCheck> ofCluster(String alias) {
        return all().stream()
                .filter(check -> check.managed().possibleClusters().contains(alias))
                .toList();
    }

    /** Applies the current configuration and the current clusters. */
    synchronized void refresh() {
        ProxySettings settings = context.settings().get();
        Map<Target, Claim> claims = findClaims(settings);
        for (Target target : List.copyOf(assignments.keySet())) {
            assignments.computeIfPresent(target, (key, assignment) -> {
                ManagedProxy managed = assignment.check().managed();
                boolean isCurrent = settings.proxies().contains(managed.definition())
                        && settings.timeout().equals(assignment.timeout())
                        && (claims.containsKey(key) || !assignment.expiry().isExpired());
                if (isCurrent || managed.isHeldByThisNode()) {
                    return assignment;
                }
                managed.enqueue(assignment.check()::retire);
                return null;
            });
        }
        claims.forEach((target, claim) -> {
            Assignment previous = assignments.get(target);
            RouteCheck check = previous != null ? previous.check() : newCheck(claim, settings);
            check.managed().setClaimants(claim.aliases());
            Duration timeout = previous != null ? previous.timeout() : settings.timeout();
            assignments.put(
                    target, new Assignment(check, timeout, context.tasks().deadline(ABSENCE_LIMIT)));
        });
        checks = assignments.values().stream().map(Assignment::check).toList();
    }

    private RouteCheck newCheck(Claim claim, ProxySettings settings) {
        Proxy proxy = open(claim.definition(), claim.aliases().get(0), settings);
        return new RouteCheck(context, new ManagedProxy(context, claim.definition(), proxy));
    }

    private Map<Target, Claim> findClaims(ProxySettings settings) {
        Map<Target, Claim> claims = new LinkedHashMap<>();
        List<ClusterView> clusters = settings.proxies().isEmpty()
                ? List.of()
                : LeftBehindServers.clusters(context.readModel().view());
        for (ProxyDefinition definition : settings.proxies()) {
            ClusterFilter filter = ClusterFilter.of(definition.clusters());
            for (ClusterView cluster : clusters) {
                if (filter.matches(cluster.name(), cluster.alias())) {
                    List<String> aliases = claims.computeIfAbsent(
                                    targetOf(definition, cluster.alias(), settings),
                                    target -> new Claim(definition, new ArrayList<>()))
                            .aliases();
                    if (!aliases.contains(cluster.alias())) {
                        aliases.add(cluster.alias());
                    }
                }
            }
        }
        return claims;
    }

    private Target targetOf(ProxyDefinition definition, String alias, ProxySettings settings) {
        try (Proxy proxy = open(definition, alias, settings)) {
            return new Target(definition.address(), proxy.parts());
        }
    }

    private Proxy open(ProxyDefinition definition, String alias, ProxySettings settings) {
        return kinds.stream()
                .filter(kind -> kind.type().equals(definition.type()))
                .findFirst()
                .orElseThrow()
                .open(definition, alias, settings.timeout());
    }
}
