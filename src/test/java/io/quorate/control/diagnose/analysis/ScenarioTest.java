package io.quorate.control.diagnose.analysis;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.model.InstanceKey;
import io.quorate.model.Topologies;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

/** Runs each file in {@code scenarios/analysis}. {@link Scenario} defines the file format and the term "near miss". */
class ScenarioTest {

    private static final List<Scenario> SCENARIOS = Scenario.readAll(Scenario.FOLDER);

    @TestFactory
    Stream<DynamicTest> eachScenarioProducesItsExpectedDiagnoses() {
        return SCENARIOS.stream()
                .map(scenario -> DynamicTest.dynamicTest(scenario.name(), () -> assertExpectedDiagnoses(scenario)));
    }

    private static void assertExpectedDiagnoses(Scenario scenario) {
        List<Diagnosis> diagnoses = diagnoses(scenario);
        String report = describe(scenario, diagnoses);
        List<String> summaryLines = scenario.expectedLines().stream()
                .filter(line -> !line.startsWith(" ") && !line.equals("nothing"))
                .toList();
        assertThat(diagnoses).as(report).hasSameSizeAs(summaryLines);
        int diagnosisIndex = -1;
        for (String line : scenario.expectedLines()) {
            if (line.startsWith(" ")) {
                checkDetail(line.strip(), diagnoses.get(diagnosisIndex), report);
            } else if (!line.equals("nothing")) {
                checkSummary(line, diagnoses.get(++diagnosisIndex), report);
            }
        }
    }

    /**
     * Returns the scenario's diagnoses, except {@code WRITABLE_REPLICA} on {@code testhost}. That host comes from
     * orchestrator's test data, where all servers are writable and no such diagnosis is expected.
     */
    private static List<Diagnosis> diagnoses(Scenario scenario) {
        return scenario.diagnose().stream()
                .filter(diagnosis -> diagnosis.code() != DiagnosisCode.WRITABLE_REPLICA
                        || !diagnosis.key().host().equals("testhost"))
                .toList();
    }

    private static String describe(Scenario scenario, List<Diagnosis> diagnoses) {
        StringBuilder text = new StringBuilder("\n" + Topologies.print(scenario.topology(), Topologies.NOW));
        for (Diagnosis diagnosis : diagnoses) {
            text.append(diagnosis)
                    .append(": ")
                    .append(diagnosis.actionability())
                    .append('\n');
            diagnosis
                    .evidence()
                    .forEach(evidence -> text.append("  ").append(evidence).append('\n'));
            diagnosis
                    .emergencyActions()
                    .forEach(action -> text.append("  ").append(action).append('\n'));
        }
        return text.toString();
    }

    /** Checks a line such as {@code db1 DeadMaster, ErrantGTIDStructureWarning: act}. The final verdict is optional. */
    private static void checkSummary(String line, Diagnosis diagnosis, String report) {
        String serverAndCodes = line.replaceFirst(": \\w+$", "");
        InstanceKey key = Topologies.key(serverAndCodes.substring(0, serverAndCodes.indexOf(' ')));
        assertThat(diagnosis.toString())
                .as(report)
                .isEqualTo(key + ": " + serverAndCodes.substring(serverAndCodes.indexOf(' ') + 1));
        if (!serverAndCodes.equals(line)) {
            assertThat(verdict(diagnosis)).as(report).isEqualTo(line.substring(serverAndCodes.length() + 2));
        }
    }

    private static String verdict(Diagnosis diagnosis) {
        if (diagnosis.isSuppressedByDowntime()) {
            return "skipped";
        }
        if (diagnosis.isIgnored()) {
            return "ignored";
        }
        return switch (diagnosis.actionability().kind()) {
            case ACTIONABLE -> "act";
            case DETECTION_ONLY -> "detect";
            case NONE -> diagnosis.actionability().reviewAt().isPresent() ? "wait" : "nothing";
        };
    }

