package io.quorate.control.act.recovery.plan.takeover;

import static io.quorate.control.act.recovery.plan.RecoveryPolicyFixtures.withIgnoredHosts;

import io.quorate.base.regex.UserPattern;
import io.quorate.control.act.operations.plan.Checked;
import io.quorate.control.act.operations.plan.OperationPolicy;
import io.quorate.control.act.operations.plan.Prediction;
import io.quorate.control.act.recovery.plan.RecoveryPolicy;
import io.quorate.control.act.recovery.plan.RecoveryPolicy.Constraints;
import io.quorate.control.diagnose.analysis.Scenario;
import io.quorate.model.BusyClient;
import io.quorate.model.Topologies;
import io.quorate.model.Topology;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

/**
 * Runs each file in {@code scenarios/takeover}. A file describes a cluster, and its last section holds the expected
 * result: either the obstacles, or the plan (target, steps and resulting topology). To regenerate that section, run
 * with {@code -Dquorate.write-docs=true} and review the diff.
 */
class TakeoverScenarioTest {

    private static final Path FOLDER = Path.of("src/test/resources/scenarios/takeover");

    @TestFactory
    Stream<DynamicTest> eachScenarioProducesItsExpectedPlan() {
        return Scenario.readAll(FOLDER).stream()
                .map(scenario -> DynamicTest.dynamicTest(
                        scenario.name(), () -> scenario.assertOutput(FOLDER, actualOutput(scenario))));
    }

    // ---- output

    private static List<String> actualOutput(Scenario scenario) {
        Topology topology = scenario.topology();
        TakeoverRequest request = request(scenario);
        TakeoverPlanner planner = new TakeoverPlanner(policy(scenario));
        Checked<TakeoverPair> pair = planner.choose(request, topology);
        return pair.refusal()
                .map(refusal -> List.of("refused: " + refusal.message()))
                .orElseGet(() -> planner.plan(pair.value().orElseThrow(), request, probe(scenario, topology))
                        .fold(
                                TakeoverScenarioTest::describePlan,
                                obstacles -> obstacles.refusals().stream()
                                        .map(obstacle -> "obstacle: " + obstacle.message())
                                        .toList()));
    }

    private static List<String> describePlan(TakeoverPlan plan) {
        List<String> lines = new ArrayList<>();
        lines.add(plan.target() + " takes over from " + plan.primary());
        lines.addAll(plan.notes());
        plan.replicasLeftBehind().forEach((key, reason) -> lines.add(key + " stays behind: " + reason));
        plan.preview().toString().lines().forEach(lines::add);
        lines.add("afterwards: " + describeTopology(plan.prediction()));
        return lines;
    }

    private static String describeTopology(Prediction prediction) {
        return prediction.sources().entrySet().stream()
                .map(sourceEntry -> sourceEntry.getKey()
                        + sourceEntry
                                .getValue()
                                .map(source -> " below " + source)
                                .orElse(" has no source"))
                .collect(Collectors.joining(", "));
    }

    // ---- input

    /**
     * Unlike {@code takeover}, {@code graceful-master-takeover} neither chooses a target nor starts replication on the
     * old primary.
     */
    private static TakeoverRequest request(Scenario scenario) {
        boolean isLegacyCommand = scenario.settings().contains("graceful-master-takeover");
        return new TakeoverRequest(scenario.setting("to=").map(Topologies::key), !isLegacyCommand, !isLegacyCommand);
    }

    private static TakeoverProbe probe(Scenario scenario, Topology topology) {
        List<String> settings = scenario.settings();
        return new TakeoverProbe(
                topology,
                scenario.setting("client=").map(TakeoverScenarioTest::parseBusyClient).stream()
                        .toList(),
                Optional.of(!settings.contains("account-refused")),
                settings.contains("recovery-running")
                        ? Optional.of("recovery 7 of db9:3306 is running")
                        : Optional.empty(),
                TakeoverProbe.ChannelPortability.PORTABLE,
                Topologies.NOW);
    }

    /** Parses an activity and its duration, such as {@code writes:34s}. */
    private static BusyClient parseBusyClient(String setting) {
        String[] parts = setting.split(":");
        BusyClient.Activity activity =
                BusyClient.Activity.valueOf(parts[0].replace('-', '_').toUpperCase(Locale.ROOT));
        return new BusyClient(12, "app@web1", activity, Topologies.duration(parts[1]));
    }

    private static TakeoverPolicy policy(Scenario scenario) {
        List<String> settings = scenario.settings();
        Constraints constraints = withIgnoredHosts(
                Constraints.NONE
                        .withSameDataCenter(settings.contains("same-data-center"))
                        .withSameRegion(settings.contains("same-region")),
                scenario.setting("never=").map(UserPattern::compile).stream().toList());
        Duration window =
                scenario.setting("window=").map(Topologies::duration).orElse(TakeoverPolicy.DEFAULT.maxWriteOutage());
        return new TakeoverPolicy(RecoveryPolicy.DEFAULT.with(constraints), OperationPolicy.DEFAULTS, window);
    }
}
