package io.quorate.app;

import io.quorate.demo.sandbox.ClientPrograms;
import io.quorate.demo.sandbox.SandboxServer;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Archives the binary logs of servers and restores them, with the scripts of the guide. */
final class BinlogArchive implements AutoCloseable {

    private static final Path GUIDE = Path.of("docs/recovery/binlog-readers.md");

    private final Path folder;
    private final List<Process> archivers = new ArrayList<>();

    BinlogArchive(Path folder) throws IOException {
        this.folder = Files.createDirectories(folder);
    }

    /** The guide's shell script that contains this text. */
    private static String script(String text) throws IOException {
        return Pattern.compile("(?s)```sh\n(.*?)```")
                .matcher(Files.readString(GUIDE))
                .results()
                .map(match -> match.group(1))
                .filter(script -> script.contains(text))
                .findFirst()
                .orElseThrow();
    }

    static void createAccount(SandboxServer primary) {
        primary.execute(
                "CREATE USER archiver IDENTIFIED BY 'archiver'",
                "GRANT REPLICATION SLAVE, REPLICATION CLIENT ON *.* TO archiver");
    }

    /** Connects again whenever the connection ends. */
    void follow(SandboxServer server) throws IOException {
        String script = script("--stop-never");
        if (server.distribution().isMariaDb()) {
            script = script.replace("mysqlbinlog ", "mariadb-binlog ")
                    .replace("mysql ", "mariadb ")
                    .replace("--connection-server-id", "--stop-never-slave-server-id");
        } else {
            script = script.replace("--user=archiver", "--user=archiver --get-server-public-key");
        }
        archivers.add(new ClientPrograms(server)
                .start(
                        script,
                        Map.of(
                                "ARCHIVE",
                                folder.resolve("logs").toString(),
                                "HOST",
                                "127.0.0.1",
                                "PORT",
                                String.valueOf(server.port()),
                                "MYSQL_PWD",
                                "archiver"),
                        folder.resolve(server.port() + ".log")));
    }

    void dump(SandboxServer server) throws IOException {
        run(server, script("mysqldump"));
    }

    /** Whether an archived file of the server holds this text. */
    boolean holds(SandboxServer server, String text) throws IOException {
        if (!Files.isDirectory(folder.resolve("logs"))) {
            return false;
        }
        try (Stream<Path> files = Files.walk(folder.resolve("logs"))) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                if (file.toString().contains("-" + server.port() + "/")
                        && Files.readString(file, StandardCharsets.ISO_8859_1).contains(text)) {
                    return true;
                }
            }
        }
        return false;
    }

    /** @param discarded the output of {@code quorate-client discarded} */
    void restore(SandboxServer target, String discarded) throws IOException {
        Files.writeString(folder.resolve("discarded.txt"), discarded);
        run(target, "quorate-client() { test \"$*\" = discarded && cat discarded.txt; }\n" + script("gtid_purged"));
    }

    private void run(SandboxServer server, String script) {
        new ClientPrograms(server).run("ARCHIVE=logs\n" + script, folder.resolve("dump.sql"));
    }

    @Override
    public void close() {
        for (Process archiver : archivers) {
            List<ProcessHandle> children = archiver.descendants().toList();
            archiver.destroyForcibly().onExit().join();
            children.forEach(ProcessHandle::destroyForcibly);
        }
    }
}
