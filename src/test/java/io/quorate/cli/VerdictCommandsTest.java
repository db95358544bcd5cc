package io.quorate.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cli.ScriptedClient.Result;
import io.quorate.client.JsonTree;
import io.quorate.client.ScriptedNode;
import io.quorate.client.ScriptedNode.Reply;
import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that {@code status}, {@code top}, {@code why}, {@code topology} and {@code clusters} print the node's verdict. */
class VerdictCommandsTest {

    private static final String BLOCKED = """
            {"severity":"critical","cluster":"pay","server":"pay1:3306","message":"The failover is blocked.",
             "since":"2026-03-01T10:00:00Z","action":{"description":"Acknowledge the earlier recovery.",
             "command":"quorate-client ack-recovery 7 --reason reviewed"}}""";
    private static final String FENCE = """
            {"severity":"warning","cluster":"shop","server":"old:3306","message":"The fence is not confirmed.",
             "since":"2026-03-01T07:00:00Z","action":{"description":"Shut it down.","command":null,"failover":null}}""";
    private static final String NO_QUORUM = """
            {"severity":"critical","cluster":null,"message":"No failover is possible."}""";
    private static final String SILENCED = """
            {"severity":"critical","cluster":"shop","message":"A replica is down.","isSilenced":true}""";

    @RegisterExtension
    final ScriptedClient client = new ScriptedClient();

    private static String report(String severity, String service, String shop, String pay) {
        return """
                {"now":"2026-03-01T10:00:25Z","severity":"%s","service":[%s],"clusters":[
                 {"name":"db1:3306","alias":"shop","severity":"%1$s","findings":[%s]},
                 {"name":"pay1:3306","alias":"pay","severity":"%1$s","findings":[%s]}]}""".formatted(severity, service, shop, pay);
    }

    @Test
    void statusPrintsASummaryAndThenTheFindingsWorstFirst() {
        client.node.answer("v2/findings", report("critical", "", SILENCED + "," + FENCE, BLOCKED));

        assertThat(client.run("status").stdout()).isEqualTo("""
                CRITICAL: 1 critical problem and 1 warning in pay, shop; 1 finding silenced by a downtime

                CRITICAL  pay  for 25 s, since 2026-03-01 10:00:00 UTC
                  The failover is blocked.
                  To do: Acknowledge the earlier recovery.
                    quorate-client ack-recovery 7 --reason reviewed

                WARNING  shop  for 3 h 0 min, since 2026-03-01 07:00:00 UTC
                  The fence is not confirmed.
                  To do: Shut it down.

                SILENCED  shop
                  A replica is down.""");
    }

    @ParameterizedTest
    @CsvSource({"ok,0,OK", "info,0,OK", "warning,1,WARNING", "critical,2,CRITICAL", "added_later,3,UNKNOWN"})
    void statusHasNagiosExitCodes(String severity, int exitCode, String label) {
        client.node.answer("v2/clusters/shop/findings", report(severity, "", "", ""));

        Result result = client.run("status shop");

        assertThat(result.exitCode()).isEqualTo(exitCode);
        assertThat(result.stdout()).startsWith(label + ": ");
        assertThat(client.run("status shop --output json").exitCode()).isEqualTo(exitCode);
    }

    @Test
    void statusIsUnknownWheneverThereIsNoCompleteAnswer() throws IOException {
        for (Reply reply : new Reply[] {
            ScriptedClient.UNKNOWN_PATH,
            Reply.droppedConnection(),
            Reply.text(401, "Not Authorized"),
            Reply.text(200, "<html>"),
            Reply.json("{}"),
            Reply.json("{\"severity\":\"ok\",\"isComplete\":false}")
        }) {
            client.node.answer("v2/findings", reply);
            Result text = client.run("status --timeout 0");
            Result json = client.run("status --timeout 0 --output json");

            assertThat(text.exitCode()).isEqualTo(3).isEqualTo(json.exitCode());
            assertThat(text.stdout()).startsWith("UNKNOWN: ");
            assertThat(JsonTree.parse(json.stdout()).path("severity").asText()).isEqualTo("unknown");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"status --wrong", "status a b", "status --output xml", "-c status -U ftp://x"})
    void aUsageErrorOfStatusIsNotReportedAsAFinding(String commandLine) {
        assertThat(client.run(commandLine).exitCode()).isEqualTo(3);
    }

