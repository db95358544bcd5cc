package io.quorate.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.UserManual;
import io.quorate.control.act.operations.plan.RefusalCode;
import io.quorate.service.api.v2.ProblemCode;
import io.quorate.service.catalog.OperationCatalog;
import io.quorate.service.catalog.OperationKind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checks that no operation, option or error that the manual shows disappears. {@code -Dquorate.write=true} adds new names to the list, removing none. */
class ApiNamesTest {

    private static final Path PINNED_NAMES_FILE = Path.of("src/test/resources/compatibility/api-v2-names.txt");

    @Test
    void everyPinnedNameStillExists() throws IOException {
        Set<String> currentNames = new TreeSet<>();
        for (OperationKind kind : OperationCatalog.ALL) {
            currentNames.add("operation " + kind.name() + " " + kind.serverRoles());
            kind.options()
                    .forEach(option ->
                            currentNames.add("option " + kind.name() + "." + option.name() + ": " + option.kind()));
        }
        Stream.of(ProblemCode.values())
                .forEach(code -> currentNames.add("problem " + code.apiName() + " " + code.status()));
        Stream.of(RefusalCode.values()).forEach(code -> currentNames.add("refusal " + code.apiName()));

        UserManual manual = UserManual.read();
        currentNames.removeIf(line -> !manual.shows(line.replaceFirst("^\\w+ (?:[\\w-]+\\.)?([\\w-]+).*", "$1")));

        Set<String> pinnedNames = new TreeSet<>(Files.readAllLines(PINNED_NAMES_FILE));
        if (Boolean.getBoolean("quorate.write")) {
            pinnedNames.addAll(currentNames);
            Files.write(PINNED_NAMES_FILE, pinnedNames);
        }
        assertThat(pinnedNames)
                .isNotEmpty()
                .filteredOn(name -> !currentNames.contains(name))
                .isEmpty();
    }
}
