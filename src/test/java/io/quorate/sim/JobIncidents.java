package io.quorate.sim;

import io.quorate.adapters.hooks.ServerRestart;
import io.quorate.config.hooks.HookDefinition;
import io.quorate.config.hooks.HookPoint;
import io.quorate.config.keys.HookKeys;
import io.quorate.model.jobs.Job;
import io.quorate.model.jobs.JobKind;
import io.quorate.model.jobs.JobRequest;
import io.quorate.model.jobs.JobState;
import io.quorate.sim.Faults.Outage;
import io.quorate.sim.server.SimLifecycle;
import io.quorate.sim.server.SimServer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The incidents in which a job works on the cluster. The methods block. */
final class JobIncidents {

    private static final Duration JOB_TIMEOUT = Duration.ofMinutes(10);
    private static final Duration FINDINGS_INTERVAL = Duration.ofSeconds(5);

    private final Stage stage;
    private final Simulation sim;
    private final Dice dice;
    private final ScenarioCluster cluster;
    private final SimJobs jobs;

    JobIncidents(Stage stage) {
        this.stage = stage;
        this.sim = stage.sim();
        this.dice = stage.dice();
        this.cluster = stage.cluster();
        this.jobs = new SimJobs(sim);
    }

    static void installRestartHook(Simulation sim) {
        sim.configure(HookKeys.RESTART_PROCESSES, List.of(HookDefinition.ofPlainString("restart")));
        sim.hooks().set(HookPoint.RESTART, Duration.ofMillis(200), values -> {
            SimServer server = sim.network().server(((ServerRestart) values).target());
            if (!server.isUp()) {
                return false;
            }
            SimLifecycle.restart(server, Optional.empty());
            return true;
        });
    }

    void restartServers() {
        JobRequest request = request(JobKind.ROLLING_RESTART, Map.of("warmUpSeconds", "1", "timeoutSeconds", "30"));
        run(request, 25 * cluster.checked().servers().size());
    }

    void drill() {
        run(request(JobKind.DRILL, target()), 2 * ExtraFaults.TYPICAL_FAILOVER_STEPS);
    }

    void scheduleTakeover() {
        run(
                jobs.after(dice.millis(1_000, 4_000), request(JobKind.TAKEOVER, target())),
                ExtraFaults.TYPICAL_FAILOVER_STEPS);
    }

    private Map<String, String> target() {
        return dice.oneIn(2)
                ? Map.of("target", dice.pick(cluster.replicas()).key().toString())
                : Map.of();
    }

    private JobRequest request(JobKind kind, Map<String, String> parameters) {
        return JobRequest.of(
                kind, List.of(cluster.checked().entry().orElseThrow().id()), parameters);
    }

    private void run(JobRequest request, int stepCount) {
        refreshFindings();
        Optional<Job> job = jobs.tryToStart(request);
        if (job.isEmpty()) {
            return;
        }
        long id = job.get().id();
        switch (dice.between(1, 8)) {
            case 1, 2 ->
                stage.extraFaults()
                        .atStep(
                                dice.between(1, stepCount),
                                () -> stage.extraFaults().beginOutage(cluster.primary(), Outage.KILL));
            case 3 -> {
                sim.sleep(dice.millis(0, 5_000));
                stage.operator().beginMaintenance(dice.pick(cluster.checked().servers()));
            }
            case 4 -> {
                sim.sleep(dice.millis(0, 10_000));
                jobs.cancelPersistently(id);
            }
            default -> stage.extraFaults().schedule(stepCount);
        }
        awaitRest(id);
        if (jobs.get(id).state() == JobState.SUCCEEDED) {
            sim.recordCoverage(request.kind());
        } else if (!jobs.get(id).state().hasEnded()) {
            jobs.cancelPersistently(id);
            awaitRest(id);
        }
        stage.awaitNoRunningRecovery();
    }

    private void awaitRest(long id) {
        long deadline = sim.clock().nanoTime() + JOB_TIMEOUT.toNanos();
        while (!SimJobs.isAtRest(jobs.get(id))) {
            if (sim.clock().nanoTime() > deadline) {
                throw new InvariantViolation(Invariant.CONVERGENCE, "a job does not come to rest: " + jobs.get(id));
            }
            refreshFindings();
            sim.waitUntil(() -> SimJobs.isAtRest(jobs.get(id)), FINDINGS_INTERVAL);
            RecoveryCheck.run(sim, cluster);
        }
    }

    /** A real node does this on a timer. It expires the cached failover plans. */
    private void refreshFindings() {
        sim.leader().ifPresent(leader -> leader.services().ports().findings().report());
    }
}
