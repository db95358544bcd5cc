package io.quorate.http;

import static io.quorate.control.observe.readmodel.SampleServers.key;
import static io.quorate.http.SampleUsers.basic;
import static io.quorate.http.SampleUsers.bearer;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.http.javadsl.model.HttpHeader;
import akka.http.javadsl.model.HttpMethods;
import akka.http.javadsl.model.HttpRequest;
import akka.http.javadsl.model.HttpResponse;
import akka.http.javadsl.model.headers.RawHeader;
import akka.stream.javadsl.Sink;
import io.quorate.consensus.log.FakeNodeCluster;
import io.quorate.consensus.statemachine.ClusterChange;
import io.quorate.consensus.statemachine.JobChange;
import io.quorate.consensus.statemachine.MetadataChange;
import io.quorate.control.observe.readmodel.PastRecoveries;
import io.quorate.http.routing.EndpointTable;
import io.quorate.http.routing.RouteAccess;
import io.quorate.http.server.ApiRoutes;
import io.quorate.http.server.SharedResources;
import io.quorate.model.InstanceKey;
import io.quorate.model.users.Identity;
import io.quorate.model.users.NamedUser;
import io.quorate.service.Authorizer;
import io.quorate.service.Failures;
import io.quorate.service.Requester;
import io.quorate.service.Services;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Calls every registered route with each role, so a route that is added later is covered too. */
class RolesOnEveryRouteTest {

    private static final Set<String> SESSION_ROUTES = Set.of("GET:session", "POST:session", "DELETE:session");
    private static final Set<String> OWN_TOKEN_ROUTES = Set.of("POST:tokens", "DELETE:tokens");
    private static final Set<String> HEALTH_ROUTES = Set.of(
            "status",
            "health",
            "lb-check",
            "_ping",
            "leader-check",
            "routed-leader-check",
            "raft-health",
            "primary-check",
            "replica-check");
    private static final Set<String> PRIVILEGED_LISTS = Set.of(
            "bulk-instances",
            "bulk-promotion-rules",
            "cluster-pool-instances",
            "heuristic-cluster-pool-instances",
            "heuristic-cluster-pool-lag");

    /** Bodies that pass validation, so that a request reaches the checks in the services. */
    private static final Map<String, String> BODIES = Map.ofEntries(
            Map.entry("PUT:instances/downtime", "{'reason':'r'}"),
            Map.entry("PUT:instances/maintenance", "{'reason':'r'}"),
            Map.entry("PUT:clusters/downtime", "{'reason':'r'}"),
            Map.entry("PUT:instances/candidate", "{'promotionRule':'prefer'}"),
            Map.entry("PUT:instances/tags", "{'value':'v'}"),
            Map.entry("PUT:clusters/policy", "{'settings':{}}"),
            Map.entry("PATCH:clusters/policy", "{'settings':{}}"),
            Map.entry(
                    "POST:declaration", "{'file':'f','text':'clusters: [servers: {$FIRST: {promotionRule: prefer}}]'}"),
            Map.entry("PUT:clusters/alias", "{'alias':'shop2'}"),
            Map.entry("PUT:recoveries/acknowledgement", "{'comment':'c'}"),
            Map.entry("POST:acknowledgements", "{'comment':'c','cluster':'$FIRST'}"),
            Map.entry("POST:recoveries", "{'instance':'$FIRST','candidate':'$SECOND'}"),
            Map.entry("POST:clusters/takeover", "{'target':'$SECOND'}"),
            Map.entry("POST:clusters/failover", "{'target':'$SECOND'}"),
            Map.entry("POST:jobs", "{'kind':'takeover','clusters':['$FIRST','$SECOND']}"),
            Map.entry("POST:operations", "{'operation':'relocate','instance':'$FIRST','target':'$SECOND'}"));

    /** The hosts that a request names, and the number of the first host's recovery and maintenance lock. */
    private record Target(String host, String secondHost, String number) {}

    private static final Target SHOP = new Target("db1", "db2", "1");
    private static final Target PAYMENTS = new Target("pay1", "pay2", "2");
    private static final Target SHOP_THEN_PAYMENTS = new Target("db1", "pay2", "1");

    private final HttpSettings settings = SampleUsers.DEFAULT.settings();
    private final TestNode node = new TestNode(FakeNodeCluster.ofThree().ledBy("n1")).reload(settings);
    private final List<EndpointTable.Endpoint> routes = ApiRoutes.table(
                    node.system, node.ports, settings, SharedResources.of(node.system, settings, node.ports))
            .endpoints();

