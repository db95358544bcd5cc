package io.quorate.control.diagnose.analysis;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.model.Member;
import io.quorate.model.Topologies;
import io.quorate.model.Topology;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.Test;

/** Invariants of the analysis on random topologies. A failure prints its seed and topology. */
class RandomTopologyTest {

    private static final int TOPOLOGY_COUNT = 3000;
    private static final AnalysisSettings ALL_RECOVERIES_ENABLED = settingsWithAllRecoveries();

    private static AnalysisSettings settingsWithAllRecoveries() {
        AnalysisSettings defaults = AnalysisSettings.DEFAULT;
        return new AnalysisSettings(
                defaults.pollPeriod(),
                defaults.maxProbeDuration(),
                defaults.reasonableLag(),
                defaults.semiSyncLockThreshold(),
                /* enforcesExactSemiSync= */ true,
                /* recoversReadOnlyPrimary= */ true,
                /* replacesPrimaryThatCannotWrite= */ true,
                Duration.ofSeconds(30),
                /* skipsHealthyLeafServers= */ false,
                List.of(),
                defaults.confirmation(),
                defaults.hungAfter(),
                defaults.stuckAfter(),
                defaults.reconnectTimeout());
    }

    private static void forEachTopology(BiConsumer<String, Topology> check) {
        for (long seed = 1; seed <= TOPOLOGY_COUNT; seed++) {
            String topologyText = new RandomTopologyGenerator(seed).generate();
            check.accept("seed " + seed + ":\n" + topologyText, Topologies.parse(topologyText));
        }
    }

    private static Facts facts(Member member, Topology topology) {
        return Facts.of(
                member,
                topology,
                ALL_RECOVERIES_ENABLED,
                AnalysisMemory.startingAt(Topologies.NOW.minusSeconds(3600)).updatedWith(topology),
                Topologies.NOW);
    }

    @Test
    void everyTopologyIsDiagnosed() {
        forEachTopology((description, topology) -> {
            try {
                for (Diagnosis diagnosis : AnalyzerFixtures.analyze(topology, ALL_RECOVERIES_ENABLED, Topologies.NOW)) {
                    assertThat(diagnosis.description()).as(description).isNotBlank();
                    assertThat(diagnosis.actionability().reason())
                            .as(description)
                            .isNotBlank();
                    assertThat(diagnosis.toString()).as(description).isNotBlank();
                }
            } catch (RuntimeException e) {
                throw new AssertionError(description, e);
            }
        });
    }

    @Test
    void overlappingRulesHaveADeclaredPrecedence() {
        forEachTopology((description, topology) -> topology.members().forEach(member -> {
            Facts facts = facts(member, topology);
            List<DiagnosisCode> matchingCodes = Rules.TABLE.orderedRules().stream()
                    .filter(rule -> rule.matches(facts))
                    .map(Rule::code)
                    .toList();
            for (int i = 0; i + 1 < matchingCodes.size(); i++) {
                assertThat(RuleTableFixtures.comesBefore(Rules.TABLE, matchingCodes.get(i), matchingCodes.get(i + 1)))
                        .as(description + matchingCodes.get(i) + " and " + matchingCodes.get(i + 1) + " both match "
                                + member.key())
                        .isTrue();
            }
        }));
    }

    @Test
    void theDeclarationOrderOfRulesDoesNotMatter() {
        List<Rule> shuffledRules = new ArrayList<>(Rules.all());
        Collections.shuffle(shuffledRules, new Random(7));
        RuleTable table = RuleTable.of(shuffledRules);
        forEachTopology((description, topology) -> topology.members().forEach(member -> {
            Facts facts = facts(member, topology);
            assertThat(table.firstMatch(facts).map(Rule::code))
                    .as(description)
                    .isEqualTo(Rules.TABLE.firstMatch(facts).map(Rule::code));
        }));
    }

    @Test
    void aFailureIsActionableOnlyIfAReplicaConfirmsItAndNoneContradictsIt() {
        forEachTopology((description, topology) -> {
            for (Diagnosis diagnosis : AnalyzerFixtures.analyze(topology, ALL_RECOVERIES_ENABLED, Topologies.NOW)) {
                if (diagnosis.isActionable() && diagnosis.code().handling() == Handling.RECOVER_IF_CONFIRMED) {
                    Facts facts = diagnosis.facts();
                    assertThat(facts.isReachable()).as(description).isFalse();
                    assertThat(facts.replicaReports())
                            .as(description)
                            .anyMatch(report -> report.replicaEvidence().confirmsFailure());
                    assertThat(facts.replicaReports())
                            .as(description)
                            .noneMatch(report -> report.replicaEvidence().contradictsFailure()
                                    || report.replicaEvidence().isUndecided());
                    assertThat(facts.replicaReports())
                            .as(description)
                            .filteredOn(report -> report.replicaEvidence().confirmsFailure())
                            .allMatch(report -> wasProbedSinceFailure(report, facts));
                    assertThat(facts.failure().orElseThrow().isUnreachable())
                            .as(description)
                            .isTrue();
                }
            }
        });
    }

    private static boolean wasProbedSinceFailure(ReplicaReport replicaReport, Facts facts) {
        return !replicaReport
                .replica()
                .observation()
                .lastSeen()
                .orElseThrow()
                .isBefore(facts.failingSince().orElseThrow());
    }

    @Test
    void randomTopologiesCoverEveryStatelessDiagnosis() {
        List<DiagnosisCode> uncoveredCodes = new ArrayList<>(List.of(DiagnosisCode.values()));
        uncoveredCodes.removeIf(code -> !RuleTableFixtures.isProducedByAnyRule(code));
        // The next diagnosis needs two probes, but a random topology holds only one probe per server.
        uncoveredCodes.remove(DiagnosisCode.LOCKED_SEMI_SYNC_PRIMARY);
        // A single random topology cannot produce these diagnoses.
        uncoveredCodes.remove(DiagnosisCode.PRIMARY_CANNOT_WRITE);
        uncoveredCodes.remove(DiagnosisCode.STUCK_REPLICA);
        uncoveredCodes.remove(DiagnosisCode.INCOMPLETE_REPLICA);
        uncoveredCodes.remove(DiagnosisCode.PRIMARY_IDENTITY_CHANGED);
        uncoveredCodes.remove(DiagnosisCode.MULTIPLE_WRITABLE_PRIMARIES);
        forEachTopology((description, topology) -> topology.members()
                .forEach(member -> uncoveredCodes.remove(Rules.TABLE
                        .firstMatch(facts(member, topology))
                        .map(Rule::code)
                        .orElse(DiagnosisCode.NO_PROBLEM))));

        assertThat(uncoveredCodes).isEmpty();
    }

    @Test
    void analysisIsDeterministic() {
        forEachTopology((description, topology) ->
                assertThat(diagnosisLines(topology)).as(description).isEqualTo(diagnosisLines(topology)));
    }

    private static List<String> diagnosisLines(Topology topology) {
        return AnalyzerFixtures.analyze(topology, ALL_RECOVERIES_ENABLED, Topologies.NOW).stream()
                .map(diagnosis -> diagnosis + " " + diagnosis.evidence() + diagnosis.actionability()
                        + diagnosis.emergencyActions())
                .toList();
    }
}
