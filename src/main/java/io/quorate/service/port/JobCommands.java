package io.quorate.service.port;

import io.quorate.control.observe.readmodel.ClusterView;
import io.quorate.model.jobs.Job;
import io.quorate.model.jobs.JobPreview;
import io.quorate.model.jobs.JobRequest;
import io.quorate.model.jobs.RejoinForecast;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** The port for planning jobs. Implementations must not block. */
public interface JobCommands {

    /** For a node that monitors no servers. */
    JobCommands NONE = request -> CompletableFuture.completedFuture(new JobPreview(
            request,
            "",
            List.of("this node runs as 'quorate kv' and monitors no servers"),
            List.of(),
            /* erases= */ false));

    /** Plans the job and runs its preflight checks. Changes nothing. */
    CompletionStage<JobPreview> preview(JobRequest request);

    /** What {@code rejoin-all} would do on the cluster, according to the last probes. */
    default RejoinForecast forecastRejoin(ClusterView cluster) {
        return RejoinForecast.NONE;
    }

    /** Why the scheduled job would stop on the cluster, according to the last probes; empty if it would run. */
    default Optional<String> forecast(Job job, ClusterView cluster) {
        return Optional.empty();
    }
}
