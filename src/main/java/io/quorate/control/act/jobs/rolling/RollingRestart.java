package io.quorate.control.act.jobs.rolling;

import io.quorate.adapters.mysql.ServerGateway;
import io.quorate.adapters.mysql.ServerGateways;
import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.control.act.jobs.JobContext;
import io.quorate.control.act.jobs.JobDefinition;
import io.quorate.control.act.jobs.StepContext;
import io.quorate.control.act.jobs.StepResult;
import io.quorate.control.act.jobs.plan.ClusterSnapshot;
import io.quorate.control.act.jobs.plan.JobPlanner;
import io.quorate.control.act.jobs.plan.SpareServerCheck.Risk;
import io.quorate.control.act.jobs.plan.rolling.RollingOptions;
import io.quorate.control.act.jobs.plan.rolling.RollingPlanner;
import io.quorate.control.act.jobs.plan.rolling.RollingSteps;
import io.quorate.control.route.proxy.ClusterProxies;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.ServerGrant;
import io.quorate.model.Verdict;
import io.quorate.model.findings.Finding;
import io.quorate.model.findings.FindingCode;
import io.quorate.model.jobs.JobCluster;
import io.quorate.model.jobs.JobKind;
import io.quorate.model.jobs.JobRequest;
import io.quorate.model.jobs.JobState;
import io.quorate.model.jobs.JobStep;
import io.quorate.model.jobs.WorkState;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The job that restarts or upgrades the servers of a cluster, one at a time. */
public final class RollingRestart implements JobDefinition {

    private final ServerGateways gateways;
    private final RestartHooks hooks;
    private final ClusterProxies proxies;

    public RollingRestart(ServerGateways gateways, RestartHooks hooks, ClusterProxies proxies) {
        this.gateways = gateways;
        this.hooks = hooks;
        this.proxies = proxies;
    }

    @Override
    public JobKind kind() {
        return JobKind.ROLLING_RESTART;
    }

    @Override
    public JobPlanner planner() {
        return new RollingPlanner();
    }

    @Override
    public List<String> preflight(JobRequest request, ClusterSnapshot cluster, List<JobStep> steps) {
        if (hooks.areConfigured(cluster.policy().hookSet())) {
            return List.of();
        }
        RollingOptions options = RollingOptions.of(request);
        return steps.stream()
                .filter(step -> step.type().equals(RollingSteps.RESTART))
                .flatMap(step -> cluster.topology().instance(step.server()).stream())
                .flatMap(server ->
                        checkRestartStatement(server, options)
                                .and(() -> checkPrivilege(server.key()))
                                .objection()
                                .stream())
                .distinct()
                .toList();
    }

    /** Whether {@code RESTART} can do the work on this server. */
    static Verdict checkRestartStatement(Instance server, RollingOptions options) {
        if (options.version().isPresent()) {
            return Verdict.refused("an upgrade needs a hook that installs the new version; set RestartProcesses");
        }
        return server.version().isMariaDb() || !server.version().isAtLeast(8, 0, 0)
                ? Verdict.refused(server.version().flavor().displayName() + " "
                        + server.version().series() + " has no RESTART statement; set RestartProcesses")
                : Verdict.allowed();
    }

    private Verdict checkPrivilege(InstanceKey server) {
        try (ServerGateway gateway = gateways.forOperations(server)) {
            return gateway.lifecycle().mayRestart()
                    ? Verdict.allowed()
                    : Verdict.refused("Quorate's account may not restart " + server + "; "
                            + ServerGrant.SHUTDOWN.advice() + " to the account, or set RestartProcesses");
        } catch (ServerException e) {
            return Verdict.unknown("the privileges on " + server + " cannot be read: " + e.getMessage());
        }
    }

    /** Longer than any attempt of a step, each of which extends the downtime. */
    static Duration downtime(RollingOptions options) {
        return options.timeout().multipliedBy(2).plusMinutes(5);
    }

    @Override
    public StepResult run(StepContext context) {
        RollingOptions options = RollingOptions.of(context.job().request());
        try (Servers servers = new Servers(context)) {
            return switch (context.step().type()) {
                case RollingSteps.RESTART ->
                    StepResult.done(new RestartStep(
                                    context, servers, options, new Drain(context, servers, options, proxies), hooks)
                            .run());
                case RollingSteps.RETURN -> StepResult.done(new ReturnStep(context, servers, options).run());
                case RollingSteps.WARM_UP -> warmUp(context.step().server(), servers, options);
                case RollingSteps.TAKEOVER_BY_NEWER -> context.takeOver();
                default ->
                    StepResult.stop("this node does not know the step "
                            + context.step().type() + "; upgrade the node, and resume the job");
            };
        } catch (StepFailed e) {
            return StepResult.stop(String.valueOf(e.getMessage()));
        }
    }

