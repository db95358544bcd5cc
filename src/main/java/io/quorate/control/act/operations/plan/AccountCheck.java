package io.quorate.control.act.operations.plan;

import io.quorate.control.act.operations.plan.PlanningResult.Refusal;
import io.quorate.model.InstanceKey;
import io.quorate.model.ThreadState;
import io.quorate.model.Topology;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Refuses a plan that would restart an I/O thread without its replication account. An account that was given in
 * {@code START REPLICA} is not stored, so the server loses it when the thread stops.
 */
public final class AccountCheck {

    private AccountCheck() {}

    /**
     * Returns the plan unchanged, or a refusal. If a replica's account is not stored, the plan may stop its I/O thread
     * only if the plan does not restart the thread, or also sets an account on that replica.
     */
    public static PlanningResult check(PlanningResult.Ready ready, Topology topology) {
        List<Step> steps = Stream.concat(
                        ready.plan().stages().stream().flatMap(stage -> stage.stepsPerServer().stream()),
                        ready.plan().finallySteps().stream())
                .flatMap(serverSteps -> serverSteps.steps().stream())
                .toList();
        for (Step step : steps) {
            if (step instanceof Step.StopReplication stop
                    && stop.threads() != Step.Threads.SQL
                    && isRestartedWithoutAccount(stop, steps)) {
                Optional<Refusal> refusal = refusal(topology, stop.key(), stop.channel());
                if (refusal.isPresent()) {
                    return refusal.get();
                }
            }
        }
        return ready;
    }

    /** Checks a takeover, which restarts replication on every replica of the primary except the excluded ones. */
    public static List<Refusal> checkReplicas(
            Topology topology, InstanceKey primary, Collection<InstanceKey> excluded) {
        return topology.replicasOf(primary).stream()
                .filter(replica -> !excluded.contains(replica.key()))
                .flatMap(replica -> replica.instance().stream()
                        .flatMap(instance -> instance.channels().stream())
                        .filter(channel -> channel.source().equals(primary))
                        .flatMap(channel -> refusal(topology, replica.key(), channel.name()).stream()))
                .toList();
    }

    private static boolean isRestartedWithoutAccount(Step.StopReplication stop, List<Step> steps) {
        List<Step> serverSteps =
                steps.stream().filter(step -> step.key().equals(stop.key())).toList();
        boolean isRestarted = serverSteps.stream()
                .anyMatch(step -> step instanceof Step.StartReplication start
                        && start.threads() != Step.Threads.SQL
                        && start.channel().equals(stop.channel()));
        return isRestarted && serverSteps.stream().noneMatch(Step.CopyAccount.class::isInstance);
    }

    private static Optional<Refusal> refusal(Topology topology, InstanceKey key, String channel) {
        return topology.instance(key)
                .filter(instance -> instance.losesAccountOnStop(channel))
                .filter(instance -> instance.channels().stream()
                        .anyMatch(candidate ->
                                candidate.name().equals(channel) && candidate.ioThread() != ThreadState.STOPPED))
                .map(instance -> new Refusal(
                        RefusalCode.WRONG_STATE,
                        key
                                + " was started with START REPLICA USER and would lose that account when its I/O thread stops",
                        "set ReplicationCredentialsQuery, or store the account with CHANGE REPLICATION SOURCE TO"));
    }
}
