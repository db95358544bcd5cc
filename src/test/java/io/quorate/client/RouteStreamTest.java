package io.quorate.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.client.ScriptedNode.Reply;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class RouteStreamTest {

    private static final String EVENTS_PATH = "v2/routes/shop/events";
    private static final Reply EVENTS = new Reply(200, "text/event-stream", """
            event: hello
            data: {"stream":"s1"}

            event: route
            data: {"authoritative":true,"sequence":7}

            """, Optional.empty(), false);

    private final ScriptedNode node = new ScriptedNode().answer(EVENTS_PATH, EVENTS);
    private final ClientSettings settings = ClientSettings.of(node.address())
            .withConnectTimeout(Duration.ofMinutes(5))
            .withLeaderTimeout(Duration.ofMinutes(5));
    private final URI endpoint = settings.endpoints().getFirst();
    private final RouteStream stream = new RouteStream(settings, "shop");
    private final List<Route> routes = new ArrayList<>();

    @AfterEach
    void stop() {
        stream.close();
        node.close();
    }

    @Test
    void passesRoutesAndReportsUntilTheNodeEndsTheStream() {
        stream.follow(endpoint, route -> {
            routes.add(route);
            stream.reportIdle(route.sequence(), List.of());
        });

        assertThat(routes).extracting(Route::sequence).containsExactly(7L);
        Awaitility.await()
                .untilAsserted(
                        () -> assertThat(node.paths()).containsExactly(EVENTS_PATH, "v2/route-reports/s1?sequence=7"));
    }

    @Test
    void givesUpOnANodeThatFallsSilent() {
        node.stallAfterBodies();

        assertThatThrownBy(() -> stream.follow(endpoint, routes::add)).isInstanceOf(QuorateException.TimedOut.class);
        assertThat(routes).hasSize(1);
    }

    @Test
    void closingEndsTheRunningCallAndLaterOnes() {
        node.stallAfterBodies();

        assertThatThrownBy(() -> stream.follow(endpoint, _ -> stream.close()))
                .isInstanceOf(QuorateException.NoLeader.class);
        assertThatThrownBy(() -> stream.read(endpoint)).isInstanceOf(QuorateException.NoLeader.class);
        assertThat(node.paths()).containsExactly(EVENTS_PATH);
    }

    @Test
    void closingEndsTheWaitForAnAnswer() {
        node.script(_ -> {
            stream.close();
            node.blockUntilClosed();
            return ScriptedNode.NOT_FOUND;
        });

        assertThatThrownBy(() -> stream.read(endpoint)).isInstanceOf(QuorateException.NoLeader.class);
    }
}
