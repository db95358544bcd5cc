package io.quorate.app.node;

import io.quorate.config.LiveConfiguration;
import io.quorate.control.diagnose.supervision.health.HealthCheck;
import io.quorate.control.diagnose.supervision.health.RepeatedAttemptCheck;
import io.quorate.model.nodes.HealthProblem;
import io.quorate.model.nodes.HealthProblem.Code;
import io.quorate.model.nodes.NodesReport;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** The health checks of a node that monitors servers. */
final class MonitoringHealthChecks {

    private static final int HOOKS_INTERVAL_SECONDS = 15;
    private static final int PROBES_INTERVAL_SECONDS = 5;

    /**
     * How long a check may take before it fails. The value is far above the delays that an overloaded machine causes.
     */
    private static final int TIMEOUT_SECONDS = 30;

    private MonitoringHealthChecks() {}

    /** @param probePipeline passes a task through the threads and queues that probes and their results use */
    static List<HealthCheck> ofProbes(Executor probePipeline, PeerWiring wiring) {
        HealthCheck stalledProbesCheck = new RepeatedAttemptCheck(
                new HealthProblem(
                        Code.PROBES_STALLED,
                        "probe results have not been processed for " + TIMEOUT_SECONDS
                                + " s or more; take a thread dump and restart the node"),
                PROBES_INTERVAL_SECONDS,
                TIMEOUT_SECONDS,
                () -> CompletableFuture.runAsync(() -> {}, probePipeline));
        HealthCheck lateProbesCheck = () -> wiring.isOverloaded()
                ? Optional.of(new HealthProblem(
                        Code.PROBES_LATE,
                        "probes start late; add CPU, or raise InstancePollSeconds or DiscoveryMaxConcurrency"))
                : Optional.empty();
        return List.of(stalledProbesCheck, lateProbesCheck);
    }

    /**
     * @param hookExecutor the executor of the hooks, so that the check also fails if hung hooks occupy all its threads
     */
    static HealthCheck ofHooks(Supplier<HookSets> hooks, LiveConfiguration liveConfiguration, Executor hookExecutor) {
        RepeatedAttemptCheck shellCheck = new RepeatedAttemptCheck(
                new HealthProblem(
                        Code.HOOKS_CANNOT_START,
                        "the hook shell did not complete an empty test script within " + TIMEOUT_SECONDS
                                + " s; check for hung hooks, and check the disk that holds the temporary directory"),
                HOOKS_INTERVAL_SECONDS,
                TIMEOUT_SECONDS,
                () -> hooks.get()
                        .anyRunnerUsingShell()
                        .map(runner -> CompletableFuture.runAsync(runner::requireShell, hookExecutor))
                        .orElseGet(() -> CompletableFuture.completedFuture(null)));
        liveConfiguration.onChange(shellCheck::repeatSoon);
        return shellCheck;
    }

    static HealthCheck ofClocks(Supplier<NodesReport> nodes) {
        return () -> Optional.of(nodes.get().nodes().stream()
                        .filter(NodesReport.Entry::isSkewed)
                        .map(entry -> entry.node().id() + " by "
                                + entry.clockSkew().orElseThrow().toSeconds() + " s")
                        .collect(Collectors.joining(", ")))
                .filter(skewedNodes -> !skewedNodes.isEmpty())
                .map(skewedNodes -> new HealthProblem(
                        Code.CLOCK_SKEW,
                        "the wall clocks of other nodes differ from this node's: " + skewedNodes
                                + "; check the time synchronization of the hosts"));
    }
}
