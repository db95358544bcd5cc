package io.quorate.control.act.recovery.run;

import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.control.act.operations.executor.PlanReport;
import io.quorate.control.act.operations.executor.StepGuard;
import io.quorate.control.act.recovery.plan.converge.NextAction;
import io.quorate.control.act.recovery.plan.converge.NextAction.Adopt;
import io.quorate.control.act.recovery.plan.converge.NextAction.NeedsOperator;
import io.quorate.control.act.recovery.plan.converge.NextAction.RejoinBelow;
import io.quorate.control.act.recovery.plan.converge.NextAction.Wait;
import io.quorate.model.InstanceKey;
import io.quorate.model.Verdict;
import io.quorate.model.intent.ClusterIntent;
import io.quorate.model.intent.ServerIntent;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;

/**
 * Brings servers to the intent while their recovery still runs. A server that has to wait keeps its entry, and the
 * reconciler continues with it once the recovery has ended.
 *
 * @param isUnreachable matches the servers that the recovery must not wait for
 */
public record RecoveryConvergence(RecoveryContext context, StepGuard guard, Predicate<InstanceKey> isUnreachable) {

    /**
     * @param waiting the servers that keep their entries, each with the reason
     * @param givenUp the servers that need an operator, each with the reason
     * @param mayContinue objects if this node had to stop
     */
    public record Result(
            PlanReport report,
            Map<InstanceKey, String> waiting,
            Map<InstanceKey, String> givenUp,
            Verdict mayContinue) {
        public static final Result NONE =
                new Result(new PlanReport(List.of(), Map.of()), Map.of(), Map.of(), Verdict.allowed());

        public boolean isComplete() {
            return waiting.isEmpty() && givenUp.isEmpty();
        }

        public List<String> errors() {
            List<String> errors = new ArrayList<>();
            waiting.forEach((key, reason) ->
                    errors.add(key + " is not as intended yet, and is retried in the background: " + reason));
            givenUp.forEach((key, reason) -> errors.add(key + " is left as it is: " + reason));
            return errors;
        }
    }

    /** Converges the servers in parallel, and settles those that need nothing more. */
    public Result run(List<InstanceKey> servers) {
        Result result = runTowards(context.intent().current(), servers);
        context.intent()
                .settle(servers.stream()
                        .filter(key -> !result.waiting().containsKey(key))
                        .toList());
        return result;
    }

    /** Converges on an intermediate state, after which the recovery changes the servers again. Settles none of them. */
    public Result runTowards(ClusterIntent intent, List<InstanceKey> servers) {
        List<PlanReport> reports = new CopyOnWriteArrayList<>();
        ConvergenceLoop loop = new ConvergenceLoop(
                context.services(),
                context.gateways(),
                context.policy(),
                /* isInRecovery= */ true,
                isUnreachable,
                key -> context.topology()
                        .instance(key)
                        .flatMap(server -> server.gtid().errant()),
                plan -> {
                    PlanReport report = context.run(plan, guard);
                    reports.add(report);
                    return report;
                });
        List<NextAction> actions = context.tasks().inParallel(servers, key -> converge(loop, key, intent));
        Map<InstanceKey, String> waiting = new TreeMap<>();
        Map<InstanceKey, String> givenUp = new TreeMap<>();
        for (int i = 0; i < servers.size(); i++) {
            InstanceKey key = servers.get(i);
            if (actions.get(i) instanceof Wait wait) {
                waiting.put(key, wait.reason());
            } else if (actions.get(i) instanceof RejoinBelow rejoin) {
                waiting.put(key, "it has to rejoin below " + rejoin.source());
            } else if (actions.get(i) instanceof NeedsOperator needed) {
                givenUp.put(key, needed.reason());
            } else if (actions.get(i) instanceof Adopt adopt) {
                context.record(key + " keeps a change that Quorate did not make: " + adopt.change());
            }
        }
        PlanReport report = reports.stream().reduce(Result.NONE.report(), PlanReport::then);
        return new Result(
                report,
                waiting,
                givenUp,
                report.mayContinue()
                        .and(() -> waiting.isEmpty() ? Verdict.allowed() : guard.awaitDecision(context.tasks())));
    }

    private NextAction converge(ConvergenceLoop loop, InstanceKey key, ClusterIntent intent) {
        if (isUnreachable.test(key)) {
            return new Wait("it is unreachable");
        }
        // A node without its lease cannot end stale sessions, so every server would have to wait.
        Verdict verdict = guard.awaitDecision(context.tasks());
        AtomicBoolean isStartedByHand = new AtomicBoolean();
        try {
            return verdict instanceof Verdict.Objection objection
                    ? new Wait(objection.reason())
                    : loop.run(
                            key,
                            /* wasStarted= */ false,
                            server -> {
                                ServerIntent entry = intent.server(key).orElseThrow();
                                if (entry.isStartedByHand(server) && !isStartedByHand.getAndSet(true)) {
                                    // The first step may stop the replica again, and the next leader must then know
                                    // that it ran.
                                    context.tasks().await(context.intent().proposeStartByHand(key));
                                }
                                return isStartedByHand.get()
                                        ? intent.with(key, entry.withThreads(ServerIntent.Threads.BOTH))
                                        : intent;
                            });
        } catch (ServerException e) {
            return new Wait("it cannot be read: " + e.getMessage());
        }
    }
}
