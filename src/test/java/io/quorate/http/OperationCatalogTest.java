package io.quorate.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import io.quorate.control.act.operations.plan.Operation;
import io.quorate.control.act.operations.plan.provision.Rebuild;
import io.quorate.control.act.operations.run.OperationReport;
import io.quorate.model.InstanceKey;
import io.quorate.service.catalog.OperationCatalog;
import io.quorate.service.catalog.OperationKind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class OperationCatalogTest {

    private static final Map<String, String> SAMPLE_VALUE_BY_OPTION_KIND =
            Map.of("flag", "true", "source, replica", "replica", "transactions", "");

    @Test
    void everyOperationHasExactlyOneCatalogEntry() {
        List<String> operationClassNames = new ClassFileImporter()
                        .withImportOption(new ImportOption.DoNotIncludeTests())
                        .importPackages("io.quorate.control.act.operations", "io.quorate.control.act.recovery")
                        .stream()
                        .filter(type ->
                                type.isAssignableTo(Operation.class) && !type.isInterface() && type.isTopLevelClass())
                        .map(JavaClass::getName)
                        .toList();
        assertThat(OperationCatalog.ALL).extracting(OperationKind::name).doesNotHaveDuplicates();
        assertThat(OperationCatalog.ALL)
                .flatExtracting(kind -> Stream.concat(
                                Stream.of(""), kind.options().stream().map(option -> option.name()))
                        .map(flag -> sampleOperation(kind, flag).getClass().getName())
                        .distinct()
                        .toList())
                // rejoin --clone is another name for a rebuild.
                .containsExactlyInAnyOrderElementsOf(
                        Stream.concat(operationClassNames.stream(), Stream.of(Rebuild.class.getName()))
                                .toList());
    }

    @Test
    void clientAndCatalogListTheSameOperationCommands() throws IOException {
        List<String> clientCommands =
                Files.readAllLines(Path.of("src/main/resources/io/quorate/cli/commands.txt")).stream()
                        .map(line -> line.split(" \\| "))
                        .filter(row -> row.length > 2 && row[1].equals("planned"))
                        .map(row -> firstPathSegment(row[2]))
                        .filter(name -> !name.matches("(graceful|force)-master-.*"))
                        .toList();
        List<List<String>> catalogCommands = OperationCatalog.ALL.stream()
                .flatMap(kind -> kind.commands().stream())
                .map(command -> command.names().stream()
                        .map(OperationCatalogTest::firstPathSegment)
                        .toList())
                .toList();
        assertThat(catalogCommands).allSatisfy(synonyms -> assertThat(synonyms).containsAnyElementsOf(clientCommands));
        assertThat(clientCommands)
                .isSubsetOf(catalogCommands.stream().flatMap(List::stream).toList());
    }

    @Test
    void everyV1CommandRunsTheOperationThatTheCatalogAssignsToIt() {
        try (TestNode node = new TestNode()) {
            for (OperationKind kind : OperationCatalog.ALL) {
                for (OperationKind.Command command : kind.commands()) {
                    for (String name : command.names()) {
                        if (name.endsWith("/")) {
                            // A trailing slash marks the form without a target. Its default target may differ from the
                            // sample.
                            continue;
                        }
                        String pathSuffix =
                                kind.targetRole().isPresent() ? "/db3/3306" : name.contains(":") ? "/3" : "";
                        Operation expected = sampleOperation(kind, /* flagToSet= */ "");
                        node.operations.requests.clear();
                        node.operations.willReport(new OperationReport.InterruptedRun(expected, "not run"));
                        node.get("/api/" + firstPathSegment(name) + "/db2/3306" + pathSuffix);
                        assertThat(node.operations.requests)
                                .as(name)
                                .singleElement()
                                .satisfies(request -> {
                                    assertThat(request.operation()).hasSameClassAs(expected);
                                    assertThat(request.operation().namedServers())
                                            .isEqualTo(expected.namedServers());
                                });
                    }
                }
            }
        }
    }

    private static String firstPathSegment(String path) {
        return path.split("/")[0];
    }

    private static Operation sampleOperation(OperationKind kind, String flagToSet) {
        Map<String, String> options = new HashMap<>();
        kind.options()
                .forEach(option ->
                        options.put(option.name(), SAMPLE_VALUE_BY_OPTION_KIND.getOrDefault(option.kind(), "3")));
        options.replaceAll((name, value) -> value.equals("true") ? String.valueOf(name.equals(flagToSet)) : value);
        return kind.createOperation(new InstanceKey("db2", 3306), Optional.of(new InstanceKey("db3", 3306)), options);
    }
}
