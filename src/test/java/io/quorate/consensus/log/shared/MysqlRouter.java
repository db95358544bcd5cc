package io.quorate.consensus.log.shared;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.quorate.consensus.log.ReplicatedLogContract;
import io.quorate.demo.sandbox.FreePort;
import io.quorate.demo.sandbox.SandboxFolders;
import io.quorate.demo.sandbox.SandboxServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Bootstraps MySQL Router against a group, and runs it with the generated configuration. */
final class MysqlRouter implements AutoCloseable {

    /** The read/write port. */
    final int port = FreePort.allocate();

    private final Process process;

    MysqlRouter(Path folder, SandboxServer primary) throws IOException {
        Path base = SandboxFolders.standard().cache().resolve("mysql-router");
        assumeTrue(Files.isDirectory(base), "run `bin/fetch-servers mysql-router` to download MySQL Router");
        primary.execute(Files.readString(Path.of("src/test/resources/mysql-router/metadata.sql"))
                .strip()
                .split(";\\n", -1));
        Path instance = folder.resolve("router");
        List<String> command = new ArrayList<>(List.of(
                base.resolve("mysqlrouter").toString(),
                "--bootstrap=root@127.0.0.1:" + primary.port(),
                "--directory=" + instance,
                "--conf-bind-address=127.0.0.1",
                "--disable-rest",
                "--report-host=localhost",
                "--conf-set-option=DEFAULT.plugin_folder=" + base.resolve("usr/lib/mysqlrouter/plugin"),
                "--conf-set-option=routing:bootstrap_rw.bind_port=" + port));
        for (String route : List.of("ro", "rw_split", "x_rw", "x_ro")) {
            command.add("--conf-set-option=routing:bootstrap_" + route + ".bind_port=" + FreePort.allocate());
        }
        if (System.getProperty("user.name").equals("root")) {
            command.add("--user=root");
        }
        // Without a terminal, Router reads the empty password from its standard input.
        command.addAll(0, List.of("setsid", "--wait"));
        Path log = folder.resolve("mysqlrouter.log");
        ProcessBuilder builder =
                new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log.toFile());
        Process bootstrap = builder.redirectInput(
                        Files.writeString(folder.resolve("password"), "\n").toFile())
                .start();
        assertThat(bootstrap.onExit().orTimeout(2, TimeUnit.MINUTES).join().exitValue())
                .as(Files.readString(log))
                .isZero();
        Path file = instance.resolve("mysqlrouter.conf");
        process = builder.command(base.resolve("mysqlrouter").toString(), "--config", file.toString())
                .start();
        ReplicatedLogContract.waitUntil(() -> !process.isAlive() || isListening());
        assertThat(process.isAlive()).as(Files.readString(log)).isTrue();
    }

    private boolean isListening() {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            return socket.isConnected();
        } catch (IOException e) {
            return false;
        }
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
