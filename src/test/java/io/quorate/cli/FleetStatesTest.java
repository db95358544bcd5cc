package io.quorate.cli;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Behaviors;
import io.quorate.client.ClientSettings;
import io.quorate.client.Finding;
import io.quorate.client.QuorateClient;
import io.quorate.health.findings.TestFleet;
import io.quorate.http.HttpSettingsFixtures;
import io.quorate.http.TestNode;
import io.quorate.http.server.HttpServer;
import io.quorate.service.port.Telemetry;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Puts a fleet into several states, and compares the client's commands with the findings that the real routes serve. */
class FleetStatesTest {

    private static final ActorSystem<Void> SYSTEM = ActorSystem.create(Behaviors.empty(), "fleet-states");

    enum State {
        HEALTHY(0, "healthy"),
        FORMER_PRIMARY_DOWN(1, "degraded"),
        FORMER_PRIMARY_WRITABLE(2, "failing"),
        FAILOVER_BLOCKED(2, "failing"),
        /** The finding belongs to the service, so the cluster itself stays healthy. */
        NO_QUORUM(2, "healthy");

        final int exitCode;
        final String clusterHealth;

        State(int exitCode, String clusterHealth) {
            this.exitCode = exitCode;
            this.clusterHealth = clusterHealth;
        }
    }

    private final TestFleet fleet = new TestFleet();
    private final HttpServer server =
            TestNode.await(HttpServer.start(SYSTEM, HttpSettingsFixtures.onLoopback(0), fleet.ports, Telemetry.NONE));
    private final String address = "http://127.0.0.1:" + server.address().getPort();

    @AfterEach
    void stopServer() {
        TestNode.await(server.stop(Duration.ofMillis(1)));
    }

    @AfterAll
    static void stopSystem() {
        SYSTEM.terminate();
    }

    private void enter(State state) {
        switch (state) {
            case HEALTHY -> fleet.observe(TestFleet.HEALTHY);
            case FORMER_PRIMARY_DOWN -> fleet.failOver();
            case FORMER_PRIMARY_WRITABLE -> fleet.returnFormerPrimary(fleet.failOver(), "writable gtid=1-907");
            case FAILOVER_BLOCKED -> {
                fleet.failOver();
                fleet.observe("db2 primary refused failing=25s gtid=1-905\n+ db3 read-only io-error gtid=1-905");
            }
            case NO_QUORUM -> fleet.loseQuorum();
        }
    }

    private int run(RecordedTerminal terminal, String commandLine) {
        return terminal.run(Map.of("QUORATE_API", address), List.of(commandLine.split(" ")));
    }

    /** Returns the output on one line, so that a wrapped sentence can be found. */
    private String outputOf(String commandLine) {
        RecordedTerminal terminal = RecordedTerminal.nonInteractive();
        run(terminal, commandLine);
        return terminal.stdout().replaceAll("\\s+", " ");
    }

    @Test
    void aLargeOutageLeadsTheStatusOfTheFleetButNotThatOfAHealthyCluster() {
        IntStream.range(0, 5).forEach(number -> fleet.losePrimary(number, "east"));
        String summary = fleet.ports.findings().report().service().get(0).message();

        assertThat(outputOf("status")).startsWith("CRITICAL: " + summary);
        assertThat(run(RecordedTerminal.nonInteractive(), "status shop")).isZero();
        assertThat(outputOf("why shop")).doesNotContain(summary);
    }

    @ParameterizedTest
    @EnumSource
    void everyCommandShowsTheSameVerdict(State state) {
        enter(state);
        List<Finding> findings = QuorateClient.await(QuorateClient.forOneQuestion(ClientSettings.of(address))
                        .findings()
                        .report())
                .all();

        assertThat(findings.isEmpty()).isEqualTo(state == State.HEALTHY);
        assertThat(run(RecordedTerminal.nonInteractive(), "status")).isEqualTo(state.exitCode);
        for (String commandLine : List.of("status", "status db3:3306", "why db3:3306", "top db3:3306 --once")) {
            String output = outputOf(commandLine);
            assertThat(findings)
                    .allSatisfy(finding -> assertThat(output).as(commandLine).contains(finding.message()));
            if (state != State.HEALTHY) {
                assertThat(output).as(commandLine).doesNotContainPattern("no problems? in ");
            }
        }
        for (String commandLine : List.of("top --once", "topology db3:3306", "clusters --output table")) {
            assertThat(outputOf(commandLine))
                    .as(commandLine)
                    .containsPattern("(shop|db1:3306) (\\S+ )?" + state.clusterHealth);
        }
    }

    @Test
    void acknowledgingTheBlockingRecoveryNeedsConfirmation() {
        enter(State.FAILOVER_BLOCKED);

        for (String command :
                List.of("ack-cluster-recoveries shop", "ack-instance-recoveries db1", "ack-all-recoveries")) {
            RecordedTerminal terminal = RecordedTerminal.answering("n");
            assertThat(run(terminal, command + " --reason reviewed")).isOne();
            assertThat(terminal.stderr()).as(command).contains("db2:3306 over to db3:3306");
        }
        assertThat(fleet.log.state().recoveries().recoveries())
                .allMatch(recovery -> recovery.acknowledgement().isEmpty());
    }
}
