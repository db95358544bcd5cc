package io.quorate.control.route.proxy.control;

import static io.quorate.model.Topologies.key;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.consensus.statemachine.RecoveryHistory;
import io.quorate.model.Topologies;
import io.quorate.model.proxies.ProxyRoute;
import io.quorate.model.proxies.ProxyState;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RouteRulesTest {

    /** The proxy reads from b and c so far. Semicolons stand for the line breaks of {@link Topologies}. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            a;+ b;+ c                                                      | b c
            a;+ b filtered tag=incomplete-data=filtered;+ c                | c
            a;+ b tag=data-error=1062;+ c filtered                         | a
            a refused;+ b io-error filtered;+ c io-error                   | c
            a refused;+ b io-error tag=data-error=1032;+ c io-error        | c
            a;+ b tag=incomplete-data=gap;+ c                              | c
            a;+ b tag=incomplete-data=diverged;+ c tag=copy-pending        | a
            a;+ b maintenance;+ c                                          | c
            a;+ b set=offline_mode:ON;+ c                                  | c
            a;+ b never-probed;+ c                                         | b c
            a refused;+ b io-error;+ c io-error                            | b c
            a refused;+ b io-error tag=incomplete-data=gap;+ c io-error    | c
            a refused;+ b io-error downtime;+ c io-error                   | c
            """)
    void sendsReadsOnlyToFitReplicas(String topology, String readers) {
        RouteRules rules = new RouteRules(
                Topologies.parse(topology.replace(';', '\n')),
                RecoveryHistory.EMPTY,
                Duration.ofSeconds(10),
                Topologies.NOW);
        ProxyState current = new ProxyState(List.of(key("a")), List.of(key("b"), key("c")), false);

        assertThat(rules.route(current, Optional.empty(), false).readers())
                .extracting(reader -> reader.host())
                .containsExactly(readers.split(" "));
    }

    @Test
    void withoutAnyReaderOnlyAReplicaWithWrongRowsLosesItsConnections() {
        RouteRules rules = new RouteRules(
                Topologies.parse("a refused\n+ b io-error tag=data-error=1062\n+ c io-error"),
                RecoveryHistory.EMPTY,
                Duration.ofSeconds(10),
                Topologies.NOW);

        assertThat(rules.unfitReplicas(new ProxyRoute(Optional.empty(), List.of())))
                .containsExactly(key("b"));
    }

    @ParameterizedTest
    @CsvSource({"a;+ b writable;+ c read-only, true, c", "a read-only;+ b read-only;+ c read-only, false, a b c"})
    void aMonitorThatFollowsReadOnlyFindsNoWritableReaderButThePrimary(
            String topology, boolean hasWriter, String readers) {
        RouteRules rules = new RouteRules(
                Topologies.parse(topology.replace(';', '\n')),
                RecoveryHistory.EMPTY,
                Duration.ofSeconds(10),
                Topologies.NOW);
        ProxyState current =
                new ProxyState(hasWriter ? List.of(key("a")) : List.of(), List.of(key("b"), key("c")), false);

        assertThat(rules.route(current, Optional.empty(), true).readers())
                .extracting(reader -> reader.host())
                .containsExactly(readers.split(" "));
    }
}
