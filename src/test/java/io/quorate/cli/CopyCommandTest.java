package io.quorate.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.ScriptedNode;
import io.quorate.client.ScriptedNode.Reply;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class CopyCommandTest {

    private static final String REPLICA =
            "{\"Key\":{\"Hostname\":\"db3\",\"Port\":3306},\"MasterKey\":{\"Hostname\":\"db1\",\"Port\":3306}}";
    private static final String PLAN = """
            {"PlanId":"p1","Operation":"rebuild db3","Risks":["ALL DATA is deleted"],
             "Steps":[{"Stage":"Replace","Key":{"Hostname":"db3","Port":3306},"What":"clone db2"}]}""";
    private static final Reply INTERRUPTED = Reply.error(500, "leadership has changed", "null");

    /** The server's copy at each read. The last element is repeated. */
    private final Deque<String> copies = new ArrayDeque<>(List.of(copy("earlier", "done")));

    private final RecordedTerminal terminal = RecordedTerminal.interactive(5);
    private volatile Reply result = Reply.ok(REPLICA);
    private volatile Reply instance = Reply.json(REPLICA);
    private final ScriptedNode node = new ScriptedNode().script(request -> answer(request.uri()));

    private static String copy(String id, String phase) {
        return """
                {"id":"%s","phase":"%s","summary":"%1$s is %2$s","export":"/exports/%1$s.sql","error":"disk full"}""".formatted(id, phase);
    }

    private synchronized Reply answer(String uri) {
        if (uri.contains("/copy?")) {
            return Reply.json("{\"copy\":" + (copies.size() > 1 ? copies.remove() : copies.element()) + "}");
        }
        if (uri.contains("/progress?")) {
            return Reply.json("{\"steps\":[{\"what\":\"stop replication\",\"error\":null}]}");
        }
        if (uri.contains("dryRun=true")) {
            return Reply.ok(PLAN);
        }
        if (uri.startsWith("instance/")) {
            return instance;
        }
        return uri.contains("planId=") ? result : Reply.ok(REPLICA);
    }

    @AfterEach
    void stop() {
        node.close();
    }

    private int run(String... arguments) {
        return terminal.run(Map.of("QUORATE_API", node.address()), List.of(arguments));
    }

    @Test
    void runsThePlanThatItShowedAndReportsOnlyThisCopy() {
        copies.add(copy("new", "done"));

        assertThat(run("rebuild", "db3", "--erase", "--yes", "--donor", "db2")).isZero();

        assertThat(node.paths()).contains("rebuild/db3/3306?erase=true&donor=db2:3306&planId=p1");
        assertThat(terminal.stderr())
                .containsSubsequence("clone db2", "ALL DATA", "stop replication", "/exports/new.sql")
                .doesNotContain("earlier");
        assertThat(terminal.stdout()).contains("db3:3306<db1:3306");
    }

    @Test
    void discoversANewServerFirst() {
        instance = Reply.error(500, "unknown", "null");

        assertThat(run("add-replica", "shop", "db3", "--bandwidth", "50")).isZero();

        assertThat(node.paths())
                .containsSubsequence(
                        "instance/db3/3306?exact=true",
                        "discover/db3/3306?exact=true",
                        "add-replica/shop/db3/3306?bandwidth=50&dryRun=true",
                        "add-replica/shop/db3/3306?bandwidth=50&planId=p1");
    }

    @Test
    void aValueDoesNotCountAsAConfirmation() {
        assertThat(run("rebuild", "db3", "--erase=false")).isNotZero();
        assertThat(node.paths()).isEmpty();
    }

    @Test
    void succeedsIfTheNextLeaderFinishesTheCopy() {
        result = INTERRUPTED;
        copies.addAll(List.of(copy("new", "cloning"), copy("new", "attaching"), copy("new", "done")));

        assertThat(run("rebuild", "db3", "--erase", "--yes")).isZero();
        assertThat(node.paths()).endsWith("instance/db3/3306?exact=true");
    }

    @Test
    void failsIfTheCopyFails() {
        result = INTERRUPTED;
        copies.addAll(List.of(copy("new", "cloning"), copy("new", "attaching"), copy("new", "failed")));

        assertThat(run("rebuild", "db3", "--erase", "--yes")).isNotZero();
    }

    @Test
    void anEarlierCopyIsNoEvidenceOfSuccess() {
        result = INTERRUPTED;

        assertThat(run("rebuild", "db3", "--erase", "--yes")).isNotZero();
    }
}
