package io.quorate.control.act.jobs.rejoin;

import io.quorate.consensus.statemachine.Formats;
import io.quorate.control.act.jobs.JobContext;
import io.quorate.control.act.jobs.JobDefinition;
import io.quorate.control.act.jobs.StepContext;
import io.quorate.control.act.jobs.StepResult;
import io.quorate.control.act.jobs.plan.ClusterPlan;
import io.quorate.control.act.jobs.plan.ClusterSnapshot;
import io.quorate.control.act.jobs.plan.JobPlanner;
import io.quorate.control.act.operations.plan.Checked;
import io.quorate.control.act.operations.plan.Operation;
import io.quorate.control.act.operations.plan.RefusalCode;
import io.quorate.control.act.operations.run.OperationForecast;
import io.quorate.control.act.operations.run.OperationReport;
import io.quorate.control.act.operations.run.OperationRequest;
import io.quorate.control.act.operations.run.OperationServices;
import io.quorate.control.act.operations.run.Operations;
import io.quorate.control.observe.readmodel.ClusterView;
import io.quorate.control.observe.readmodel.FleetView;
import io.quorate.control.observe.readmodel.ReadModel;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.Verdict;
import io.quorate.model.jobs.Job;
import io.quorate.model.jobs.JobKind;
import io.quorate.model.jobs.JobRequest;
import io.quorate.model.jobs.JobStep;
import io.quorate.model.jobs.RejoinForecast;
import io.quorate.model.jobs.RejoinForecast.Prospect;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/** {@code rejoin-all}: attaches, rewinds or copies each stray server of a cluster, with the operations that an operator would use. */
public record RejoinJob(ReadModel readModel, Operations operations, OperationServices services)
        implements JobDefinition, JobPlanner {

    /** With {@code true}, a server is copied even if its errant transactions cannot be exported. */
    private static final String DISCARD_ERRANT = "discardErrant";

    @Override
    public JobKind kind() {
        return JobKind.REJOIN_ALL;
    }

    @Override
    public JobPlanner planner() {
        return this;
    }

    @Override
    public List<String> parameters() {
        return List.of(DISCARD_ERRANT);
    }

    static boolean isExportOptional(JobRequest request) {
        return request.parameter(DISCARD_ERRANT).equals(Optional.of("true"));
    }

    @Override
    public List<String> problems(JobRequest request, List<Job> jobs) {
        if (!Set.of("true", "false").contains(request.parameter(DISCARD_ERRANT).orElse("false"))) {
            return List.of(DISCARD_ERRANT + " must be true or false");
        }
        return services.log().supports(Formats.V11)
                ? List.of()
                : List.of(
                        "some nodes are too old to run this job; upgrade all nodes, or rejoin the servers one by one");
    }

    /** Blocks for the dry runs. */
    @Override
    public ClusterPlan plan(JobRequest request, ClusterSnapshot cluster) {
        StrayServers strays = straysOf(cluster.id()).orElse(null);
        if (strays == null) {
            return ClusterPlan.NOTHING_TO_DO;
        }
        if (strays.checkPrimary() instanceof Verdict.Objection objection) {
            return ClusterPlan.blocked(objection.reason());
        }
        InstanceKey primary = cluster.primary().key();
        RejoinPlan plan = new RejoinPlan(
                strays, new RejoinPlan.Options(/* mayRewind= */ true, isExportOptional(request)), this::dryRun);
        if (plan.choices().isEmpty()) {
            return new ClusterPlan(
                    List.of(), List.of(), List.copyOf(plan.obstacles().values()));
        }
        List<JobStep> steps = new ArrayList<>();
        List<String> notes = new ArrayList<>();
        plan.choices().forEach((server, choice) -> {
            steps.add(choice.method().step(server, primary, choice.effects().dataAtStake()));
            if (choice.method().erases()) {
                notes.add("step " + steps.size() + " discards data, because " + choice.reason());
                if (cluster.topology()
                        .member(server)
                        .filter(Member::isReplicating)
                        .isPresent()) {
                    notes.add("step " + steps.size() + ": meanwhile " + server
                            + " serves outdated reads or none, and acknowledges no commits");
                }
            }
            choice.effects().risks().forEach(risk -> notes.add("step " + steps.size() + ": " + risk));
        });
        plan.obstacles().forEach((server, obstacle) -> notes.add(server + " is left out: " + obstacle));
        return new ClusterPlan(steps, notes, List.of());
    }

    private Checked<RejoinPlan.Effects> dryRun(Operation operation, Set<InstanceKey> leavingServers) {
        return switch (services.tasks()
                .await(operations.run(OperationRequest.dryRunAfter(leavingServers, operation)))) {
            case OperationReport.Previewed previewed ->
                Checked.of(new RejoinPlan.Effects(previewed.preview().risks(), previewed.dataAtStake()));
            case OperationReport.Refused refused -> Checked.refused(refused.refusal());
            default -> Checked.refused(RefusalCode.OUTCOME_UNKNOWN, "the dry run was interrupted; repeat it");
        };
    }

    /** What the plan would be, as far as the last probes show. Nothing while a job holds the cluster. Does not block. */
    public RejoinForecast forecast(ClusterView cluster) {
        StrayServers strays =
                new StrayServers(readModel.view(), cluster, services.tasks().instant());
        if (!services.log().supports(Formats.V11)
                || cluster.id()
                        .filter(id -> services.log()
                                .state()
                                .jobRegistry()
                                .activeJobOn(id)
                                .isEmpty())
                        .isEmpty()
                || !strays.checkPrimary().isAllowed()) {
            return RejoinForecast.NONE;
        }
        Map<InstanceKey, RejoinForecast.Entry> servers = new TreeMap<>();
        RejoinPlan certain = forecast(strays, /* mayRewind= */ false, /* isExportOptional= */ false);
        certain.choices()
                .forEach((server, choice) -> servers.put(
                        server,
                        new RejoinForecast.Entry(
                                choice.method().erases() ? Prospect.ERASED : Prospect.KEEPS_DATA, "")));
        if (!certain.obstacles().isEmpty()) {
            RejoinPlan withRewinds = forecast(strays, /* mayRewind= */ true, /* isExportOptional= */ false);
            RejoinPlan withoutExports = forecast(strays, /* mayRewind= */ false, /* isExportOptional= */ true);
            certain.obstacles().forEach((server, obstacle) -> {
                Prospect prospect = withRewinds.choices().containsKey(server)
                        ? Prospect.NEEDS_DRY_RUN
                        : withoutExports.choices().containsKey(server) ? Prospect.NEEDS_DISCARD : Prospect.LEFT_OUT;
                servers.put(server, new RejoinForecast.Entry(prospect, obstacle));
            });
        }
        return new RejoinForecast(servers);
    }

    private RejoinPlan forecast(StrayServers strays, boolean mayRewind, boolean isExportOptional) {
        OperationForecast forecast = new OperationForecast(services);
        return new RejoinPlan(
                strays,
                new RejoinPlan.Options(mayRewind, isExportOptional),
                (operation, leaving) ->
                        Checked.of(RejoinPlan.Effects.UNKNOWN).check(_ -> forecast.refusal(operation, leaving)));
    }

    @Override
    public boolean erases(JobStep step) {
        return RejoinMethod.reviewedData(step).isPresent();
    }

    @Override
    public StepResult run(StepContext context) {
        return RejoinMethod.of(context.step())
                .map(method -> new RejoinStep(this, context, method).run())
                .orElseGet(() -> StepResult.stop("this version of Quorate does not know the step type '"
                        + context.step().type() + "'; upgrade this node"));
    }

    /** A server that is half copied is of no use, so the copy is not cancelled with the job. */
    @Override
    public List<String> cleanUp(JobContext context) {
        return context.work().steps().stream()
                .map(JobStep::server)
                .filter(server -> readModel
                        .view()
                        .member(server)
                        .filter(StrayServers::isCopyUnderWay)
                        .isPresent())
                .map(server -> "the copy or rewind of " + server + " goes on to its end")
                .toList();
    }

    Optional<StrayServers> straysOf(String clusterId) {
        FleetView view = readModel.view();
        return view.clusterById(clusterId)
                .map(cluster -> new StrayServers(view, cluster, services.tasks().instant()));
    }
}
