package io.quorate.consensus.log.shared;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.consensus.log.ReplicatedLogContract;
import io.quorate.demo.sandbox.FreePort;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Assumptions;

/** Runs HAProxy with the sample configuration. It routes connections to local servers in order of preference. */
final class BackendProxy implements AutoCloseable {

    static final String CREATE_HEALTH_CHECK_USER = "CREATE USER haproxy@'%'";

    private static final Path PROGRAM = Path.of("/usr/sbin/haproxy");

    final int port = FreePort.allocate();
    private final Path folder;
    private @Nullable Process process;

    BackendProxy(Path folder) {
        Assumptions.assumeTrue(Files.isExecutable(PROGRAM), "HAProxy is not installed");
        this.folder = folder;
    }

    /** Routes all connections to this server without health checks, as in a manual switchover. */
    void routeTo(int serverPort) throws IOException {
        start(sampleConfiguration(serverPort, serverPort)
                .replaceAll(".*(tcp-check|server second).*\\n", "")
                .replaceAll(" check .*", ""));
    }

    void routeWithFallback(int firstPort, int secondPort) throws IOException {
        start(sampleConfiguration(firstPort, secondPort));
    }

    private String sampleConfiguration(int firstPort, int secondPort) throws IOException {
        String text = Files.readString(Path.of("conf/haproxy-backend.cfg"))
                .replace(":3307", ":" + port)
                .replace("10.0.0.11:3306", "127.0.0.1:" + firstPort)
                .replace("10.0.0.12:3306", "127.0.0.1:" + secondPort);
        assertThat(text).doesNotContain("10.0.0.");
        return text;
    }

    private void start(String configuration) throws IOException {
        close();
        Path file = Files.writeString(folder.resolve("haproxy.cfg"), configuration);
        process = new ProcessBuilder(PROGRAM.toString(), "-db", "-n", "100", "-f", file.toString())
                .redirectErrorStream(true)
                .redirectOutput(folder.resolve("haproxy.log").toFile())
                .start();
        ReplicatedLogContract.waitUntil(() -> {
            try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
                return socket.isConnected();
            } catch (IOException e) {
                return false;
            }
        });
    }

    @Override
    public void close() {
        if (process != null) {
            process.destroyForcibly().onExit().join();
        }
    }
}
