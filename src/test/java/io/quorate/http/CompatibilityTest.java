package io.quorate.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.consensus.log.FakeNodeCluster;
import io.quorate.http.server.ApiRoutes;
import io.quorate.http.server.SharedResources;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Checks that docs/reference/compatibility.md lists only implemented features as available. */
class CompatibilityTest {

    private static final Path PAGE = Path.of("docs/reference/compatibility.md");

    private static CompatibilityPage page() {
        try (TestNode node = new TestNode(FakeNodeCluster.ofThree())) {
            HttpSettings settings = HttpSettingsFixtures.onLoopback(0);
            return new CompatibilityPage(ApiRoutes.table(
                    node.system, node.ports, settings, SharedResources.of(node.system, settings, node.ports)));
        }
    }

    private static Map<String, String> statesByRow(String text) {
        Map<String, String> rows = new HashMap<>();
        String section = "";
        for (String line : text.lines().toList()) {
            section = line.startsWith("### ") ? line : section;
            String[] columns = line.split("\\|");
            if (columns.length == 3) {
                rows.put(section + columns[1], columns[2].strip());
            }
        }
        return rows;
    }

    @Test
    void pageMatchesTheImplementation() throws IOException {
        String generatedPage = page().text();
        if (Boolean.getBoolean("compatibility.write")) {
            Files.writeString(PAGE, generatedPage);
        }
        Map<String, String> documentedStates = statesByRow(Files.readString(PAGE));
        Map<String, String> actualStates = statesByRow(generatedPage);
        assertThat(documentedStates.keySet()).isEqualTo(actualStates.keySet());
        List<String> mismatches = new ArrayList<>();
        documentedStates.forEach((row, state) -> {
            // A "not yet" entry may be out of date. Regenerating the page corrects it.
            if (!state.equals(actualStates.get(row)) && !state.equals(CompatibilityPage.NOT_YET_IMPLEMENTED)) {
                mismatches.add(
                        row + ": the page says '" + state + "', but the code says '" + actualStates.get(row) + "'");
            }
        });
        assertThat(mismatches)
                .as("to regenerate the page, run: mvn test -Dtest=CompatibilityTest -Dcompatibility.write=true")
                .isEmpty();
    }

    @Test
    void everyRemarkMatchesAnEndpointOrCommand() {
        CompatibilityPage page = page();
        assertThat(page.text()).contains("## Endpoints").contains("## Commands");
        assertThat(page.unusedRemarks()).isEmpty();
    }

    @Test
    void endpointAndCommandListsAreComplete() {
        long endpointCount = CompatibilityPage.lines("/compatibility/endpoints.txt").stream()
                .filter(line -> !line.startsWith("["))
                .mapToLong(line -> line.split(" = ").length)
                .sum();
        assertThat(endpointCount)
                .as("245 endpoints from orchestrator and 5 from Percona's fork")
                .isEqualTo(250);
        List<String> commands = CompatibilityPage.lines("/compatibility/commands.txt");
        int perconaSectionIndex = commands.indexOf("[Percona's orchestrator-client]");
        assertThat(perconaSectionIndex - 1)
                .as("number of orchestrator-client commands")
                .isEqualTo(105);
        String testedLines = String.join("\n", CompatibilityPage.lines("/compatibility/old-client-lines.txt")) + "\n";
        assertThat(commands.subList(1, perconaSectionIndex + 2).stream()
                        .filter(name -> !name.startsWith("["))
                        .filter(name -> !testedLines.contains("-c " + name + " ")))
                .as("commands without a test line in old-client-lines.txt")
                .isEmpty();
    }
}
