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
import io.quorate.http.HttpThreads;
import io.quorate.http.Settings;
import io.quorate.readmodel.ReadModel;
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

/** The bound HTTP surface. */
public final class HttpServer {

    /** Recoveries answer when they are over; until then nothing moves on the connection. */
    private static final Duration LONGEST_SILENCE = Duration.ofMinutes(10);

    /** Comments and tags travel in the query. */
    private static final int LONGEST_URI = 16 * 1024;

    private final SocketAddress address;
    private final Function<Duration, CompletionStage<Void>> end;
    private final ReadModel.Subscription subscription;
    private final Entrance entrance;

    private HttpServer(SocketAddress address, Function<Duration, CompletionStage<Void>> end, Entrance entrance) {
        this.address = address;
        this.end = end;
        this.entrance = entrance;
        this.subscription = entrance.door.events().start();
    }

    /** The door that requests come in through now. */
    private static final class Entrance {

        private volatile RootHandler door;

        Entrance(RootHandler door) {
            this.door = door;
        }

        CompletionStage<HttpResponse> handle(HttpRequest request) {
            return door.handle(request);
        }
    }

    /** Binds; fails with the reason when the address is taken or unknown, or the certificates cannot be used. */
    public static CompletionStage<HttpServer> start(ActorSystem<?> system, Settings settings, Ports ports) {
        return start(system, settings, ports, Telemetry.NONE);
    }

    /** The same with metrics. */
    public static CompletionStage<HttpServer> start(
            ActorSystem<?> system, Settings settings, Ports ports, Telemetry telemetry) {
        try {
            Entrance entrance = new Entrance(new RootHandler(system, settings, ports, telemetry));
            Optional<Path> socket = settings.transport().socket();
            return socket.isPresent()
                    ? CompletableFuture.completedFuture(atSocket(socket.get(), system, entrance))
                    : atPort(system, settings, entrance);
        } catch (IOException | IllegalArgumentException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private static CompletionStage<HttpServer> atPort(ActorSystem<?> system, Settings settings, Entrance entrance) {
        String host = settings.listenHost().isEmpty() ? "0.0.0.0" : settings.listenHost();
        ServerBuilder plain = Http.get(system)
                .newServerAt(host, settings.listenPort())
                .withSettings(akkaSettings(system))
                .withMaterializer(HttpThreads.materializer(system));
        ServerBuilder builder = settings.transport()
                .encryption()
                .map(Certificates::of)
                .map(certificates -> plain.enableHttps(ConnectionContext.httpsServer(certificates::serverEngine)))
                .orElse(plain);
        return builder.bind(entrance::handle)
                .thenApply(binding ->
                        new HttpServer(binding.localAddress(), drain -> terminated(binding, drain), entrance));
    }

    private static CompletionStage<Void> terminated(ServerBinding binding, Duration drain) {
        return binding.terminate(drain).thenAccept(terminated -> {});
    }

    private static HttpServer atSocket(Path path, ActorSystem<?> system, Entrance entrance) throws IOException {
        UnixSocket socket = UnixSocket.bind(
                path,
                system.classicSystem(),
                HttpThreads.materializer(system),
                akkaSettings(system),
                LONGEST_SILENCE,
                entrance::handle);
        return new HttpServer(
                socket.address(),
                drain -> {
                    socket.stopAccepting();
                    return new CompletableFuture<Void>()
                            .completeOnTimeout(null, drain.toMillis(), TimeUnit.MILLISECONDS)
                            .thenRun(socket::close);
                },
                entrance);
    }

    private static ServerSettings akkaSettings(ActorSystem<?> system) {
        Config ours = ConfigFactory.parseMap(
                Map.of(
                        "akka.http.server.parsing.error-handler",
                        IllegalRequests$.NAME,
                        // Checks of HAProxy come as HTTP/1.0, which knows no Host.
                        "akka.http.server.default-host-header",
                        "localhost",
                        "akka.http.server.remote-address-attribute",
                        "on",
                        "akka.http.server.parsing.ssl-session-attribute",
                        "on",
                        // Whoever sends nonsense is told so; the log is not for him to write.
                        "akka.http.server.parsing.illegal-header-warnings",
                        "off"),
                "HTTP surface");
        ServerSettings settings =
                ServerSettings.create(ours.withFallback(system.settings().config()));
        return settings.withServerHeader(Optional.empty())
                .withMaxConnections(8192)
                .withParserSettings(settings.getParserSettings()
                        .withUriParsingMode(Uri.RELAXED)
                        .withMaxUriLength(LONGEST_URI))
                .withTimeouts(settings.getTimeouts()
                        .withRequestTimeout(scala.concurrent.duration.Duration.Inf())
                        .withIdleTimeout(FiniteDuration.fromNanos(LONGEST_SILENCE.toNanos())));
    }

    /** Where it listens: a TCP address, or a Unix socket. */
    public SocketAddress listensAt() {
        return address;
    }

    /** @throws IllegalStateException when it listens at a Unix socket */
    public InetSocketAddress address() {
        if (address instanceof InetSocketAddress tcp) {
            return tcp;
        }
        throw new IllegalStateException("listens at the socket " + address + ", not at a TCP port");
    }

    /** Answers the requests that come from now on by these settings; it listens where and as it did. */
    public synchronized void goBy(Settings changed) {
        entrance.door = entrance.door.goingBy(changed);
    }

    /** Takes no more connections, lets running requests end, and cuts off what has not ended by then. */
    public CompletionStage<Void> stop(Duration drain) {
        subscription.close();
        return end.apply(drain);
    }
}
