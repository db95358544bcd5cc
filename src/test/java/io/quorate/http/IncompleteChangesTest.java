package io.quorate.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cli.InProcessClient;
import io.quorate.http.server.HttpServer;
import io.quorate.service.port.Telemetry;
import java.time.Duration;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A script must notice a mistyped name, although the node accepts metadata for a server that it does not know yet. */
class IncompleteChangesTest {

    private static TestNode node;
    private static HttpServer server;
    private static InProcessClient client;

    @BeforeAll
    static void start() {
        node = new TestNode();
        server = TestNode.await(
                HttpServer.start(node.system, HttpSettingsFixtures.onLoopback(0), node.ports, Telemetry.NONE));
        client = new InProcessClient("http://127.0.0.1:" + server.address().getPort());
    }

    @AfterAll
    static void stop() {
        TestNode.await(server.stop(Duration.ofMillis(100)));
        node.close();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "begin-downtime -i NAME -r why",
                "end-downtime -i NAME",
                "begin-maintenance -i NAME -r why",
                "end-maintenance -i NAME",
                "register-candidate -i NAME -R prefer",
                "register-hostname-unresolve -i NAME -H vip",
                "deregister-hostname-unresolve -i NAME",
                "tag -i NAME -t a=b",
                "untag -i NAME -t a",
                "ack-instance-recoveries -i NAME -r why",
                "submit-pool-instances -l web -i db3,NAME"
            })
    void aChangeForAnUnknownServerExitsWith3ExceptInOrchestratorsSyntax(String command) {
        assertExitCode(command.replace("NAME", "db2"), 0);
        assertExitCode(command.replace("NAME", "typo"), 3);
        assertExitCode("-c " + command.replace("NAME", "another"), 0);
    }

    @ParameterizedTest
    @ValueSource(strings = {"ack-recovery 999 -r why", "set-cluster-alias typo:3306 --name other"})
    void aChangeForAnUnknownRecoveryOrClusterExitsWith3(String command) {
        assertExitCode(command, 3);
    }

    private static void assertExitCode(String command, int expected) {
        InProcessClient.Result result = client.run(command);

        assertThat(result.exitCode()).as("%s: %s", command, result.output()).isEqualTo(expected);
    }
}
