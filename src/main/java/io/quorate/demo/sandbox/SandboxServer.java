package io.quorate.demo.sandbox;

import io.quorate.model.InstanceKey;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.Optional;

/**
 * A real server with its own folder. It can be stopped, killed, paused and restarted on the same port with the same
 * data. For its accounts, see {@link SandboxAccounts}. Methods block; use from one thread at a time.
 */
public class SandboxServer implements AutoCloseable {

    private static final Duration START_TIMEOUT = Duration.ofMinutes(3);
    private static final Duration STOP_TIMEOUT = Duration.ofMinutes(1);
    private static final int MAX_QUERY_ATTEMPTS = 3;

    private volatile ServerInstallation installation;
    private final ServerSpec spec;
    private final Path folder;
    private final SandboxHost host;
    private final int directPort;
    private final Optional<StallableLink> link;
    private volatile Optional<ServerProcess> process = Optional.empty();
    private boolean isPaused;
    private boolean isClosed;

    SandboxServer(ServerInstallation installation, ServerSpec spec, Path folder, SandboxHost host) {
        this.host = host;
        this.installation = installation;
        this.spec = spec;
        this.folder = folder;
        // A server in a network namespace of its own can use a fixed port.
        this.directPort = spec.options().stream()
                .filter(option -> option.startsWith("port="))
                .map(option -> Integer.valueOf(option.substring("port=".length())))
                .findFirst()
                .orElseGet(FreePort::allocate);
        this.link =
                spec.isBehindLink() ? Optional.of(StallableLink.to(directPort).hideTls(true)) : Optional.empty();
    }

    /** Starts the server, also after {@link #stop} or {@link #kill}, and returns once root can log in. */
    public void start() {
        if (isRunning()) {
            throw new SandboxException(this + " is already running");
        }
        ServerProcess serverProcess = launch();
        boolean isReady = Poll.until(
                START_TIMEOUT, () -> !serverProcess.isAlive() || RootConnection.isReady(host.address(), directPort));
        if (!isReady || !serverProcess.isAlive()) {
            String reason = serverProcess.isAlive()
                    ? "accepted no connection within " + START_TIMEOUT.toMinutes() + " minutes"
                    : "exited during start-up";
            throw new SandboxException(this + " " + reason + "; end of its log:\n" + serverProcess.logTail());
        }
    }

    /**
     * Starts the process. Synchronized with closing, which may come from a shutdown hook, so that no process starts
     * after the server is closed.
     */
    private synchronized ServerProcess launch() {
        if (isClosed) {
            throw new SandboxException(this + " is closed");
        }
        ServerOptions options = new ServerOptions(installation, folder);
        ServerProcess serverProcess = ServerProcess.start(
                host,
                installation,
                folder,
                spec.isStock()
                        ? options.forStockServer(directPort, writeOptionFile(), spec.options())
                        : options.forReplication(directPort, port(), spec.options()),
                spec.isSupervised());
        process = Optional.of(serverProcess);
        return serverProcess;
    }

    private Path writeOptionFile() {
        try {
            Files.createDirectories(optionFolder());
            return Files.writeString(folder.resolve("my.cnf"), "!includedir " + optionFolder() + "\n");
        } catch (IOException e) {
            throw new SandboxException("Cannot write the option file in " + folder + ": " + e.getMessage(), e);
        }
    }

    /** The {@code conf.d} of a {@linkplain ServerSpec#stock stock} server, whose {@code *.cnf} files it reads at start. */
    public Path optionFolder() {
        return folder.resolve("conf.d");
    }

    /** Shuts the server down cleanly with SIGTERM. Does nothing if it is not running. */
    public void stop() {
        resumeIfPaused();
        process.ifPresent(serverProcess -> serverProcess.terminate(STOP_TIMEOUT));
    }

    /** Sends SIGKILL. The server's connections are reset, and its data stays as it was at that moment. */
    public void kill() {
        process.ifPresent(ServerProcess::kill);
        isPaused = false;
    }

    /** Sends SIGSTOP. Like a hung host, the server neither responds nor closes its connections. */
    public void pause() {
        runningProcess().pause();
        isPaused = true;
    }

    /** Sends SIGCONT, which undoes {@link #pause}. */
    public void resume() {
        runningProcess().resume();
        isPaused = false;
    }

    private void resumeIfPaused() {
        if (isPaused) {
            resume();
        }
    }

    /** Stops the server cleanly if it is running, and starts it on the same port with the same data. */
    public void restart() {
        stop();
        start();
    }

    /** Whether the server has shut down because of {@code RESTART}, and has not been started again. */
    boolean hasExitedForRestart() {
        return process.map(ServerProcess::hasExitedForRestart).orElse(false);
    }

