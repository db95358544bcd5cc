package io.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.demo.sandbox.SandboxServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Set;
import java.util.stream.Collectors;

/** Runs {@code debezium/OrderReader.java}. Maven downloads Debezium on first use. */
final class Debezium implements AutoCloseable {

    private static final Path PROJECT = Path.of("src/test/resources/debezium").toAbsolutePath();

    private final Path folder;
    private final Process process;

    Debezium(Path folder, SandboxServer primary) throws IOException, InterruptedException {
        this.folder = Files.createDirectories(folder);
        primary.execute(
                "CREATE USER cdc IDENTIFIED BY 'cdc'",
                "GRANT SELECT, RELOAD, SHOW DATABASES, REPLICATION SLAVE, REPLICATION CLIENT ON *.* TO cdc");
        Files.createFile(folder.resolve("orders"));
        Files.copy(PROJECT.resolve("pom.xml"), folder.resolve("pom.xml"));
        int status = start(
                        "mvn",
                        "--batch-mode",
                        "--quiet",
                        "org.apache.maven.plugins:maven-dependency-plugin:3.11.0:build-classpath",
                        "-Dmdep.outputFile=classpath")
                .waitFor();
        assertThat(status).as(log()).isZero();
        readFrom(primary);
        process = start(
                System.getProperty("java.home") + "/bin/java",
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-Xmx512m",
                "-cp",
                Files.readString(folder.resolve("classpath")),
                PROJECT.resolve("OrderReader.java").toString());
    }

    private Process start(String... command) throws IOException {
        return new ProcessBuilder(command)
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .redirectOutput(folder.resolve("log").toFile())
                .start();
    }

    /** Stands in for a proxy or a virtual IP address. */
    void readFrom(SandboxServer server) throws IOException {
        Files.move(
                Files.writeString(folder.resolve("next-port"), String.valueOf(server.port())),
                folder.resolve("port"),
                StandardCopyOption.ATOMIC_MOVE);
    }

    /** The IDs of all orders that Debezium has delivered. */
    Set<Long> orders() throws IOException {
        String lines = Files.readString(folder.resolve("orders"));
        return lines.substring(0, lines.lastIndexOf('\n') + 1)
                .lines()
                .map(Long::valueOf)
                .collect(Collectors.toSet());
    }

    String log() throws IOException {
        return Files.readString(folder.resolve("log"));
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
