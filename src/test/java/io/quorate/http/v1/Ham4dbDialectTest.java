package io.quorate.http.v1;

import static io.quorate.http.HttpSettingsFixtures.withTransport;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.http.HttpSettings;
import io.quorate.http.HttpSettingsFixtures;
import io.quorate.http.TestNode;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Tests the response format that ham4db's client script expects. */
class Ham4dbDialectTest {

    private static TestNode node;

    @BeforeAll
    static void start() {
        node = new TestNode();
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    @Test
    void envelopeUsesDetailInsteadOfDetails() {
        JsonNode successResponse = node.get("/ham4db/api/begin-downtime/db2/3306/me/%22,%22Details%22:/5m")
                .json();
        assertThat(successResponse.path("Code").asText()).isEqualTo("OK");
        assertThat(successResponse.path("HttpStatus").asInt()).isEqualTo(200);
        assertThat(successResponse.path("Detail").path("Hostname").asText()).isEqualTo("db2");
        assertThat(successResponse.has("Details")).isFalse();
        TestNode.Response errorResponse = node.get("/ham4db/api/relocate/db2/x/db3/3306");
        assertThat(errorResponse.status()).isEqualTo(500);
        assertThat(errorResponse.json().path("Detail").isNull()).isTrue();
    }

    @Test
    void responsesWithoutAnEnvelopeAreUnchanged() {
        assertThat(node.get("/ham4db/api/tags/db1/3306").body())
                .isEqualTo(node.get("/api/tags/db1/3306").body());
        assertThat(node.get("/ham4db/api/leader-check").body()).isEqualTo("\"OK\"");
    }

    @Test
    void acceptsTheDatabaseTypeAsAPathPrefix() {
        assertThat(node.get("/ham4db/api/mysql/cluster-info/shop")
                        .json()
                        .path("ClusterName")
                        .asText())
                .isEqualTo("db1:3306");
        assertThat(node.get("/ham4db/api/mysql").status()).isEqualTo(404);
        assertThat(node.get("/ham4db/web").status()).isEqualTo(404);
    }

    @Test
    void apiReturnsBothDetailAndDetailsIfTheHam4dbDialectIsEnabled() {
        assertThat(node.get("/api/mysql/topology/shop").json().fieldNames())
                .toIterable()
                .containsExactly("Code", "Message", "Details");
        try (TestNode ham4dbNode = new TestNode(withTransport(
                HttpSettingsFixtures.onLoopback(0),
                new HttpSettings.Transport(
                        Optional.empty(),
                        Optional.empty(),
                        /* allowsMutationsByGet= */ true,
                        List.of(),
                        /* isHam4db= */ true,
                        /* reliesOnLoopback= */ false)))) {
            JsonNode response = ham4dbNode.get("/api/topology/shop").json();
            assertThat(response.path("Detail").asText())
                    .contains("db2:3306")
                    .isEqualTo(response.path("Details").asText());
        }
    }
}
