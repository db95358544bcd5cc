package io.quorate.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.ScriptedNode.Reply;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the commands {@code timeline} and {@code recoveries}. */
class HistoryCommandsTest {

    private static final String EVENT = """
            {"at":"2026-03-01T10:00:00.123Z","kind":"takeover","cluster":"shop","server":"db1:3306","user":null,
             "summary":"Switched\\nto db2","writeOutageMillis":206}""";

    private static final String TAKEOVER = """
            {"Code":"OK","Message":"","Details":{"UID":"u1","SuccessorKey":{"Hostname":"db3","Port":3306}}}""";

    @RegisterExtension
    final ScriptedClient client = new ScriptedClient();

    @Test
    void timelineSendsItsFiltersAndReadsEveryPage() {
        client.node.script(request -> Reply.json("{\"items\":[" + EVENT + "],\"next\":"
                + (request.uri().contains("cursor") ? "null" : "\"/prefix/api/v2/clusters/shop/timeline?cursor=c\"")
                + "}"));

        String output = client.run("timeline shop --server db1 --user a&b --since 2026-03-01")
                .stdout();

        assertThat(client.node.paths())
                .containsExactly(
                        "v2/clusters/shop/timeline?limit=1000&from=2026-03-01T00:00:00Z&server=db1:3306&user=a%26b",
                        "v2/clusters/shop/timeline?cursor=c");
        assertThat(output.lines())
                .hasSize(2)
                .containsOnly(
                        "2026-03-01 10:00:00\tshop\tdb1:3306\t-\ttakeover\tSwitched\\nto db2 (writes unavailable for 206 ms)");
    }

    @Test
    void timelineStopsAtTheLimit() {
        client.node.script(request -> Reply.json("{\"items\":[" + EVENT + "," + EVENT + "],\"next\":\"/x?cursor=c\"}"));

        assertThat(client.run("timeline --limit 3").stdout().lines()).hasSize(3);
    }

    @ParameterizedTest
    @ValueSource(strings = {"--since yesterday", "--since 2026-13-01", "--since=-1h", "--limit 0", "--server db1:x"})
    void timelineRefusesAnInvalidFilter(String option) {
        assertThat(client.run("timeline " + option).exitCode()).isEqualTo(2);
        assertThat(client.node.requests()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "90m, 2026-03-01T08:30:00Z",
        "1w, 2026-02-22T10:00:00Z",
        "2026-02-01 07:00:12, 2026-02-01T07:00:12Z",
        "2026-02-01T07:00-02:00, 2026-02-01T09:00:00Z"
    })
    void parsesTheStartOfTheTimeline(String text, Instant expected) {
        assertThat(TimeArguments.pastTime(text, Instant.parse("2026-03-01T10:00:00Z")))
                .contains(expected);
    }

    @Test
    void recoveriesOfAClusterKeepTheScriptFormatAndShowTheOutageInTheTable() {
        String entries = """
                [{"Id":7,"UID":"u7","RecoveryStartTimestamp":"2026-03-01","AnalysisEntry":
                  {"AnalyzedInstanceKey":{"Hostname":"db1","Port":3306},"Analysis":"DeadMaster"}}]""";
        client.node
                .answer("audit-recovery", entries)
                .answer("audit-recovery/uid/u7", entries)
                .answer(
                        "v2/clusters/shop/recoveries?limit=20",
                        "{\"items\":[{\"uid\":\"u7\",\"label\":\"Planned takeover\",\"writeOutageMillis\":4250}]}");

        assertThat(client.run("recoveries shop")).isEqualTo(client.run("recoveries"));
        assertThat(client.run("recoveries shop --output table").stdout())
                .containsPattern("4\\.25 s +db1:3306 +Planned takeover")
                .doesNotContain("DeadMaster");
    }

    @Test
    void aTakeoverReportsItsOutageOnStandardErrorOnly() {
        client.node
                .answer("graceful-master-takeover-auto/shop", TAKEOVER)
                .answer("v2/recoveries/u1", "{\"writeOutageMillis\":169}");

        ScriptedClient.Result result = client.run("takeover shop");

        assertThat(result.stdout()).isEqualTo("db3:3306");
        assertThat(result.stderr()).contains("db3:3306", "169 ms");
        assertThat(client.run("-c graceful-master-takeover-auto -a shop"))
                .isEqualTo(new ScriptedClient.Result(0, "db3:3306", ""));
        assertThat(client.run("takeover shop --output json").stderr()).isEmpty();
    }

    @Test
    void aTakeoverSucceedsIfItsOutageCannotBeRead() {
        client.node
                .answer("graceful-master-takeover-auto/shop", TAKEOVER)
                .answer("v2/recoveries/u1", ScriptedClient.UNKNOWN_PATH);

        assertThat(client.run("takeover shop")).isEqualTo(new ScriptedClient.Result(0, "db3:3306", ""));
    }
}
