package io.quorate.bench;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Measures the run time of {@code bin/quorate-client} against a stub node that responds immediately, with and without a
 * CDS archive.
 *
 * <p>Arguments: number of commands (default 20).
 */
public final class ClientBench {

    private static final byte[] CLUSTERS_RESPONSE =
            "[{\"ClusterName\":\"db1:3306\",\"ClusterAlias\":\"shop\"}]".getBytes(StandardCharsets.UTF_8);
    private static final Duration CDS_ARCHIVE_TIMEOUT = Duration.ofMinutes(2);

    private ClientBench() {}

    public static void main(String[] args) throws IOException, InterruptedException {
        int runs = args.length > 0 ? Integer.parseInt(args[0]) : 20;
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/api/clusters-info", exchange -> {
            exchange.sendResponseHeaders(200, CLUSTERS_RESPONSE.length);
            exchange.getResponseBody().write(CLUSTERS_RESPONSE);
            exchange.close();
        });
        server.start();
        Path cache = Files.createTempDirectory("quorate-client-bench");
        try {
            String address = "http://127.0.0.1:" + server.getAddress().getPort();
            Report.begin("bin/quorate-client -c clusters");
            // Triggers a build if one is needed. Uses a separate cache so that the measured cache stays empty.
            timeCommand(cache.resolve("unused"), address);
            Report.line("with an unwritable cache: %.0f ms", timeCommand(Path.of("/proc/none"), address));
            Report.line("first use: %.0f ms", timeCommand(cache, address));
            awaitArchive(cache);
            List<Double> times = new ArrayList<>();
            for (int i = 0; i < runs; i++) {
                times.add(timeCommand(cache, address));
            }
            Series series =
                    new Series(times.stream().mapToDouble(Double::doubleValue).toArray());
            Report.line("with a CDS archive: %s ms", series.summary("%.0f"));
            Report.line("load average after: %s", Machine.loadAverage());
        } finally {
            server.stop(0);
            deleteRecursively(cache);
        }
    }

    private static double timeCommand(Path cache, String address) throws IOException, InterruptedException {
        ProcessBuilder builder = new ProcessBuilder(
                Path.of(System.getProperty("quorate.home"), "bin", "quorate-client")
                        .toString(),
                "-U",
                address,
                "-c",
                "clusters");
        builder.environment().put("QUORATE_CACHE", cache.toString());
        long startNanos = System.nanoTime();
        Process process = builder.redirectError(ProcessBuilder.Redirect.INHERIT).start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        int exitCode = process.waitFor();
        double millis = (System.nanoTime() - startNanos) / 1e6;
        if (exitCode != 0 || !output.equals("db1:3306\n")) {
            throw new IllegalStateException("quorate-client exited with " + exitCode + " and printed: " + output);
        }
        return millis;
    }

    private static void awaitArchive(Path cache) throws IOException {
        long deadline = System.nanoTime() + CDS_ARCHIVE_TIMEOUT.toNanos();
        while (System.nanoTime() < deadline) {
            try (var files = Files.list(cache)) {
                if (files.anyMatch(file -> file.toString().matches(".*\\.(jsa|aot)"))) {
                    return;
                }
            }
            Waiting.pause(Duration.ofMillis(100));
        }
        throw new IllegalStateException("the CDS archive was not created within " + CDS_ARCHIVE_TIMEOUT);
    }

    private static void deleteRecursively(Path folder) throws IOException {
        try (var files = Files.walk(folder)) {
            for (Path file : files.sorted(java.util.Comparator.reverseOrder()).toList()) {
                Files.deleteIfExists(file);
            }
        }
    }
}
