package io.quorate.bench.fleet;

import io.quorate.base.tls.TlsContexts;
import io.quorate.model.InstanceKey;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;

/**
 * Simulates MySQL clusters, each with a primary and three replicas, on one thread. Each line of standard input is a
 * command, answered with a number on standard output. Exits when standard input is closed.
 *
 * <p>Arguments: port, number of the first cluster, number of clusters, and for TLS a certificate and its key.
 */
public final class Simulator {
    static final int CLUSTER_SIZE = 4;
    private static final int COM_QUIT = 1;
    private static final int COM_QUERY = 3;

    private final Selector selector = Selector.open();
    private final List<SimulatedServer> servers = new ArrayList<>();
    private final Queue<String> commands = new ConcurrentLinkedQueue<>();
    private final ByteBuffer input = ByteBuffer.allocate(1 << 16).order(ByteOrder.LITTLE_ENDIAN);
    private final Packets out = new Packets();
    private final SimulatedSql sql = new SimulatedSql(out);
    private final Map<SelectionKey, byte[]> partialPackets = new HashMap<>();
    private final ByteBuffer encrypted = ByteBuffer.allocate(1 << 15);
    private final Map<SelectionKey, TlsSession> tlsSessions = new HashMap<>();
    private final Optional<SSLContext> tls;
    private int connectionCount;
    private long pingCount;

    private Simulator(int port, int firstCluster, int clusters, Optional<SSLContext> tls) throws IOException {
        this.tls = tls;
        for (int clusterNumber = firstCluster; clusterNumber < firstCluster + clusters; clusterNumber++) {
            List<SimulatedServer> cluster = new ArrayList<>();
            for (int id = clusterNumber * CLUSTER_SIZE; cluster.size() < CLUSTER_SIZE; id++) {
                SimulatedServer server = new SimulatedServer(key(id, port), 100_000 + id, cluster);
                servers.add(server);
                ServerSocketChannel.open()
                        .bind(new InetSocketAddress(server.key.host(), port))
                        .configureBlocking(false)
                        .register(selector, SelectionKey.OP_ACCEPT, server);
            }
        }
    }

    static InstanceKey key(int id, int port) {
        return new InstanceKey("127." + (10 + id / 40_000) + "." + id / 200 % 200 + "." + (1 + id % 200), port);
    }

