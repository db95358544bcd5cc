package io.quorate.http.v1.topology;

import io.quorate.consensus.statemachine.Registrations.Pool;
import io.quorate.control.observe.readmodel.ClusterView;
import io.quorate.http.ApiRequest;
import io.quorate.http.ApiResponse;
import io.quorate.http.BadRequest;
import io.quorate.http.HttpSettings;
import io.quorate.http.routing.EndpointTable;
import io.quorate.http.v1.PathLookup;
import io.quorate.http.v1.TopologyRenderer;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.service.Pools;
import io.quorate.service.api.Json;
import io.quorate.service.api.v1.RegistrationJson;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

/** Pools: named sets of servers, such as those behind one load balancer. */
public record PoolRoutes(PathLookup lookup, TopologyRenderer topologyRenderer, Pools pools, HttpSettings settings) {

    public void addTo(EndpointTable table) {
        table.change("submit-pool-instances/:pool", this::submit);
        table.privilegedRead("cluster-pool-instances", this::allMembers);
        for (String poolPathSuffix : List.of("", "/:pool")) {
            table.privilegedRead("cluster-pool-instances/:clusterName" + poolPathSuffix, this::membersByPool);
            table.privilegedRead("heuristic-cluster-pool-instances/:clusterName" + poolPathSuffix, this::instances);
            table.privilegedRead("heuristic-cluster-pool-lag/:clusterName" + poolPathSuffix, this::lag);
        }
    }

    private CompletionStage<ApiResponse> submit(ApiRequest request) {
        String pool = request.path("pool").strip();
        if (pool.isEmpty()) {
            throw new BadRequest("Empty pool name: expected submit-pool-instances/name?instances=host:port,host");
        }
        List<String> names = Arrays.stream(request.query("instances").split(",", -1))
                .map(String::strip)
                .filter(name -> !name.isEmpty())
                .toList();
        boolean fuzzy = settings.registration().allowsFuzzyPoolHostnames();
        return pools.submit(request, pool, names, name -> lookup.parseAndResolve(name, fuzzy))
                .thenApply(submittedPool -> ApiResponse.ok(
                        "Pool " + pool + " has " + submittedPool.members().size() + " instances",
                        submittedPool.members().stream()
                                .flatMap(key -> lookup.fleet().warningsIfUnknown(key).stream())
                                .toList(),
                        Json.string(pool)));
    }

    private Stream<Map.Entry<String, Pool>> pools(ApiRequest request) {

        Optional<String> requestedPool = request.hasPathParameter("pool")
                ? Optional.of(request.path("pool").strip())
                : Optional.empty();
        return pools.activePools(lookup.fleet().state()).entrySet().stream()
                .filter(pool -> requestedPool.map(pool.getKey()::equals).orElse(true));
    }

    /** Lists the members of all pools. Servers that are in no cluster are omitted, as in orchestrator. */
    private ApiResponse allMembers(ApiRequest request) {
        List<RegistrationJson.PoolMember> members = pools(request)
                .flatMap(pool -> pool.getValue().members().stream()
                        .flatMap(key -> lookup.view().clusterOf(key).stream()
                                .map(cluster -> new RegistrationJson.PoolMember(
                                        cluster.name(), cluster.alias(), pool.getKey(), key))))
                .sorted(Comparator.comparing(RegistrationJson.PoolMember::cluster))
                .toList();
        return ApiResponse.withoutEnvelope(Json.array(members, RegistrationJson::writePoolMember));
    }

    /** Requires the cluster's exact name. An unknown cluster yields an empty result. */
    private ApiResponse membersByPool(ApiRequest request) {
        Optional<ClusterView> cluster =
                lookup.view().cluster(request.path("clusterName").strip());
        SortedMap<String, List<InstanceKey>> poolMembers = new TreeMap<>();
        pools(request).forEach(pool -> {
            List<InstanceKey> members = pool.getValue().members().stream()
                    .filter(key -> cluster.flatMap(clusterView -> clusterView.member(key))
                            .isPresent())
                    .toList();
            if (!members.isEmpty()) {
                poolMembers.put(pool.getKey(), members);
            }
        });
        return ApiResponse.ok(
                "Pool instances of cluster " + request.path("clusterName"), RegistrationJson.pools(poolMembers));
    }

    private List<Member> usableMembers(ApiRequest request, ClusterView cluster) {
        Set<InstanceKey> pooledServers = new HashSet<>();
        pools(request).forEach(pool -> pooledServers.addAll(pool.getValue().members()));
        return cluster.topology().members().stream()
                .filter(member -> pooledServers.contains(member.key()))
                .filter(Member::isLastCheckValid)
                .filter(member -> member.instance()
                        .map(instance -> !instance.isBinlogServer())
                        .orElse(false))
                .toList();
    }

    private ApiResponse instances(ApiRequest request) {
        ClusterView cluster = lookup.cluster(request);
        List<TopologyRenderer.ListedServer> listedServers = usableMembers(request, cluster).stream()
                .map(member -> new TopologyRenderer.ListedServer(cluster, member))
                .toList();
        return ApiResponse.ok(
                "Heuristic pool instances of cluster " + cluster.name(),
                Json.array(listedServers, topologyRenderer.serverWriter()));
    }

    private ApiResponse lag(ApiRequest request) {
        ClusterView cluster = lookup.cluster(request);
        long maxLag = Pools.maxLag(usableMembers(request, cluster).stream())
                .orElseThrow(() -> new BadRequest(
                        "No instances found in GetInstancesMaxLag: no pool member in cluster " + cluster.name()
                                + (request.hasPathParameter("pool") ? " and pool " + request.path("pool") : "")
                                + " has a known lag"));
        return ApiResponse.ok(
                "Heuristic pool lag of cluster " + cluster.name() + ": " + maxLag + "s", Json.number(maxLag));
    }
}
