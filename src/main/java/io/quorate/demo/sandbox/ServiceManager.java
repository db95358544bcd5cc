package io.quorate.demo.sandbox;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/**
 * Stands in for systemd. It starts a {@linkplain ServerSpec#supervised supervised} server again after {@code RESTART},
 * and restarts a server when another process runs {@link #command}. Do not start or stop the servers meanwhile.
 */
public final class ServiceManager implements AutoCloseable {

    private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

    /** Its argument is the port. The manager deletes the request when it has finished. */
    private static final String SCRIPT = """
            request=$(dirname "$0")/$1
            rm -f "$request.failed"
            : >"$request"
            while [ -e "$request" ]; do sleep 0.1; done
            [ ! -e "$request.failed" ] || { cat "$request.failed" >&2; exit 1; }
            """;

    private final List<SandboxServer> servers;
    private final Path folder;
    private final Consumer<SandboxServer> whileStopped;
    private final List<SandboxServer> restarts = new CopyOnWriteArrayList<>();
    private final Thread thread = new Thread(this::run, "sandbox-service-manager");
    private volatile boolean isClosed;
    private volatile Optional<String> failure = Optional.empty();

    private ServiceManager(List<SandboxServer> servers, Path folder, Consumer<SandboxServer> whileStopped) {
        this.servers = List.copyOf(servers);
        this.folder = folder;
        this.whileStopped = whileStopped;
    }

    /**
     * @param folder for the script and the requests; created if it is missing
     * @param whileStopped runs between each stop and start, for example to {@linkplain Sandbox#install upgrade} the server
     */
    public static ServiceManager start(List<SandboxServer> servers, Path folder, Consumer<SandboxServer> whileStopped)
            throws IOException {
        Files.writeString(Files.createDirectories(folder).resolve("restart"), SCRIPT);
        ServiceManager manager = new ServiceManager(servers, folder, whileStopped);
        manager.thread.setDaemon(true);
        manager.thread.start();
        return manager;
    }

    /** A shell command that takes a server's port as its argument, and returns when that server has restarted. */
    public String command() {
        return "sh '" + folder.resolve("restart").toString().replace("'", "'\\''") + "'";
    }

    /** The servers that have been restarted, in order, with one entry for each restart. */
    public List<SandboxServer> restarts() {
        return List.copyOf(restarts);
    }

    /** Why the last failed restart failed. */
    public Optional<String> failure() {
        return failure;
    }

    private void run() {
        while (!isClosed) {
            for (SandboxServer server : servers) {
                try {
                    restartIfRequested(server);
                } catch (IOException e) {
                    failure = Optional.of("Cannot use " + folder + ": " + e.getMessage());
                }
            }
            LockSupport.parkNanos(POLL_INTERVAL.toNanos());
        }
    }

    private void restartIfRequested(SandboxServer server) throws IOException {
        Path request = folder.resolve(String.valueOf(server.port()));
        if (!Files.exists(request) && !server.hasExitedForRestart()) {
            return;
        }
        try {
            restarts.add(server);
            server.stop();
            whileStopped.accept(server);
            server.start();
        } catch (SandboxException e) {
            failure = Optional.of(String.valueOf(e.getMessage()));
            Files.writeString(folder.resolve(server.port() + ".failed"), failure.get());
        }
        Files.deleteIfExists(request);
    }

    /** Waits for a restart that is under way. */
    @Override
    public void close() {
        isClosed = true;
        try {
            thread.join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
