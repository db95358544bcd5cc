package io.quorate.model.jobs;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * What an operator asks of a job.
 *
 * @param clusterIds the IDs of the selected clusters. Only an evacuation may leave the list empty, which selects all
 * @param parameters the options of the kind of job. They are stored and shown, so they must hold no secret
 * @param schedule empty to start at once
 * @param concurrency the number of clusters on which the job works at a time
 * @param skipsBlockedClusters whether to leave out the clusters that have obstacles, instead of refusing the job
 * @param reason the operator's note; may be empty
 */
public record JobRequest(
        JobKind kind,
        List<String> clusterIds,
        SortedMap<String, String> parameters,
        Optional<JobSchedule> schedule,
        int concurrency,
        boolean skipsBlockedClusters,
        String reason) {

    public JobRequest {
        clusterIds = List.copyOf(clusterIds);
        parameters = Collections.unmodifiableSortedMap(new TreeMap<>(parameters));
    }

    /** A job that starts at once and works on one cluster at a time. */
    public static JobRequest of(JobKind kind, List<String> clusterIds, Map<String, String> parameters) {
        return new JobRequest(kind, clusterIds, new TreeMap<>(parameters), Optional.empty(), 1, false, "");
    }

    public Optional<String> parameter(String name) {
        return Optional.ofNullable(parameters.get(name));
    }

    public JobRequest withConcurrency(int newConcurrency) {
        return new JobRequest(kind, clusterIds, parameters, schedule, newConcurrency, skipsBlockedClusters, reason);
    }
}
