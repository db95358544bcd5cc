package io.quorate.bench;

import io.quorate.app.cluster.PlainHttp;
import io.quorate.demo.sandbox.FreePort;
import java.io.File;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Three etcd nodes on loopback with default settings (each write synced), as a baseline. */
final class EtcdCluster implements AutoCloseable {

    private static final int SIZE = 3;
    private static final Path EXECUTABLE = Path.of("/usr/bin/etcd");
    private static final String HOST = "127.0.0.1";

    private final Path folder;
    private final List<Integer> clientPorts = new ArrayList<>();
    private final List<Process> nodes = new ArrayList<>();

    private EtcdCluster() throws IOException {
        this.folder = Files.createTempDirectory("quorate-bench-etcd");
    }

    static boolean isInstalled() {
        return Files.isExecutable(EXECUTABLE);
    }

    static String version() throws IOException {
        Process process = new ProcessBuilder(EXECUTABLE.toString(), "--version")
                .redirectErrorStream(true)
                .start();
        return new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8)
                .lines()
                .findFirst()
                .orElse("etcd");
    }

    static EtcdCluster start() throws IOException, TimeoutException {
        EtcdCluster cluster = new EtcdCluster();
        try {
            cluster.startNodes();
            Waiting.until("etcd has a leader", () -> cluster.leaderIndex() >= 0);
            return cluster;
        } catch (IOException | TimeoutException e) {
            cluster.close();
            throw e;
        }
    }

    private void startNodes() throws IOException {
        List<Integer> peerPorts = new ArrayList<>();
        for (int i = 0; i < SIZE; i++) {
            clientPorts.add(FreePort.allocate());
            peerPorts.add(FreePort.allocate());
        }
        String members = IntStream.range(0, SIZE)
                .mapToObj(i -> "n" + i + "=" + url(peerPorts.get(i)))
                .collect(Collectors.joining(","));
        for (int i = 0; i < SIZE; i++) {
            String clientUrl = url(clientPorts.get(i));
            String peerUrl = url(peerPorts.get(i));
            File log = folder.resolve("log" + i).toFile();
            nodes.add(new ProcessBuilder(
                            EXECUTABLE.toString(),
                            "--name=n" + i,
                            "--data-dir=" + folder.resolve("n" + i),
                            "--listen-client-urls=" + clientUrl,
                            "--advertise-client-urls=" + clientUrl,
                            "--listen-peer-urls=" + peerUrl,
                            "--initial-advertise-peer-urls=" + peerUrl,
                            "--initial-cluster=" + members,
                            "--initial-cluster-state=new",
                            "--log-level=error")
                    .redirectErrorStream(true)
                    .redirectOutput(log)
                    .start());
        }
    }

    private static String url(int port) {
        return "http://" + HOST + ":" + port;
    }

    /** Returns the index of the leader, or -1 if there is none. */
    private int leaderIndex() {
        for (int i = 0; i < SIZE; i++) {
            try (PlainHttp http = new PlainHttp(
                    new InetSocketAddress(InetAddress.getLoopbackAddress(), clientPorts.get(i)),
                    Duration.ofSeconds(2))) {
                if (http.get("/metrics").body().contains("\netcd_server_is_leader 1")) {
                    return i;
                }
            } catch (IOException unreachable) {
                // Try the next node.
            }
        }
        return -1;
    }

    int leaderPort() throws IOException {
        int leaderIndex = leaderIndex();
        if (leaderIndex < 0) {
            throw new IOException("etcd has no leader; see " + folder);
        }
        return clientPorts.get(leaderIndex);
    }

    EtcdConnection connect(int port) throws IOException {
        return new EtcdConnection(HOST, port);
    }

    @Override
    public void close() throws IOException {
        nodes.forEach(Process::destroy);
        try {
            for (Process node : nodes) {
                if (!node.waitFor(10, TimeUnit.SECONDS)) {
                    node.destroyForcibly().waitFor();
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        try (Stream<Path> files = Files.walk(folder)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.deleteIfExists(file);
            }
        }
    }
}
