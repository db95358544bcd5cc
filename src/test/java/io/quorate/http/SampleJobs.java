package io.quorate.http;

import io.quorate.control.act.jobs.plan.RequestCheck;
import io.quorate.control.act.jobs.plan.TakeoverJobPlanner;
import io.quorate.model.InstanceKey;
import io.quorate.model.jobs.Job;
import io.quorate.model.jobs.JobCluster;
import io.quorate.model.jobs.JobKind;
import io.quorate.model.jobs.JobPreview;
import io.quorate.model.jobs.JobRequest;
import io.quorate.model.jobs.JobStep;
import java.time.Instant;
import java.util.List;
import java.util.Map;

/** Jobs for the tests of the interfaces, which have no runner. */
public final class SampleJobs {

    private SampleJobs() {}

    /** A running takeover that has begun no step. */
    public static Job takeover(String clusterId, String alias, InstanceKey primary) {
        JobRequest request = JobRequest.of(JobKind.TAKEOVER, List.of(clusterId), Map.of());
        return new JobPreview(
                        request, "plan", List.of(), List.of(entry(clusterId, alias, primary)), /* erases= */ false)
                .toJob("eva", "request-" + clusterId, TestNode.NOW);
    }

    /** The cluster {@code c1} is shop, and any other is payments. */
    static JobPreview preview(JobRequest request, Instant now) {
        List<JobPreview.Entry> entries = request.clusterIds().stream()
                .map(id -> id.equals("c1")
                        ? entry(id, "shop", new InstanceKey("db1", 3306))
                        : entry(id, "payments", new InstanceKey("pay1", 3306)))
                .toList();
        List<String> problems = RequestCheck.problems(request, new TakeoverJobPlanner(), List.of(), now);
        return new JobPreview(
                request, "plan-" + String.join("-", request.clusterIds()), problems, entries, /* erases= */ false);
    }

    /** A takeover by the server whose name ends with 2 instead of 1. */
    private static JobPreview.Entry entry(String clusterId, String alias, InstanceKey primary) {
        InstanceKey target = new InstanceKey(primary.host().replace('1', '2'), primary.port());
        return new JobPreview.Entry(
                JobCluster.planned(clusterId, alias, primary, List.of(JobStep.takeover(primary, target)), List.of()),
                List.of(),
                List.of());
    }
}
