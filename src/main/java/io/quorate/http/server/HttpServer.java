package io.quorate.http.server;

import akka.actor.typed.ActorSystem;
import akka.http.javadsl.ConnectionContext;
import akka.http.javadsl.Http;
import akka.http.javadsl.ServerBinding;
import akka.http.javadsl.ServerBuilder;
import akka.http.javadsl.model.HttpRequest;
import akka.http.javadsl.model.HttpResponse;
import akka.http.javadsl.model.Uri;
import akka.http.javadsl.settings.ServerSettings;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.quorate.control.observe.readmodel.ReadModel;
import io.quorate.http.HttpSettings;
import io.quorate.http.HttpThreads;
import io.quorate.service.port.Ports;
import io.quorate.service.port.Telemetry;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import scala.concurrent.duration.FiniteDuration;

/** A running HTTP server on a TCP port or a Unix socket. */
public final class HttpServer {

    /**
     * Long, because a recovery request is answered only when the recovery has ended, and the connection is idle until
     * then.
     */
    private static final Duration IDLE_TIMEOUT = Duration.ofMinutes(10);

    /** Generous, because API v1 sends comments and tags in the query. */
    private static final int MAX_URI_LENGTH = 16 * 1024;

    /** A browser also sends the cookies of every other site in the parent domain, all in one header. */
    private static final int MAX_HEADER_VALUE_LENGTH = 32 * 1024;

    private final SocketAddress address;
    private final Function<Duration, CompletionStage<Void>> terminator;
    private final ReadModel.Subscription subscription;
    private final ReloadableHandler handler;

    private HttpServer(
            SocketAddress address, Function<Duration, CompletionStage<Void>> terminator, ReloadableHandler handler) {
        this.address = address;
        this.terminator = terminator;
        this.handler = handler;
        this.subscription = handler.current.events().start();
    }

    /** Delegates to the current root handler, which a configuration reload replaces. */
    private static final class ReloadableHandler {

        private volatile RootHandler current;

        ReloadableHandler(RootHandler current) {
            this.current = current;
        }

        CompletionStage<HttpResponse> handle(HttpRequest request) {
            return current.handle(request);
        }
    }

    public static CompletionStage<HttpServer> start(
            ActorSystem<?> system, HttpSettings settings, Ports ports, Telemetry telemetry) {
        try {
            ReloadableHandler handler = new ReloadableHandler(new RootHandler(system, settings, ports, telemetry));
            Optional<Path> socket = settings.transport().socket();
            return socket.isPresent()
                    ? CompletableFuture.completedFuture(bindUnixSocket(socket.get(), system, handler))
                    : bindTcp(system, settings, handler);
        } catch (IOException | IllegalArgumentException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private static CompletionStage<HttpServer> bindTcp(
            ActorSystem<?> system, HttpSettings settings, ReloadableHandler handler) {
        String host = settings.listenHost().isEmpty() ? "0.0.0.0" : settings.listenHost();
        ServerBuilder plainHttpBuilder = Http.get(system)
                .newServerAt(host, settings.listenPort())
                .withSettings(akkaSettings(system))
                .withMaterializer(HttpThreads.materializer(system));
        ServerBuilder builder = settings.transport()
                .httpsSettings()
                .map(Certificates::of)
                .map(certificates ->
                        plainHttpBuilder.enableHttps(ConnectionContext.httpsServer(certificates::serverEngine)))
                .orElse(plainHttpBuilder);
        return builder.bind(handler::handle)
                .thenApply(binding -> new HttpServer(
                        binding.localAddress(), drainTimeout -> terminate(binding, drainTimeout), handler));
    }

    private static CompletionStage<Void> terminate(ServerBinding binding, Duration drainTimeout) {
        return binding.terminate(drainTimeout).thenAccept(terminated -> {});
    }

    private static HttpServer bindUnixSocket(Path path, ActorSystem<?> system, ReloadableHandler handler)
            throws IOException {
        UnixSocket socket = UnixSocket.bind(
                path,
                system.classicSystem(),
                HttpThreads.materializer(system),
                akkaSettings(system),
                IDLE_TIMEOUT,
                handler::handle);
        return new HttpServer(
                socket.address(),
                drainTimeout -> {
                    socket.stopAccepting();
                    return new CompletableFuture<Void>()
                            .completeOnTimeout(null, drainTimeout.toMillis(), TimeUnit.MILLISECONDS)
                            .thenRun(socket::close);
                },
                handler);
    }

    private static ServerSettings akkaSettings(ActorSystem<?> system) {
        Config overrides = ConfigFactory.parseMap(
                Map.of(
                        "akka.http.server.parsing.error-handler",
                        IllegalRequests$.NAME,
                        // HAProxy's health checks use HTTP/1.0, which has no Host header.
                        "akka.http.server.default-host-header",
                        "localhost",
                        "akka.http.server.remote-address-attribute",
                        "on",
                        "akka.http.server.parsing.ssl-session-attribute",
                        "on",
                        // Do not log malformed headers, because any client could fill the log that way.
                        "akka.http.server.parsing.illegal-header-warnings",
                        "off"),
                "HTTP server overrides");
        ServerSettings settings =
                ServerSettings.create(overrides.withFallback(system.settings().config()));
        return settings.withServerHeader(Optional.empty())
                .withMaxConnections(8192)
                // All JDBC drivers connect to a new leader at once.
                .withBacklog(4096)
                .withParserSettings(settings.getParserSettings()
                        .withUriParsingMode(Uri.RELAXED)
                        .withMaxHeaderValueLength(MAX_HEADER_VALUE_LENGTH)
                        .withMaxUriLength(MAX_URI_LENGTH))
                .withTimeouts(settings.getTimeouts()
                        .withRequestTimeout(scala.concurrent.duration.Duration.Inf())
                        .withIdleTimeout(FiniteDuration.fromNanos(IDLE_TIMEOUT.toNanos())));
    }

    /** A TCP address or a Unix socket. */
    public SocketAddress localAddress() {
        return address;
    }

    /** @throws IllegalStateException if the server listens on a Unix socket */
    public InetSocketAddress address() {
        if (address instanceof InetSocketAddress tcpAddress) {
            return tcpAddress;
        }
        throw new IllegalStateException("the server listens on the Unix socket " + address + ", not on a TCP port");
    }

    /** Applies the settings to new requests. The listener's address and encryption do not change. */
    public synchronized void updateSettings(HttpSettings newSettings) {
        handler.current = handler.current.withSettings(newSettings);
    }

    /** Stops accepting connections, and aborts the requests that are still running after {@code drainTimeout}. */
    public CompletionStage<Void> stop(Duration drainTimeout) {
        subscription.close();
        return terminator.apply(drainTimeout);
    }
}
