package io.quorate.demo.sandbox;

import com.mysql.cj.conf.PropertyKey;
import com.mysql.cj.conf.PropertySet;
import com.mysql.cj.protocol.StandardSocketFactory;
import io.quorate.adapters.mysql.connection.UnixSocket;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;

/** A server that a distribution's systemd unit runs in a container. Root logs in through the server's socket. */
public final class SystemdServer extends SandboxServer {

    private final ProcessHandle systemd;
    private final UnaryOperator<String> shell;
    private final String service;

    /** @param shell runs a script in the container, and returns its output */
    public SystemdServer(
            ServerDistribution distribution, String address, ProcessHandle systemd, UnaryOperator<String> shell) {
        super(
                installationOf(distribution),
                ServerSpec.stock(distribution).with("port=3306"),
                rootOf(systemd),
                new SandboxHost(address, List.of()));
        this.systemd = systemd;
        this.shell = shell;
        this.service = distribution.isMariaDb() ? "mariadb" : "mysql";
    }

    /** The folder of the build that the sandbox would run. */
    public static Path baseFolderOf(ServerDistribution distribution) {
        return installationOf(distribution).baseFolder();
    }

    private static ServerInstallation installationOf(ServerDistribution distribution) {
        return TestServers.sandbox(distribution).installation(distribution);
    }

    private static Path rootOf(ProcessHandle systemd) {
        return Path.of("/proc/" + systemd.pid() + "/root");
    }

    /** The driver creates this class by its name. */
    public static final class SocketFactory extends StandardSocketFactory {
        @Override
        @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals"}) // the driver's signature
        public <T extends Closeable> T connect(String host, int port, PropertySet properties, int loginTimeout)
                throws IOException {
            rawSocket = new UnixSocket(
                    Path.of(properties.getStringProperty(PropertyKey.PATH).getValue()), 60_000);
            return (T) rawSocket;
        }
    }

    @Override
    public Connection connect() throws SQLException {
        return DriverManager.getConnection(
                "jdbc:mysql://localhost/?user=root&sslMode=DISABLED&socketTimeout=60000&socketFactory="
                        + SocketFactory.class.getName() + "&path=" + rootOf(systemd) + "/run/mysqld/mysqld.sock");
    }

    private Optional<ProcessHandle> process() {
        return systemd.children()
                .filter(child -> child.info().command().orElse("").matches(".*/(mysqld|mariadbd)"))
                .findFirst();
    }

    private void run(String script) {
        var _ = shell.apply(script);
    }

    @Override
    public void start() {
        run("systemctl start " + service);
    }

    @Override
    public void stop() {
        run("systemctl stop " + service);
    }

    @Override
    public void kill() {
        process().ifPresent(ProcessHandle::destroyForcibly);
        Poll.until(Duration.ofMinutes(1), () -> !isRunning());
        stop();
    }

    @Override
    public void pause() {
        run("systemctl kill --signal=STOP " + service);
    }

    @Override
    public void resume() {
        run("systemctl kill --signal=CONT " + service);
    }

    @Override
    public boolean isRunning() {
        return process().isPresent();
    }

    @Override
    public long pid() {
        return process()
                .orElseThrow(() -> new SandboxException(this + " is not running"))
                .pid();
    }

    @Override
    public Path dataFolder() {
        return rootOf(systemd).resolve("var/lib/mysql");
    }

    @Override
    public String logTail() {
        return shell.apply(
                "journalctl --no-pager --lines=30 --unit=" + service + "; tail -n 30 /var/log/mysql/error.log || true");
    }

    /** The files end with the container. */
    @Override
    public synchronized void close() {
        kill();
    }
}
