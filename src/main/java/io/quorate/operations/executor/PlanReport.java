package io.quorate.operations.executor;

import io.quorate.model.InstanceKey;
import io.quorate.mysql.ReplicationStatus;
import io.quorate.operations.plan.ServerSteps.FailurePolicy;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The result of a plan.
 *
 * @param servers one report for each server of each stage that started, in the plan's order
 * @param statuses the last replication status that a step read from each server, ordered by key
 * @param finalSteps the reports of {@code Plan.finallySteps}
 */
public record PlanReport(
        List<ServerStepsReport> servers,
        Map<InstanceKey, ReplicationStatus> statuses,
        List<ServerStepsReport> finalSteps) {

    public PlanReport {
        servers = List.copyOf(servers);
        statuses = Collections.unmodifiableSortedMap(new TreeMap<>(statuses));
        finalSteps = List.copyOf(finalSteps);
    }

    /** Creates the report of a plan that has no {@code finallySteps}. */
    public PlanReport(List<ServerStepsReport> servers, Map<InstanceKey, ReplicationStatus> statuses) {
        this(servers, statuses, List.of());
    }

    /** Appends the report of the next plan. */
    public PlanReport then(PlanReport next) {
        List<ServerStepsReport> reports = new ArrayList<>(servers);
        reports.addAll(next.servers);
        Map<InstanceKey, ReplicationStatus> latestStatuses = new HashMap<>(statuses);
        latestStatuses.putAll(next.statuses);
        List<ServerStepsReport> mergedFinalSteps = new ArrayList<>(finalSteps);
        mergedFinalSteps.addAll(next.finalSteps);
        return new PlanReport(reports, latestStatuses, mergedFinalSteps);
    }

    /** All reports, including those of the plan's {@code finallySteps}, in the order of the plan. */
    public List<ServerStepsReport> all() {
        List<ServerStepsReport> all = new ArrayList<>(servers);
        all.addAll(finalSteps);
        return all;
    }

    /** The reports of the servers whose steps did not all succeed. */
    public List<ServerStepsReport> failures() {
        return all().stream().filter(s -> !s.isDone()).toList();
    }

    /** The report whose failure aborted the plan; empty if the plan ran to its end. */
    public Optional<ServerStepsReport> abortingFailure() {
        return servers.stream().filter(s -> !s.isDone() && abortsPlan(s)).findFirst();
    }

    private static boolean abortsPlan(ServerStepsReport report) {
        boolean isFenced = report.failure().map(f -> f.outcome().isFenced()).orElse(false);
        return isFenced || report.serverSteps().failurePolicy() == FailurePolicy.ABORT;
    }

    /** Returns why the {@link StepGuard} stopped the plan; empty if it did not. */
    public Optional<String> interruption() {
        return servers.stream()
                .flatMap(s -> s.failure().stream())
                .filter(f -> f.outcome().isFenced())
                .map(f -> f.outcome().reason())
                .findFirst();
    }

    /** Whether no failure aborted the plan. Steps whose failure policy lets the plan continue may have failed. */
    public boolean isDone() {
        return abortingFailure().isEmpty();
    }
}
