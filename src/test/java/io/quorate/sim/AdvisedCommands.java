package io.quorate.sim;

import io.quorate.consensus.statemachine.ClusterChange;
import io.quorate.control.act.operations.plan.Operation;
import io.quorate.control.act.operations.plan.Step.SetSemiSync.Side;
import io.quorate.control.act.operations.plan.move.Rejoin;
import io.quorate.control.act.operations.plan.move.Relocate;
import io.quorate.control.act.operations.plan.server.StartReplica;
import io.quorate.control.act.operations.plan.server.SwitchReadOnly;
import io.quorate.control.act.operations.plan.server.SwitchSemiSync;
import io.quorate.control.act.operations.run.OperationReport;
import io.quorate.control.act.operations.run.OperationRequest;
import io.quorate.model.InstanceKey;
import io.quorate.model.jobs.Job;
import io.quorate.model.jobs.JobKind;
import io.quorate.model.jobs.JobPreview;
import io.quorate.model.jobs.JobRequest;
import io.quorate.model.jobs.JobState;
import io.quorate.model.jobs.JobStep;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Runs the commands that findings advise. Each call blocks until the command has ended. */
record AdvisedCommands(Simulation sim, ScenarioCluster cluster, ErasureOperator erasures) {

    static final Duration REMEDY_TIME = Duration.ofSeconds(60);

    sealed interface Result {}

    record Done() implements Result {}

    /** The command only shows something. */
    record Shown() implements Result {}

    record Refused(String reason) implements Result {}

    record Failed(String reason) implements Result {}

    Result run(String command) {
        List<String> words = List.of(command.split(" "));
        sim.traceOperator(cluster.name() + ": follows the advice " + command);
        switch (words.get(1)) {
            case "ack-recovery" -> cluster.operator().acknowledgeRecoveries();
            case "set-writeable" -> {
                cluster.acceptLoss();
                return run(new SwitchReadOnly(key(words.get(2)), false));
            }
            case "set-read-only" -> {
                return run(new SwitchReadOnly(key(words.get(2)), true));
            }
            case "start-replica" -> {
                return run(new StartReplica(key(words.get(2)), /* isRestart= */ false));
            }
            case "disable-semi-sync-source" -> {
                cluster.endGuarantee();
                return run(new SwitchSemiSync(key(words.get(2)), Side.SOURCE, false));
            }
            case "rejoin" -> {
                InstanceKey server = key(words.get(2));
                return run(new Rejoin(
                        server,
                        sim.state().serverStatuses().of(server).orElseThrow().primary()));
            }
            case "relocate" -> {
                return run(new Relocate(key(words.get(2)), key(words.get(3))));
            }
            case "rejoin-all" -> {
                return rejoinAll(words.contains("--discard-errant"), words.contains("--dry-run"));
            }
            case "recover" -> {
                cluster.acceptLoss();
                sim.await(sim.recover(
                        key(words.get(2)).host(),
                        words.stream().skip(4).findFirst().map(to -> key(to).host())));
            }
            case "policy" -> {
                cluster.endGuarantee();
                String[] setting = words.get(4).split("=");
                sim.commitPersistently(new ClusterChange.SetPolicy(
                        clusterId(), /* replacesAll= */ false, new TreeMap<>(Map.of(setting[0], setting[1]))));
            }
            default -> {
                return new Shown();
            }
        }
        return new Done();
    }

    private Result run(Operation operation) {
        // An operation is refused while a recovery runs, and the operator would repeat it.
        var _ = sim.waitUntil(() -> cluster.checked().runningRecoveries().isEmpty(), REMEDY_TIME);
        return switch (sim.await(sim.awaitLeader()
                .controlPlane()
                .operations()
                .run(OperationRequest.of(operation, "operator"))
                .toCompletableFuture())) {
            case OperationReport.Refused refused ->
                new Refused(refused.refusal().message());
            case OperationReport.RunResult result when result.isDone() -> new Done();
            case OperationReport.RunResult result -> new Failed(result.errors().toString());
            case OperationReport other -> new Failed(other.toString());
        };
    }

    /** The operator goes on from a dry run that passes. */
    private Result rejoinAll(boolean discardsErrant, boolean isDryRun) {
        SimJobs jobs = new SimJobs(sim);
        JobRequest request = JobRequest.of(
                JobKind.REJOIN_ALL, List.of(clusterId()), Map.of("discardErrant", Boolean.toString(discardsErrant)));
        JobPreview plan = jobs.preview(request);
        Optional<String> refusal = plan.refusal();
        if (refusal.isPresent()) {
            return isDryRun ? new Shown() : new Refused(refusal.get());
        }
        List<JobStep> steps = plan.work().getFirst().steps();
        sim.traceOperator(cluster.name() + ": the plan is "
                + steps.stream().map(JobStep::description).toList());
        Job job = erasures.permit(
                steps,
                discardsErrant,
                () -> jobs.awaitRest(jobs.start(request, plan.planId()).id()));
        sim.recordCoverage(JobKind.REJOIN_ALL);
        return job.state() == JobState.SUCCEEDED ? new Done() : new Failed(job.message());
    }

    private String clusterId() {
        return cluster.checked().entry().orElseThrow().id();
    }

    private static InstanceKey key(String text) {
        return InstanceKey.parse(text).orElseThrow();
    }
}
