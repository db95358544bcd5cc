package io.quorate.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cli.ScriptedClient.Result;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class AlertsCommandTest {

    private static final String DELIVERED = "{\"receiver\":\"chat\",\"type\":\"slack\",\"isDelivered\":true}";
    private static final String FAILED =
            "{\"receiver\":\"mail\",\"type\":\"email\",\"isDelivered\":false,\"error\":\"refused\"}";

    @RegisterExtension
    final ScriptedClient client = new ScriptedClient();

    private Result runWithResults(String... results) {
        client.node.answer("v2/alerts/test", "{\"items\":[" + String.join(",", results) + "]}");
        return client.run("alerts test");
    }

    @Test
    void succeedsOnlyIfThereIsAReceiverAndNoneFailed() {
        assertThat(runWithResults(DELIVERED).exitCode()).isZero();
        assertThat(runWithResults(DELIVERED, FAILED))
                .isEqualTo(new Result(1, "chat\tslack\tdelivered\nmail\temail\tFAILED: refused", ""));
        assertThat(runWithResults().exitCode()).isOne();
    }

    @Test
    void sendsNoAlertWithoutTheSubcommandOrInADryRun() {
        assertThat(client.run("alerts").exitCode()).isEqualTo(2);
        assertThat(client.run("alerts test --dry-run").exitCode()).isEqualTo(2);
        assertThat(client.node.requests()).isEmpty();
    }
}
