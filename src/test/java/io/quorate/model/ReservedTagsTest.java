package io.quorate.model;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.reflect.Field;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checks the tables of reserved tags and statuses against the source, and the manual against the tables. */
class ReservedTagsTest {

    private static final Path SOURCES = Path.of("src/main/java");
    private static final Path DOC = Path.of("docs/reference/backup.md");
    private static final Pattern TAG_CONSTANT = Pattern.compile("static final String ((?:\\w+_)?TAG) =");

    /** Captures the second argument, which is the tag's name. */
    private static final Pattern TAG_WRITE =
            Pattern.compile("new (?:MetadataChange\\.)?PutTag\\(\\s*[^,]+,\\s*([^,]+),");

    /** Writes the tags of its callers, which pass constants. */
    private static final String COPY_PACKAGE = "io/quorate/control/act/operations/run/";

    private static List<Path> sources() throws IOException {
        try (Stream<Path> files = Files.walk(SOURCES)) {
            return files.filter(file -> file.toString().endsWith(".java")).toList();
        }
    }

    @Test
    void theRowsAreExactlyTheTagConstantsInTheSource() throws Exception {
        Set<String> declaredTags = new TreeSet<>();
        for (Path file : sources()) {
            Matcher constant = TAG_CONSTANT.matcher(Files.readString(file));
            while (constant.find()) {
                String className =
                        SOURCES.relativize(file).toString().replace(".java", "").replace('/', '.');
                Field field = Class.forName(className).getDeclaredField(constant.group(1));
                field.setAccessible(true);
                declaredTags.add((String) field.get(null));
            }
        }
        assertThat(ReservedTags.rows()).extracting(ReservedTags.Row::name).hasSameElementsAs(declaredTags);
    }

    /** The services write the tags of operators. All other code must use a constant that the test above finds. */
    @Test
    void quorateWritesOnlyTagsThatHaveAConstant() throws IOException {
        List<String> names = new ArrayList<>();
        for (Path file : sources()) {
            if (!file.startsWith(SOURCES.resolve("io/quorate/service"))) {
                TAG_WRITE
                        .matcher(Files.readString(file))
                        .results()
                        .map(write -> write.group(1))
                        .filter(name -> !(name.equals("tag") && file.startsWith(SOURCES.resolve(COPY_PACKAGE))))
                        .forEach(names::add);
            }
        }
        assertThat(names).isNotEmpty().allMatch(name -> name.matches("(\\w+\\.)?(\\w+_)?TAG"));
    }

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
        String table = Stream.concat(
                        ReservedTags.rows().stream().map(ReservedTagsTest::describe),
                        Stream.of(ServerStatus.State.values()).map(ReservedTagsTest::describe))
                .collect(Collectors.joining(
                        "",
                        "| State | In a backup | Restore, if the server lacks it | `--replace`, if the server has it"
                                + " | A request may |\n|---|---|---|---|---|\n",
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

    private static String describe(ReservedTags.Row row) {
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
        return line("Tag `" + row.name() + "`", restore, request);
    }

    private static String describe(ServerStatus.State state) {
        ReservedStatuses.Row row = ReservedStatuses.of(state);
        String restore = switch (row.onRestore()) {
            case ADD_IF_CONFIRMED -> "Added if the fence still applies";
            case DROP -> "Dropped";
        };
        String request = switch (row.onRequest()) {
            case NOTHING -> "Read";
            case RELEASE -> "Read, release";
        };
        return line("Status `" + state.name().toLowerCase(Locale.ROOT) + "`", restore, request);
    }

    private static String line(String subject, String restore, String request) {
        return "| " + subject + " | Saved | " + restore + " | Kept | " + request + " |\n";
    }
}
