package io.quorate.app.command;

import io.quorate.app.node.Node;
import io.quorate.app.process.TemporaryFolder;
import io.quorate.app.settings.Features;
import io.quorate.app.warmup.FailoverWarmUp;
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
 * Starts a two-node Raft cluster on empty databases and free ports, sends it typical requests, and exits.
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
        List<String> raftNodes = freeAddresses();
        try {
            for (String raftAddress : raftNodes) {
                Path home = Files.createTempDirectory(folder.path(), "node");
                runningNodes.add(Node.start(configuration(home, raftAddress, raftNodes)));
            }
            HttpClient client = HttpClient.newHttpClient();
            long deadline = System.nanoTime() + ELECTION_TIMEOUT.toNanos();
            InetSocketAddress leader = runningNodes.get(0).awaitAddress();
            for (int i = 0; get(client, leader, "/api/leader-check") != 200 && System.nanoTime() < deadline; i++) {
                LockSupport.parkNanos(POLL_INTERVAL.toNanos());
                leader = runningNodes.get(i % runningNodes.size()).awaitAddress();
            }
            for (String path : List.of("/api/enable-global-recoveries", "/api/health", "/api/clusters-info", "/")) {
                get(client, leader, path);
            }
        } finally {
            runningNodes.parallelStream().forEach(Node::close);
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

    private static Configuration configuration(Path folder, String raftAddress, List<String> raftNodes)
            throws IOException {
        Path file = folder.resolve("quorate.conf.json");

        Files.writeString(file, """
                {"BackendDB": "sqlite", "SQLite3DataFile": "%s", "ListenAddress": "127.0.0.1:0",
                 "MySQLTopologyUser": "nobody",
                 "RaftEnabled": true, "RaftDataDir": "%s", "RaftBind": "%s", "RaftNodes": ["%s"]}
                """.formatted(
                folder.resolve("quorate.db"), folder.resolve("raft"), raftAddress, String.join("\", \"", raftNodes)));
        LoadResult result = new ConfigurationLoader(Features.configEnvironment()).load(file);
        return result.configuration()
                .orElseThrow(() -> new IllegalStateException(result.errors().toString()));
    }

    private static List<String> freeAddresses() throws IOException {
        try (ServerSocket first = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                ServerSocket second = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            return List.of("127.0.0.1:" + first.getLocalPort(), "127.0.0.1:" + second.getLocalPort());
        }
    }
}