    void install(ServerInstallation newInstallation) {
        if (isRunning()) {
            throw new SandboxException(this + " is running; stop it before you change its version");
        }
        installation = newInstallation;
    }

    public boolean isRunning() {
        return process.map(ServerProcess::isAlive).orElse(false);
    }

    /** Opens a connection as root, bypassing any {@link StallableLink}. The caller closes it. */
    public Connection connect() throws SQLException {
        return RootConnection.open(host.address(), directPort);
    }

    /** Runs the statements as root on one new connection. */
    public void execute(String... statements) {
        try (Connection connection = connect();
                Statement statement = connection.createStatement()) {
            for (String sql : statements) {
                statement.execute(sql);
            }
        } catch (SQLException e) {
            throw new SandboxException(this + " returned an error: " + e.getMessage(), e);
        }
    }

    /**
     * The first column of the first row; empty if there is no row or the value is NULL.
     *
     * @throws SandboxException if the query fails
     */
    public Optional<String> queryOne(String sql) {
        return queryColumn(sql, 1);
    }

    /** The named column of the first row, such as one of SHOW REPLICA STATUS; empty when no row or NULL. */
    public Optional<String> queryColumn(String sql, String column) {
        return query(sql, row -> row.getString(column));
    }

    /**
     * Whether the server reports {@code read_only}; meant for polling. Returns false if the query fails.
     */
    public boolean reportsReadOnly() {
        try {
            return queryOne("SELECT @@GLOBAL.read_only").equals(Optional.of("1"));
        } catch (SandboxException e) {
            return false;
        }
    }

    private Optional<String> queryColumn(String sql, int column) {
        return query(sql, row -> row.getString(column));
    }

    /** Fencing a server disconnects its clients, so a query that loses its connection is repeated. */
    private Optional<String> query(String sql, ColumnReader reader) {
        for (int attempt = 1; ; attempt++) {
            try (Connection connection = connect();
                    Statement statement = connection.createStatement();
                    ResultSet rows = statement.executeQuery(sql)) {
                return rows.next() ? Optional.ofNullable(reader.read(rows)) : Optional.empty();
            } catch (SQLException e) {
                if (attempt == MAX_QUERY_ATTEMPTS || !wasDisconnected(e)) {
                    throw new SandboxException(this + " failed to run `" + sql + "`: " + e.getMessage(), e);
                }
            }
        }
    }

    /** SQL state class 08 is a lost connection; 70100 is a statement that KILL interrupted. */
    private boolean wasDisconnected(SQLException e) {
        String state = String.valueOf(e.getSQLState());
        return (state.startsWith("08") || state.equals("70100")) && isRunning() && !isPaused;
    }

    private interface ColumnReader {
        String read(ResultSet row) throws SQLException;
    }

    public ReplicationControl replication() {
        return new ReplicationControl(this);
    }

    /** The port by which replicas and Quorate know the server. */
    public int port() {
        return link.map(StallableLink::port).orElse(directPort);
    }

    public InstanceKey key() {
        return new InstanceKey(host.address(), port());
    }

    /** Process id of the server itself, not of a wrapper. */
    public long pid() {
        return runningProcess().pid();
    }

    public ServerDistribution distribution() {
        return installation.distribution();
    }

    /** The server version as a number, such as 80031 for 8.0.31. */
    public int version() {
        return installation.version();
    }

    /** The link in front of the server, if its spec requested one. */
    public Optional<StallableLink> link() {
        return link;
    }

    /** The data directory, for tests that corrupt files. */
    public Path dataFolder() {
        return folder.resolve("data");
    }

    public String logTail() {
        return process.map(ServerProcess::logTail).orElse("(never started)");
    }

    ServerInstallation installation() {
        return installation;
    }

    ServerSpec spec() {
        return spec;
    }

    private ServerProcess runningProcess() {
        return process.filter(ServerProcess::isAlive).orElseThrow(() -> new SandboxException(this + " is not running"));
    }

    /** Kills the server and prevents a restart. Its files stay. */
    synchronized void killPermanently() {
        isClosed = true;
        kill();
        link.ifPresent(StallableLink::close);
    }

    /** Kills the server and deletes its folder. */
    @Override
    public synchronized void close() {
        killPermanently();
        try {
            if (Files.exists(folder)) {
                FileTree.delete(folder);
            }
        } catch (IOException e) {
            throw new SandboxException("Cannot delete " + folder + ": " + e.getMessage(), e);
        }
    }

    @Override
    public String toString() {
        return installation.distribution() + " at " + key();
    }
}
