package io.quorate.app;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.ServerDistribution;
import io.quorate.demo.sandbox.TestServers;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * What the hosts of real servers provide for {@code add-replica} and {@code rebuild}. A thread stands in for systemd: it
 * starts MySQL after a clone, and stops and starts MariaDB for the shipped hook. It does not start a server that the
 * test has killed. The hook reaches the servers through a real SSH server.
 */
public final class CopyHosts implements AutoCloseable {

    static final Path HOOK = Path.of("conf/hooks/copy-mariadb").toAbsolutePath();

    private final ServerDistribution distribution;
    private final Path folder;
    private final List<SandboxServer> supervised = new CopyOnWriteArrayList<>();
    private final List<SandboxServer> added = new CopyOnWriteArrayList<>();
    private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor();
    private final Future<?> supervision;
    private final Optional<LoopbackSsh> ssh;

    /**
     * Aborts the test if the version's copy tools are not installed.
     *
     * @param distribution for MariaDB, {@code MARIADB_10_11}, which matches Debian's mariadb-backup
     */
    public CopyHosts(ServerDistribution distribution, Path folder) {
        assumeTrue(
                !distribution.isMariaDb() || Files.isExecutable(Path.of("/usr/bin/mariadb-backup")),
                "mariadb-backup is not installed");
        this.distribution = distribution;
        this.folder = folder;
        try {
            this.ssh =
                    distribution.isMariaDb() ? Optional.of(new LoopbackSsh(folder.resolve("ssh"))) : Optional.empty();
            if (ssh.isPresent()) {
                forceCommand("");
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        this.supervision =
                thread.scheduleWithFixedDelay(() -> supervised.forEach(this::serve), 0, 50, TimeUnit.MILLISECONDS);
    }

    /** The node's settings for copies, together with the given settings. */
    public Map<String, Object> settings(Map<String, ?> others) {
        Map<String, Object> settings = new HashMap<>();
        settings.put("ErrantTransactionsDirectory", folder.resolve("exports").toString());
        if (distribution.isMariaDb()) {
            settings.put("ReplicationCredentialsQuery", "SELECT 'repl', 'repl'");
            settings.put("CopyProcesses", List.of(shippedHook()));
        }
        settings.putAll(others);
        return settings;
    }

    private String shippedHook() {
        return "COPY_SSH='" + ssh().client() + "' " + HOOK;
    }

    /** Restricts the nodes' key as the manual does, with these further assignments of variables. */
    void forceCommand(String variables) throws IOException {
        ssh().authorize("restrict,command=\"COPY_LOGIN='--no-defaults --host=127.0.0.1 --port=%PORT% --user=root'"
                + " COPY_STOP='" + request("stop") + "' COPY_START='" + request("start") + "' " + variables + " " + HOOK
                + " --serve\"");
    }

    /** Only for MariaDB. */
    LoopbackSsh ssh() {
        return ssh.orElseThrow();
    }

    /** A hook for any version: stops both servers and copies the donor's files, except for its identity. */
    String coldCopyHook(SandboxServer donor, SandboxServer target) {
        return String.join(
                " && ",
                request("stop", donor),
                request("stop", target),
                "rm -r " + target.dataFolder(),
                "cp -a " + donor.dataFolder() + " " + target.dataFolder(),
                "rm " + target.dataFolder().resolve("auto.cnf"),
                request("start", donor),
                request("start", target));
    }

    private String request(String action, SandboxServer server) {
        return "(" + request(action).replace("%PORT%", String.valueOf(server.port())) + ")";
    }

    /** A command that creates a file, and waits until {@link #serve} has deleted it. */
    String request(String action) {
        return "touch %1$s; while test -e %1$s; do sleep 0.05; done".replace("%1$s", folder + "/" + action + "-%PORT%");
    }

    /** Grants Quorate's account what copies and the semi-sync plugins need. On a primary, the grants replicate. */
    public static void grant(SandboxServer server) {
        if (server.distribution().isMariaDb() || server.version() < 80_017) {
            server.execute("GRANT REFERENCES ON *.* TO quorate@'%'");
        } else {
            server.execute(
                    "GRANT BACKUP_ADMIN, CLONE_ADMIN, REFERENCES ON *.* TO quorate@'%'",
                    "GRANT INSERT ON mysql.plugin TO quorate@'%'");
        }
    }

    public void supervise(Collection<SandboxServer> servers) {
        supervised.addAll(servers);
    }

    /** Starts a supervised server that is ready for {@code add-replica}. It is closed with this object. */
    public SandboxServer startEmptyServer() {
        SandboxServer server = TestServers.sandbox(distribution).start(distribution);
        added.add(server);
        grant(server);
        supervised.add(server);
        return server;
    }

    /** The files of errant transactions that the node has written. */
    public List<Path> exports() throws IOException {
        if (!Files.exists(folder.resolve("exports"))) {
            return List.of();
        }
        try (Stream<Path> files = Files.list(folder.resolve("exports"))) {
            return files.sorted().toList();
        }
    }

    private void serve(SandboxServer server) {
        // The server lists the files that its next start must move into place.
        if (!server.isRunning() && Files.exists(server.dataFolder().resolve("#clone/#replace_files"))) {
            server.start();
        }
        serve("stop", server, server::stop);
        serve("start", server, server::start);
    }

    private void serve(String action, SandboxServer server, Runnable work) {
        Path request = folder.resolve(action + "-" + server.port());
        if (Files.exists(request)) {
            work.run();
            try {
                Files.delete(request);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    /** Fails if a server could not be started or stopped. */
    @Override
    public void close() {
        boolean hasFailed = supervision.isDone();
        thread.shutdown();
        try {
            thread.awaitTermination(3, TimeUnit.MINUTES);
            if (hasFailed) {
                supervision.get();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException e) {
            throw new AssertionError("supervising the servers failed", e.getCause());
        } finally {
            ssh.ifPresent(LoopbackSsh::close);
            added.forEach(SandboxServer::close);
        }
    }
}
