package io.quorate.http;

import static org.assertj.core.api.Assertions.assertThat;

import akka.http.javadsl.model.HttpRequest;
import io.quorate.control.observe.readmodel.PastRecoveries;
import java.util.List;
import org.junit.jupiter.api.Test;

class FencesTest {

    @Test
    void fencesAreListedAndReleased() {
        try (TestNode node = new TestNode()) {
            new PastRecoveries(node.log).addCompleted("db1", "db2");
            new PastRecoveries(node.log).addCompleted("pay1", "pay2");
            assertThat(fencedServers(node)).containsExactly("db1:3306", "pay1:3306");
            assertThat(node.get("/api/master/shop").json().at("/Key/Hostname").asText())
                    .as("the successor is reported as primary before its next probe")
                    .isEqualTo("db2");

            assertThat(node.send(HttpRequest.DELETE("/api/v2/instances/db1:3306/fence?dryRun=true"))
                            .status())
                    .isEqualTo(204);
            assertThat(fencedServers(node)).hasSize(2);
            for (int attempt = 0; attempt < 2; attempt++) {
                assertThat(node.send(HttpRequest.DELETE("/api/v2/instances/db1:3306/fence"))
                                .status())
                        .isEqualTo(204);
                assertThat(node.get("/api/release-fence/pay1/3306").status()).isEqualTo(200);
                assertThat(fencedServers(node)).isEmpty();
            }

            assertThat(node.send(HttpRequest.DELETE("/api/v2/instances/db99:3306/fence"))
                            .status())
                    .isEqualTo(404);
            assertThat(node.get("/api/release-fence/db99/3306")
                            .json()
                            .path("Code")
                            .asText())
                    .isEqualTo("ERROR");
        }
    }

    private static List<String> fencedServers(TestNode node) {
        return node.get("/api/v2/fences").json().findValuesAsText("instance");
    }
}
