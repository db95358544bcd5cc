package io.quorate.analysis;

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

    private static final List<Scenario> SCENARIOS = Scenario.all(Scenario.FOLDER);

    @TestFactory
    Stream<DynamicTest> eachScenarioProducesItsExpectedDiagnoses() {
        return SCENARIOS.stream().map(s -> DynamicTest.dynamicTest(s.name(), () -> check(s)));
    }

    private static void check(Scenario scenario) {
        List<Diagnosis> diagnoses = diagnoses(scenario);
        String report = describe(scenario, diagnoses);
        List<String> summaryLines = scenario.expected().stream()
                .filter(line -> !line.startsWith(" ") && !line.equals("nothing"))
                .toList();
        assertThat(diagnoses).as(report).hasSameSizeAs(summaryLines);
        int diagnosisIndex = -1;
        for (String line : scenario.expected()) {
            if (line.startsWith(" ")) {
                checkDetail(line.strip(), diagnoses.get(diagnosisIndex), report);
            } else if (!line.equals("nothing")) {
                checkSummary(line, diagnoses.get(++diagnosisIndex), report);
            }
        }
    }

    /**
     * Omits {@code WRITABLE_REPLICA} for orchestrator's fixture, where all servers are writable and no such diagnosis
     * is expected.
     */
    private static List<Diagnosis> diagnoses(Scenario scenario) {
        return scenario.diagnose().stream()
                .filter(d -> d.code() != DiagnosisCode.WRITABLE_REPLICA
                        || !d.key().host().equals("testhost"))
                .toList();
    }

    private static String describe(Scenario scenario, List<Diagnosis> diagnoses) {
        StringBuilder text = new StringBuilder("\n" + Topologies.print(scenario.topology(), Topologies.NOW));
        for (Diagnosis d : diagnoses) {
            text.append(d).append(": ").append(d.actionability()).append('\n');
            d.evidence().forEach(evidence -> text.append("  ").append(evidence).append('\n'));
            d.emergencies().forEach(action -> text.append("  ").append(action).append('\n'));
        }
        return text.toString();
    }

    /** Checks a line such as {@code db1 DeadMaster, ErrantGTIDStructureWarning: act}. The final verdict is optional. */
    private static void checkSummary(String line, Diagnosis diagnosis, String report) {
        String codes = line.replaceFirst(": \\w+$", "");
        InstanceKey key = Topologies.key(codes.substring(0, codes.indexOf(' ')));
        assertThat(diagnosis.toString()).as(report).isEqualTo(key + ": " + codes.substring(codes.indexOf(' ') + 1));
        if (!codes.equals(line)) {
            assertThat(verdict(diagnosis)).as(report).isEqualTo(line.substring(codes.length() + 2));
        }
    }

    private static String verdict(Diagnosis diagnosis) {
        if (diagnosis.isSkippable()) {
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

    private static void checkDetail(String line, Diagnosis diagnosis, String report) {
        String rest = line.substring(line.indexOf(' ') + 1);
        switch (line.substring(0, line.indexOf(' '))) {
            case "says" ->
                assertThat(diagnosis.actionability().reason()).as(report).contains(rest);
            case "reads" -> assertThat(diagnosis.description()).as(report).isEqualTo(rest);
            case "evidence" ->
                assertThat(diagnosis.evidence().toString()).as(report).contains(rest);
            case "recovers" ->
                assertThat(diagnosis.actionability().recovery().orElseThrow())
                        .as(report)
                        .hasToString(rest);
            case "asks" -> assertThat(emergencyActions(diagnosis)).as(report).contains(rest);
            case "never" -> assertThat(emergencyActions(diagnosis)).as(report).noneMatch(a -> a.startsWith(rest));
            default -> throw new IllegalArgumentException("unknown expectation: " + line);
        }
    }

    /** Formats each action like {@code RE_READ_REPLICAS db2 db3}. */
    private static List<String> emergencyActions(Diagnosis diagnosis) {
        return diagnosis.emergencies().stream()
                .map(a -> a.kind() + " "
                        + a.targets().stream().map(ScenarioTest::shortName).collect(Collectors.joining(" ")))
                .toList();
    }

    private static String shortName(InstanceKey key) {
        return key.port() == InstanceKey.DEFAULT_PORT ? key.host() : key.toString();
    }

    @Test
    void eachCodeHasAScenarioAndANearMiss() {
        Set<String> codes = new TreeSet<>();
        Arrays.stream(DiagnosisCode.values()).filter(DiagnosisCode::isProduced).forEach(c -> codes.add(c.apiName()));
        Arrays.stream(StructureWarning.values()).forEach(w -> codes.add(w.apiName()));

        assertThat(SCENARIOS).extracting(Scenario::shownCode).containsAll(codes);
        assertThat(SCENARIOS).extracting(Scenario::nearMiss).containsAll(codes);
    }

    @Test
    void aScenarioProducesItsCodeAndItsNearMissDoesNot() {
        for (Scenario scenario : SCENARIOS) {
            Set<String> codes = codes(scenario);
            if (!scenario.shownCode().isEmpty()) {
                assertThat(codes).as(scenario.name()).contains(scenario.shownCode());
            }
            if (!scenario.nearMiss().isEmpty()) {
                assertThat(codes).as(scenario.name()).doesNotContain(scenario.nearMiss());
            }
        }
    }

    private static Set<String> codes(Scenario scenario) {
        Set<String> codes = new TreeSet<>();
        diagnoses(scenario).forEach(d -> {
            codes.add(d.code().apiName());
            d.warnings().forEach(w -> codes.add(w.apiName()));
        });
        if (codes.isEmpty()) {
            codes.add(DiagnosisCode.NO_PROBLEM.apiName());
        }
        return codes;
    }

    @Test
    void aNearMissDiffersByOneLine() {
        for (Scenario scenario : SCENARIOS) {
            if (!scenario.nearMiss().isEmpty()) {
                Scenario baseScenario = Scenario.read(Scenario.FOLDER.resolve(scenario.baseScenario()));
                assertThat(baseScenario.shownCode()).as(scenario.name()).isEqualTo(scenario.nearMiss());
                assertThat(differences(scenario.givenLines(), baseScenario.givenLines()))
                        .as("lines in which " + scenario + " and " + baseScenario + " differ")
                        .isEqualTo(1);
            }
        }
    }

    /** Counts the changed, added and removed lines. */
    private static int differences(List<String> a, List<String> b) {
        List<String> onlyA = new ArrayList<>(a);
        b.forEach(onlyA::remove);
        List<String> onlyB = new ArrayList<>(b);
        a.forEach(onlyB::remove);
        return Math.max(onlyA.size(), onlyB.size());
    }
}
