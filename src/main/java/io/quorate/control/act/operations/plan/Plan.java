package io.quorate.control.act.operations.plan;

import io.quorate.model.InstanceKey;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/**
 * A sequence of stages that run one after another. {@link #toString} gives the text for a dry run.
 *
 * @param finallySteps steps that restart the threads that the plan stopped. Like a {@code finally} block, they run
 *     whether the stages succeeded or failed, unless this node has lost the right to change the servers. A server's
 * entry is skipped if the stages have already run all of that entry's steps.
 */
public record Plan(List<Stage> stages, List<ServerSteps> finallySteps) {

    public static final Plan EMPTY = new Plan(List.of());

    public Plan {
        stages = List.copyOf(stages);
        finallySteps = List.copyOf(finallySteps);
    }

    public Plan(List<Stage> stages) {
        this(stages, List.of());
    }

    public static Plan of(Stage... stages) {
        return new Plan(List.of(stages));
    }

    /** A plan of one stage, on one server. */
    public static Plan of(String purpose, ServerSteps steps) {
        return of(Stage.of(purpose, steps));
    }

    /** Appends another plan. */
    public Plan then(Plan next) {
        List<Stage> all = new ArrayList<>(stages);
        all.addAll(next.stages);
        List<ServerSteps> allFinallySteps = new ArrayList<>(finallySteps);
        allFinallySteps.addAll(next.finallySteps);
        return new Plan(all, allFinallySteps);
    }

    /** Returns a copy whose {@code finallySteps} are replaced by the given steps. */
    public Plan finallySteps(List<ServerSteps> stepsPerServer) {
        return new Plan(stages, stepsPerServer);
    }

    /**
     * Returns a copy whose {@code AwaitReplicating} steps finish as soon as the replication threads run, without
     * watching the first transactions. For use where time is critical.
     */
    public Plan withoutSettleTimes() {
        return mapSteps(Plan::withoutSettleTime);
    }

    /** Returns a copy that starts replication {@linkplain Step.StartReplication#withShortNetTimeout with a lowered timeout}. */
    public Plan withShortNetTimeouts() {
        return mapSteps(step -> step instanceof Step.StartReplication start && start.threads() == Step.Threads.BOTH
                ? Step.StartReplication.withShortNetTimeout(start.key(), start.channel())
                : step);
    }

    private Plan mapSteps(UnaryOperator<Step> change) {
        return new Plan(stages.stream().map(stage -> mapSteps(stage, change)).toList(), finallySteps);
    }

    private static Stage mapSteps(Stage stage, UnaryOperator<Step> change) {
        List<ServerSteps> stepsPerServer = stage.stepsPerServer().stream()
                .map(s -> new ServerSteps(
                        s.key(),
                        s.failurePolicy(),
                        s.steps().stream().map(change).toList(),
                        s.rollback()))
                .toList();
        return new Stage(stage.purpose(), stepsPerServer, stage.maxConcurrency());
    }

    private static Step withoutSettleTime(Step step) {
        return step instanceof Step.AwaitReplicating await
                ? new Step.AwaitReplicating(await.key(), await.channel(), await.timeout())
                : step;
    }

    public boolean isEmpty() {
        return finallySteps.isEmpty()
                && stages.stream().allMatch(stage -> stage.stepsPerServer().isEmpty());
    }

    public Plan restrictTo(Predicate<InstanceKey> servers) {
        return new Plan(
                stages.stream()
                        .map(stage -> new Stage(
                                stage.purpose(), restrictTo(servers, stage.stepsPerServer()), stage.maxConcurrency()))
                        .toList(),
                restrictTo(servers, finallySteps));
    }

    private static List<ServerSteps> restrictTo(Predicate<InstanceKey> servers, List<ServerSteps> stepsPerServer) {
        return stepsPerServer.stream()
                .filter(serverSteps -> servers.test(serverSteps.key()))
                .toList();
    }

    /** The steps of all stages, without rollbacks. */
    public List<Step> steps() {
        return stages.stream()
                .flatMap(stage -> stage.stepsPerServer().stream())
                .flatMap(serverSteps -> serverSteps.steps().stream())
                .toList();
    }

    public Set<InstanceKey> servers() {
        Set<InstanceKey> servers = new TreeSet<>();
        stages.forEach(stage -> stage.stepsPerServer().forEach(serverSteps -> servers.add(serverSteps.key())));
        finallySteps.forEach(serverSteps -> servers.add(serverSteps.key()));
        return servers;
    }

    /** Prints a numbered heading for each stage, followed by one line for each step. */
    @Override
    public String toString() {
        StringBuilder text = new StringBuilder();
        int number = 1;
        for (Stage stage : stages) {
            text.append(number++).append(". ").append(stage.purpose()).append('\n');
            stage.stepsPerServer().forEach(serverSteps -> print(serverSteps, text));
        }
        if (!finallySteps.isEmpty()) {
            text.append("In any case\n");
            finallySteps.forEach(serverSteps -> print(serverSteps, text));
        }
        return text.toString();
    }

    private static void print(ServerSteps serverSteps, StringBuilder text) {
        for (Step step : serverSteps.steps()) {
            appendLine(serverSteps, step, "   ", text);
        }
        // Rollback steps that only read are not printed.
        serverSteps.rollback().stream()
                .filter(Step::changesServer)
                .forEach(step -> appendLine(serverSteps, step, "   if that fails, ", text));
    }

    private static void appendLine(ServerSteps serverSteps, Step step, String prefix, StringBuilder text) {
        text.append(prefix)
                .append(serverSteps.key())
                .append(": ")
                .append(step.describe())
                .append('\n');
    }
}