    @BeforeEach
    void addStateToBothClusters() {
        for (Target target : List.of(SHOP, PAYMENTS)) {
            InstanceKey primary = key(target.host());
            String alias = target.equals(SHOP) ? "shop" : primary.toString();
            new PastRecoveries(node.log).addCompleted(primary.toString(), target.secondHost() + ":3306");
            node.log.propose(new ClusterChange.RegisterCluster(
                    primary.toString(), "c" + target.number(), alias, new TreeSet<>()));
            node.log.propose(new MetadataChange.PutTag(primary, "t" + target.number(), "v"));
            node.log.propose(new MetadataChange.BeginMaintenance(primary, "o", "r", TestNode.NOW, Optional.empty()));
            node.log.propose(new JobChange.CreateJob(SampleJobs.takeover("c" + target.number(), alias, primary)));
        }
    }

    @AfterEach
    void stop() {
        node.close();
    }

    private HttpRequest request(EndpointTable.Endpoint route, Target target) {
        String name = RouteAccess.nameOf(route);
        String path = route.pattern().stream()
                .map(element -> element.startsWith(":") ? valueOf(element.substring(1), target) : element)
                .collect(Collectors.joining("/", "/api/", ""));
        String query = route.isV2()
                ? (name.equals("GET:instances/same-position") ? "?with=" + target.secondHost() : "")
                : "?comment=c&alias=shop2&pattern=p&tag=t" + target.number() + "%3Dv";
        String body = BODIES.getOrDefault(name, "")
                .replace('\'', '"')
                .replace("$FIRST", target.host() + ":3306")
                .replace("$SECOND", target.secondHost() + ":3306");
        return HttpRequest.create(path + query)
                .withMethod(route.requiredMethod().orElse(HttpMethods.GET))
                .withEntity(body);
    }

    private static String valueOf(String parameter, Target target) {
        return switch (parameter) {
            case "host" -> target.host();
            case "instance", "cluster", "clusterHint", "clusterName" -> target.host() + ":3306";
            case "clusterAlias" -> target.host().equals("db1") ? "shop" : "pay1:3306";
            case "uid" -> "u" + target.number();
            case "tag", "tagName" -> "t" + target.number();
            case "tagValue" -> "v";
            case "promotionRule" -> "prefer";
            case "duration" -> "1m";
            case "logFile" -> "bin.000001";
            default ->
                parameter.endsWith("Host")
                        ? target.secondHost()
                        : parameter.toLowerCase(Locale.ROOT).endsWith("port") ? "3306" : target.number();
        };
    }

    private int status(HttpRequest request) {
        HttpResponse response = node.sendRaw(request);
        response.entity().getDataBytes().runWith(Sink.cancelled(), node.system);
        return response.status().intValue();
    }

