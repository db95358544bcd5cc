package io.quorate.service.declaration;

import io.quorate.base.text.Plurals;
import io.quorate.consensus.statemachine.ClusterChange.ApplyDeclaration;
import io.quorate.control.observe.readmodel.ClusterView;
import io.quorate.control.observe.readmodel.HostMatch;
import io.quorate.service.FleetLookup;
import io.quorate.service.Rejected;
import io.quorate.service.Requester;
import io.quorate.service.Services;
import io.quorate.service.api.v2.DeclarationDocuments.DeclarationExport;
import io.quorate.service.api.v2.DeclarationDocuments.DeclarationReport;
import io.quorate.service.api.v2.DeclarationDocuments.DeclaredChange;
import io.quorate.service.api.v2.ProblemCode;
import io.quorate.service.declaration.DeclarationPlanner.Plan;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;

/** Applies a file as one change of the replicated state, and exports the state as such a file. */
public record Declarations(Services services) {

    /** The type of the audit record that lists the changes of one cluster. */
    private static final String AUDIT_TYPE = "apply-file";

    /** @throws Rejected if the file has a mistake, or the requester's roles do not permit one of its changes */
    public CompletionStage<DeclarationReport> apply(Requester requester, String file, String text) {
        Messages messages = new Messages(file);
        List<Plan> plans = plan(DeclarationParser.parse(text, messages), messages);
        messages.requireNoMistakes();
        plans.forEach(plan -> authorize(requester, plan, messages));
        plans.forEach(plan -> warnOfRename(plan, messages));
        DeclarationReport report = new DeclarationReport(
                plans.stream().flatMap(plan -> plan.changes().stream()).toList(), messages.warnings());
        if (plans.isEmpty()) {
            return CompletableFuture.completedFuture(report);
        }
        ApplyDeclaration change =
                new ApplyDeclaration(plans.stream().map(Plan::edit).toList());
        return services.changes().propose(requester, change).thenApply(state -> {
            if (!requester.isDryRun()) {
                plans.forEach(plan -> audit(requester, file, plan));
            }
            return report;
        });
    }

    /** Returns a plan for each cluster that differs from the file. */
    private List<Plan> plan(List<DeclaredCluster> declaredClusters, Messages messages) {
        FleetLookup fleet = services.fleet();
        StoredClusters stored = new StoredClusters(fleet.view(), fleet.state());
        ClusterResolver resolver = new ClusterResolver(fleet, stored, messages);
        Map<String, Integer> linesByNewAlias = new HashMap<>();
        List<Plan> plans = new ArrayList<>();
        for (DeclaredCluster declared : declaredClusters) {
            resolver.resolve(declared)
                    .map(match -> new DeclarationPlanner(
                                    services.clusters(), stored, messages, linesByNewAlias, declared, match.cluster())
                            .plan(match.servers()))
                    .filter(plan -> !plan.changes().isEmpty())
                    .ifPresent(plans::add);
        }
        return plans;
    }

    private void warnOfRename(Plan plan, Messages messages) {
        plan.edit()
                .alias()
                .ifPresent(alias -> services.fleet().view().clusters().stream()
                        .filter(cluster ->
                                cluster.id().equals(Optional.of(plan.edit().id())))
                        .flatMap(cluster ->
                                services
                                        .ports()
                                        .recovery()
                                        .readinessQueries()
                                        .entriesLostByRename(cluster, alias)
                                        .stream())
                        .forEach(entry -> messages.warn(plan.line(), entry.description())));
    }

    /** Proposing checks the roles too, but cannot name the line. */
    private void authorize(Requester requester, Plan plan, Messages messages) {
        try {
            services.authorizer().require(requester, new ApplyDeclaration(List.of(plan.edit())));
        } catch (Rejected denial) {
            throw new Rejected(
                    denial.code(),
                    messages.located(plan.line(), String.valueOf(denial.getMessage())),
                    "Nothing was applied. " + denial.problem(Optional.empty()).remedy());
        }
    }

    private void audit(Requester requester, String file, Plan plan) {
        String changes = plan.changes().stream().map(Declarations::describe).collect(Collectors.joining(", "));
        services.ports()
                .audit()
                .record(
                        AUDIT_TYPE,
                        Optional.empty(),
                        requester.user(),
                        "Changed " + plan.changes().get(0).cluster() + " as " + file + " declares: " + changes,
                        Map.of("cluster", plan.edit().id()));
    }

    private static String describe(DeclaredChange change) {
        String field =
                change.field() + change.instance().map(key -> " of " + key).orElse("");
        return change.after().map(text -> "set " + field + " to '" + text + "'").orElse("removed " + field)
                + change.before().map(text -> " (was '" + text + "')").orElse("");
    }

    /** The audit message of the request. */
    public static String summary(String file, DeclarationReport report) {
        long clusterCount = report.changes().stream()
                .map(DeclaredChange::clusterId)
                .distinct()
                .count();
        return "Applied " + file + ": "
                + (clusterCount == 0
                        ? "no changes"
                        : Plurals.of(report.changes().size(), "change") + " in " + Plurals.of(clusterCount, "cluster"));
    }

    /** @param clusterHint a cluster's alias, name or server; empty for all clusters */
    public DeclarationExport export(Optional<String> clusterHint, boolean isJson) {
        FleetLookup fleet = services.fleet();
        StoredClusters stored = new StoredClusters(fleet.view(), fleet.state());
        if (clusterHint.isPresent()) {
            ClusterView topology = fleet.matching(HostMatch.SUBSTRING).cluster(clusterHint.get());
            StoredClusters.Cluster cluster = stored.of(topology)
                    .orElseThrow(() -> new Rejected(ProblemCode.UNKNOWN_CLUSTER, topology.describeMissingId()));
            return new DeclarationExport(DeclarationWriter.write(stored, List.of(cluster), isJson), List.of());
        }
        List<String> warnings = stored.view.clusters().stream()
                .filter(topology -> topology.topology().members().stream()
                        .anyMatch(member -> stored.of(member.key()).isEmpty()))
                .map(topology -> topology.describeMissingId() + ", so the file omits them")
                .toList();
        return new DeclarationExport(DeclarationWriter.write(stored, stored.all(), isJson), warnings);
    }
}
