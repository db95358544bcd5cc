package io.quorate.control.act.recovery.run.takeover;

import io.quorate.control.act.operations.executor.PlanReport;
import io.quorate.control.act.operations.executor.ServerStepsReport;
import io.quorate.control.act.operations.plan.Plan;
import io.quorate.control.act.operations.plan.PlanContext;
import io.quorate.control.act.operations.plan.Step;
import io.quorate.control.act.operations.plan.move.Relocate;
import io.quorate.control.act.recovery.run.Progress;
import io.quorate.control.act.recovery.run.RecoveryContext;
import io.quorate.control.act.recovery.run.RecoveryConvergence;
import io.quorate.control.act.recovery.run.ReplicaMoves;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.ReplicationChannel;
import io.quorate.model.Topology;
import io.quorate.model.intent.ClusterIntent;
import io.quorate.model.intent.ServerIntent;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Brings the servers of a takeover to the intent: below the target once that is the primary, and otherwise back to where they
 * were. An undisturbed takeover first runs its planned steps, which need no further reading. Used once.
 */
final class TakeoverServers {

    private final RecoveryContext context;
    private final TakeoverStepRunner runner;
    private final InstanceKey primary;
    private final InstanceKey target;
    private final Supplier<Topology> probe;

    /** A failed step is an error only if its server does not converge. */
    private final Map<InstanceKey, String> failedSteps = new TreeMap<>();

    private @Nullable Topology probed;

    /** @param probe reads the takeover's servers; called only if one of them has to converge */
    TakeoverServers(RecoveryContext context, TakeoverStepRunner runner, InstanceKey target, Supplier<Topology> probe) {
        this.context = context;
        this.runner = runner;
        this.primary = context.failedServer();
        this.target = target;
        this.probe = probe;
    }

    InstanceKey target() {
        return target;
    }

    /** Runs the planned steps that remove the target's source. Returns false if one of them has failed on the old primary. */
    boolean disconnectTarget(Plan planned) {
        PlanReport report = context.run(planned);
        runner.addParticipants(report);
        report.failures().forEach(steps -> failedSteps.put(steps.key(), steps.describeState()));
        boolean hasOldPrimaryFailed = failedSteps.remove(primary) != null;
        if (hasOldPrimaryFailed) {
            // These steps give the old primary the replication account, which only this node still knows.
            runner.runAndReport(planned.restrictTo(primary::equals));
        }
        if (!failedSteps.containsKey(target) && report.mayContinue().isAllowed()) {
            context.intent().settle(List.of(target));
        }
        return !hasOldPrimaryFailed;
    }

    /** The old primary then needs a rejoin, which compares its transactions with the target's. */
    void leaveOldPrimaryOut(String reason) {
        runner.progress().addLostReplica(primary, reason);
        runner.recordError(primary + " is not attached: " + reason);
        context.intent().settle(List.of(primary));
    }

    /**
     * The target comes first, because a target that keeps its source forms a ring with the old primary.
     *
     * @param planned independent plans, which run in parallel
     */
    void placeBelowTarget(List<Plan> planned) {
        converge(target::equals);
        context.tasks().inParallel(planned, context::run).forEach(this::settleMoved);
        Predicate<InstanceKey> isReplica = key -> !key.equals(target) && !key.equals(primary);
        // A replica that gets the target's waiting commits through the old primary never acknowledges them.
        Map<InstanceKey, String> waiting = new TreeMap<>(
                converge(isReplica.and(this::isSemiSyncReplicaWithGtids)).waiting());
        converge(primary::equals).waiting().forEach(runner.progress()::addLostReplica);
        waiting.putAll(
                converge(isReplica.and(key -> !isSemiSyncReplicaWithGtids(key))).waiting());
        if (runner.mayContinue().isAllowed()) {
            context.tasks().await(new ReplicaMoves(context, ReplicaMoves.GraceScope.ALL_STEPS).retryLater(waiting));
            // An old primary that is recorded as lost rejoins with the checks for a former primary.
            context.intent().settle(List.of(primary));
        }
    }

