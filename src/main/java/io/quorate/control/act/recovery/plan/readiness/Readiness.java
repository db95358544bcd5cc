package io.quorate.control.act.recovery.plan.readiness;

import io.quorate.control.act.recovery.plan.gate.Check;
import io.quorate.control.act.recovery.plan.gate.Gate;
import io.quorate.control.diagnose.analysis.StallPolicy;
import io.quorate.model.Instance;
import io.quorate.model.Member;
import io.quorate.model.Topology;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Whether a cluster would survive the failure of its primary, and of each intermediate source.
 *
 * @param primaryForecast empty if no primary is known
 * @param sourceForecasts a forecast for each other server, and each Group Replication member, that has asynchronous
 *     replicas
 * @param risk a sentence that says which recent transactions would be lost if the primary failed
 * @param maxLoss the same risk as an enum value; empty if no primary is known
 * @param stallPolicy how long a failover would wait for an unresponsive primary; empty if no primary is known
 * @param defect a problem that makes the cluster not ready, even though every precondition ("gate") of an automatic
 *     failover is met
 */
public record Readiness(
        Topology topology,
        String alias,
        State state,
        Optional<ReadinessForecast> primaryForecast,
        List<ReadinessForecast> sourceForecasts,
        List<Warning> warnings,
        String risk,
        Optional<MaxLoss> maxLoss,
        Optional<StallPolicy> stallPolicy,
        Optional<Defect> defect) {

    /** The overall verdict. The constants are declared from worst to best. */
    public enum State {
        NOT_READY,
        /** Evidence is still being collected. */
        UNDECIDED,
        READY,
        /**
         * The cluster is not ready, but that is expected: the whole cluster is downtimed, or it consists of a single
         * downtimed server such as a replaced primary.
         */
        LEFT_ALONE
    }

    public Readiness {
        sourceForecasts = List.copyOf(sourceForecasts);
        warnings = List.copyOf(warnings);
    }

    public static Readiness of(ReadinessEvaluator readinessEvaluator) {
        Topology topology = readinessEvaluator.snapshot().topology();
        Optional<Member> primary = topology.primary();
        Optional<ReadinessForecast> primaryForecast = primary.map(readinessEvaluator::forecastSuccessionOf);
        List<ReadinessForecast> sourceForecasts = topology.members().stream()
                .filter(m -> ReadinessEvaluator.isInGroup(m)
                        || primary.filter(p -> p.key().equals(m.key())).isEmpty())
                .filter(m -> topology.replicasOf(m.key()).stream()
                        .anyMatch(replica -> replica.instance()
                                .filter(Instance::isGroupSecondary)
                                .isEmpty()))
                .map(readinessEvaluator::forecastFailureOf)
                .toList();
        Optional<LossForecast> loss = primaryForecast.map(
                readinessForecast -> LossForecast.of(readinessEvaluator.snapshot(), readinessForecast));
        Optional<Defect> defect = primaryForecast.flatMap(
                readinessForecast -> Defect.of(readinessEvaluator.snapshot(), readinessForecast));
        boolean hasObstacle =
                primaryForecast.flatMap(ReadinessForecast::blockingCheck).isPresent();
        List<Warning> warnings = new ArrayList<>();
        defect.filter(clusterDefect -> hasObstacle)
                .ifPresent(clusterDefect ->
                        warnings.add(new Warning(Warning.Kind.UNHEALTHY_CLUSTER, clusterDefect.sentence())));
        warnings.addAll(ReadinessWarnings.of(
                topology,
                primaryForecast,
                sourceForecasts,
                readinessEvaluator.rules(),
                readinessEvaluator.snapshot().nodes()));
        warnings.addAll(AssumptionWarnings.of(readinessEvaluator));
        return new Readiness(
                topology,
                readinessEvaluator.snapshot().alias(),
                state(topology, primaryForecast, defect.isPresent(), readinessEvaluator),
                primaryForecast,
                sourceForecasts,
                warnings,
                loss.map(LossForecast::sentence).orElse(""),
                loss.map(LossForecast::maxLoss),
                primary.map(member -> StallPolicy.of(
                        topology, member.key(), readinessEvaluator.rules().analysis())),
                defect.filter(clusterDefect -> !hasObstacle));
    }

    private static State state(
            Topology topology,
            Optional<ReadinessForecast> primaryForecast,
            boolean hasDefect,
            ReadinessEvaluator readinessEvaluator) {
        Optional<Check> obstacle = primaryForecast.flatMap(ReadinessForecast::blockingCheck);
        if (primaryForecast.isPresent() && obstacle.isEmpty() && !hasDefect) {
            return State.READY;
        }
        Instant now = readinessEvaluator.snapshot().now();
        boolean isSingleDowntimedServer = topology.members().size() == 1
                && topology.members().iterator().next().isDowntimedAt(now);
        if (isSingleDowntimedServer || topology.downtimeAt(now).isPresent()) {
            return State.LEFT_ALONE;
        }
        return !hasDefect && obstacle.filter(check -> !check.hasFailed()).isPresent()
                ? State.UNDECIDED
                : State.NOT_READY;
    }

    /** One sentence: which server would take over, or what prevents a failover. */
    public String sentence() {
        if (primaryForecast.isEmpty()) {
            return "no primary is known";
        }
        if (defect.isPresent()) {
            return defect.get().sentence();
        }
        Optional<Check> obstacle = primaryForecast.get().blockingCheck();
        if (obstacle.isPresent()) {
            int otherFailedChecks = primaryForecast.get().failedCheckCount() - 1;
            boolean isAboutSimulatedFailure =
                    primaryForecast.get().isSimulated() && obstacle.get().gate() == Gate.KIND;
            boolean isDown = obstacle.get().gate() != Gate.KIND
                    && !primaryForecast.get().diagnosis().facts().isReachable()
                    && !primaryForecast.get().isSimulated();
            return (isDown ? "the primary " + primaryForecast.get().server() + " is unreachable: " : "")
                    + (isAboutSimulatedFailure ? "if " + primaryForecast.get().server() + " died: " : "")
                    + obstacle.get().message()
                    + (otherFailedChecks > 0
                            ? " (and " + otherFailedChecks
                                    + (otherFailedChecks == 1 ? " more gate is" : " more gates are") + " blocking)"
                            : "");
        }
        return primaryForecast
                .get()
                .successorForecast()
                .successor()
                .map(key ->
                        key + " would take over from " + primaryForecast.get().server())
                .orElseGet(() -> primaryForecast.get().checks().get(0).message());
    }
}
