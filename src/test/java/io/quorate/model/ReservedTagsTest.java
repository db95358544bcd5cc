package io.quorate.model;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ReservedTagsTest {

    private static final Pattern TAG_CONSTANT = Pattern.compile("String (?:\\w+_)?TAG = \"([^\"]+)\"");

    /** {@code apply} would delete a tag that is missing from the list, and with it Quorate's record of pending work. */
    @Test
    void everyTagThatQuorateSetsIsReserved() throws IOException {
        List<String> names = new ArrayList<>();
        try (Stream<Path> files = Files.walk(Path.of("src/main/java"))) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                TAG_CONSTANT.matcher(Files.readString(file)).results().forEach(match -> names.add(match.group(1)));
            }
        }

        assertThat(names).contains(Acknowledgers.TAG).allMatch(ReservedTags::contains, "listed in ReservedTags");
    }
}