    private boolean isSemiSyncReplicaWithGtids(InstanceKey key) {
        return probed().instance(key)
                .filter(server -> server.semiSync().mayAcknowledge())
                .flatMap(Instance::channel)
                .filter(ReplicationChannel::usesGtid)
                .isPresent();
    }

    private void settleMoved(PlanReport report) {
        runner.addParticipants(report);
        Set<InstanceKey> moved = new TreeSet<>();
        report.servers().stream()
                .filter(steps -> steps.hasCompleted(Step.ChangeSource.class))
                .forEach(steps -> moved.add(steps.key()));
        for (ServerStepsReport steps : report.failures()) {
            if (Progress.isRepointedAndStarted(steps)
                    || context.intent().current().server(steps.key()).isEmpty()) {
                runner.progress().addError(steps.describeState());
                if (steps.key().equals(primary)) {
                    runner.progress().addLostReplica(primary, steps.describeState());
                }
            } else {
                moved.remove(steps.key());
                failedSteps.put(steps.key(), steps.describeState());
            }
        }
        if (report.mayContinue().isAllowed()) {
            context.intent().settle(moved);
        }
    }

    /** The target comes first, because its applier may wait for semi-sync. Returns whether every server is as it was. */
    boolean rollBack() {
        context.intent().settle(List.of(primary));
        boolean isTargetRestored = converge(target::equals).isComplete();
        return converge(key -> !key.equals(target)).isComplete() && isTargetRestored;
    }

    /** While it is unknown which server is the primary, each replica only runs again, with whichever source it has. */
    void startReplicas() {
        ClusterIntent unmoved = context.intent().current();
        List<InstanceKey> replicas = unmoved.serversWhere(entry -> entry.role() == ServerIntent.Role.REPLICA);
        for (InstanceKey key : replicas) {
            ServerIntent entry = unmoved.server(key).orElseThrow();
            unmoved = unmoved.with(
                    key,
                    entry.withWantedSource(probed().member(key)
                            .filter(Member::isLastCheckValid)
                            .flatMap(member -> member.observation().upstream())
                            .filter(entry.knownSources()::contains)
                            .or(entry::wantedSource)));
        }
        RecoveryConvergence.Result result = convergence().runTowards(unmoved, replicas);
        runner.add(result);
        TakeoverStepRunner.failures(result.report()).forEach(runner.progress()::addError);
    }

    /** Adds what remains to the takeover's errors. */
    private RecoveryConvergence.Result converge(Predicate<InstanceKey> filter) {
        List<InstanceKey> servers =
                context.intent().unsettled().stream().filter(filter).toList();
        if (servers.isEmpty()) {
            return RecoveryConvergence.Result.NONE;
        }
        servers.forEach(this::moveByCoordinates);
        RecoveryConvergence.Result result = convergence().run(servers);
        runner.add(result);
        servers.stream()
                .filter(key ->
                        result.waiting().containsKey(key) || result.givenUp().containsKey(key))
                .flatMap(key -> Stream.ofNullable(failedSteps.get(key)))
                .forEach(runner.progress()::addError);
        result.errors().forEach(runner.progress()::addError);
        return result;
    }

    private RecoveryConvergence convergence() {
        Topology servers = probed();
        return new RecoveryConvergence(
                context,
                context.guard(),
                key -> servers.member(key)
                        .filter(member -> !member.isLastCheckValid())
                        .isPresent());
    }

    /** A move by file and position stops two servers at the same point, and cannot be repeated step by step. */
    private void moveByCoordinates(InstanceKey replica) {
        ServerIntent entry = context.intent().current().server(replica).orElseThrow();
        PlanContext planContext = context.planContext(probed());
        entry.wantedSource()
                .filter(wanted -> probed().member(replica)
                        .flatMap(Member::channel)
                        .filter(channel -> !channel.usesGtid()
                                && !channel.source().equals(wanted)
                                && entry.knownSources().contains(channel.source()))
                        .isPresent())
                .ifPresent(wanted -> runner.runAndReport(new Relocate(replica, wanted)
                        .plan(planContext)
                        .fold(ready -> ready.plan(), refusal -> Plan.EMPTY)));
    }

    Topology probed() {
        if (probed == null) {
            probed = probe.get();
        }
        return probed;
    }
}
