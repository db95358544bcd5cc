package io.quorate.control.act.jobs.drill;

import io.quorate.adapters.mysql.CanaryConnection;
import io.quorate.adapters.mysql.ServerGateways;
import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.base.text.ShellWord;
import io.quorate.control.act.jobs.JobContext;
import io.quorate.control.act.jobs.JobDefinition;
import io.quorate.control.act.jobs.StepContext;
import io.quorate.control.act.jobs.StepResult;
import io.quorate.control.act.jobs.plan.ClusterSnapshot;
import io.quorate.control.act.jobs.plan.JobPlanner;
import io.quorate.control.act.jobs.plan.drill.DrillPlanner;
import io.quorate.control.act.jobs.plan.drill.DrillResult;
import io.quorate.model.InstanceKey;
import io.quorate.model.Verdict;
import io.quorate.model.jobs.JobKind;
import io.quorate.model.jobs.JobRequest;
import io.quorate.model.jobs.JobStep;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.Function;
import java.util.stream.Stream;

/** A drill: a takeover and back under a canary writer, and a verdict. */
public final class DrillJob implements JobDefinition {

    /** The result that holds the leadership epoch in which the report stopped the job. */
    private static final String REPORTED_IN = "reportedInEpoch";

    private final ServerGateways gateways;
    private final Function<InstanceKey, List<InstanceKey>> writerAddresses;

    /** @param writerAddresses the proxy addresses at which applications reach the primary of a server's cluster */
    public DrillJob(ServerGateways gateways, Function<InstanceKey, List<InstanceKey>> writerAddresses) {
        this.gateways = gateways;
        this.writerAddresses = writerAddresses;
    }

    @Override
    public JobKind kind() {
        return JobKind.DRILL;
    }

    @Override
    public JobPlanner planner() {
        return new DrillPlanner();
    }

    @Override
    public List<String> preflight(JobRequest request, ClusterSnapshot cluster, List<JobStep> steps) {
        CanaryAccess access = access(cluster);
        Stream<InstanceKey> servers = steps.stream().map(JobStep::server).distinct();
        return Stream.concat(servers, access.proxy().stream())
                .flatMap(address -> checkTable(access, address).objection().stream())
                .distinct()
                .toList();
    }

    private static Verdict checkTable(CanaryAccess access, InstanceKey address) {
        try (CanaryConnection connection = access.connect(address)) {
            return CanaryAccess.checkTable(connection);
        } catch (ServerException e) {
            return Verdict.unknown(
                    access.proxy().equals(Optional.of(address))
                            ? "the canary cannot use the proxy's writerAddress; the proxy must accept Quorate's"
                                    + " account: " + e.getMessage()
                            : "cannot check the canary's table: " + e.getMessage());
        }
    }

    private CanaryAccess access(ClusterSnapshot cluster) {
        return CanaryAccess.of(
                gateways, cluster, writerAddresses.apply(cluster.primary().key()));
    }

    @Override
    public StepResult run(StepContext context) {
        if (context.step().type().equals(DrillPlanner.REPORT)) {
            return report(context);
        }
        return context.cluster()
                .map(cluster -> new MeasuredTakeover(context, access(cluster)).run())
                .orElseGet(() -> StepResult.stop("the cluster has no known primary"));
    }

    /**
     * Stops the job unless the drill passed. A second attempt under the same leader follows an operator's resume, and
     * lets the job go on to its other clusters. A new leader cannot tell that the operator has seen the verdict.
     */
    private static StepResult report(StepContext context) {
        DrillResult result = DrillResult.ofDrill(context.work());
        SortedMap<String, String> results = result.toResults();
        boolean mayEnd = result.verdict() == DrillResult.Verdict.PASSED;
        if (!mayEnd) {
            String epoch = Long.toString(context.services().log().leadership().epoch());
            mayEnd = context.step().progress().result(REPORTED_IN).equals(Optional.of(epoch));
            results.put(REPORTED_IN, epoch);
        }
        context.record(result.describe(), results);
        return mayEnd
                ? StepResult.done(result.describe())
                : StepResult.stop(result.describe() + "; the primary is back in place, so cancel the job, or resume it"
                        + " to accept this result");
    }

    @Override
    public List<String> cleanUp(JobContext context) {
        InstanceKey original = context.work().primary();
        InstanceKey target = context.work().steps().get(0).server();
        return context.cluster()
                .filter(cluster -> cluster.primary().key().equals(target))
                .map(cluster -> List.of(target + " is still the primary; to move the role back, run: quorate-client"
                        + " takeover " + ShellWord.of(cluster.alias()) + " --to " + ShellWord.of(original)))
                .orElse(List.of());
    }
}
