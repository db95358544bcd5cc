package io.quorate.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.control.observe.readmodel.PastRecoveries;
import java.util.List;
import org.junit.jupiter.api.Test;

class ProxyChecksOverHttpTest {
    @Test
    void httpStatusReflectsTheCheckResult() {
        try (TestNode node = new TestNode()) {
            assertThat(node.get("/api/primary-check/shop/db1/3306").status()).isEqualTo(200);
            assertThat(node.get("/api/primary-check/shop/pay1/3306").status()).isEqualTo(503);
            assertThat(node.get("/api/replica-check/shop/db2/3306/60").status()).isEqualTo(200);
            for (String invalidPath : List.of("shop/db2/3306/-1", "shop/db2/3306/soon", "nowhere/db2/3306/1")) {
                assertThat(node.get("/api/replica-check/" + invalidPath)
                                .json()
                                .path("Code")
                                .asText())
                        .isEqualTo("ERROR");
            }

            new PastRecoveries(node.log).addCompleted("db1", "db2");

            assertThat(node.get("/api/primary-check/shop/db1/3306")
                            .json()
                            .path("verdict")
                            .asText())
                    .isEqualTo("fenced");
        }
    }
}
