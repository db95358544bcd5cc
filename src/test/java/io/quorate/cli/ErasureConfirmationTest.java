package io.quorate.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.ScriptedNode;
import io.quorate.client.ScriptedNode.Reply;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

class ErasureConfirmationTest {

    private static final String REPLICA =
            "{\"Key\":{\"Hostname\":\"db3\",\"Port\":3306},\"MasterKey\":{\"Hostname\":\"db1\",\"Port\":3306}}";
    private static final String PLAN = """
            {"PlanId":"p1","Operation":"erase db3","Risks":["db3 holds `orders\\u001b[2J`"],"Steps":[]}""";
    private static final String QUESTION = "[y/N]";

    private volatile Reply dryRun = Reply.ok(PLAN);
    private final ScriptedNode node =
            new ScriptedNode().script(request -> request.uri().contains("dryRun=true") ? dryRun : Reply.ok(REPLICA));

    @AfterEach
    void stop() {
        node.close();
    }

    static Stream<String> erasingCommands() {
        return Stream.of(
                "add-replica shop db3 --erase",
                "rebuild db3 --erase",
                "rejoin db3 --clone",
                "rejoin db3 --rewind",
                "gtid-errant-reset-master db3",
                "-c gtid-errant-reset-primary -i db3");
    }

    private int run(RecordedTerminal terminal, String command) {
        return terminal.run(Map.of("QUORATE_API", node.address()), List.of(command.split(" ")));
    }

    private List<String> changes() {
        return node.paths().stream()
                .filter(path -> !path.matches("(v2|instance)/.*|.*dryRun=true"))
                .toList();
    }

    @ParameterizedTest
    @MethodSource("erasingCommands")
    void runsThePlanThatTheUserConfirmed(String command) {
        RecordedTerminal terminal = RecordedTerminal.answering("y");

        assertThat(run(terminal, command)).isZero();

        assertThat(terminal.stderr()).containsSubsequence("orders", QUESTION).doesNotContain("\u001b[2J");
        assertThat(terminal.stdout()).doesNotContain("orders");
        assertThat(changes()).singleElement().asString().endsWith("planId=p1");
    }

    /** The end of the input reads as an empty line. */
    @ParameterizedTest
    @MethodSource("erasingCommands")
    void anyOtherAnswerChangesNothing(String command) {
        for (String answer : List.of("", "n", "yes please")) {
            assertThat(run(RecordedTerminal.answering(answer), command)).isEqualTo(1);
        }
        assertThat(changes()).isEmpty();
    }

    @ParameterizedTest
    @MethodSource("erasingCommands")
    void doesNotAskWithYes(String command) {
        RecordedTerminal terminal = RecordedTerminal.answering("n");
        RecordedTerminal script = RecordedTerminal.nonInteractive();

        assertThat(List.of(run(terminal, command + " --yes"), run(script, command + " --yes")))
                .containsOnly(0);

        assertThat(terminal.stderr() + script.stderr()).doesNotContain(QUESTION);
        assertThat(changes()).hasSize(2);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "add-replica shop db3 --erase",
                "rebuild db3 --erase",
                "rebuild db3 --erase --plan p1",
                "rejoin db3 --clone",
                "gtid-errant-reset-master db3",
                "-c rebuild -i db3 --erase"
            })
    void aScriptErasesNothingWithoutYes(String command) {
        RecordedTerminal script = RecordedTerminal.nonInteractive();

        assertThat(run(script, command)).isNotZero();

        assertThat(node.paths()).isEmpty();
        assertThat(script.stderr()).contains("--yes");
    }

    @Test
    void aScriptsRewindWithoutYesConfirmsNoPlan() {
        assertThat(run(RecordedTerminal.nonInteractive(), "rejoin db3 --rewind"))
                .isZero();

        assertThat(changes()).singleElement().asString().doesNotContain("planId");
    }

    @Test
    void anOrchestratorScriptSendsOneRequestAndGetsNoPlan() {
        RecordedTerminal script = RecordedTerminal.nonInteractive();

        assertThat(run(script, "-c gtid-errant-reset-master -i db3")).isZero();

        assertThat(node.paths()).hasSize(1);
        assertThat(script.stderr()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"add-replica shop db3", "rejoin db3", "rebuild db3 --erase --dry-run"})
    void doesNotAskIfNothingIsErased(String command) {
        assertThat(run(RecordedTerminal.answering("n"), command)).isZero();
    }

    @ParameterizedTest
    @MethodSource("erasingCommands")
    void aRefusedOrChangedPlanIsNotOffered(String command) {
        RecordedTerminal terminal = RecordedTerminal.answering("y");

        assertThat(run(terminal, command + " --plan p0")).isEqualTo(1);
        dryRun = Reply.error(500, "has replicas", "null");
        assertThat(run(terminal, command)).isEqualTo(1);

        assertThat(terminal.stderr()).doesNotContain(QUESTION);
        assertThat(changes()).isEmpty();
    }

    @Test
    void asksForAnEarlierPlanToo() {
        assertThat(run(RecordedTerminal.answering("n"), "rebuild db3 --erase --plan p1"))
                .isEqualTo(1);
        assertThat(run(RecordedTerminal.answering("y"), "rebuild db3 --erase --plan p1"))
                .isZero();

        assertThat(changes()).hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "rebuild db3 --erase --yes=no",
                "rejoin db3 --clone=false",
                "purge-binary-logs db3 latest --force=false"
            })
    void aNegatedFlagIsAUsageError(String command) {
        assertThat(run(RecordedTerminal.answering("y"), command)).isEqualTo(2);
        assertThat(changes()).isEmpty();
    }
}