    /**
     * Checks an indented line. Its first word selects the part of the diagnosis to compare with the rest of the line.
     */
    private static void checkDetail(String line, Diagnosis diagnosis, String report) {
        String expectedText = line.substring(line.indexOf(' ') + 1);
        switch (line.substring(0, line.indexOf(' '))) {
            case "says" ->
                assertThat(diagnosis.actionability().reason()).as(report).contains(expectedText);
            case "reads" -> assertThat(diagnosis.description()).as(report).isEqualTo(expectedText);
            case "evidence" ->
                assertThat(diagnosis.evidence().toString()).as(report).contains(expectedText);
            case "recovers" ->
                assertThat(diagnosis.actionability().recovery().orElseThrow())
                        .as(report)
                        .hasToString(expectedText);
            case "asks" -> assertThat(emergencyActions(diagnosis)).as(report).contains(expectedText);
            case "never" ->
                assertThat(emergencyActions(diagnosis)).as(report).noneMatch(action -> action.startsWith(expectedText));
            default -> throw new IllegalArgumentException("unknown expectation: " + line);
        }
    }

    /** Formats each action like {@code PROBE_REPLICAS db2 db3}. */
    private static List<String> emergencyActions(Diagnosis diagnosis) {
        return diagnosis.emergencyActions().stream()
                .map(action -> action.kind() + " "
                        + action.targets().stream().map(ScenarioTest::shortName).collect(Collectors.joining(" ")))
                .toList();
    }

    private static String shortName(InstanceKey key) {
        return key.port() == InstanceKey.DEFAULT_PORT ? key.host() : key.toString();
    }

    @Test
    void eachCodeHasAScenarioAndANearMiss() {
        Set<String> codes = new TreeSet<>();
        Arrays.stream(DiagnosisCode.values())
                .filter(RuleTableFixtures::isProducedByAnyRule)
                .forEach(code -> codes.add(code.apiName()));
        Arrays.stream(StructureWarning.values()).forEach(warning -> codes.add(warning.apiName()));

        assertThat(SCENARIOS).extracting(Scenario::demonstratedCode).containsAll(codes);
        assertThat(SCENARIOS).extracting(Scenario::nearMissCode).containsAll(codes);
    }

    @Test
    void aScenarioProducesItsCodeButItsNearMissDoesNot() {
        for (Scenario scenario : SCENARIOS) {
            Set<String> codes = codes(scenario);
            if (!scenario.demonstratedCode().isEmpty()) {
                assertThat(codes).as(scenario.name()).contains(scenario.demonstratedCode());
            }
            if (!scenario.nearMissCode().isEmpty()) {
                assertThat(codes).as(scenario.name()).doesNotContain(scenario.nearMissCode());
            }
        }
    }

    private static Set<String> codes(Scenario scenario) {
        Set<String> codes = new TreeSet<>();
        diagnoses(scenario).forEach(diagnosis -> {
            codes.add(diagnosis.code().apiName());
            diagnosis.warnings().forEach(warning -> codes.add(warning.apiName()));
        });
        if (codes.isEmpty()) {
            codes.add(DiagnosisCode.NO_PROBLEM.apiName());
        }
        return codes;
    }

    @Test
    void aNearMissDiffersByOneLine() {
        for (Scenario scenario : SCENARIOS) {
            if (!scenario.nearMissCode().isEmpty()) {
                Scenario baseScenario = Scenario.read(Scenario.FOLDER.resolve(scenario.baseScenario()));
                assertThat(baseScenario.demonstratedCode()).as(scenario.name()).isEqualTo(scenario.nearMissCode());
                assertThat(countDifferingLines(scenario.inputLines(), baseScenario.inputLines()))
                        .as("lines in which " + scenario + " and " + baseScenario + " differ")
                        .isEqualTo(1);
            }
        }
    }

    /** Counts the changed, added and removed lines. */
    private static int countDifferingLines(List<String> firstLines, List<String> secondLines) {
        List<String> onlyInFirst = new ArrayList<>(firstLines);
        secondLines.forEach(onlyInFirst::remove);
        List<String> onlyInSecond = new ArrayList<>(secondLines);
        firstLines.forEach(onlyInSecond::remove);
        return Math.max(onlyInFirst.size(), onlyInSecond.size());
    }
}
