package io.quorate.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cli.ScriptedClient.Result;
import io.quorate.client.ScriptedNode.Reply;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class FailoverConfirmationTest {

    private static final String SHOP_RECOVERY = """
            {"failure":{"clusterAlias":"shop"},"result":{"successor":"db2:3306"},"acknowledgement":null}""";

    @RegisterExtension
    final ScriptedClient client = new ScriptedClient();

    @BeforeEach
    void stubPendingFailovers() {
        client.node
                .script(SampleNode::answer)
                .answer("v2/pending-failovers", """
                        {"items":[{"cluster":"shop","from":"db2:3306","to":"db3:3306","blockedBy":"recovery"},
                         {"cluster":"pay","from":"pay1:3306","to":null,"blockedBy":"recoveries_disabled"},
                         {"cluster":"wiki","from":"db1:3306","to":"wiki2:3306","blockedBy":"downtime"}]}""")
                .answer("v2/recoveries/7", SHOP_RECOVERY)
                .answer("v2/recoveries/6", SHOP_RECOVERY.replace("null", "{}"))
                .answer("v2/recoveries?state=active&cluster=db3", "{\"items\":[" + SHOP_RECOVERY + "]}")
                .answer("v2/recoveries?state=active&instance=db0:3306", "{\"items\":[" + SHOP_RECOVERY + "]}")
                .answer("v2/recoveries?state=active&cluster=pay", "{\"items\":[]}")
                .answer("v2/clusters/wiki2", "{\"alias\":\"wiki\"}")
                .answer("v2/clusters/shop", "{\"alias\":\"shop\"}");
    }

    private List<String> changes() {
        return client.node.requests().stream()
                .filter(request -> request.method().equals("POST"))
                .map(request -> request.uri())
                .toList();
    }

    @ParameterizedTest
    @CsvSource({
        "ack-recovery 7 -r x, db2:3306 over to db3:3306",
        "ack-cluster-recoveries db3 -r x, db2:3306 over to db3:3306",
        "ack-instance-recoveries db0 -r x, db2:3306 over to db3:3306",
        "ack-all-recoveries -r x, db2:3306 over to db3:3306",
        "enable-global-recoveries, pay1:3306 over",
        "-c enable-global-recoveries, pay1:3306 over",
        "end-downtime db1, db1:3306 over to wiki2:3306",
        "end-cluster-downtime wiki2, db1:3306 over to wiki2:3306"
    })
    void aFailoverStartsOnlyIfTheUserAgrees(String commandLine, String failover) {
        Result declined = client.run(RecordedTerminal.answering(""), commandLine);

        assertThat(declined.exitCode()).isOne();
        assertThat(declined.stderr()).containsOnlyOnce(" over").contains(failover);
        assertThat(changes()).isEmpty();

        assertThat(client.run(RecordedTerminal.answering("y"), commandLine).exitCode())
                .isZero();
        assertThat(changes()).hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "ack-recovery 6 -r x",
                "ack-cluster-recoveries pay -r x",
                "end-downtime db3",
                "end-cluster-downtime shop"
            })
    void doesNotAskIfTheCommandStartsNoFailover(String commandLine) {
        assertThat(client.run(RecordedTerminal.answering("n"), commandLine).stderr())
                .isEmpty();
        assertThat(changes()).hasSize(1);
    }

    @Test
    void onlyAnnouncesTheFailoverWithoutATerminalOrWithYes() {
        for (Result result : List.of(
                client.run("enable-global-recoveries"),
                client.run(RecordedTerminal.answering("n"), "enable-global-recoveries --yes"))) {
            assertThat(result.exitCode()).isZero();
            assertThat(result.stdout()).isEqualTo("enabled");
            assertThat(result.stderr()).contains("pay1:3306");
        }
    }

    @Test
    void aFailedCheckAsksTheUserButDoesNotAffectAScript() {
        client.node.answer("v2/pending-failovers", Reply.json(500, "{\"detail\":\"internal error\"}"));

        assertThat(client.run(RecordedTerminal.answering("n"), "enable-global-recoveries")
                        .exitCode())
                .isOne();
        assertThat(changes()).isEmpty();
        assertThat(client.run("enable-global-recoveries")).isEqualTo(new Result(0, "enabled", ""));
    }

    @Test
    void aDowntimeWarningGoesToStandardError() {
        client.node.answer("begin-downtime/typo/3306/somebody/x/10m", """
                {"Code":"OK","Details":{"Hostname":"typo","Port":3306},"Warnings":["typo:3306 is not monitored"]}""");

        assertThat(client.run("begin-downtime typo -r x"))
                .isEqualTo(new Result(3, "typo:3306", "Warning: typo:3306 is not monitored"));
    }
}
