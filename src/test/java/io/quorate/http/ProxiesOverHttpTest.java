package io.quorate.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.client.ClientSettings;
import io.quorate.client.ClusterProxy;
import io.quorate.client.QuorateClient;
import io.quorate.http.server.HttpServer;
import io.quorate.service.port.Telemetry;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class ProxiesOverHttpTest {

    @AutoClose
    private final TestNode node = new TestNode();

    @Test
    void showsAClustersProxiesAndNoServersOfAProxyThatDoesNotAnswer() {
        node.readModel.proxies().put(SampleProxies.routing("shop", "a"));
        node.readModel.proxies().put(SampleProxies.failing("shop", "b"));
        node.readModel.proxies().put(SampleProxies.routing("shop2", "a"));

        TestNode.Response response = node.get("/api/v2/clusters/db2:3306/proxies");

        new OpenApiValidator(node.get("/api/v2/openapi.json").json())
                .check("GET", "/api/v2/clusters/shop/proxies", 200, response.contentType(), response.body());
        JsonNode items = response.json().path("items");
        assertThat(items.findValuesAsText("condition")).containsExactly("ok", "failing");
        assertThat(items.at("/0/writers/0").asText()).isEqualTo("db1:3306");
        assertThat(items.at("/1/writers").isNull()).isTrue();
        assertThat(node.get("/api/v2/clusters/unknown/proxies").status()).isEqualTo(404);
    }

    @Test
    void theJavaClientReadsEveryPage() {
        IntStream.range(0, 1_001).forEach(i -> node.readModel.proxies().put(SampleProxies.routing("c" + i, "a")));
        HttpServer server = TestNode.await(
                HttpServer.start(node.system, HttpSettingsFixtures.onLoopback(0), node.ports, Telemetry.NONE));
        try {
            QuorateClient client = QuorateClient.of(
                    ClientSettings.of("http://127.0.0.1:" + server.address().getPort()));

            List<ClusterProxy> proxies = QuorateClient.await(client.proxies().all());

            assertThat(proxies).extracting(ClusterProxy::cluster).hasSize(1_001).doesNotHaveDuplicates();
            assertThat(proxies.get(0).writers()).contains(List.of("db1:3306"));
        } finally {
            TestNode.await(server.stop(Duration.ofMillis(100)));
        }
    }
}
