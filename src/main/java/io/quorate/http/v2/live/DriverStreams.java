package io.quorate.http.v2.live;

import akka.http.javadsl.model.HttpMethods;
import akka.http.javadsl.model.HttpResponse;
import akka.util.ByteString;
import io.quorate.control.route.proxy.DriverRoutes;
import io.quorate.http.ApiRequest;
import io.quorate.http.ApiResponse;
import io.quorate.http.EventBuffers;
import io.quorate.http.routing.EndpointTable;
import io.quorate.model.InstanceKey;
import io.quorate.model.proxies.Announcement;
import io.quorate.model.proxies.ProxyDefinition;
import io.quorate.service.Rejected;
import io.quorate.service.api.v2.DocumentCodec;
import io.quorate.service.api.v2.ProblemCode;
import io.quorate.service.api.v2.RouteDocument;
import io.quorate.service.port.Ports;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;

/** Serves the routes that JDBC drivers follow, and takes their reports. */
public final class DriverStreams {

    private static final int BUFFER_BYTES = 8 * 1024 * 1024;

    /** Half of the server's connections, so that the API stays reachable. Further drivers poll. */
    private static final int MAX_STREAMS = 4_096;

    private static final int ROUTE_BYTES_ESTIMATE = 400;

    /** A driver needs them to notice a leader that was lost together with the primary. */
    private static final Duration HEARTBEAT_INTERVAL = Duration.ofSeconds(2);

    private static final ByteString HEARTBEAT = ByteString.fromString(":\n\n");

    private final Ports ports;
    private final EventBuffers buffers;

    /** By the stream's ID, which only its driver knows. */
    private final Map<String, DriverRoutes.Subscription> subscriptions = new ConcurrentHashMap<>();

    public DriverStreams(Ports ports, Executor executor) {
        this.ports = ports;
        this.buffers = new EventBuffers(BUFFER_BYTES, DriverStreams::timeToNextHeartbeat, executor);
    }

    /** All streams get their heartbeat together, because waking the threads costs more than sending it. */
    private static Duration timeToNextHeartbeat() {
        return HEARTBEAT_INTERVAL.minusNanos(Math.floorMod(System.nanoTime(), HEARTBEAT_INTERVAL.toNanos()));
    }

    public void addTo(EndpointTable table) {
        table.addV2(
                HttpMethods.GET,
                "v2/routes/:alias",
                EndpointTable.Effect.READ,
                EndpointTable.Routing.LEADER_IF_KNOWN,
                request -> CompletableFuture.completedFuture(
                        ApiResponse.json(DocumentCodec.toBytes(RouteDocument.of(current(request.path("alias")))), "")));
        table.addV2(
                HttpMethods.GET,
                "v2/routes/:alias/events",
                EndpointTable.Effect.READ,
                EndpointTable.Routing.LOCAL,
                request -> CompletableFuture.completedFuture(open(request.path("alias"))));
        // A report changes nothing that is stored, so a viewer may send it, and it is not audited.
        table.addV2(
                HttpMethods.POST,
                "v2/route-reports/:stream",
                EndpointTable.Effect.READ,
                EndpointTable.Routing.LOCAL,
                request -> CompletableFuture.completedFuture(report(request)));
    }

    private Announcement current(String alias) {
        return ports.drivers()
                .current(alias)
                .orElseThrow(() -> new Rejected(
                        ProblemCode.UNKNOWN_CLUSTER,
                        "no cluster has the alias '" + alias + "'",
                        "Use an alias that quorate-client clusters-alias lists."));
    }

    private ApiResponse open(String alias) {
        if (!ports.log().leadership().isLeader()) {
            throw new Rejected(ProblemCode.NO_LEADER, "only the leader streams a route", "Ask the other nodes.");
        }
        var _ = current(alias);
        if (buffers.connectionCount() >= MAX_STREAMS) {
            throw new Rejected(ProblemCode.TOO_MANY_WATCHERS, MAX_STREAMS + " drivers are already connected");
        }
        String id = UUID.randomUUID().toString();
        return ApiResponse.raw(buffers.open(
                EventBuffers.format("hello", ByteString.fromString("{\"stream\":\"" + id + "\"}")),
                () -> HEARTBEAT,
                client -> subscriptions.put(id, ports.drivers().subscribe(alias, new StreamedDriver(client))),
                client -> Optional.ofNullable(subscriptions.remove(id)).ifPresent(DriverRoutes.Subscription::close)));
    }

    /** A report for a stream that has ended is no error, because the two requests race. */
    private ApiResponse report(ApiRequest request) {
        long sequence = request.positiveQueryParameter("sequence", Long.MAX_VALUE)
                .orElseThrow(() -> Rejected.invalidParameter("sequence", "", "the sequence of a route"));
        List<InstanceKey> servers = request.queryValues("idle").stream()
                .map(text -> ProxyDefinition.parseAddress(text)
                        .orElseThrow(() -> Rejected.invalidParameter("idle", text, "host:port")))
                .toList();
        Optional.ofNullable(subscriptions.get(request.path("stream")))
                .ifPresent(subscription -> subscription.reportIdle(sequence, servers));
        return ApiResponse.raw(HttpResponse.create().withStatus(204));
    }

    private record StreamedDriver(EventBuffers.Client client) implements DriverRoutes.Driver {

        @Override
        public void announce(Announcement announcement) {
            client.offer(
                    announcement,
                    ROUTE_BYTES_ESTIMATE,
                    () -> EventBuffers.format(
                            "route",
                            ByteString.fromArrayUnsafe(DocumentCodec.toBytes(RouteDocument.of(announcement)))));
        }

        @Override
        public void disconnect() {
            client.close();
        }
    }
}
