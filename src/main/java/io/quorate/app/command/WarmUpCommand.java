package io.quorate.app.command;

import io.quorate.app.node.Node;
import io.quorate.app.process.TemporaryFolder;
import io.quorate.app.warmup.FailoverWarmUp;
import io.quorate.config.ConfigEnvironment;
import io.quorate.config.Configuration;
import io.quorate.config.ConfigurationLoader;
import io.quorate.config.LoadResult;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import picocli.CommandLine.Command;

/**
 * Starts a one-node Raft cluster on an empty database and free ports, sends it typical requests, and exits.
 * {@code bin/quorate} runs this command once after a build, to create a class data sharing (CDS) archive of the classes
 * that start-up and failover need.
 */
@Command(name = "warm-up", hidden = true, description = "Starts a throw-away node once; used by bin/quorate.")
public final class WarmUpCommand implements Callable<Integer> {

    private static final Duration ELECTION_TIMEOUT = Duration.ofSeconds(20);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

    @Override
    public Integer call() throws IOException, InterruptedException {
        List<Node> runningNodes = new CopyOnWriteArrayList<>();
        TemporaryFolder folder = TemporaryFolder.create("quorate-warm-up", () -> runningNodes.forEach(Node::close));
        try (Node node = Node.start(configuration(folder.path()))) {
            runningNodes.add(node);
            InetSocketAddress address = node.awaitAddress();
            HttpClient client = HttpClient.newHttpClient();
            long deadline = System.nanoTime() + ELECTION_TIMEOUT.toNanos();
            while (get(client, address, "/api/leader-check") != 200 && System.nanoTime() < deadline) {
                LockSupport.parkNanos(POLL_INTERVAL.toNanos());
            }
            for (String path : List.of("/api/health", "/api/clusters-info", "/")) {
                get(client, address, path);
            }
        }
        try {
            FailoverWarmUp.run(1, Duration.ZERO, () -> false);
        } catch (TimeoutException busyMachine) {
            // The class data sharing archive is still useful without the classes that only a failover loads.
        }
        return 0;
    }

    private static int get(HttpClient client, InetSocketAddress address, String path)
            throws IOException, InterruptedException {
        URI uri = URI.create("http://127.0.0.1:" + address.getPort() + path);
        return client.send(HttpRequest.newBuilder(uri).build(), HttpResponse.BodyHandlers.discarding())
                .statusCode();
    }

    private static Configuration configuration(Path folder) throws IOException {
        Path file = folder.resolve("quorate.conf.json");
        String raftAddress = "127.0.0.1:" + freePort();
        Files.writeString(
                file, """
                {"BackendDB": "sqlite", "SQLite3DataFile": "%s", "ListenAddress": "127.0.0.1:0",
                 "MySQLTopologyUser": "nobody",
                 "RaftEnabled": true, "RaftDataDir": "%s", "RaftBind": "%s", "RaftNodes": ["%s"]}
                """.formatted(folder.resolve("quorate.db"), folder.resolve("raft"), raftAddress, raftAddress));
        LoadResult result = new ConfigurationLoader(ConfigEnvironment.ofProcess()).load(file);
        return result.configuration()
                .orElseThrow(() -> new IllegalStateException(result.errors().toString()));
    }

    private static int freePort() throws IOException {
        try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            return socket.getLocalPort();
        }
    }
}