    /** The names of the routes for which at least one pattern answers with a matching status. */
    private Set<String> routesAnswering(
            IntPredicate status, Stream<EndpointTable.Endpoint> candidates, HttpHeader credentials, Target target) {
        return candidates
                .filter(route -> status.test(status(request(route, target).addHeader(credentials))))
                .map(RouteAccess::nameOf)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /** Leaves out the session routes, which need no role. */
    private Stream<EndpointTable.Endpoint> routesBeyondReading() {
        return routes.stream()
                .filter(route -> route.effect() != EndpointTable.Effect.READ)
                .filter(route -> !SESSION_ROUTES.contains(RouteAccess.nameOf(route)));
    }

    private static boolean isDenial(int status) {
        return status == 401 || status == 403;
    }

    private List<Integer> sideEffects() {
        return List.of(
                node.log.proposedChanges().size(),
                node.operations.requests.size(),
                node.recovery.recoveredServers.size(),
                node.recovery.takeoverDryRunFlags.size());
    }

    @Test
    void withoutCredentialsOnlyHealthChecksAndSigningInWork() {
        List<Integer> before = sideEffects();

        assertThat(routesAnswering(status -> status != 401, routes.stream(), RawHeader.create("Accept", "*/*"), SHOP))
                .containsExactlyInAnyOrderElementsOf(union(HEALTH_ROUTES, SESSION_ROUTES));
        assertThat(sideEffects()).isEqualTo(before);
    }

    @Test
    void anExpiredRevokedForgedOrMisdirectedTokenGets401AndChangesNothing() {
        String expired = SampleUsers.createToken(node, basic("admin"), "admin");
        node.advanceClock(Duration.ofHours(1));
        String valid = SampleUsers.createToken(node, basic("admin"), "admin");
        String revoked = SampleUsers.createToken(node, basic("admin"), "admin");
        assertThat(status(HttpRequest.DELETE("/api/v2/tokens/" + SampleUsers.idOf(revoked))
                        .addHeader(basic("admin"))))
                .isEqualTo(204);
        String forged = "qrt_" + SampleUsers.idOf(valid) + "_" + "0".repeat(64);
        String storedDigest = "qrt_" + SampleUsers.idOf(valid) + "_"
                + Objects.requireNonNull(node.log
                                .state()
                                .registrations()
                                .userState()
                                .apiTokens()
                                .get(SampleUsers.idOf(valid)))
                        .secretDigest();
        String ofAnotherInstallation;
        try (TestNode other = new TestNode(settings)) {
            ofAnotherInstallation = SampleUsers.createToken(other, basic("admin"), "admin");
        }
        List<Integer> before = sideEffects();

        for (String token : List.of(expired, revoked, forged, storedDigest, ofAnotherInstallation, "")) {
            assertThat(routesAnswering(status -> status != 401, routes.stream(), bearer(token), SHOP))
                    .containsExactlyInAnyOrderElementsOf(
                            union(HEALTH_ROUTES, Set.of("POST:session", "DELETE:session")));
            assertThat(status(HttpRequest.POST("/hraftd/key")
                            .withEntity("{\"a\":\"b\"}")
                            .addHeader(bearer(token))))
                    .isEqualTo(401);
        }
        assertThat(sideEffects()).isEqualTo(before);
    }

    @ParameterizedTest
    @ValueSource(strings = {"viewer", "shop-operator"})
    void everyRoleReadsAllClusters(String user) {
        Stream<EndpointTable.Endpoint> reads =
                routes.stream().filter(route -> route.effect() == EndpointTable.Effect.READ);
        List<Integer> before = sideEffects();

        assertThat(routesAnswering(RolesOnEveryRouteTest::isDenial, reads, basic(user), PAYMENTS))
                .isEmpty();
        assertThat(node.log.proposedChanges()).hasSize(before.get(0));
    }

    @Test
    void aViewerAndAnAdminsViewerTokenChangeNothing() {
        HttpHeader viewerToken = bearer(SampleUsers.createToken(node, basic("admin"), "viewer"));
        List<Integer> before = sideEffects();

        for (HttpHeader credentials : List.of(basic("viewer"), viewerToken)) {
            assertThat(routesAnswering(status -> status != 403, routesBeyondReading(), credentials, SHOP))
                    .isSubsetOf(OWN_TOKEN_ROUTES);
        }
        assertThat(sideEffects()).isEqualTo(before);
    }

    @ParameterizedTest
    @ValueSource(strings = {"shop-operator", "shop-admin"})
    void aUserLimitedToOneClusterChangesNothingInAnother(String user) {
        List<Integer> before = sideEffects();

        assertThat(routesAnswering(status -> status != 403, routesBeyondReading(), basic(user), PAYMENTS))
                .containsExactlyInAnyOrderElementsOf(union(OWN_TOKEN_ROUTES, PRIVILEGED_LISTS));
        assertThat(sideEffects()).isEqualTo(before);
    }

    @ParameterizedTest
    @ValueSource(strings = {"viewer", "shop-operator", "shop-admin", "operator"})
    void aDryRunIsDeniedWhereverTheRealRequestIs(String user) {
        Set<String> deniedDryRuns = new TreeSet<>();
        Set<String> leaks = new TreeSet<>();
        for (Target target : List.of(SHOP_THEN_PAYMENTS, PAYMENTS)) {
            for (EndpointTable.Endpoint route : routes.stream()
                    .filter(EndpointTable.Endpoint::supportsDryRun)
                    .toList()) {
                HttpRequest real = request(route, target).addHeader(basic(user));
                String uri = real.getUri().toString();
                int dryRunStatus = status(real.withUri(uri + (uri.contains("?") ? "&" : "?") + "dryRun=true"));
                // Some routes of API v2 answer 400, because they have no dry run.
                if (dryRunStatus != 400 && status(real) == 403) {
                    (dryRunStatus == 403 ? deniedDryRuns : leaks).add(RouteAccess.nameOf(route));
                }
            }
        }
        assertThat(leaks).isEmpty();
        assertThat(deniedDryRuns).isNotEmpty();
    }

    @Test
    void aSecondServerInAnotherClusterIsRefused() {
        List<EndpointTable.Endpoint> withSecondServer = routesBeyondReading()
                .filter(route -> !request(route, SHOP)
                                .getUri()
                                .equals(request(route, SHOP_THEN_PAYMENTS).getUri())
                        || BODIES.getOrDefault(RouteAccess.nameOf(route), "").contains("$SECOND"))
                .toList();
        List<Integer> before = sideEffects();

        assertThat(withSecondServer)
                .extracting(RouteAccess::nameOf)
                .contains(
                        "relocate",
                        "recover",
                        "graceful-master-takeover",
                        "POST:operations",
                        "GET:instances/same-position");
        assertThat(routesAnswering(
                        status -> status != 403, withSecondServer.stream(), basic("shop-admin"), SHOP_THEN_PAYMENTS))
                .isEmpty();
        assertThat(sideEffects()).isEqualTo(before);
    }

    @Test
    void aLimitedOperatorUsesTheClusterRoutesOnTheOwnCluster() {
        Stream<EndpointTable.Endpoint> clusterRoutes = routesBeyondReading()
                .filter(route -> Set.of(RouteAccess.CHECKED_BY_SERVICE, RouteAccess.SERVER_OPERATOR)
                        .contains(RouteAccess.of(route)))
                // The lock's number is only known to belong to the cluster until another route has ended the lock.
                .sorted(Comparator.comparing(route -> !route.pattern().contains(":maintenanceKey")));

        assertThat(routesAnswering(RolesOnEveryRouteTest::isDenial, clusterRoutes, basic("shop-operator"), SHOP))
                .containsExactlyInAnyOrder("PUT:clusters/policy", "PATCH:clusters/policy", "DELETE:clusters/policy");
        assertThat(status(HttpRequest.DELETE("/api/v2/clusters/shop/policy").addHeader(basic("shop-admin"))))
                .isEqualTo(204);
    }

    @Test
    void aLimitedAdminCannotUseFleetWideRoutesEvenOnTheOwnCluster() {
        Stream<EndpointTable.Endpoint> fleetRoutes = routesBeyondReading()
                .filter(route ->
                        Set.of(RouteAccess.FLEET_OPERATOR, RouteAccess.ADMIN).contains(RouteAccess.of(route)));
        List<Integer> before = sideEffects();

        assertThat(routesAnswering(status -> status != 403, fleetRoutes, basic("shop-admin"), SHOP))
                .isEmpty();
        assertThat(status(HttpRequest.POST("/api/v2/acknowledgements")
                        .withEntity("{\"comment\":\"c\",\"all\":true}")
                        .addHeader(basic("shop-admin"))))
                .isEqualTo(403);
        assertThat(status(
                        HttpRequest.GET("/api/begin-downtime/unknown/3306/o/r").addHeader(basic("shop-admin"))))
                .isEqualTo(403);
        assertThat(sideEffects()).isEqualTo(before);
    }

    @ParameterizedTest
    @ValueSource(strings = {"hookSet", "credentialSet"})
    void aLimitedAdminCannotSelectOtherHooksOrAccounts(String setting) {
        node.log.propose(new ClusterChange.SetPolicy("c1", false, new TreeMap<>(Map.of(setting, "shop"))));
        Authorizer authorizer = new Services(node.ports, settings.serviceOptions()).authorizer();
        Identity shopAdmin = SampleUsers.DEFAULT
                .directory()
                .identityOf(NamedUser.local("shop-admin"))
                .orElseThrow();
        Requester requester = new ApiRequest(HttpRequest.create(), Map.of(), Caller.of(shopAdmin, false), "");

        authorizer.require(requester, new ClusterChange.SetPolicy("c1", true, new TreeMap<>(Map.of(setting, "shop"))));
        authorizer.require(
                requester, new ClusterChange.SetPolicy("c1", false, new TreeMap<>(Map.of("sameRegion", "true"))));
        for (Map<String, String> other : List.of(Map.of(setting, "payments"), Map.<String, String>of())) {
            assertThatThrownBy(() -> authorizer.require(
                            requester, new ClusterChange.SetPolicy("c1", true, new TreeMap<>(other))))
                    .matches(Failures::isDenial);
        }
    }

    @Test
    void anOperatorIsRefusedOnlyAdministration() {
        Set<String> refused =
                routesAnswering(RolesOnEveryRouteTest::isDenial, routesBeyondReading(), basic("operator"), PAYMENTS);

        assertThat(refused)
                .contains(
                        "set-cluster-alias",
                        "PUT:clusters/alias",
                        "PUT:clusters/policy",
                        "GET:backup",
                        "POST:restore",
                        "POST:imports",
                        "reload-configuration",
                        "raft-add-peer",
                        "POST:raft/members",
                        "POST:raft/transfer");
        assertThat(routes)
                .filteredOn(route -> refused.contains(RouteAccess.nameOf(route)))
                .filteredOn(route -> !route.pattern().contains("policy"))
                .extracting(RouteAccess::of)
                .containsOnly(RouteAccess.ADMIN, RouteAccess.DISABLED);
    }

    @ParameterizedTest
    @ValueSource(strings = {"admin", SampleUsers.NODE_ACCOUNT})
    void anAdminIsRefusedOnlyTheAccessTokensOfTheMethodToken(String user) {
        assertThat(routesAnswering(RolesOnEveryRouteTest::isDenial, routes.stream(), basic(user), PAYMENTS))
                .containsExactlyInAnyOrder("generate-access-token", "POST:access-tokens");
    }

    @Test
    void aReadOnlyNodeRefusesAnAdminsChanges() {
        node.reload(HttpSettingsFixtures.withAuthentication(
                settings, SampleUsers.DEFAULT.authentication(/* isReadOnly= */ true)));
        List<Integer> before = sideEffects();

        assertThat(routesAnswering(status -> status < 400, routesBeyondReading(), basic("admin"), SHOP))
                .isEmpty();
        assertThat(status(HttpRequest.DELETE("/hraftd/key/a").addHeader(basic("admin"))))
                .isEqualTo(403);
        assertThat(sideEffects()).isEqualTo(before);
    }

    @ParameterizedTest
    @CsvSource({"viewer, 403, 403", "shop-admin, 403, 403", "operator, 200, 403", "admin, 200, 200"})
    void theKeyValueApiNeedsARoleOnAllClusters(String user, int writeStatus, int membershipStatus) {
        assertThat(status(HttpRequest.POST("/hraftd/key")
                        .withEntity("{\"a\":\"b\"}")
                        .addHeader(basic(user))))
                .isEqualTo(writeStatus);
        assertThat(node.log.state().keyValues().entry("a").isPresent()).isEqualTo(writeStatus == 200);
        assertThat(status(HttpRequest.DELETE("/hraftd/key/a").addHeader(basic(user))))
                .isEqualTo(writeStatus);
        assertThat(status(HttpRequest.DELETE("/hraftd/raft/remove")
                        .withEntity("{\"id\":\"x\"}")
                        .addHeader(basic(user))))
                .isEqualTo(membershipStatus);
        assertThat(status(HttpRequest.POST("/hraftd/raft/join").withEntity("{}").addHeader(basic(user))))
                .isEqualTo(membershipStatus);
        assertThat(status(HttpRequest.POST("/hraftd/added-later").addHeader(basic(user))))
                .isEqualTo(membershipStatus == 200 ? 404 : 403);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "/hraftd/list",
                "/hraftd/watch",
                "/hraftd/key/a",
                "/hraftd/raft/cluster",
                "/hraftd/raft/stats",
                "/api/v2/events",
                "/debug/vars",
                "/debug/metrics",
                "/metrics",
                "/ham4db/api/clusters",
                "/api/mysql/clusters",
                "/api/unknown"
            })
    void streamsAndOtherPathsNeedAnyRole(String path) {
        assertThat(status(HttpRequest.GET(path))).isEqualTo(401);
        for (String user : SampleUsers.DEFAULT.roles().keySet()) {
            assertThat(status(HttpRequest.GET(path).addHeader(basic(user)))).isIn(200, 404);
        }
    }

    @Test
    void everyListedRouteExists() {
        assertThat(routes).extracting(RouteAccess::nameOf).containsAll(RouteAccess.listedRouteNames());
    }

    private static List<String> union(Set<String> first, Set<String> second) {
        return Stream.concat(first.stream(), second.stream()).toList();
    }
}
