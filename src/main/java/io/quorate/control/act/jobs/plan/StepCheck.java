package io.quorate.control.act.jobs.plan;

import io.quorate.model.InstanceKey;
import io.quorate.model.Verdict;
import io.quorate.model.findings.Finding;
import io.quorate.model.findings.FindingCode;
import io.quorate.model.findings.FindingKey;
import io.quorate.model.findings.FindingSeverity;
import io.quorate.model.jobs.JobCluster;
import io.quorate.model.jobs.JobRequest;
import io.quorate.model.jobs.JobStep;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Decides whether a cluster is as a job expects it before the next step. */
public final class StepCheck {

    /** These say nothing about the servers. */
    private static final List<FindingCode> ABOUT_JOBS =
            List.of(FindingCode.JOB_STOPPED, FindingCode.JOB_EXPIRED, FindingCode.JOB_BLOCKED);

    private StepCheck() {}

    /**
     * Whether the next step may begin.
     *
     * @param findings the cluster's findings, worst first, without those that the kind of job expects
     * @param unconfirmed the servers that did not answer a probe just now
     */
    public static Verdict check(
            ClusterSnapshot cluster, JobCluster work, List<Finding> findings, Set<InstanceKey> unconfirmed) {
        JobStep step = work.steps().get(work.nextStep().orElseThrow());
        return checkPrimary(cluster, work, step)
                .and(() -> refuseFirst(findings.stream()
                        .filter(finding -> isHeldUpByFindings(step) && isUnexpected(finding, work))
                        .map(StepCheck::describe)))
                .and(() -> checkSpares(cluster, work, step, unconfirmed));
    }

    /**
     * Whether work that has not begun could run at the snapshot's time. Leaves out the findings, which speak for
     * themselves, and the later takeovers, which depend on the first one.
     */
    public static Verdict forecast(ClusterSnapshot cluster, JobCluster work, JobRequest request, JobPlanner planner) {
        return check(cluster, work, List.of(), Set.of())
                .and(() -> refuseFirst(
                        work.steps().stream().flatMap(step -> planner.obstacles(request, cluster, step).stream())))
                .and(() -> refuseFirst(work.firstTakeover().stream()
                        .flatMap(step -> new TakeoverTargets(cluster).refusals(step).stream())));
    }

    /** No finding holds up the return of a server, because the cluster may need that server to recover. */
    public static boolean isHeldUpByFindings(JobStep step) {
        return step.effect() != JobStep.Effect.RETURNS_SERVER;
    }

    /** A preview lists all obstacles, but a step stops for the first one. */
    public static Verdict refuseFirst(Stream<String> obstacles) {
        return obstacles.findFirst().map(Verdict::refused).orElseGet(Verdict::allowed);
    }

    /** Such as "replication_lag: db2:3306 lags by 40 s". */
    public static String describe(Finding finding) {
        return finding.code() + ": " + finding.message().replaceFirst("\\.$", "");
    }

    /** The servers that the step takes out of service or keeps there. */
    public static Set<InstanceKey> serversOutDuring(JobCluster work, JobStep step) {
        Set<InstanceKey> servers = new TreeSet<>(work.serversOutOfService());
        if (step.effect() == JobStep.Effect.TAKES_SERVER_OUT) {
            servers.add(step.server());
        } else if (step.effect() == JobStep.Effect.RETURNS_SERVER) {
            servers.remove(step.server());
        }
        return servers;
    }

    private static Verdict checkPrimary(ClusterSnapshot cluster, JobCluster work, JobStep step) {
        InstanceKey primary = cluster.primary().key();
        boolean mayBePromotedByStep = step.effect() == JobStep.Effect.PROMOTES_SERVER
                && step.progress().hasBegun()
                && primary.equals(step.server());
        return primary.equals(work.expectedPrimary()) || mayBePromotedByStep
                ? Verdict.allowed()
                : Verdict.refused("the primary is " + primary + ", but the job expects " + work.expectedPrimary()
                        + "; cancel the job and start a new one");
    }

    private static boolean isUnexpected(Finding finding, JobCluster work) {
        // A missing write probe endangers no step, and its finding moves to each new primary.
        if (ABOUT_JOBS.stream().anyMatch(finding::is) || finding.is(FindingCode.WRITE_PROBE_UNAVAILABLE)) {
            return false;
        }
        Set<InstanceKey> outOfService = work.serversOutOfService();
        boolean isOutOfService = finding.server().filter(outOfService::contains).isPresent();
        if (finding.severity() == FindingSeverity.CRITICAL) {
            // An unreachable intermediate source is critical even if the job itself has taken that server down.
            return !(isOutOfService && finding.is(FindingCode.SOURCE_UNREACHABLE));
        }
        return finding.severity() == FindingSeverity.WARNING
                && !isOutOfService
                && !finding.isSilenced()
                && !work.acceptedFindings().contains(FindingKey.of(finding));
    }

    private static Verdict checkSpares(
            ClusterSnapshot cluster, JobCluster work, JobStep step, Set<InstanceKey> unconfirmed) {
        Set<InstanceKey> out = serversOutDuring(work, step);
        Set<InstanceKey> unavailable = new TreeSet<>(out);
        unavailable.addAll(unconfirmed);
        return out.stream()
                .map(server -> new SpareServerCheck(cluster, server, unavailable).check(step))
                .filter(verdict -> !verdict.isAllowed())
                .findFirst()
                .orElseGet(Verdict::allowed);
    }
}