    @Test
    void statusAsksAFollowerWhenThereIsNoLeader() {
        try (ScriptedNode failedNode = new ScriptedNode().script(request -> Reply.droppedConnection())) {
            client.node
                    .answer("leader-check", Reply.json(404, "\"Not leader\""))
                    .answer("routed-leader-check", Reply.error(503, "no leader", "null"))
                    .answer("v2/findings", report("critical", NO_QUORUM, "", ""));
            client.variables.put("QUORATE_API", failedNode.address() + " " + client.node.address());

            Result result = client.run("status --timeout 30");

            assertThat(result.exitCode()).isEqualTo(2);
            assertThat(result.stdout()).contains("No failover is possible.");
        }
    }

    @Test
    void statusIgnoresTheDefaultServerAndEscapesControlCharacters() {
        client.variables.put("QUORATE_INSTANCE", "db1");
        client.node.answer("v2/findings", report("warning", "", FENCE.replace("shop", "a\\u001b[2J"), ""));

        assertThat(client.run("status").stdout()).contains("a\\u001b[2J").doesNotContain("\u001b");
    }

    /** Every field except the verdict suggests that the cluster is healthy and its former primary is fenced. */
    private void stubClusterWithFormerPrimary(String verdictFields, String serviceFields) {
        String cluster = """
                {%s "name":"db1:3306","alias":"shop","health":"healthy",
                 "members":[{"key":"db1:3306","isReachable":true}]}""".formatted(verdictFields);
        String formerPrimary = """
                {%s "name":"old:3306","health":"healthy","members":[{"key":"old:3306","isReachable":true}],
                 "leftBehind":{"primary":"db1:3306","state":"fence_pending","wasPrimary":true,"isFenced":true}}""".formatted(verdictFields);
        client.node
                .answer("v2/cluster/shop", cluster)
                .answer("v2/cluster/old", formerPrimary)
                .answer(
                        "v2/fleet",
                        "{" + serviceFields + "\"node\":{\"isHealthy\":true},\"recoveriesEnabled\":true,\"clusters\":["
                                + cluster + "," + formerPrimary + "]}")
                .answer(
                        "v2/clusters/shop/why",
                        "{" + verdictFields + "\"alias\":\"shop\",\"primary\":null,\"lastRecovery\":null}");
    }

    @ParameterizedTest
    @ValueSource(strings = {"top --once", "top shop --once", "why shop", "topology shop", "topology old"})
    void noCommandContradictsAFinding(String commandLine) {
        stubClusterWithFormerPrimary(
                "\"severity\":\"warning\",\"findings\":[" + FENCE + "],", "\"severity\":\"warning\",\"findings\":[],");

        assertThat(client.run(commandLine).stdout())
                .contains("The fence is not confirmed.")
                .doesNotContain("healthy", "fenced", "no problem", "old:3306  ok");
    }

    @Test
    void topShowsALostQuorumAboveTheClusters() {
        stubClusterWithFormerPrimary(
                "\"severity\":\"ok\",\"findings\":[],", "\"severity\":\"critical\",\"findings\":[" + NO_QUORUM + "],");

        assertThat(client.run("top --once").stdout())
                .containsSubsequence("CRITICAL: No failover is possible.", "CLUSTER")
                .doesNotContain("recoveries enabled");
    }

    @Test
    void onlyTheClusterListForScriptsIncludesAFormerPrimary() {
        client.node.answer("v2/findings", report("warning", "", FENCE, "")).answer("clusters-info", """
                [{"ClusterName":"db1:3306","ClusterAlias":"shop","CountInstances":2},
                 {"ClusterName":"old:3306","ClusterAlias":"old:3306","CountInstances":1}]""");

        assertThat(client.run("clusters --output table").stdout())
                .containsPattern("shop +db1:3306 +degraded")
                .doesNotContain("old:3306");
        assertThat(client.run("clusters").stdout()).isEqualTo("db1:3306\nold:3306");
    }
}
