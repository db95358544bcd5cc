package io.quorate.http.routing;

import io.quorate.model.users.Role;
import io.quorate.service.Authorizer;
import io.quorate.service.Rejected;
import io.quorate.service.Requester;
import io.quorate.service.api.v2.ProblemCode;
import io.quorate.service.catalog.OperationCatalog;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * The role that a named user needs to call a route. A read needs any role. Any other route needs the role admin on all
 * clusters unless it is listed here, so a new route is closed by default.
 */
public enum RouteAccess {
    /** The health checks of load balancers. */
    PUBLIC("status health lb-check _ping leader-check routed-leader-check raft-health primary-check replica-check"),

    /** Needs no credentials, and works on a read-only node. The handlers write their own audit entries. */
    SESSION("GET:session POST:session DELETE:session"),

    /** All reads, and the routes that manage a user's own API tokens. */
    ANY_ROLE("POST:tokens DELETE:tokens"),

    /** The service that the route calls checks each affected server or cluster with the {@link Authorizer}. */
    CHECKED_BY_SERVICE("""
            begin-downtime end-downtime begin-cluster-downtime end-cluster-downtime begin-maintenance end-maintenance
            register-candidate tag untag untag-all forget forget-cluster release-fence ack-recovery recover recover-lite
            graceful-master-takeover graceful-master-takeover-auto force-master-failover force-master-takeover
            PUT:instances/downtime DELETE:instances/downtime PUT:clusters/downtime DELETE:clusters/downtime
            PUT:instances/maintenance DELETE:instances/maintenance PUT:instances/candidate DELETE:instances/candidate
            PUT:instances/tags DELETE:instances/tags DELETE:tags DELETE:instances DELETE:clusters DELETE:instances/fence
            PUT:recoveries/acknowledgement POST:acknowledgements POST:recoveries POST:clusters/takeover
            POST:clusters/failover POST:operations PUT:clusters/policy PATCH:clusters/policy DELETE:clusters/policy
            POST:declaration POST:jobs POST:jobs/pause POST:jobs/resume POST:jobs/cancel
            """),

    /** Queries a database, and needs the role operator on the cluster of each server that the request names. */
    SERVER_OPERATOR("""
            refresh restart-replica-statements restart-slave-statements last-pseudo-gtid find-binlog-entry
            last-executed-relay-entry correlate-binlog-pos correlate-relaylog-pos master-equivalent
            POST:instances/refresh GET:instances/own-transactions GET:instances/last-marker GET:instances/log-event
            GET:instances/last-executed-event GET:instances/same-position
            """),

    /** Reads for which orchestrator requires write access, although they show nothing that other reads hide. */
    ANY_OPERATOR("""
            bulk-instances bulk-promotion-rules cluster-pool-instances heuristic-cluster-pool-instances
            heuristic-cluster-pool-lag
            """),

    /** Can affect any cluster, and needs the role operator on all clusters. */
    FLEET_OPERATOR("""
            discover async-discover disable-global-recoveries enable-global-recoveries ack-all-recoveries
            submit-pool-instances submit-masters-to-kv-stores host-attribute set-heuristic-domain-instance
            snapshot-topologies register-hostname-unresolve deregister-hostname-unresolve reset-hostname-resolve-cache
            POST:instances PUT:recoveries/settings PUT:pools DELETE:pools POST:publications POST:clusters/publication
            PUT:hosts/attributes PUT:clusters/domain-instance POST:topology-snapshots PUT:instances/advertised-host
            DELETE:instances/advertised-host DELETE:names
            """),

    /** The access tokens of the method {@code token}. They would outlive their creator's roles. */
    DISABLED("generate-access-token POST:access-tokens"),

    ADMIN("");

    private static final Map<String, RouteAccess> BY_ROUTE_NAME = indexByRouteName();

    private final String routeNames;

    /** @param routeNames as {@link #nameOf} returns them, separated by white space */
    RouteAccess(String routeNames) {
        this.routeNames = routeNames;
    }

    private static Map<String, RouteAccess> indexByRouteName() {
        Map<String, RouteAccess> index = new HashMap<>();
        for (RouteAccess access : values()) {
            Pattern.compile("\\S+")
                    .matcher(access.routeNames)
                    .results()
                    .forEach(name -> index.put(name.group(), access));
        }
        OperationCatalog.ALL.stream()
                .flatMap(kind -> kind.commands().stream())
                .flatMap(command -> command.names().stream())
                .forEach(name -> index.put(name.replaceFirst("/.*", ""), CHECKED_BY_SERVICE));
        return Map.copyOf(index);
    }

    public static RouteAccess of(EndpointTable.Endpoint endpoint) {
        RouteAccess access = BY_ROUTE_NAME.getOrDefault(nameOf(endpoint), ADMIN);
        // In API v1, a read and a change can have the same name.
        if (endpoint.requiresWriteAccess()) {
            return access == PUBLIC ? ADMIN : access;
        }
        return access.needsCredentials() ? ANY_ROLE : access;
    }

    /** In API v1 the first path element. In API v2 the method and the path without parameters. */
    public static String nameOf(EndpointTable.Endpoint endpoint) {
        return endpoint.auditType().replace(" v2/", ":");
    }

    public static Set<String> listedRouteNames() {
        return BY_ROUTE_NAME.keySet();
    }

    public boolean needsCredentials() {
        return this != PUBLIC && this != SESSION;
    }

    /** Makes the checks that do not depend on the servers in the request. */
    void require(Requester requester) {
        switch (this) {
            case PUBLIC, SESSION -> {}
            case ANY_ROLE -> Authorizer.requireOnAnyCluster(requester, Role.VIEWER);
            case CHECKED_BY_SERVICE, SERVER_OPERATOR, ANY_OPERATOR ->
                Authorizer.requireOnAnyCluster(requester, Role.OPERATOR);
            case FLEET_OPERATOR -> Authorizer.requireOnAllClusters(requester, Role.OPERATOR);
            case ADMIN -> Authorizer.requireOnAllClusters(requester, Role.ADMIN);
            case DISABLED ->
                throw new Rejected(
                        ProblemCode.NOT_PERMITTED,
                        "access tokens are for AuthenticationMethod \"token\", and this node has named users",
                        "Create an API token instead: quorate-client tokens create.");
        }
    }
}
