package io.quorate.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.consensus.log.FakeNodeCluster;
import io.quorate.http.routing.EndpointTable;
import io.quorate.http.server.ApiRoutes;
import io.quorate.http.server.SharedResources;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** Checks that {@code version2.txt} gives each API v1 endpoint a v2 counterpart or a reason for having none. */
class CounterpartsTest {

    private static final Map<String, String> V2_COUNTERPARTS = readCounterparts();

    private static Map<String, String> readCounterparts() {
        Map<String, String> counterparts = new HashMap<>();
        for (String line : CompatibilityPage.lines("/compatibility/version2.txt")) {
            String[] columns = line.split(" \\| ", 2);
            assertThat(counterparts.put(columns[0], columns[1]))
                    .as("version2.txt has more than one line for %s", columns[0])
                    .isNull();
        }
        return counterparts;
    }

    private static List<EndpointTable.Endpoint> servedEndpoints() {
        try (TestNode node = new TestNode(FakeNodeCluster.ofThree())) {
            HttpSettings settings = HttpSettingsFixtures.onLoopback(0);
            return ApiRoutes.table(
                            node.system, node.ports, settings, SharedResources.of(node.system, settings, node.ports))
                    .endpoints();
        }
    }

    /** Agent endpoints always return a "not served" error. */
    private static boolean isAgentEndpoint(String firstSegment) {
        return firstSegment.startsWith("agent") || firstSegment.equals("seeds");
    }

    @Test
    void everyV1EndpointHasAV2CounterpartOrAReason() {
        Set<String> endpointsWithoutCounterpart = new TreeSet<>();
        for (EndpointTable.Endpoint endpoint : servedEndpoints()) {
            String firstSegment = endpoint.pattern().get(0);
            if (!endpoint.isV2() && !isAgentEndpoint(firstSegment) && !V2_COUNTERPARTS.containsKey(firstSegment)) {
                endpointsWithoutCounterpart.add(firstSegment);
            }
        }
        assertThat(endpointsWithoutCounterpart)
                .as("add the API v2 counterparts of these endpoints to src/test/resources/compatibility/version2.txt")
                .isEmpty();
    }

    @Test
    void everyListedV2EndpointExists() {
        Set<String> servedV2Endpoints = new TreeSet<>();
        for (EndpointTable.Endpoint endpoint : servedEndpoints()) {
            if (endpoint.isV2()) {
                String path = String.join(
                                "/",
                                endpoint.pattern().subList(1, endpoint.pattern().size()))
                        .replaceAll(":([A-Za-z]+)", "{$1}");
                servedV2Endpoints.add(
                        endpoint.requiredMethod().map(method -> method.value()).orElse("GET") + " /" + path);
            }
        }
        List<String> listedV2Endpoints = new ArrayList<>();
        V2_COUNTERPARTS.values().stream()
                .filter(column -> !column.startsWith("- "))
                .forEach(column -> listedV2Endpoints.addAll(Arrays.asList(column.split(", "))));
        assertThat(servedV2Endpoints).containsAll(listedV2Endpoints);
    }
}
