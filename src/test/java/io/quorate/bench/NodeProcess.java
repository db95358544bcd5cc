package io.quorate.bench;

import io.quorate.demo.sandbox.FreePort;
import io.quorate.model.InstanceKey;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A {@code bin/quorate server} process on SQLite, started as a user would start it. */
final class NodeProcess implements AutoCloseable {

    private static final Duration STARTUP_TIMEOUT = Duration.ofSeconds(60);

    private final Path folder;
    private final int port;
    private final Process process;
    private final double millisToHealthy;

    private NodeProcess(Path installation, List<InstanceKey> seeds) throws IOException {
        this.folder = Files.createTempDirectory("quorate-bench");
        this.port = FreePort.allocate();
        Path configuration = folder.resolve("quorate.conf.json");
        String hosts = seeds.stream().map(key -> "\"" + key + "\"").collect(Collectors.joining(", "));
        Files.writeString(configuration, """
                {"BackendDB": "sqlite", "SQLite3DataFile": "%s", "ListenAddress": "127.0.0.1:%d",
                 "MySQLTopologyUser": "quorate", "MySQLTopologyPassword": "quorate",
                 "MySQLHostnameResolveMethod": "none", "DiscoverySeeds": [%s]}
                """.formatted(folder.resolve("quorate.db"), port, hosts));
        long startNanos = System.nanoTime();
        this.process = new ProcessBuilder(
                        installation.resolve("bin/quorate").toString(), "server", "--config", configuration.toString())
                .redirectErrorStream(true)
                .redirectOutput(folder.resolve("log").toFile())
                .start();
        awaitHealthy();
        this.millisToHealthy = (System.nanoTime() - startNanos) / 1e6;
    }

    /** Starts a node and waits until its health check passes. */
    static NodeProcess start(Path installation, List<InstanceKey> seeds) throws IOException {
        return new NodeProcess(installation, seeds);
    }

    private void awaitHealthy() throws IOException {
        long deadline = System.nanoTime() + STARTUP_TIMEOUT.toNanos();
        while (!isHealthy()) {
            if (!process.isAlive() || System.nanoTime() > deadline) {
                String log = Files.readString(folder.resolve("log"));
                close();
                throw new IOException("the node did not become healthy; its log:\n" + log);
            }
            Waiting.pause(Duration.ofMillis(5));
        }
    }

    private boolean isHealthy() {
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), 1000);
            socket.getOutputStream()
                    .write("GET /api/health HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n"
                            .getBytes(StandardCharsets.US_ASCII));
            String response = new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            return response.startsWith("HTTP/1.1 200");
        } catch (IOException notListeningYet) {
            return false;
        }
    }

    int port() {
        return port;
    }

    /** The time from launching the script to the first successful health check. */
    double millisToHealthy() {
        return millisToHealthy;
    }

    /** Memory of the process that is in RAM, in MB. */
    double residentMegabytes() {
        return Machine.readProcField("/proc/" + process.pid() + "/status", "VmRSS") / 1024.0;
    }

    /** The CPU time that the process has used so far. */
    Duration cpuTime() {
        return process.info().totalCpuDuration().orElse(Duration.ZERO);
    }

    @Override
    public void close() throws IOException {
        process.destroy();
        try {
            if (!process.waitFor(20, TimeUnit.SECONDS)) {
                process.destroyForcibly().waitFor();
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
