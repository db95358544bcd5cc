package io.quorate.consensus.statemachine.tags;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.model.ReservedStatuses;
import io.quorate.model.ServerStatus;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checks the manual against the tables of reserved tags and statuses. */
class ReservedTagsTest {

    private static final Path DOC = Path.of("docs/reference/backup.md");

    @Test
    void theManualDescribesEveryTag() throws IOException {
        assertThat(Files.readString(Path.of("docs/reference/recovery/README.md")))
                .contains(ReservedTags.rows().stream()
                        .map(row -> "`" + row.name() + "`")
                        .toList());
    }

    /** To regenerate the manual's table, run with {@code -Dquorate.write=true}. */
    @Test
    void theManualsTableIsCurrent() throws IOException {
        Map<String, List<String>> namesByRule = Stream.concat(
                        ReservedTags.rows().stream().map(ReservedTagsTest::describe),
                        Stream.of(ServerStatus.State.values()).map(ReservedTagsTest::describe))
                .collect(Collectors.groupingBy(
                        Line::rule, LinkedHashMap::new, Collectors.mapping(Line::name, Collectors.toList())));
        String table = namesByRule.entrySet().stream()
                .map(rule -> rule.getKey().formatted(String.join("`, `", rule.getValue())))
                .collect(Collectors.joining(
                        "",
                        "| Kind | Names | Restore, if the server lacks it | A request may |\n|---|---|---|---|\n",
                        ""));
        String start = "<!-- reserved state -->\n";
        String doc = Files.readString(DOC);
        int from = doc.indexOf(start) + start.length();
        int to = doc.indexOf("<!-- end of reserved state -->");
        if (Boolean.getBoolean("quorate.write")) {
            Files.writeString(DOC, doc.substring(0, from) + table + doc.substring(to));
        } else {
            assertThat(doc.substring(from, to)).isEqualTo(table);
        }
    }

    private static Line describe(ReservedTags.Row row) {
        String restore = switch (row.onRestore()) {
            case ADD -> "Added";
            case ADD_AS_FAILED_COPY -> "Added as a failed copy";
            case DROP -> "Dropped, with a warning";
        };
        String request = switch (row.onRequest()) {
            case NOTHING -> "Read";
            case REMOVE -> "Read, remove";
            case REMOVE_AFTER_JOB -> "Read; remove unless its job is open";
            case REMOVE_AFTER_REWIND -> "Read; remove unless a rewind is unfinished";
            case SET_OR_REMOVE -> "Read, set, remove";
        };
        return new Line("Tag", row.name(), restore, request);
    }

    private static Line describe(ServerStatus.State state) {
        ReservedStatuses.Row row = ReservedStatuses.of(state);
        String restore = switch (row.onRestore()) {
            case ADD_IF_CONFIRMED -> "Added if the fence still applies";
            case DROP -> "Dropped";
        };
        String request = switch (row.onRequest()) {
            case NOTHING -> "Read";
            case RELEASE -> "Read, release";
        };
        return new Line("Status", state.name().toLowerCase(Locale.ROOT), restore, request);
    }

    private record Line(String kind, String name, String restore, String request) {

        /** The table row, with a placeholder for the names that share it. */
        String rule() {
            return "| " + kind + " | `%s` | " + restore + " | " + request + " |\n";
        }
    }
}
