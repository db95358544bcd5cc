package io.quorate.http.server;

import akka.NotUsed;
import akka.actor.ActorSystem;
import akka.http.javadsl.Http;
import akka.http.javadsl.model.HttpRequest;
import akka.http.javadsl.model.HttpResponse;
import akka.http.javadsl.settings.ServerSettings;
import akka.stream.ActorAttributes;
import akka.stream.Attributes;
import akka.stream.Materializer;
import akka.stream.TLSProtocol;
import akka.stream.javadsl.BidiFlow;
import akka.stream.javadsl.Flow;
import akka.stream.javadsl.Sink;
import akka.stream.javadsl.Source;
import akka.stream.javadsl.StreamConverters;
import akka.stream.javadsl.TLSPlacebo;
import akka.util.ByteString;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves HTTP on a Unix socket, which Akka's listener does not support. One thread accepts connections and passes their
 * bytes through Akka's HTTP layer. Each open connection occupies two dispatcher threads, so the number of connections
 * is limited; further clients wait to be accepted.
 */
final class UnixSocket implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(UnixSocket.class);
    private static final String DISPATCHER = "quorate.unix-socket";

    /** Half the number of the dispatcher's threads, because each connection occupies two threads. */
    static final int MAX_CONNECTIONS = 128;

    private final Path path;
    private final ServerSocketChannel server;
    private final Semaphore freeSlots = new Semaphore(MAX_CONNECTIONS);
    private final Set<SocketChannel> openChannels = ConcurrentHashMap.newKeySet();
    private final Materializer materializer;
    private final Function<SocketChannel, Flow<ByteString, ByteString, NotUsed>> httpFlowFactory;

    private UnixSocket(
            Path path,
            ServerSocketChannel server,
            Materializer materializer,
            Function<SocketChannel, Flow<ByteString, ByteString, NotUsed>> httpFlowFactory) {
        this.path = path;
        this.server = server;
        this.materializer = materializer;
        this.httpFlowFactory = httpFlowFactory;
    }

    /**
     * Binds the socket and starts accepting. Replaces a stale socket file from a killed node, but not a socket that is
     * in use.
     *
     * @throws IOException if the socket is in use or cannot be created
     */
    static UnixSocket bind(
            Path path,
            ActorSystem system,
            Materializer materializer,
            ServerSettings settings,
            Duration idleTimeout,
            Function<HttpRequest, CompletionStage<HttpResponse>> handler)
            throws IOException {
        removeStaleSocket(path);
        ServerSocketChannel server = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
        try {
            server.bind(UnixDomainSocketAddress.of(path));
        } catch (IOException e) {
            server.close();
            throw new IOException("cannot create the socket " + path + ": " + e.getMessage(), e);
        }
        UnixSocket boundSocket =
                new UnixSocket(path, server, materializer, channel -> httpFlow(system, settings, idleTimeout, handler));
        Thread thread = new Thread(boundSocket::acceptConnections, "unix-socket");
        thread.setDaemon(true);
        thread.start();
        return boundSocket;
    }

    private static Flow<ByteString, ByteString, NotUsed> httpFlow(
            ActorSystem system,
            ServerSettings settings,
            Duration idleTimeout,
            Function<HttpRequest, CompletionStage<HttpResponse>> handler) {
        return Http.get(system)
                .serverLayer(settings, Optional.empty(), system.log())
                .atop(BidiFlow.fromFlows(
                        Flow.of(TLSProtocol.SslTlsOutbound.class),
                        Flow.of(TLSProtocol.SessionBytes.class).<TLSProtocol.SslTlsInbound>map(bytes -> bytes)))
                .atop(TLSPlacebo.getInstance())
                .reversed()
                .join(Flow.of(HttpRequest.class).mapAsync(1, handler::apply))
                .idleTimeout(idleTimeout);
    }

    private static void removeStaleSocket(Path path) throws IOException {
        if (!Files.exists(path)) {
            return;
        }
        try {
            SocketChannel.open(UnixDomainSocketAddress.of(path)).close();
        } catch (IOException notListening) {
            boolean isSocket = Files.readAttributes(path, "unix:mode").get("mode") instanceof Integer mode
                    && (mode & 0170000) == 0140000;
            if (!isSocket) {
                throw new IOException(path + " exists and is not a socket", notListening);
            }
            Files.delete(path);
            return;
        }
        throw new IOException(
                "another process is listening on the socket " + path + "; stop that process or change ListenSocket");
    }

    private void acceptConnections() {
        try {
            while (server.isOpen()) {
                freeSlots.acquire();
                serve(server.accept());
            }
        } catch (ClosedChannelException e) {
            LOG.debug("socket closed [path={}]", path);
        } catch (IOException e) {
            LOG.error("the Unix socket failed and accepts no more connections [path={}]: {}", path, e.getMessage());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void serve(SocketChannel channel) {
        openChannels.add(channel);
        Attributes blockingDispatcher = ActorAttributes.dispatcher(DISPATCHER);
        Source<ByteString, ?> in = StreamConverters.fromInputStream(() -> Channels.newInputStream(channel))
                .withAttributes(blockingDispatcher);
        Sink<ByteString, CompletionStage<akka.stream.IOResult>> out = StreamConverters.fromOutputStream(
                        () -> Channels.newOutputStream(channel), true)
                .withAttributes(blockingDispatcher);
        in.via(httpFlowFactory.apply(channel))
                .runWith(out, materializer)
                .whenComplete((ioResult, failure) -> closeConnection(channel));
    }

    private void closeConnection(SocketChannel channel) {
        try {
            channel.close();
        } catch (IOException e) {
            LOG.debug("failed to close a connection [path={}]: {}", path, e.getMessage());
        }
        if (openChannels.remove(channel)) {
            freeSlots.release();
        }
    }

    /** Also deletes the socket file. */
    void stopAccepting() {
        try {
            server.close();
            Files.deleteIfExists(path);
        } catch (IOException e) {
            LOG.warn("The socket {} could not be removed: {}", path, e.getMessage());
        }
    }

    /** Also closes all open connections. */
    @Override
    public void close() {
        stopAccepting();
        openChannels.forEach(this::closeConnection);
    }

    UnixDomainSocketAddress address() {
        return UnixDomainSocketAddress.of(path);
    }
}
