package io.quorate.control.act.recovery.plan;

import io.quorate.control.act.operations.plan.Plan;
import io.quorate.control.act.operations.plan.ServerSteps;
import io.quorate.control.act.operations.plan.Stage;
import io.quorate.control.act.operations.plan.Step;
import io.quorate.model.InstanceKey;
import io.quorate.model.intent.ServerIntent;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.Function;

/**
 * The steps that stop the replicas' I/O threads, so that their positions are final, and then read those positions.
 *
 * @param plan the steps that are tried first; their results form a {@link Measurement}
 * @param blockingPlan as {@code plan}, but waits for each I/O thread to stop, which takes a minute if the thread is
 *     connecting to a hung host
 * @param threads the threads that each replica should run if no server is promoted
 */
public record Freeze(Plan plan, Plan blockingPlan, SortedMap<InstanceKey, ServerIntent.Threads> threads)
        implements Preparation {

    public static final Freeze NONE = new Freeze(Plan.EMPTY, Plan.EMPTY, Collections.emptySortedMap());

    /** The replicas that were replicating, or trying to, before the freeze. */
    public List<InstanceKey> stoppedReplicas() {
        return threads.entrySet().stream()
                .filter(replica -> replica.getValue().io())
                .map(Map.Entry::getKey)
                .toList();
    }

    /** The plan without the given servers. Used to read the positions of the remaining servers again. */
    public Plan planWithout(Set<InstanceKey> excludedServers) {
        return plan.restrictTo(key -> !excludedServers.contains(key));
    }

    /** A copy that does not wait for the given replicas to apply their relay logs. */
    public Freeze withoutRelayLogWait(Set<InstanceKey> blockedReplicas) {
        List<Stage> stages = plan.stages().stream()
                .map(stage -> new Stage(
                        stage.purpose(),
                        stage.stepsPerServer().stream()
                                .map(serverSteps -> blockedReplicas.contains(serverSteps.key())
                                        ? withoutRelayLogWait(serverSteps)
                                        : serverSteps)
                                .toList()))
                .toList();
        return new Freeze(new Plan(stages), blockingPlan, threads);
    }

    private static ServerSteps withoutRelayLogWait(ServerSteps serverSteps) {
        List<Step> steps = serverSteps.steps().stream()
                .filter(step -> !(step instanceof Step.AwaitRelayLogsApplied))
                .toList();
        return new ServerSteps(serverSteps.key(), serverSteps.failurePolicy(), steps, serverSteps.rollback());
    }

    /**
     * Whether {@code blockingPlan} differs from {@code plan}, that is, whether a second run could wait longer for the
     * I/O threads to stop.
     */
    public boolean hasBlockingAlternative() {
        return !plan.equals(blockingPlan);
    }

    /** A copy that waits for each I/O thread to stop. */
    public Freeze asBlocking() {
        return new Freeze(blockingPlan, blockingPlan, threads);
    }

    @Override
    public <T> T foldPreparation(Function<Freeze, T> freeze, Function<Refusal, T> refusal) {
        return freeze.apply(this);
    }
}
