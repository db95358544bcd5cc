package io.quorate.http;

import static io.quorate.http.HttpSettingsFixtures.withTransport;
import static org.assertj.core.api.Assertions.assertThat;

import akka.http.javadsl.model.HttpMethods;
import io.quorate.consensus.log.FakeNodeCluster;
import io.quorate.http.routing.EndpointTable;
import io.quorate.http.server.ApiRoutes;
import io.quorate.http.server.HttpServer;
import io.quorate.http.server.SharedResources;
import io.quorate.service.port.Telemetry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class CrossSiteCheckTest {

    private static final String BROWSER_HEADERS =
            "User-Agent: Mozilla/5.0 (X11) Gecko/20100101 Firefox/128.0|Accept-Language: en";
    private static final HttpSettings SETTINGS = withTransport(
            HttpSettingsFixtures.onLoopback(0),
            new HttpSettings.Transport(
                    Optional.empty(), Optional.empty(), true, List.of("https://Portal.test:443/"), false, false));

    private static TestNode node;
    private static HttpServer server;

    @BeforeAll
    static void start() {
        node = new TestNode(FakeNodeCluster.ofThree());
        server = TestNode.await(HttpServer.start(node.system, SETTINGS, node.ports, Telemetry.NONE));
    }

    @AfterAll
    static void stop() {
        TestNode.await(server.stop(Duration.ofMillis(100)));
        node.close();
    }

    private static int responseStatus(String request, String headers) {
        try (RawClient client = new RawClient(server.address())) {
            String requestHead = request + " HTTP/1.1|Host: node.test:3000|Connection: close|" + headers + "||";
            return Integer.parseInt(
                    client.send(requestHead.replace("|", "\r\n")).readAll().split(" ")[1]);
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "Sec-Fetch-Site: cross-site",
                "Sec-Fetch-Site: same-site",
                "Sec-Fetch-Site: cross-site|Origin: http://node.test:3000",
                "Sec-Fetch-Site: cross-site|X-Quorate-Forwarded: n2",
                "Origin: http://other.test",
                "Origin: http://node.test:3001",
                "Origin: null",
                "Origin: https://portal.test.other.test",
                "Origin: http://portal.test",
                BROWSER_HEADERS,
                BROWSER_HEADERS + "|Referer: http://other.test/http://node.test:3000/"
            })
    void allowsCrossSiteReadsButRefusesChanges(String headers) {
        assertThat(responseStatus("GET /api/tag/db1/3306/a/b", headers)).isEqualTo(403);
        assertThat(responseStatus("GET /api/clusters", headers)).isEqualTo(200);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "User-Agent: curl/8.0",
                "User-Agent: Mozilla/5.0 (Windows NT 10.0) PowerShell/7.4",
                "User-Agent: node|Accept-Language: *|Sec-Fetch-Mode: cors",
                "Sec-Fetch-Site: same-origin|Origin: https://proxy.test",
                BROWSER_HEADERS + "|Sec-Fetch-Site: none",
                "Origin: http://node.test:3000",
                "Origin: http://proxy.test|X-Forwarded-Host: proxy.test:80",
                "Sec-Fetch-Site: cross-site|Origin: https://portal.test",
                "Sec-Fetch-Site: cross-site|Referer: https://portal.test/runbook",
                BROWSER_HEADERS + "|Referer: http://node.test:3000/web/"
            })
    void allowsChangesFromScriptsTheWebUiAndAllowedOrigins(String headers) {
        assertThat(responseStatus("GET /api/tag/db1/3306/a/b", headers)).isEqualTo(200);
    }

    @Test
    void everyEndpointThatChangesStateRefusesCrossSiteRequests() {
        List<String> requests = new ArrayList<>(List.of(
                "POST /hraftd/key",
                "DELETE /hraftd/key/k",
                "POST /hraftd/raft/join",
                "GET /web/access-token?publicToken=a"));
        ApiRoutes.table(node.system, node.ports, SETTINGS, SharedResources.of(node.system, SETTINGS, node.ports))
                .endpoints()
                .stream()
                .filter(EndpointTable.Endpoint::isChange)
                .map(endpoint ->
                        endpoint.requiredMethod().orElse(HttpMethods.GET).value() + " /api/"
                                + String.join("/", endpoint.pattern()))
                .forEach(requests::add);
        int proposalCountBefore = node.log.proposedChanges().size();
        assertThat(requests)
                .hasSizeGreaterThan(100)
                .filteredOn(
                        request -> responseStatus(request, "Sec-Fetch-Site: cross-site|Sec-Fetch-Dest: image") != 403)
                .isEmpty();
        assertThat(node.log.proposedChanges()).hasSize(proposalCountBefore);
        assertThat(node.operations.requests).isEmpty();
    }

    @Test
    void acceptsASignInLinkOpenedFromAnotherSite() {
        String token = node.get("/api/generate-access-token/ann").details().asText();
        assertThat(responseStatus(
                        "GET /web/access-token?publicToken=" + token,
                        "Sec-Fetch-Site: cross-site|Sec-Fetch-Dest: document"))
                .isEqualTo(302);
    }
}
