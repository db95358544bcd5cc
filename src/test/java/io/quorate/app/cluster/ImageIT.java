package io.quorate.app.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.quorate.LongTestSlices;
import io.quorate.demo.sandbox.FreePort;
import io.quorate.demo.sandbox.SandboxTopology;
import io.quorate.demo.sandbox.ServerDistribution;
import io.quorate.demo.sandbox.TestServers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Builds the Dockerfile with Buildah on a base from debootstrap, and runs the image's read-only file system in a chroot.
 * The user, the environment and the command come from the image's metadata.
 */
@Tag("long")
@Tag(LongTestSlices.NEEDS_SETUP)
class ImageIT {

    private static final String SCRIPT = "src/test/resources/packaging/image.sh";
    private static final String ADDRESS = "127.0.0.1:" + FreePort.allocate();

    @TempDir
    static Path folder;

    private static JsonNode image;

    @BeforeAll
    static void build() throws IOException {
        Distribution.assumeInstalled("buildah");
        Distribution.assumeInstalled("debootstrap");
        assumeTrue(
                Commands.succeeds("unshare", "--mount", "true"),
                "mount namespaces are not allowed here (root is needed)");
        Commands.run(
                "bash",
                SCRIPT,
                "build",
                folder.toString(),
                Distribution.tarball().toString());
        image = new ObjectMapper()
                .readTree(folder.resolve("image.json").toFile())
                .at("/OCIv1/config");

        Path config = Files.createDirectory(folder.resolve("config"));
        Files.writeString(config.resolve("topology-password"), "quorate");
        Files.writeString(config.resolve("quorate.conf.json"), """
                {
                  "ListenAddress": "%s",
                  "BackendDB": "sqlite",
                  "SQLite3DataFile": "/var/lib/quorate/quorate.db",
                  "MySQLTopologyUser": "quorate",
                  "MySQLTopologyPassword": "${file:/etc/quorate/topology-password}",
                  "MySQLHostnameResolveMethod": "none",
                  "RecoverMasterClusterFilters": ["*"],
                  "PostMasterFailoverProcesses": ["echo {successorPort} >/var/lib/quorate/successor"]
                }
                """.formatted(ADDRESS));
        Commands.run("chmod", "-R", "go=", config.toString());
        Commands.run("chown", "-R", "10001", config.toString());
    }

    @Test
    void hasThePathsThatTheGuidesNameExceptTheEnvironmentFileOfSystemd() throws IOException {
        assertThat(run("sh", "-c", ManualPaths.scriptThatPrintsMissingPaths()).lines())
                .containsExactly("/etc/default/quorate");
        assertThat(run("id", "-u")).isEqualTo("10001");
        run("quorate", "check-config", "/etc/quorate.conf.json");
    }

    @Test
    void theDefaultCommandPerformsAFailoverRunsAHookAndStopsCleanly() throws IOException {
        List<String> command = inImage();
        image.path("Entrypoint").forEach(argument -> command.add(argument.asText()));
        image.path("Cmd").forEach(argument -> command.add(argument.asText()));
        Path logFile = folder.resolve("node.log");
        Supplier<String> log = () -> Commands.run("cat", logFile.toString());
        Process container = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(logFile.toFile())
                .start();
        try (SandboxTopology servers =
                TestServers.topology(ServerDistribution.MYSQL_8_4).replicas(2).start()) {
            // The packaged configuration makes the cluster lossless.
            servers.primary().execute("GRANT INSERT ON mysql.plugin TO quorate@'%'");
            servers.servers().forEach(server -> awaitClientSuccess(log, "discover " + server.key()));
            awaitClientSuccess(log, "readiness " + servers.primary().key());

            int successorPort = PackagedFailover.killPrimaryAndAwaitFailover(servers, log)
                    .key()
                    .port();

            PackagedFailover.await(
                    log,
                    () -> Commands.succeeds(
                            "grep", "-qx", Integer.toString(successorPort), folder + "/data/successor"));
            // Like an engine, signal the container's first process.
            container.children().forEach(ProcessHandle::destroy);
            PackagedFailover.await(log, () -> !container.isAlive());
            assertThat(container.exitValue()).as(log).isZero();
        } finally {
            container.destroyForcibly().onExit().join();
        }
    }

    private static void awaitClientSuccess(Supplier<String> log, String arguments) {
        List<String> command = inImage("sh", "-c", "quorate-client -U http://" + ADDRESS + " " + arguments);
        PackagedFailover.await(log, () -> Commands.runUnchecked(command).status() == 0);
    }

    private static String run(String... arguments) {
        return Commands.run(inImage(arguments).toArray(String[]::new)).strip();
    }

    private static List<String> inImage(String... arguments) {
        List<String> command = new ArrayList<>(List.of(
                "bash",
                SCRIPT,
                "run",
                folder.toString(),
                image.path("User").asText(),
                "env",
                "-i",
                "--chdir=" + image.path("WorkingDir").asText()));
        image.path("Env").forEach(variable -> command.add(variable.asText()));
        command.addAll(List.of(arguments));
        return command;
    }
}
