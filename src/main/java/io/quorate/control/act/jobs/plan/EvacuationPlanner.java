package io.quorate.control.act.jobs.plan;

import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.jobs.Job;
import io.quorate.model.jobs.JobCluster;
import io.quorate.model.jobs.JobKind;
import io.quorate.model.jobs.JobRequest;
import io.quorate.model.jobs.JobStep;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** Moves every primary off a host or a data center, or back to where an earlier evacuation found it. */
public final class EvacuationPlanner implements JobPlanner {

    public static final String HOST = "host";
    public static final String DATA_CENTER = "dataCenter";

    /** The ID of the evacuation to reverse. */
    public static final String BACK = "back";

    @Override
    public List<String> parameters() {
        return List.of(HOST, DATA_CENTER, BACK);
    }

    @Override
    public List<String> problems(JobRequest request, List<Job> jobs) {
        if (request.parameters().size() != 1
                || request.parameters().values().stream().anyMatch(String::isBlank)) {
            return List.of("an evacuation needs exactly one of these: a host, a data center, or the ID of the"
                    + " evacuation to reverse");
        }
        if (request.parameter(BACK).isEmpty()) {
            return List.of();
        }
        Optional<Job> earlier = evacuationToReverse(request, jobs);
        if (earlier.isEmpty()) {
            return List.of("'" + request.parameter(BACK).orElseThrow()
                    + "' is not the ID of a recorded evacuation; the list of jobs shows the IDs");
        }
        return earlier.get().state().hasEnded()
                ? List.of()
                : List.of(earlier.get().label() + " has not ended; wait for that job, or cancel it");
    }

    /** A mistyped name must not look like a place that is already empty. */
    @Override
    public List<String> problemsAmong(JobRequest request, List<Member> servers) {
        Optional<String> host = request.parameter(HOST);
        if (host.isPresent() && servers.stream().noneMatch(isOnHost(host.get()))) {
            return List.of("no server of the selected clusters is on the host '" + host.get()
                    + "'; use the host name that the topology shows, without the port");
        }
        List<String> known = servers.stream()
                .map(EvacuationPlanner::dataCenterOf)
                .filter(name -> !name.isEmpty())
                .distinct()
                .sorted()
                .toList();
        return request.parameter(DATA_CENTER)
                .filter(name -> !known.contains(name))
                .map(name -> List.of("no server of the selected clusters is in the data center '" + name + "'; "
                        + (known.isEmpty()
                                ? "set DataCenterPattern or DetectDataCenterQuery"
                                : "the data centers are: " + String.join(", ", known))))
                .orElse(List.of());
    }

    @Override
    public ClusterPlan plan(JobRequest request, ClusterSnapshot cluster) {
        Optional<String> host = request.parameter(HOST);
        if (host.isPresent()) {
            Predicate<Member> isOnHost = isOnHost(host.get());
            return moveOff(cluster, "the host " + host.get(), isOnHost, isOnHost.negate());
        }
        Optional<String> dataCenter = request.parameter(DATA_CENTER);
        if (dataCenter.isPresent()) {
            Predicate<Member> isInside = server -> dataCenterOf(server).equals(dataCenter.get());
            if (dataCenterOf(cluster.primary()).isEmpty()) {
                return ClusterPlan.blocked("the data center of the primary "
                        + cluster.primary().key() + " is unknown; check DataCenterPattern or DetectDataCenterQuery");
            }
            // A replica whose data center is unknown may be in the one that is being emptied.
            return moveOff(
                    cluster,
                    "the data center " + dataCenter.get(),
                    isInside,
                    isInside.negate().and(server -> !dataCenterOf(server).isEmpty()));
        }
        return evacuationToReverse(request, cluster.jobs())
                .flatMap(earlier -> earlier.cluster(cluster.id()))
                .filter(JobCluster::hasBegun)
                .map(earlier -> moveBack(cluster, earlier))
                .orElse(ClusterPlan.NOTHING_TO_DO);
    }

    private static ClusterPlan moveOff(
            ClusterSnapshot cluster, String place, Predicate<Member> isInside, Predicate<Member> isOutside) {
        if (!isInside.test(cluster.primary())) {
            return ClusterPlan.NOTHING_TO_DO;
        }
        InstanceKey primary = cluster.primary().key();
        TakeoverTargets targets = new TakeoverTargets(cluster);
        return targets.best(isOutside)
                .map(target -> ClusterPlan.of(List.of(JobStep.takeover(primary, target))))
                .orElseGet(() -> ClusterPlan.blocked("no replica outside " + place + " can take over from " + primary
                        + " (" + targets.describeObjections(isOutside) + "); add or fix a replica there"));
    }

    private static ClusterPlan moveBack(ClusterSnapshot cluster, JobCluster earlier) {
        InstanceKey primary = cluster.primary().key();
        if (primary.equals(earlier.primary())) {
            return ClusterPlan.NOTHING_TO_DO;
        }
        List<String> notes = primary.equals(earlier.expectedPrimary())
                ? List.of()
                : List.of("the primary has changed since the evacuation, from " + earlier.expectedPrimary() + " to "
                        + primary);
        return new ClusterPlan(List.of(JobStep.takeover(primary, earlier.primary())), notes, List.of());
    }

    private static Optional<Job> evacuationToReverse(JobRequest request, List<Job> jobs) {
        return jobs.stream()
                .filter(job -> job.kind() == JobKind.EVACUATE
                        && request.parameter(BACK).equals(Optional.of(Long.toString(job.id()))))
                .findFirst();
    }

    private static Predicate<Member> isOnHost(String host) {
        return server -> server.key().host().equalsIgnoreCase(host);
    }

    private static String dataCenterOf(Member server) {
        return server.location().dataCenter();
    }
}
