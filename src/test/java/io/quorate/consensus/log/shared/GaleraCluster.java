package io.quorate.consensus.log.shared;

import static io.quorate.consensus.log.ReplicatedLogContract.waitUntil;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.consensus.journal.store.Session;
import io.quorate.demo.sandbox.FreePort;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assumptions;

/** A local three-member Galera cluster. Requires the Debian packages mariadb-server, galera-4 and rsync. */
final class GaleraCluster implements AutoCloseable {

    private static final Path SERVER_PROGRAM = Path.of("/usr/sbin/mariadbd");
    private static final Path WSREP_PROVIDER = Path.of("/usr/lib/galera/libgalera_smm.so");

    final List<Integer> ports = Stream.generate(FreePort::allocate).limit(3).toList();
    private final List<Integer> groupCommunicationPorts =
            Stream.generate(FreePort::allocate).limit(3).toList();
    private final Map<Integer, Process> members = new HashMap<>();
    private final Path folder;

    GaleraCluster(Path folder) {
        Assumptions.assumeTrue(
                Files.exists(SERVER_PROGRAM) && Files.exists(WSREP_PROVIDER),
                "mariadb-server or galera-4 is not installed");
        this.folder = folder;
    }

    void start() throws IOException {
        Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwxrwxrwx"));
        assertThat(launch(0, "mkdir", dataDirectory(0), dataDirectory(1), dataDirectory(2))
                        .onExit()
                        .join()
                        .exitValue())
                .isZero();
        assertThat(launch(
                                0,
                                "mariadb-install-db",
                                "--no-defaults",
                                "--datadir=" + dataDirectory(0),
                                "--innodb-log-file-size=8M",
                                "--auth-root-authentication-method=normal",
                                "--skip-test-db")
                        .onExit()
                        .join()
                        .exitValue())
                .isZero();
        for (int member = 0; member < 3; member++) {
            start(member);
        }
    }

    void start(int member) throws IOException {
        String peers = members.isEmpty()
                ? ""
                : groupCommunicationPorts.stream()
                        .map(port -> "127.0.0.1:" + port)
                        .collect(Collectors.joining(","));
        Path file = Files.writeString(folder.resolve(member + ".cnf"), """
                [mysqld]
                datadir=%1$s
                socket=%1$s.sock
                port=%2$d
                bind-address=127.0.0.1
                binlog_format=ROW
                innodb_autoinc_lock_mode=2
                innodb_buffer_pool_size=32M
                innodb_log_file_size=8M
                innodb_use_native_aio=OFF
                wsrep_on=ON
                wsrep_provider=%3$s
                wsrep_cluster_address=gcomm://%4$s
                wsrep_node_name=member%2$d
                wsrep_node_address=127.0.0.1:%5$d
                wsrep_provider_options="gmcast.listen_addr=tcp://127.0.0.1:%5$d;ist.recv_addr=127.0.0.1:%6$d;gcache.size=16M"
                wsrep_sst_method=rsync
                wsrep_sst_receive_address=127.0.0.1:%7$d
                """.formatted(
                        dataDirectory(member),
                        ports.get(member),
                        WSREP_PROVIDER,
                        peers,
                        groupCommunicationPorts.get(member),
                        FreePort.allocate(),
                        FreePort.allocate()));
        Process process = launch(member, SERVER_PROGRAM.toString(), "--defaults-file=" + file);
        members.put(member, process);
        waitUntil(() -> !process.isAlive() || isSynced(member));
        assertThat(process.isAlive())
                .as(Files.readString(folder.resolve(member + ".log")))
                .isTrue();
    }

    private String dataDirectory(int member) {
        return folder.resolve("data" + member).toString();
    }

    /** Runs the command as the mysql user if the test runs as root, because rsync state transfer fails as root. */
    private Process launch(int member, String... command) throws IOException {
        List<String> fullCommand = new ArrayList<>();
        if (System.getProperty("user.name").equals("root")) {
            fullCommand.addAll(List.of("setpriv", "--reuid=mysql", "--regid=mysql", "--clear-groups"));
        }
        fullCommand.addAll(List.of(command));
        return new ProcessBuilder(fullCommand)
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .redirectOutput(folder.resolve(member + ".log").toFile())
                .start();
    }

    private Connection connect(int member) throws SQLException {
        return DriverManager.getConnection(
                "jdbc:mysql://127.0.0.1:" + ports.get(member) + "/?socketTimeout=30000", "root", "");
    }

    boolean isSynced(int member) {
        try (Connection connection = connect(member)) {
            return new Session(connection)
                    .query("SHOW STATUS LIKE 'wsrep_local_state_comment'", row -> row.getString(2))
                    .contains("Synced");
        } catch (SQLException e) {
            return false;
        }
    }

    void execute(int member, String sql) {
        try (Connection connection = connect(member)) {
            new Session(connection).execute(sql);
        } catch (SQLException e) {
            throw new IllegalStateException(sql, e);
        }
    }

    void signal(int member, String signal) throws IOException {
        assertThat(new ProcessBuilder(
                                "kill",
                                "-" + signal,
                                Long.toString(Objects.requireNonNull(members.get(member))
                                        .pid()))
                        .start()
                        .onExit()
                        .join()
                        .exitValue())
                .isZero();
    }

    @Override
    public void close() {
        for (Process member : members.values()) {
            member.descendants().forEach(ProcessHandle::destroyForcibly);
            member.destroyForcibly().onExit().join();
        }
    }
}
