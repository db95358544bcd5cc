package io.quorate.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.client.JsonTree;
import io.quorate.client.ScriptedNode;
import io.quorate.client.ScriptedNode.Reply;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.function.Function;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class JobCommandsTest {

    private static final String DRY_RUN = "v2/jobs?dryRun=true";
    private static final String PLAN = """
            {"planId":"p1","title":"drill","canStart":true,"concurrency":1,
             "clusters":[{"cluster":"shop","primary":"db1:3306","steps":["promote db2"],"notes":["db3 lags"]}]}""";

    @RegisterExtension
    final ScriptedClient client = new ScriptedClient();

    /** The replies to successive reads of the job. The last is repeated. */
    private final Deque<Reply> reads = new ArrayDeque<>();

    private static Reply job(String state, String stepState, String otherFields) {
        boolean hasEnded = List.of("succeeded", "cancelled", "expired").contains(state);
        return Reply.json("""
                {"id":7,"kind":"drill","title":"drill","state":"%s","endedAt":%s,"clusters":["shop"],%s
                 "work":[{"cluster":"shop","state":"%4$s",
                          "steps":[{"description":"promote db2","state":"%4$s","attempts":1}]}]}""".formatted(state, hasEnded ? "\"2030-01-01T00:00:00Z\"" : "null", otherFields, stepState));
    }

    @BeforeEach
    void script() {
        client.node
                .answer(DRY_RUN, PLAN)
                .answer("v2/jobs", job("running", "running", ""))
                .script(request -> nextRead());
    }

    private synchronized Reply nextRead() {
        return reads.size() > 1 ? reads.remove() : reads.element();
    }

    private ScriptedClient.Result follow(String commandLine) {
        return client.run(RecordedTerminal.interactive(30), commandLine);
    }

    private JsonNode bodyOf(String uri) throws IOException {
        return JsonTree.parse(client.node.requests().stream()
                .filter(request -> request.uri().equals(uri))
                .map(ScriptedNode.Request::body)
                .findFirst()
                .orElseThrow());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            drill shop pay-* --tag env=qa --concurrency 2 --skip-blocked \
                | {'kind':'drill','clusters':['shop','pay-*'],'tag':'env=qa','concurrency':2,'skipBlocked':true}
            takeover shop --to db2 --at 2030-03-01T02:00Z --window 10m \
                | {'kind':'takeover','clusters':['shop'],'parameters':{'target':'db2:3306'},\
            'at':'2030-03-01T02:00Z','windowSeconds':600}
            takeover --clusters a,b --at now -r patch | {'kind':'takeover','clusters':['a','b'],'reason':'patch'}
            rolling-restart -a shop --back --warm-up 0 --restart-timeout 1h \
                | {'kind':'rolling-restart','clusters':['shop'],\
            'parameters':{'back':'true','warmUpSeconds':'0','timeoutSeconds':'3600'}}
            rolling-upgrade shop --to-version 8.4 \
                | {'kind':'rolling-restart','clusters':['shop'],'parameters':{'version':'8.4'}}
            evacuate --data-center east | {'kind':'evacuate','parameters':{'dataCenter':'east'}}
            evacuate --host h1 shop | {'kind':'evacuate','clusters':['shop'],'parameters':{'host':'h1'}}
            evacuate --back 6 | {'kind':'evacuate','parameters':{'back':'6'}}
            """)
    void aDryRunSendsOnlyThePreview(String commandLine, String body) throws IOException {
        ScriptedClient.Result result = client.run(commandLine + " --dry-run");

        assertThat(result.exitCode()).as(result.stderr()).isZero();
        assertThat(client.node.paths()).containsExactly(DRY_RUN);
        assertThat(bodyOf(DRY_RUN)).isEqualTo(JsonTree.parse(body.replace('\'', '"')));
        assertThat(result.stdout()).containsSubsequence("shop", "promote db2", "db3 lags", "--plan p1");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "graceful-master-takeover shop --at 2030-03-01T02:00Z",
                "takeover shop --at=",
                "takeover shop --window 5m",
                "takeover --tag env=qa",
                "drill",
                "drill shop --to=",
                "drill shop --skip-blocked=false",
                "drill shop --concurrency 0",
                "drill shop --watch",
                "rolling-restart shop --to-version 8.4",
                "rolling-restart shop --warm-up soon",
                "rolling-upgrade shop",
                "evacuate",
                "evacuate --host h1 --data-center east",
                "evacuate --host h1 --tag=",
                "evacuate --host h1 --alias=",
                "evacuate --host h1 --pattern shop",
                "evacuate --back",
                "cancel-job",
                "cancel-job all",
                "cancel-job 7 --dry-run"
            })
    void aUsageErrorSendsNothing(String commandLine) {
        client.variables.put("QUORATE_INSTANCE", "db1");

        assertThat(client.run(commandLine).exitCode()).isEqualTo(2);
        assertThat(client.node.paths()).isEmpty();
    }

    /** A node whose previews have the given plan IDs, and which starts only the plan {@code p2}. */
    private static Function<ScriptedNode.Request, Reply> changingPlans(String... planIds) {
        Iterator<String> ids = List.of(planIds).iterator();
        return request -> {
            if (request.uri().equals(DRY_RUN)) {
                return Reply.json(PLAN.replace("p1", ids.next()));
            }
            return request.body().contains("p2")
                    ? job("running", "running", "")
                    : Reply.json(409, "{\"type\":\"urn:quorate:problem:refused-by-state\",\"detail\":\"changed\"}");
        };
    }

    @ParameterizedTest
    @CsvSource({
        "--yes, p1 p2, 0, 2, 2",
        "--yes, p1 p1 p2, 0, 3, 2",
        "--yes, p1 p3 p4, 1, 3, 3",
        "--plan=p1, p1, 1, 1, 1"
    })
    void aChangedPlanIsShownAndStartedUnlessAPlanWasNamed(
            String option, String planIds, int exitCode, int starts, int shownPlans) {
        try (ScriptedNode node = new ScriptedNode().script(changingPlans(planIds.split(" ")))) {
            client.variables.put("QUORATE_API", node.address());

            ScriptedClient.Result result = client.run("drill shop --detach " + option);

            assertThat(result.exitCode()).as(result.stderr()).isEqualTo(exitCode);
            assertThat(node.paths()).filteredOn("v2/jobs"::equals).hasSize(starts);
            assertThat(result.stderr().lines().filter(line -> line.contains("promote db2")))
                    .hasSize(shownPlans);
        }
    }

    @Test
    void runsThePlanThatItShowedAndFollowsItAcrossAChangeOfLeader() throws IOException {
        reads.addAll(List.of(
                job("running", "running", ""),
                Reply.json(504, "{\"type\":\"urn:quorate:problem:outcome-unknown\",\"detail\":\"leader lost\"}"),
                Reply.droppedConnection(),
                job("succeeded", "done", "")));

        ScriptedClient.Result result = follow("drill shop --output json");

        assertThat(result.exitCode()).isZero();
        assertThat(bodyOf("v2/jobs").path("planId").asText()).isEqualTo("p1");
        assertThat(result.stderr()).containsOnlyOnce("running ").containsSubsequence("leader lost", "done ");
        assertThat(JsonTree.parse(result.stdout()).path("state").asText()).isEqualTo("succeeded");
    }

    @ParameterizedTest
    @ValueSource(strings = {"stopped", "cancelled", "expired"})
    void aJobThatDoesNotSucceedHasItsOwnExitCode(String state) {
        reads.add(job("stopped", "running", "\"isWorking\":true,"));
        reads.add(job(state, "stopped", "\"message\":\"db2 \\u001b[2Jis down\","));

        ScriptedClient.Result result = follow("drill shop");

        assertThat(result.exitCode()).isEqualTo(JobCommands.EXIT_UNSUCCESSFUL);
        assertThat(result.stdout()).contains(state, "is down").doesNotContain("\u001b");
    }

    @Test
    void aDrillThatDidNotPassIsNoSuccess() {
        String report = "\"drill\":{\"verdict\":\"failed\",\"lostRows\":2},\"steps\"";
        reads.add(Reply.json(job("succeeded", "done", "").body().replace("\"steps\"", report)));

        ScriptedClient.Result result = follow("job 7 --follow");

        assertThat(result.exitCode()).isEqualTo(JobCommands.EXIT_UNSUCCESSFUL);
        assertThat(result.stdout()).contains("failed", "lost rows 2");
    }

    @Test
    void lostContactIsNeitherSuccessNorFailure() {
        reads.add(Reply.text(500, "proxy error"));

        ScriptedClient.Result result = follow("drill shop");

        assertThat(result.exitCode()).isEqualTo(JobCommands.EXIT_UNKNOWN);
        assertThat(result.stderr()).contains("job 7");
    }

    @Test
    void startsNothingIfTheUserDeclinesOrAClusterIsBlocked() {
        assertThat(client.run(RecordedTerminal.answering("n"), "drill shop").exitCode())
                .isEqualTo(1);
        client.node.answer(DRY_RUN, PLAN.replace("true", "false").replace("notes", "obstacles"));
        ScriptedClient.Result blocked = client.run("drill shop --yes");

        assertThat(blocked.exitCode()).isEqualTo(1);
        assertThat(blocked.stdout()).contains("db3 lags");
        assertThat(client.node.paths()).containsOnly(DRY_RUN);
    }

    @Test
    void doesNotWaitForAScheduledOrDetachedJob() {
        assertThat(client.run(RecordedTerminal.answering("y"), "drill shop --detach")
                        .exitCode())
                .isZero();
        client.node.answer(
                "v2/jobs",
                job("scheduled", "pending", "\"schedule\":{\"at\":\"2030-03-01T02:00:00Z\",\"localTime\":\"03:00\"},"));
        ScriptedClient.Result scheduled = client.run("takeover shop --at 2030-03-01T03:00+01:00");

        assertThat(scheduled.exitCode()).isZero();
        assertThat(scheduled.stdout()).contains("2030-03-01 02:00:00 UTC", "cancel-job 7");
        assertThat(client.node.paths()).containsOnly(DRY_RUN, "v2/jobs");
    }

    @Test
    void resumeFollowsTheJobAndCancelWaitsForTheCleanup() {
        client.node.answer("v2/jobs/7/resume?acceptWarnings=true", job("running", "stopped", ""));
        client.node.answer("v2/jobs/7/cancel", job("cancelling", "stopped", ""));
        reads.add(job("cancelled", "cancelled", ""));

        assertThat(follow("resume-job 7 --accept-warnings").exitCode()).isEqualTo(JobCommands.EXIT_UNSUCCESSFUL);
        ScriptedClient.Result cancelled = follow("cancel 7");
        assertThat(cancelled.exitCode()).isZero();
        assertThat(cancelled.stdout()).contains("cancelled");
    }

    @Test
    void proxiesTellsNoServersFromUnknownServers() {
        client.node.answer("v2/clusters/shop/proxies?limit=1000", """
                {"items":[{"cluster":"shop","name":"a","type":"haproxy","condition":"misrouted","writers":[],
                           "readers":["db2:3306"],"problem":null},
                          {"cluster":"shop","name":"b","type":"haproxy","condition":"failing","problem":"down"}]}""");

        assertThat(client.run("proxies shop").stdout().lines())
                .containsExactly(
                        "shop\ta\thaproxy\tmisrouted\tnone\tdb2:3306\t-",
                        "shop\tb\thaproxy\tfailing\tunknown\tunknown\tdown");
    }

    @Test
    void listsTheJobsOfAClusterWithTheIdFirst() {
        client.node.answer(
                "v2/jobs?limit=1000&cluster=shop",
                "{\"items\":[" + job("running", "running", "").body() + "]}");

        assertThat(client.run("jobs shop").stdout()).startsWith("7\tdrill\tshop\trunning\t");
    }
}
