package io.quorate.control.act.operations.executor;

import io.quorate.adapters.mysql.ReplicationStatus;
import io.quorate.control.act.operations.plan.ServerSteps.FailurePolicy;
import io.quorate.model.InstanceKey;
import io.quorate.model.Verdict;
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
 * @param finallyReports the reports of {@code Plan.finallySteps}
 */
public record PlanReport(
        List<ServerStepsReport> servers,
        Map<InstanceKey, ReplicationStatus> statuses,
        List<ServerStepsReport> finallyReports) {

    public PlanReport {
        servers = List.copyOf(servers);
        statuses = Collections.unmodifiableSortedMap(new TreeMap<>(statuses));
        finallyReports = List.copyOf(finallyReports);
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
        List<ServerStepsReport> mergedFinallyReports = new ArrayList<>(finallyReports);
        mergedFinallyReports.addAll(next.finallyReports);
        return new PlanReport(reports, latestStatuses, mergedFinallyReports);
    }

    /** All reports, including those of the plan's {@code finallySteps}, in the order of the plan. */
    public List<ServerStepsReport> all() {
        List<ServerStepsReport> all = new ArrayList<>(servers);
        all.addAll(finallyReports);
        return all;
    }

    /** The reports of the servers whose steps did not all succeed. */
    public List<ServerStepsReport> failures() {
        return all().stream().filter(s -> !s.isSuccessful()).toList();
    }

    /** The report whose failure aborted the plan; empty if the plan ran to its end. */
    public Optional<ServerStepsReport> abortingFailure() {
        return servers.stream().filter(s -> !s.isSuccessful() && abortsPlan(s)).findFirst();
    }

    private static boolean abortsPlan(ServerStepsReport report) {
        boolean isRejectedByGuard = report.failure()
                .filter(f -> !f.outcome().mayContinue().isAllowed())
                .isPresent();
        return isRejectedByGuard || report.serverSteps().failurePolicy() == FailurePolicy.ABORT;
    }

    /** Objects if the {@link StepGuard} stopped the plan, or the node lost its lease during a step. */
    public Verdict mayContinue() {
        return Verdict.all(servers.stream()
                .flatMap(s -> s.failure().stream())
                .map(f -> f.outcome().mayContinue()));
    }

    /** Whether no failure aborted the plan. Steps whose failure policy lets the plan continue may have failed. */
    public boolean ranToCompletion() {
        return abortingFailure().isEmpty();
    }
}
