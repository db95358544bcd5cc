package io.quorate.health.findings;

import static io.quorate.model.Topologies.key;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.model.findings.Finding;
import io.quorate.model.proxies.ProxyState;
import io.quorate.model.proxies.ProxyStatus;
import io.quorate.model.proxies.ProxyStatus.Condition;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ProxyFindingsTest {

    private final TestFleet fleet = new TestFleet();
    private Optional<String> writerAddress = Optional.of("lb:3306");

    @ParameterizedTest
    @CsvSource({
        "OK, 60, ''",
        "FAILING, 0, proxy_failing",
        "MISROUTED, 9, ''",
        "MISROUTED, 11, proxy_misrouted",
        "HELD, 14, ''",
        "HELD, 16, proxy_held"
    })
    void reportsAConditionOnceItHasLasted(Condition condition, int seconds, String expectedCode) {
        publish("lb1", "shop", condition, seconds);

        assertThat(String.join(",", codes())).isEqualTo(expectedCode);
    }

    @Test
    void reportsEachProxyOfTheClusterAndNoOther() {
        publish("lb1", "shop", Condition.FAILING, 0);
        publish("lb2", "shop", Condition.FAILING, 0);
        publish("lb3", "shop-2", Condition.FAILING, 0);

        assertThat(codes()).containsExactly("proxy_failing", "proxy_failing");
    }

    @Test
    void aProxyThatLeadsToADeadPrimaryRaisesNoSecondAlert() {
        fleet.observe(TestFleet.DEAD_PRIMARY);
        publish("lb1", "shop", Condition.MISROUTED, 60);

        assertThat(codes()).containsExactly("failover_running");
    }

    @Test
    void reportsAProxyWithoutAnAddressToCheck() {
        writerAddress = Optional.empty();
        publish("lb1", "shop", Condition.OK, 60);

        assertThat(codes()).containsExactly("proxy_failing");
    }

    private void publish(String name, String cluster, Condition condition, int seconds) {
        Instant now = fleet.ports.clock().instant();
        fleet.ports
                .readModel()
                .proxies()
                .put(new ProxyStatus(
                        name,
                        "haproxy",
                        cluster,
                        "/socket",
                        writerAddress,
                        condition,
                        Optional.of(new ProxyState(List.of(key("db1")), List.of(), false))
                                .filter(state -> condition != Condition.FAILING),
                        List.of(),
                        Optional.of("a problem"),
                        now.minusSeconds(seconds),
                        now));
    }

    private List<String> codes() {
        return new LiveFindings(fleet.ports, () -> fleet.settings)
                .report().all().stream().map(Finding::code).toList();
    }
}