    public static void main(String[] args) throws IOException {
        Optional<SSLContext> tls = args.length > 3
                ? Optional.of(TlsContexts.reloading(
                        Optional.of(Path.of(args[3])),
                        Optional.of(Path.of(args[4])),
                        Optional.empty(),
                        /* skipVerify= */ true))
                : Optional.empty();
        Simulator simulator =
                new Simulator(Integer.parseInt(args[0]), Integer.parseInt(args[1]), Integer.parseInt(args[2]), tls);
        Thread reader = new Thread(() -> {
            new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8))
                    .lines()
                    .forEach(line -> {
                        simulator.commands.add(line);
                        simulator.selector.wakeup();
                    });
            Runtime.getRuntime().halt(0);
        });
        reader.setDaemon(true);
        reader.start();
        simulator.run();
    }

    private void run() throws IOException {
        long currentSecond = 0;
        while (selector.isOpen()) {
            selector.select(this::serve, 1000);
            while (!commands.isEmpty()) {
                System.out.println(execute(commands.remove().split(" ")));
            }
            if (currentSecond != System.currentTimeMillis() / 1000) {
                currentSecond = System.currentTimeMillis() / 1000;
                servers.forEach(SimulatedServer::advanceOneSecond);
            }
        }
    }

    private long execute(String[] words) {
        long now = System.nanoTime();
        Stream<SimulatedServer> liveServers =
                servers.stream().filter(server -> server.health == SimulatedServer.Health.UP);
        return switch (words[0]) {
            case "reset" -> {
                liveServers.forEach(server -> {
                    server.probeCount = 0;
                    server.longestProbeGapNanos = 0;
                    server.lastProbeNanos = now;
                });
                pingCount = 0;
                yield 0;
            }
            case "probed" -> liveServers.filter(server -> server.probeCount > 0).count();
            case "probes" -> liveServers.mapToLong(server -> server.probeCount).sum();
            case "pings" -> pingCount;
            case "gap" ->
                liveServers
                        .mapToLong(server -> Math.max(server.longestProbeGapNanos, now - server.lastProbeNanos))
                        .max()
                        .orElse(0);
            case "promoted" -> liveServers.filter(Simulator::isPromoted).count();
            case "repointed" ->
                liveServers
                        .filter(server -> server.source != null
                                && isPromoted(server.source)
                                && server.replicatesFrom(server.source))
                        .count();
            case "lossless" -> {
                servers.forEach(SimulatedServer::makeLossless);
                yield 0;
            }
            case "logins" -> connectionCount;
            case "writable" -> liveServers.filter(SimulatedServer::isWritable).count();
            default -> injectFailure(SimulatedServer.Health.valueOf(words[0]), new HashSet<>(List.of(words)));
        };
    }

    private static boolean isPromoted(SimulatedServer server) {
        return server.canCommit() && server.cluster.indexOf(server) > 0;
    }

    /** As with SIGSTOP, the kernel still accepts connections to an unresponsive server. */
    private long injectFailure(SimulatedServer.Health health, Set<String> hosts) {
        for (SelectionKey key : selector.keys()) {
            SimulatedServer server = (SimulatedServer) key.attachment();
            if (key.isValid() && hosts.contains(server.key.host())) {
                server.health = health;
                if (health == SimulatedServer.Health.DEAD) {
                    close(key);
                } else {
                    key.interestOps(0);
                }
            }
        }
        return 0;
    }

    private void serve(SelectionKey key) {
        try {
            if (key.channel() instanceof ServerSocketChannel listener) {
                accept(listener, key.attachment());
            } else {
                read(key);
            }
        } catch (IOException disconnected) {
            if (key.channel() instanceof SocketChannel) {
                close(key);
            }
        }
    }

    private void accept(ServerSocketChannel listener, Object server) throws IOException {
        SocketChannel client = listener.accept();
        if (client != null) {
            client.setOption(StandardSocketOptions.TCP_NODELAY, true)
                    .configureBlocking(false)
                    .register(selector, SelectionKey.OP_READ, server);
            out.reset(0);
            out.writeHandshake(++connectionCount, tls.isPresent());
            send(client, out.bytes());
        }
    }

    /** Reads at most one packet, because a client waits for the reply before it sends the next. */
    private void read(SelectionKey key) throws IOException {
        SocketChannel client = (SocketChannel) key.channel();
        input.clear();
        Optional.ofNullable(partialPackets.remove(key)).ifPresent(input::put);
        TlsSession session = tlsSessions.get(key);
        if (client.read(session == null ? input : encrypted.clear()) < 0) {
            close(key);
            return;
        }
        if (session != null) {
            send(client, session.decrypt(encrypted.flip(), input));
        }
        int length = input.getInt(0) & 0xFFFFFF;
        if (input.position() < 4 + length) {
            partialPackets.put(key, Arrays.copyOf(input.array(), input.position()));
            return;
        }
        if (session == null && input.get(3) == 1 && (input.getInt(4) & Packets.CLIENT_SSL) != 0) {
            // The request for TLS and the start of the handshake can arrive together.
            TlsSession newSession = new TlsSession(tls.orElseThrow());
            tlsSessions.put(key, newSession);
            send(client, newSession.decrypt(input.flip().position(4 + length), encrypted.clear()));
            return;
        }
        out.reset(input.get(3) + 1);
        boolean isLogin = input.get(3) > 0;
        if (isLogin) {
            out.writeOk();
        } else if (input.get(4) == COM_QUERY) {
            sql.execute(
                    (SimulatedServer) key.attachment(),
                    new String(input.array(), 5, length - 1, StandardCharsets.UTF_8));
        } else if (input.get(4) != COM_QUIT) {
            pingCount++;
            out.writeOk();
        }
        send(client, session == null ? out.bytes() : session.encrypt(out.bytes()));
    }

    /** Busy-waiting is acceptable here, because a reply is far smaller than the socket's buffer. */
    private static void send(SocketChannel client, ByteBuffer reply) throws IOException {
        while (reply.hasRemaining()) {
            client.write(reply);
        }
    }

    private void close(SelectionKey key) {
        tlsSessions.remove(key);
        try {
            key.channel().close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
