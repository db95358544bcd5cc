package io.quorate.control.act.operations.plan.server;

import io.quorate.control.act.operations.plan.Operation;
import io.quorate.control.act.operations.plan.OperationScope;
import io.quorate.control.act.operations.plan.PasswordStep;
import io.quorate.control.act.operations.plan.PlanContext;
import io.quorate.control.act.operations.plan.PlanningResult;
import io.quorate.control.act.operations.plan.PlanningResult.Refusal;
import io.quorate.control.act.operations.plan.RefusalCode;
import io.quorate.control.act.operations.plan.Replica;
import io.quorate.control.act.operations.plan.SingleServerPlans;
import io.quorate.control.act.operations.plan.Step;
import io.quorate.control.act.operations.plan.Step.Threads;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.ReplicationChannel;
import io.quorate.model.Topology;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Stores the configured replication password in a running channel, and keeps the relay logs.
 *
 * @param source selects a channel of a multi-source replica
 * @param allowsPause whether the source's commits may wait while the replica reconnects
 */
public record SetReplicationPassword(InstanceKey key, Optional<InstanceKey> source, boolean allowsPause)
        implements Operation {

    private static final Duration APPLY_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration APPLY_TIMEOUT_WHILE_COMMITS_WAIT = Duration.ofSeconds(2);
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(15);

    @Override
    public String name() {
        return "set-replication-password";
    }

    @Override
    public String describe() {
        return "set the replication password of " + key;
    }

    @Override
    public List<InstanceKey> namedServers() {
        return Stream.concat(Stream.of(key), source.stream()).toList();
    }

    @Override
    public OperationScope scope(Topology knownTopology) {
        List<InstanceKey> others = new ArrayList<>();
        source.or(() -> knownTopology.sourceOf(key).map(Member::key)).ifPresent(upstream -> {
            others.add(upstream);
            knownTopology.replicasOf(upstream).forEach(replica -> others.add(replica.key()));
        });
        return OperationScope.changing(List.of(key)).alsoProbing(others);
    }

    @Override
    public PlanningResult plan(PlanContext planContext) {
        return planContext
                .requireReplica(key)
                .plan(replica -> source.isEmpty()
                        ? planChannel(planContext, replica)
                        : replica.instance().channels().stream()
                                .filter(channel -> channel.source().equals(source.get()))
                                .findFirst()
                                .map(channel -> planChannel(planContext, new Replica(replica.instance(), channel)))
                                .orElseGet(() -> new Refusal(
                                        RefusalCode.BAD_ARGUMENT,
                                        key + " does not replicate from " + source.get(),
                                        "name one of its sources")));
    }

    private PlanningResult planChannel(PlanContext planContext, Replica replica) {
        ReplicationChannel channel = replica.channel();
        if (!channel.sqlThread().isRunning() || channel.isStoppedByOperator()) {
            return new Refusal(
                    RefusalCode.WRONG_STATE, "Replication is stopped on " + key, "start it first with start-replica");
        }
        if (replica.instance().version().isMariaDb()
                && !channel.configuredDelay().isZero()) {
            return new Refusal(
                    RefusalCode.WRONG_STATE,
                    key + " is delayed by " + channel.configuredDelay().toSeconds()
                            + " s, and MariaDB discards the relay logs with a change of password",
                    "remove the delay with delay-replication, and restore it afterwards");
        }
        return planContext.requireReachable(replica.source()).plan(upstream -> {
            boolean pausesCommits = isNeededToCommit(planContext, replica, upstream);
            return pausesCommits && !allowsPause
                    ? new Refusal(
                            RefusalCode.NO_SUITABLE_SERVER,
                            "Commits on " + upstream.key() + " would wait while " + key
                                    + " reconnects, because too few other replicas acknowledge them",
                            "add a semi-sync replica, or accept the pause with --force")
                    : steps(replica, pausesCommits);
        });
    }

    private boolean isNeededToCommit(PlanContext planContext, Replica replica, Instance upstream) {
        long others = planContext.replicasOf(upstream.key()).stream()
                .filter(other -> other.isLastCheckValid() && !other.key().equals(key))
                .flatMap(other -> other.instance().stream())
                .filter(other -> other.channel()
                        .filter(channel -> acknowledges(other, channel))
                        .isPresent())
                .count();
        return upstream.semiSync().sourceEnabled()
                && acknowledges(replica.instance(), replica.channel())
                && others < upstream.semiSync().waitForReplicas();
    }

    private static boolean acknowledges(Instance replica, ReplicationChannel channel) {
        return replica.semiSync().replicaActive() && channel.ioThread().isRunning();
    }

    private PlanningResult steps(Replica replica, boolean pausesCommits) {
        String channel = replica.channel().name();
        boolean isMariaDb = replica.instance().version().isMariaDb();
        Step start = new Step.StartReplication(key, channel, Threads.IO);
        List<Step> steps = new ArrayList<>();
        steps.add(new PasswordStep.Begin(key, channel, replica.source()));
        steps.add(new Step.StopReplication(key, channel, Threads.IO));
        if (isMariaDb) {
            steps.add(new Step.AwaitRelayLogsApplied(
                    key, channel, pausesCommits ? APPLY_TIMEOUT_WHILE_COMMITS_WAIT : APPLY_TIMEOUT));
        }
        steps.add(new PasswordStep.Store(key, channel, isMariaDb));
        steps.add(start);
        steps.add(new PasswordStep.End(key));
        steps.add(Step.AwaitReplicating.withSettleTime(key, channel, CONNECT_TIMEOUT));
        // No rollback: while the record of Begin exists, the reconciler starts the thread, and never discards a relay
        // log for that.
        PlanningResult.Ready plan =
                SingleServerPlans.ready("Set the replication password of " + key, key, steps, List.of());
        return pausesCommits
                ? SingleServerPlans.withRisks(
                        plan, List.of("Commits on " + replica.source() + " wait while " + key + " reconnects"))
                : plan;
    }
}
