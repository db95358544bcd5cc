package io.quorate.app.cluster;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.ProcessBuilder.Redirect;
import java.net.InetSocketAddress;
import java.net.SocketTimeoutException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import javax.net.SocketFactory;
import javax.net.ssl.SSLContext;

/**
 * A node that runs as a separate process. Its database and Raft log survive restarts. Only the methods that send
 * HTTP requests are thread-safe.
 */
public final class ClusterNode {

    /** Generous, because a node on a busy machine can be slow. A stopped node refuses connections immediately. */
    private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(10);

    private static final int EXIT_TIMEOUT_SECONDS = 60;

    private final int number;
    private final Path folder;
    private final Path dataFolder;
    private final Optional<NodeConfigFile> configFile;
    private final List<String> command;
    private final String raftAddress;
    private final Queue<PlainHttp> idleConnections = new ConcurrentLinkedQueue<>();
    private InetSocketAddress httpAddress;
    private String authorizationHeader = "";
    private Optional<Process> process = Optional.empty();
    private SocketFactory socketFactory = SocketFactory.getDefault();

    /**
     * @param folder the working directory, which also holds the process's output
     * @param dataFolder the directory of the database and the Raft log
     * @param configFile the configuration file, if the node has one
     * @param command the full command line
     */
    ClusterNode(
            int number,
            Path folder,
            Path dataFolder,
            Optional<NodeConfigFile> configFile,
            List<String> command,
            InetSocketAddress httpAddress,
            String raftAddress) {
        this.number = number;
        this.folder = folder;
        this.dataFolder = dataFolder;
        this.configFile = configFile;
        this.command = List.copyOf(command);
        this.httpAddress = httpAddress;
        this.raftAddress = raftAddress;
    }

    /** The node's zero-based index in its {@link QuorateCluster}. */
    public int number() {
        return number;
    }

    public InetSocketAddress httpAddress() {
        return httpAddress;
    }

    /** The address as it appears in {@code RaftNodes}. */
    public String raftAddress() {
        return raftAddress;
    }

    /** The configuration file. Changes take effect at the next start. */
    NodeConfigFile configFile() {
        return configFile.orElseThrow(() -> new IllegalStateException(this + " has no configuration file"));
    }

    void setHttpHost(String host) {
        closeIdleConnections();
        httpAddress = new InetSocketAddress(host, httpAddress.getPort());
    }

    void useCredentials(String user, String password) {
        authorizationHeader = PlainHttp.basicAuthHeader(user, password);
    }

    /** The directory of the database and the Raft log. */
    public Path dataFolder() {
        return dataFolder;
    }

    /** Starts the process and appends its output to that of earlier runs. */
    public void start() {
        try {
            Files.createDirectories(dataFolder);
            process = Optional.of(new ProcessBuilder(command)
                    .redirectErrorStream(true)
                    .redirectOutput(Redirect.appendTo(outputFile().toFile()))
                    .directory(folder.toFile())
                    .start());
        } catch (IOException e) {
            throw new UncheckedIOException("node " + number + " cannot be started: " + e.getMessage(), e);
        }
    }

    private Path outputFile() {
        return folder.resolve("output");
    }

    /** Standard output and standard error of all runs so far. */
    public String logOutput() {
        try {
            return Files.readString(outputFile());
        } catch (IOException notCreatedYet) {
            return "";
        }
    }

    public boolean isRunning() {
        return process.map(Process::isAlive).orElse(false);
    }

    /**
     * Describes the process's state for failure messages. A killed process has exit status 128 plus the signal number.
     */
    public String describeState() {
        return process.map(p -> p.isAlive() ? "running" : "ended with status " + p.exitValue())
                .orElse("never started");
    }

    /** The current process, or the last one if the node is stopped. */
    public Process process() {
        return process.orElseThrow(() -> new IllegalStateException("node " + number + " was never started"));
    }

    /** Sends SIGKILL and waits for the exit. Unlike a power failure, this loses no unsynced writes. */
    public void kill() {
        process().destroyForcibly();
        awaitExit();
    }

    /** Sends SIGTERM and waits for the exit. A leader may transfer leadership first. */
    public void terminate() {
        process().destroy();
        awaitExit();
    }

    /** Sends SIGSTOP. */
    public void pause() {
        Commands.run("kill", "-STOP", Long.toString(process().pid()));
    }

    public void resume() {
        Commands.run("kill", "-CONT", Long.toString(process().pid()));
    }

    /** Returns the exit status. */
    public int awaitExit() {
        closeIdleConnections();
        try {
            if (!process().waitFor(EXIT_TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
                process().destroyForcibly();
                throw new IllegalStateException("node " + number + " did not exit; its output:\n" + logOutput());
            }
            return process().exitValue();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while node " + number + " was exiting", e);
        }
    }

    /** Deletes all stored data, as if the disk had been replaced. */
    public void wipe() {
        if (isRunning()) {
            throw new IllegalStateException("node " + number + " must be stopped before it is wiped");
        }
        Folders.deleteContents(dataFolder);
    }

    void useTls(SSLContext tls) {
        closeIdleConnections();
        socketFactory = tls.getSocketFactory();
    }

    public PlainHttp connect() {
        return connect(RESPONSE_TIMEOUT);
    }

    public PlainHttp connect(Duration timeout) {
        return new PlainHttp(httpAddress, timeout, socketFactory);
    }

    /** Sends a GET request. Returns empty if the node does not respond. */
    public Optional<PlainHttp.Response> get(String path) {
        return request("GET", path, "", "");
    }

    /**
     * Sends a request. Returns empty if the node does not respond.
     *
     * @param headers header lines, each ending in CR LF
     */
    Optional<PlainHttp.Response> request(String method, String path, String headers, String body) {
        try (PlainHttp connection = connect()) {
            return Optional.of(connection.send(method, path, authorizationHeader + headers, body));
        } catch (IOException noResponse) {
            return Optional.empty();
        }
    }

    public boolean isLeader() {
        return passesCheck("/api/leader-check");
    }

    public boolean isHealthy() {
        return passesCheck("/api/raft-health");
    }

    /** Tests poll these checks, and a new connection costs a node several times as much as a request. */
    private boolean passesCheck(String path) {
        if (!isRunning()) {
            return false;
        }
        PlainHttp idle = idleConnections.poll();
        PlainHttp connection = idle == null ? connect() : idle;
        try {
            boolean isOk = connection.send("GET", path, authorizationHeader, "").isOk();
            idleConnections.add(connection);
            return isOk;
        } catch (IOException e) {
            return idle != null && !(e instanceof SocketTimeoutException) && passesCheck(path);
        }
    }

    private void closeIdleConnections() {
        for (PlainHttp idle = idleConnections.poll(); idle != null; idle = idleConnections.poll()) {
            idle.close();
        }
    }

    void killIfRunning() {
        process.filter(Process::isAlive).ifPresent(runningProcess -> {
            runningProcess.destroyForcibly();
            awaitExit();
        });
    }

    @Override
    public String toString() {
        return "node " + number + " at " + httpAddress;
    }
}
