package io.quorate.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.ScriptedNode;
import io.quorate.client.ScriptedNode.Reply;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ExportTransactionsTest {

    /** A purged transaction is in the total, but on no page. */
    @ParameterizedTest
    @CsvSource({"2,0", "3,1"})
    void succeedsOnlyIfThePagesHoldEveryErrantTransaction(int total, int exitCode) {
        RecordedTerminal terminal = RecordedTerminal.nonInteractive();
        try (ScriptedNode node = new ScriptedNode()
                .script(request -> Reply.json(
                        """
                {"total": %d, "next": %s, "items": [{"gtid": "u:5", "statements": ["DO 1"], "trouble": null}]}""".formatted(total, request.uri().contains("cursor") ? "null" : "\"/api/v2/x?cursor=1\"")))) {

            int actual =
                    terminal.run(Map.of("QUORATE_API", node.address()), List.of("export-transactions", "db1:3306"));

            assertThat(actual).as(terminal.stderr()).isEqualTo(exitCode);
            assertThat(terminal.stdout().contains("-- NOT EXPORTED")).isEqualTo(exitCode != 0);
        }
    }
}
