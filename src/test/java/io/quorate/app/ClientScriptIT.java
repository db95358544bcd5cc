package io.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Rotation;
import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.ServerDistribution;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code bin/quorate-client} against a real node that monitors real servers. */
@Tag(Rotation.TAG)
class ClientScriptIT {

    private static final Path PROJECT_ROOT = Path.of("").toAbsolutePath();

    @TempDir
    private static Path cache;

    private static FailoverFixture fixture;

    private record ProcessResult(int exitCode, String out, String err) {}

    @BeforeAll
    static void start() {
        if (!Files.exists(PROJECT_ROOT.resolve("target/quorate-client.jar"))) {
            Assumptions.abort("target/quorate-client.jar is not built; run mvn package");
        }
        fixture = FailoverFixture.start(ServerDistribution.MYSQL_8_0, topology -> topology.replicas(2));
    }

    @AfterAll
    static void stop() {
        if (fixture != null) {
            fixture.close();
        }
    }

    private static ProcessResult run(Path cacheFolder, String... arguments) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(
                List.of(PROJECT_ROOT.resolve("bin/quorate-client").toString()));
        command.addAll(List.of(arguments));
        Path err = Files.createTempFile("quorate-client", ".err");
        ProcessBuilder builder = new ProcessBuilder(command).redirectError(err.toFile());
        builder.environment().put("ORCHESTRATOR_API", fixture.node().operator().uri());
        builder.environment().put("QUORATE_CACHE", cacheFolder.toString());
        Process process = builder.start();
        String out = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        ProcessResult result = new ProcessResult(process.waitFor(), out, Files.readString(err));
        Files.delete(err);
        return result;
    }

    private static String outputOf(String... arguments) throws IOException, InterruptedException {
        ProcessResult result = run(cache, arguments);
        assertThat(result.exitCode()).as(result.err()).isZero();
        return result.out();
    }

    private static String key(String name) {
        return fixture.server(name).key().toString();
    }

    @Test
    void runsOrchestratorClientQueries() throws IOException, InterruptedException {
        String primary = fixture.primary().key().toString();
        assertThat(outputOf("-c", "which-cluster-instances", "-i", key("replica1"))
                        .lines())
                .containsExactlyInAnyOrder(primary, key("replica1"), key("replica2"));
        assertThat(outputOf("-c", "which-master", "-i", key("replica1"))).isEqualTo(primary + "\n");
        assertThat(outputOf("-c", "which-replicas", "-i", primary).lines())
                .containsExactlyInAnyOrder(key("replica1"), key("replica2"));
        assertThat(outputOf("-c", "is-replicating", "-i", key("replica2"))).isEqualTo(key("replica2") + "\n");
        assertThat(outputOf("-c", "topology", "-i", primary))
                .startsWith(primary)
                .contains("\n+ " + key("replica1"));
        assertThat(outputOf("top", "--once")).contains(primary, "3/3").doesNotContain("\u001b");
        assertThat(outputOf("-c", "check-global-recoveries")).isEqualTo("enabled\n");
    }

    @Test
    void changesTagsAndDowntimes() throws IOException, InterruptedException {
        String replica = key("replica1");
        assertThat(outputOf("-c", "tag", "-i", replica, "-t", "role=a & b")).isEqualTo(replica + "\n");
        assertThat(outputOf("-c", "tags", "-i", replica)).isEqualTo("role=a & b\n");
        assertThat(outputOf("-c", "tagged", "-t", "role")).isEqualTo(replica + "\n");
        assertThat(outputOf("-c", "begin-downtime", "-i", replica, "--reason=new disk", "-u", "5m"))
                .isEqualTo(replica + "\n");
        assertThat(outputOf("-c", "downtimed")).isEqualTo(replica + "\n");
        assertThat(outputOf("topology", fixture.primary().key().toString())).contains("new disk");
        assertThat(outputOf("-c", "end-downtime", "-i", replica)).isEqualTo(replica + "\n");
        assertThat(outputOf("-c", "downtimed")).isEmpty();
    }

    @Test
    void reportsARefusedCommandAndExitsWithStatus1() throws IOException, InterruptedException {
        SandboxServer primary = fixture.primary();
        ProcessResult result = run(cache, "-c", "recover", "-i", primary.key().toString());
        assertThat(result.exitCode()).isEqualTo(1);
        assertThat(result.err()).isNotBlank();
        assertThat(result.out())
                .isEqualTo("{ \"Hostname\": \"" + primary.key().host() + "\", \"Port\": "
                        + primary.key().port() + " }\n");
    }

    @Test
    void worksWithoutAWritableCacheDirectory() throws IOException, InterruptedException {
        ProcessResult result = run(Path.of("/proc/none"), "-c", "clusters");
        assertThat(result.exitCode()).as(result.err()).isZero();
        assertThat(result.out().lines()).hasSize(1);
        assertThat(result.err()).isEmpty();
    }
}