    private static StepResult warmUp(InstanceKey key, Servers servers, RollingOptions options) throws StepFailed {
        servers.await(options.warmUp().plus(options.timeout()), "resume the job to wait longer", () -> {
            servers.requireHealthyPrimary();
            Duration uptime = servers.probe(key)
                    .orElseThrow(() -> new StepFailed(key + " is unreachable; start the server, and resume the job"))
                    .uptime();
            if (servers.lifecycleOf(key).isLoadingBufferPool()) {
                return new Wait.Pending(key + " is loading its buffer pool");
            }
            return Wait.overIf(
                    uptime.compareTo(options.warmUp()) >= 0,
                    key + " has been up for " + uptime.toSeconds() + " of "
                            + options.warmUp().toSeconds() + " s");
        });
        return StepResult.done(key + " has been up for at least "
                + options.warmUp().toSeconds() + " s, and is not loading its buffer pool");
    }

    /** These follow from the risks that the preview names. The runner still checks for every other shortage. */
    @Override
    public boolean expects(Finding finding, JobCluster work) {
        boolean isServerMissing = !work.serversOutOfService().isEmpty() || awaitsUpgradeOfOldPrimary(work);
        if (finding.is(FindingCode.REPLICATION_STOPPED)) {
            return finding.server().equals(Optional.of(work.primary())) && awaitsUpgradeOfOldPrimary(work);
        }
        if (finding.is(FindingCode.DURABILITY_AT_RISK)) {
            // This warning moves with the acknowledging role, which the job hands from server to server.
            return work.acceptedFindings().stream()
                    .anyMatch(accepted -> accepted.code().equals(finding.code()));
        }
        return isServerMissing
                && (finding.is(FindingCode.FAILOVER_NOT_READY)
                        || (finding.is(FindingCode.REPLICAS_NOT_REPLICATING) && accepts(work, Risk.NO_FAILOVER))
                        || (finding.is(FindingCode.DURABILITY_DEGRADED) && accepts(work, Risk.FEWER_ACKNOWLEDGEMENTS)));
    }

    private static boolean accepts(JobCluster work, Risk risk) {
        return risk.isAcceptedBy(work.steps().get(work.nextStep().orElseThrow()));
    }

    private static boolean awaitsUpgradeOfOldPrimary(JobCluster work) {
        return work.steps().stream()
                        .anyMatch(step -> step.type().equals(RollingSteps.TAKEOVER_BY_NEWER)
                                && step.progress().hasBegun())
                && work.steps().stream()
                        .anyMatch(step -> step.type().equals(RollingSteps.RETURN)
                                && step.server().equals(work.primary())
                                && step.state() != WorkState.DONE);
    }

    /** Ends the downtimes, so that a server that is still down raises its alerts. */
    @Override
    public List<String> cleanUp(JobContext context) {
        List<String> remarks = new ArrayList<>();
        OutOfService outOfService = new OutOfService(context);
        List<InstanceKey> downtimed = new ArrayList<>(outOfService.downtimedServers());
        for (JobStep step : context.work().steps()) {
            if (step.type().equals(RollingSteps.RESTART)
                    && RestartProgress.of(step).mayHookBeRunning()
                    && downtimed.remove(step.server())) {
                remarks.add(step.server() + " stays in downtime, because its hook may still be running;"
                        + " run end-downtime when the server is back");
            } else if (step.type().equals(RollingSteps.RESTART)
                    && RestartProgress.of(step).request().isPresent()
                    && context.job().state() == JobState.CANCELLING
                    && context.work().serversOutOfService().contains(step.server())) {
                remarks.add(step.server() + " was being restarted; check that it is read-only and replicates");
            }
        }
        downtimed.forEach(outOfService::endDowntime);
        outOfService.removeTags();
        if (awaitsUpgradeOfOldPrimary(context.work())
                && !context.work().expectedPrimary().equals(context.work().primary())) {
            remarks.add("upgrade " + context.work().primary() + " before you start its replication");
        }
        return remarks;
    }
}
