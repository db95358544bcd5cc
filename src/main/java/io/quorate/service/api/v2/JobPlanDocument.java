package io.quorate.service.api.v2;

import io.quorate.model.jobs.JobPreview;
import io.quorate.model.jobs.JobStep;
import io.quorate.service.api.v2.JobDocument.JobStartTime;
import java.util.List;
import java.util.Optional;

@ApiDoc("What a job would do.")
public record JobPlanDocument(
        @ApiDoc("Pass it in the real request, so that only this plan can run.")
        String planId,

        String kind,
        String title,
        boolean canStart,
        @ApiDoc("Why the job cannot start; null if it can.") Optional<String> refusal,

        @ApiDoc("Whether the job discards data. It then starts only with the plan's ID.")
        boolean erases,

        int concurrency,
        @ApiDoc("Null if the job would start at once.") Optional<JobStartTime> schedule,

        @ApiDoc("The selected clusters that have work or obstacles.")
        List<JobPlanCluster> clusters) {

    @ApiDoc("What a job would do on one cluster.")
    public record JobPlanCluster(
            String cluster,
            String primary,
            List<String> steps,

            @ApiDoc("Risks and current warnings. They do not prevent the job.")
            List<String> notes,

            @ApiDoc("Why the job cannot work on this cluster.")
            List<String> obstacles) {}

    public static JobPlanDocument of(JobPreview preview) {
        return new JobPlanDocument(
                preview.planId(),
                preview.request().kind().apiName(),
                JobDocument.title(preview.request()),
                preview.canStart(),
                preview.refusal(),
                preview.erases(),
                preview.request().concurrency(),
                preview.request().schedule().map(JobStartTime::of),
                preview.clusters().stream()
                        .map(entry -> new JobPlanCluster(
                                entry.work().alias(),
                                entry.work().primary().toString(),
                                entry.work().steps().stream()
                                        .map(JobStep::description)
                                        .toList(),
                                entry.notes(),
                                entry.obstacles()))
                        .toList());
    }
}
