package io.quorate.app;

import static io.quorate.app.FailoverFixture.awaitThat;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.quorate.Rotation;
import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.ServerDistribution;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.Comparator;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag(Rotation.TAG)
class DeclarationIT {

    @Test
    void aDeclaredRuleSurvivesARestartAndChoosesTheSuccessor() throws Exception {
        try (FailoverFixture fixture = FailoverFixture.start(
                ServerDistribution.MYSQL_8_0, builder -> builder.replicas(2), Map.of("InstancePollSeconds", 1))) {
            // Without a rule, equal replicas are ranked by their names.
            SandboxServer preferred = fixture.servers().replicas().stream()
                    .max(Comparator.comparing(SandboxServer::key))
                    .orElseThrow();
            String file = "clusters: [{alias: shop, servers: {'" + preferred.key() + "': {promotionRule: prefer}}}]";
            awaitThat("the cluster has an ID, and the file is applied").until(() -> apply(fixture, file) == 200);
            JsonNode export = fixture.operator().read("v2/declaration");

            fixture.node().restart();
            fixture.awaitHealthy(fixture.primary(), 2);
            fixture.primary().kill();

            assertThat(fixture.assertThatRecovery(fixture.awaitRecovery()).promotedServer())
                    .isEqualTo(preferred);
            awaitThat("the export is the same as before the failover")
                    .untilAsserted(() -> assertThat(fixture.operator().read("v2/declaration"))
                            .isEqualTo(export));
            assertThat(apply(fixture, export.path("text").asText())).isEqualTo(200);
        }
    }

    private static int apply(FailoverFixture fixture, String text) throws IOException, InterruptedException {
        String body = JsonNodeFactory.instance
                .objectNode()
                .put("file", "fleet.yaml")
                .put("text", text)
                .toString();
        return HttpClient.newHttpClient()
                .send(
                        HttpRequest.newBuilder(URI.create(fixture.operator().uri() + "/api/v2/declaration"))
                                .POST(HttpRequest.BodyPublishers.ofString(body))
                                .build(),
                        HttpResponse.BodyHandlers.discarding())
                .statusCode();
    }
}
