package io.quorate.model.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.consensus.statemachine.tags.ReservedTags;
import io.quorate.model.ServerStatus;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class ConditionTest {

    private static final Path DOC = Path.of("docs/reference/server-conditions.md");

    @Test
    void everyReservedTagHasARow() {
        assertThat(Stream.of(Condition.values())
                        .flatMap(condition -> condition.entries().stream()
                                .map(type -> ReservedTags.of(type).name())))
                .hasSameElementsAs(
                        ReservedTags.rows().stream().map(ReservedTags.Row::name).toList());
    }

    @ParameterizedTest
    @EnumSource
    void everyStatusHasARow(ServerStatus.State status) {
        assertThat(Condition.of(status).answer(Use.READS))
                .isEqualTo(status.name().startsWith("FENCE") ? Answer.NO : Answer.YES);
    }

    @ParameterizedTest
    @EnumSource
    void aTakeoverIsAtLeastAsStrictAsAFailover(Condition condition) {
        assertThat(condition.answer(Use.TAKEOVER)).isGreaterThanOrEqualTo(condition.answer(Use.FAILOVER));
    }

    /** A commit that only such a replica has acknowledged would block the failover. */
    @ParameterizedTest
    @EnumSource
    void aReplicaThatCannotPassCommitsOnIsNotPreferredAsAcknowledger(Condition condition) {
        assertThat(condition.answer(Use.CATCH_UP) == Answer.NO && condition.answer(Use.ACKNOWLEDGE) == Answer.YES)
                .isFalse();
    }

    /** To regenerate the manual's table, run with {@code -Dquorate.write=true}. */
    @Test
    void theManualsTableIsCurrent() throws IOException {
        String table =
                "| Condition | Failover | Takeover | Catch-up | Source | Copy | Acknowledge | Reads | Restart | Erase |\n"
                        + "|---".repeat(Use.values().length + 1) + "|\n"
                        + Stream.of(Condition.values()).map(ConditionTest::row).collect(Collectors.joining());
        String start = "<!-- conditions -->\n";
        String doc = Files.readString(DOC);
        int from = doc.indexOf(start) + start.length();
        int to = doc.indexOf("<!-- end of conditions -->");
        if (Boolean.getBoolean("quorate.write")) {
            Files.writeString(DOC, doc.substring(0, from) + table + doc.substring(to));
        } else {
            assertThat(doc.substring(from, to)).isEqualTo(table);
        }
    }

    private static String row(Condition condition) {
        String meaning = condition.meaning().replaceAll("\\w+_\\w+|Promotion\\w+", "`$0`");
        String records = Stream.concat(
                        condition.entries().stream()
                                .map(type -> ReservedTags.of(type).name()),
                        Stream.of(ServerStatus.State.values())
                                .filter(status -> Condition.of(status) == condition)
                                .map(status -> status.name().toLowerCase(Locale.ROOT)))
                .map(name -> "`" + name + "`")
                .collect(Collectors.joining(", "));
        return "| " + meaning.substring(0, 1).toUpperCase(Locale.ROOT) + meaning.substring(1)
                + (records.isEmpty() ? "" : " (" + records + ")")
                + Stream.of(Use.values())
                        .map(use -> switch (condition.answer(use)) {
                            case YES -> " |";
                            case LAST_RESORT -> " | last";
                            case IF_NAMED -> " | named";
                            case NO -> " | no";
                        })
                        .collect(Collectors.joining())
                + " |\n";
    }
}
