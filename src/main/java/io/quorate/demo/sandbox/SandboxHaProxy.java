package io.quorate.demo.sandbox;

import io.quorate.model.InstanceKey;
import io.quorate.setup.HaProxyFile;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * An HAProxy on the loopback interface in front of one cluster, set up like {@code conf/haproxy-managed.cfg}. It sends
 * connections nowhere until a Quorate node with {@link #definition} in its {@code Proxies} has enabled the servers.
 */
public final class SandboxHaProxy implements AutoCloseable {

    private static final String SCRIPT = "haproxy-hold.lua";
    private static final String HOST = "127.0.0.1";
    private static final Duration TIMEOUT = Duration.ofSeconds(20);
    private static final int RELOAD_ATTEMPTS = 20;

    private final Path program;
    private final Path folder;
    private final String alias;
    private final int adminPort = FreePort.allocate();
    private final int writerPort = FreePort.allocate();
    private final int readerPort = FreePort.allocate();
    private @Nullable Process process;

    private SandboxHaProxy(Path program, Path folder, String alias) {
        this.program = program;
        this.folder = folder;
        this.alias = alias;
    }

    /** The HAProxy in the folder that the property {@code quorate.haproxyFolder} names, or else the installed one; empty if there is none. */
    public static Optional<Path> findProgram() {
        return Stream.of(
                        System.getProperty("quorate.haproxyFolder"),
                        "/usr/sbin",
                        "/usr/local/sbin",
                        "/usr/bin",
                        "/usr/local/bin")
                .filter(Objects::nonNull)
                .map(directory -> Path.of(directory, "haproxy"))
                .filter(Files::isExecutable)
                .findFirst();
    }

    /**
     * @param folder receives the configuration and the log; it is created if necessary, and not deleted
     * @throws SandboxException if HAProxy is not installed or does not start
     */
    public static SandboxHaProxy start(Path folder, String alias, List<InstanceKey> servers) {
        Path program = findProgram()
                .orElseThrow(() -> new SandboxException("HAProxy is not installed; install the package haproxy"));
        return start(program, folder, alias, servers);
    }

    /** As {@link #start(Path, String, List)}, with another build of HAProxy than the installed one. */
    public static SandboxHaProxy start(Path program, Path folder, String alias, List<InstanceKey> servers) {
        SandboxHaProxy proxy = new SandboxHaProxy(program, folder, alias);
        try (InputStream script = SandboxHaProxy.class.getResourceAsStream("/io/quorate/setup/" + SCRIPT)) {
            Files.createDirectories(folder);
            Files.write(folder.resolve(SCRIPT), Objects.requireNonNull(script).readAllBytes());
            Files.writeString(folder.resolve("haproxy.cfg"), proxy.configuration(servers));
        } catch (IOException e) {
            throw new SandboxException("Cannot write HAProxy's configuration: " + e.getMessage(), e);
        }
        proxy.restart();
        return proxy;
    }

    /** Unlike the packaged service, this HAProxy needs no root, few file descriptors, and no path outside its folder. */
    private String configuration(List<InstanceKey> servers) {
        String global = """
                global
                  stats socket ipv4@%s level admin
                  maxconn 1000
                  setenv QUORATE_STATE_FILE '%s'
                  lua-load-per-thread '%s'
                """.formatted(adminAddress(), folder.resolve("quorate.state"), folder.resolve(SCRIPT));
        return global + HaProxyFile.DEFAULTS + HaProxyFile.routes(alias, servers, HOST, writerPort, readerPort);
    }

    /** The value for this proxy in the configuration key {@code Proxies}, ready to be written as JSON. */
    public Map<String, Object> definition() {
        return Map.of(
                "type", "haproxy",
                "clusters", List.of(alias),
                "address", adminAddress().toString(),
                "writerAddress", writerAddress().toString());
    }

    public InstanceKey adminAddress() {
        return new InstanceKey(HOST, adminPort);
    }

    public InstanceKey writerAddress() {
        return new InstanceKey(HOST, writerPort);
    }

    public InstanceKey readerAddress() {
        return new InstanceKey(HOST, readerPort);
    }

    /** Sends one line to the runtime API, and returns the reply. */
    public String command(String line) throws IOException {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), adminPort)) {
            socket.setSoTimeout((int) TIMEOUT.toMillis());
            socket.getOutputStream().write((line + "\n").getBytes(StandardCharsets.UTF_8));
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    /** Kills HAProxy if it runs, and starts it. */
    public synchronized void restart() {
        kill();
        Path log = folder.resolve("haproxy.log");
        try {
            Process started = Launcher.start(new ProcessBuilder(
                            program.toString(),
                            "-W",
                            "-db",
                            "-f",
                            folder.resolve("haproxy.cfg").toString())
                    .redirectErrorStream(true)
                    .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile())));
            process = started;
            if (!Poll.until(TIMEOUT, () -> !started.isAlive() || isAnswering()) || !started.isAlive()) {
                kill();
                throw new SandboxException("HAProxy did not start: " + Files.readString(log));
            }
        } catch (IOException e) {
            throw new SandboxException("Cannot start HAProxy: " + e.getMessage(), e);
        }
    }

    /** Reloads as {@code systemctl reload} does, and returns once the new process answers. */
    public synchronized void reload() throws IOException {
        Optional<String> oldWorker = workerPid();
        String signal = "kill -USR2 " + Objects.requireNonNull(process).pid();
        // The master ignores the signal for a moment after it has started a process.
        for (int attempt = 0; attempt < RELOAD_ATTEMPTS; attempt++) {
            new ProcessBuilder("sh", "-c", signal).start().onExit().join();
            if (Poll.until(
                    TIMEOUT.dividedBy(RELOAD_ATTEMPTS),
                    () -> workerPid()
                            .filter(pid -> !oldWorker.equals(Optional.of(pid)))
                            .isPresent())) {
                return;
            }
        }
        throw new SandboxException("HAProxy did not reload: " + Files.readString(folder.resolve("haproxy.log")));
    }

    private Optional<String> workerPid() {
        try {
            return command("show info")
                    .lines()
                    .filter(line -> line.startsWith("Pid:"))
                    .findFirst();
        } catch (IOException notListening) {
            return Optional.empty();
        }
    }

    private boolean isAnswering() {
        try {
            return command("show cli level").startsWith("admin");
        } catch (IOException notListeningYet) {
            return false;
        }
    }

    public synchronized void kill() {
        if (process != null) {
            List<ProcessHandle> workers = process.descendants().toList();
            process.destroyForcibly().onExit().join();
            workers.forEach(ProcessHandle::destroyForcibly);
            Poll.until(TIMEOUT, () -> !isAnswering());
            process = null;
        }
    }

    @Override
    public void close() {
        kill();
    }
}
