package io.quorate.app;

import static io.quorate.app.FailoverFixture.awaitThat;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cli.InProcessClient;
import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.ServerDistribution;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Checks on real servers, with default settings, that a command loses nothing and reports what it left undone. */
class ScriptedCommandsIT {

    private final FailoverFixture fixture = FailoverFixture.start(
            ServerDistribution.MYSQL_8_4, builder -> builder.replicas(2), Map.of("InstancePollSeconds", 1));
    private final InProcessClient client =
            new InProcessClient(fixture.operator().uri());

    @AfterEach
    void stop() {
        fixture.close();
    }

    @Test
    void anErasureNeedsACompleteExportOrDiscardErrant() {
        CopyHosts.grant(fixture.primary());
        fixture.servers().awaitCaughtUp(Duration.ofMinutes(1));
        SandboxServer purged = withErrantDatabase("replica1");
        purged.execute("FLUSH LOCAL BINARY LOGS");
        purged.execute("PURGE BINARY LOGS TO '"
                + purged.queryColumn("SHOW BINARY LOG STATUS", "File").orElseThrow() + "'");

        for (String command : new String[] {
            "rejoin " + purged.key() + " " + fixture.primary().key() + " --clone",
            "gtid-errant-reset-master " + purged.key()
        }) {
            assertThat(run(command + " --yes", 1)).contains("--discard-errant");
            assertThat(hasErrantGtids(purged)).isTrue();
        }
        run("gtid-errant-reset-master " + purged.key() + " --yes --discard-errant", 0);

        SandboxServer intact = withErrantDatabase("replica2");
        run("gtid-errant-reset-master " + intact.key() + " --yes", 0);

        Path export = Path.of(fixture.operator()
                .read("v2/instances/" + intact.key() + "/discarded")
                .findValue("exportFile")
                .asText());
        assertThat(export.getParent()).hasFileName("exports");
        assertThat(export).content(StandardCharsets.ISO_8859_1).contains("only_on_replica2");
    }

    @Test
    void aFailoverThatLeavesAReplicaBehindExitsWith3() {
        SandboxServer dead = fixture.server("replica2");
        dead.kill();
        fixture.awaitProbeRounds(2);

        assertThat(run("force-master-failover " + fixture.primary().key(), 3))
                .contains(dead.key().toString());

        assertThat(fixture.server("replica1").reportsReadOnly()).isFalse();
    }

    private SandboxServer withErrantDatabase(String name) {
        SandboxServer server = fixture.server(name);
        server.replication().stop();
        server.execute("SET GLOBAL super_read_only = 0", "CREATE DATABASE only_on_" + name);
        awaitThat("the errant transaction is seen").until(() -> hasErrantGtids(server));
        return server;
    }

    private boolean hasErrantGtids(SandboxServer server) {
        return !run("which-gtid-errant " + server.key(), 0).isBlank();
    }

    private String run(String command, int exitCode) {
        InProcessClient.Result result = client.run(command);
        assertThat(result.exitCode()).as("%s: %s", command, result.output()).isEqualTo(exitCode);
        return result.output();
    }
}
