package io.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.sandbox.SandboxServer;
import io.quorate.sandbox.ServerDistribution;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The script {@code bin/quorate-client} against a real node that watches real servers. */
class ClientScriptIT {

    private static final Path HOME = Path.of("").toAbsolutePath();

    @TempDir
    private static Path cache;

    private static FailoverFixture fixture;

    private record Said(int code, String out, String err) {}

    @BeforeAll
    static void start() {
        if (!Files.exists(HOME.resolve("target/quorate-client.jar"))) {
            Assumptions.abort("target/quorate-client.jar is not built; mvn package makes it");
        }
        fixture = FailoverFixture.start(ServerDistribution.MYSQL_8_0, topology -> topology.replicas(2));
    }

    @AfterAll
    static void end() {
        if (fixture != null) {
            fixture.close();
        }
    }

    private static Said run(Path cacheFolder, String... line) throws IOException, InterruptedException {
        List<String> command =
                new ArrayList<>(List.of(HOME.resolve("bin/quorate-client").toString()));
        command.addAll(List.of(line));
        Path err = Files.createTempFile("quorate-client", ".err");
        ProcessBuilder builder = new ProcessBuilder(command).redirectError(err.toFile());
        builder.environment().put("ORCHESTRATOR_API", fixture.node().operator().uri());
        builder.environment().put("QUORATE_CACHE", cacheFolder.toString());
        Process process = builder.start();
        String out = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        Said said = new Said(process.waitFor(), out, Files.readString(err));
        Files.delete(err);
        return said;
    }

    private static String printed(String... line) throws IOException, InterruptedException {
        Said said = run(cache, line);
        assertThat(said.code()).as(said.err()).isZero();
        return said.out();
    }

    private static String key(String name) {
        return fixture.server(name).key().toString();
    }

    @Test
    void answersTheOldQuestions() throws IOException, InterruptedException {
        String primary = fixture.primary().key().toString();
        assertThat(printed("-c", "which-cluster-instances", "-i", key("replica1"))
                        .lines())
                .containsExactlyInAnyOrder(primary, key("replica1"), key("replica2"));
        assertThat(printed("-c", "which-master", "-i", key("replica1"))).isEqualTo(primary + "\n");
        assertThat(printed("-c", "which-replicas", "-i", primary).lines())
                .containsExactlyInAnyOrder(key("replica1"), key("replica2"));
        assertThat(printed("-c", "is-replicating", "-i", key("replica2"))).isEqualTo(key("replica2") + "\n");
        assertThat(printed("-c", "topology", "-i", primary)).startsWith(primary).contains("\n+ " + key("replica1"));
        assertThat(printed("top", "--once")).contains(primary, "3/3").doesNotContain("\u001b");
        assertThat(printed("-c", "check-global-recoveries")).isEqualTo("enabled\n");
    }

    @Test
    void changesWhatIsNoted() throws IOException, InterruptedException {
        String replica = key("replica1");
        assertThat(printed("-c", "tag", "-i", replica, "-t", "role=a & b")).isEqualTo(replica + "\n");
        assertThat(printed("-c", "tags", "-i", replica)).isEqualTo("role=a & b\n");
        assertThat(printed("-c", "tagged", "-t", "role")).isEqualTo(replica + "\n");
        assertThat(printed("-c", "begin-downtime", "-i", replica, "--reason=new disk", "-u", "5m"))
                .isEqualTo(replica + "\n");
        assertThat(printed("-c", "downtimed")).isEqualTo(replica + "\n");
        assertThat(printed("topology", fixture.primary().key().toString())).contains("new disk");
        assertThat(printed("-c", "end-downtime", "-i", replica)).isEqualTo(replica + "\n");
        assertThat(printed("-c", "downtimed")).isEmpty();
    }

    @Test
    void saysWhatANodeRefuses() throws IOException, InterruptedException {
        SandboxServer primary = fixture.primary();
        Said refused = run(cache, "-c", "recover", "-i", primary.key().toString());
        assertThat(refused.code()).isEqualTo(1);
        assertThat(refused.err()).isNotBlank();
        assertThat(refused.out())
                .isEqualTo("{ \"Hostname\": \"" + primary.key().host() + "\", \"Port\": "
                        + primary.key().port() + " }\n");
    }

    @Test
    void worksWhereNothingCanBeKept() throws IOException, InterruptedException {
        Said said = run(Path.of("/proc/none"), "-c", "clusters");
        assertThat(said.code()).as(said.err()).isZero();
        assertThat(said.out().lines()).hasSize(1);
        assertThat(said.err()).isEmpty();
    }
}
