package io.quorate.http.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class OrchestratorLinksTest {

    @ParameterizedTest
    @CsvSource({
        "cluster/alias/shop.eu, cluster/shop.eu",
        "cluster/alias/shop.js, cluster/shop.js",
        "cluster/db1:3306, cluster/db1%3A3306",
        "cluster/instance/db1.example.com/3306, cluster/db1.example.com%3A3306",
        "cluster-pools/shop, cluster/shop/pools",
        "search/8.0, servers?q=8.0",
        "audit/2, audit",
        "audit/instance/db1/3306/2, audit?instance=db1%3A3306",
        "audit-failure-detection/id/7, detections/7",
        "audit-failure-detection/alias/shop/1, detections?cluster=shop",
        "audit-recovery/id/7, recovery/7",
        "audit-recovery/uid/1:ab, recovery/1%3Aab",
        "audit-recovery-steps/1:ab, recovery/1%3Aab",
        "audit-recovery/alias/shop, recoveries?cluster=shop",
        "audit-recovery/3, recoveries",
        "status, nodes",
        "css/base.css,"
    })
    void mapsEachOrchestratorPageToAWebUiRoute(String path, String route) {
        assertThat(OrchestratorLinks.route(List.of(path.split("/")), "").orElse(null))
                .isEqualTo(route);
    }

    @Test
    void keepsTheSearchText() {
        assertThat(OrchestratorLinks.route(List.of("search"), "a=b&s=db1%3A33+x"))
                .contains("servers?q=db1%3A33+x");
    }

    @Test
    void percentEncodesSpecialCharactersInAnAlias() {
        assertThat(OrchestratorLinks.route(List.of("cluster", "alias", "a/b $1\r\n#"), ""))
                .contains("cluster/a%2Fb%20%241%0D%0A%23");
    }
}
