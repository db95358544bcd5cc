package io.quorate.health.metrics;

import io.quorate.control.observe.readmodel.FleetView;
import io.quorate.model.WallTime;
import io.quorate.model.jobs.Job;
import io.quorate.service.api.v2.DrillReportDocument;
import io.quorate.service.api.v2.JobDocument;
import java.util.List;
import java.util.stream.Collectors;

/** Sets the gauges for jobs and for the latest drill of each cluster. All nodes report the same stored jobs. */
final class JobGauges {

    private final Gauges gauges;

    JobGauges(Gauges gauges) {
        this.gauges = gauges;
    }

    void update(FleetView view) {
        List<Job> jobs = view.state().jobRegistry().jobs();
        jobs.stream()
                .collect(Collectors.groupingBy(
                        job -> List.of(
                                "kind",
                                job.kind().apiName(),
                                "state",
                                JobDocument.stateOf(job).apiName()),
                        Collectors.counting()))
                .forEach((labels, count) -> gauges.set("jobs", "Stored jobs.", count, labels.toArray(String[]::new)));
        view.state().jobRegistry().open().forEach(this::setProgress);
        DrillReportDocument.latestByClusterId(jobs)
                .forEach((id, report) -> view.clusterById(id).ifPresent(cluster -> setDrill(cluster.alias(), report)));
    }

    private void setProgress(Job job) {
        String[] labels = {"id", Long.toString(job.id()), "kind", job.kind().apiName()};
        gauges.set("job.steps", "Steps of a job that has not ended.", job.stepCount(), labels);
        gauges.set("job.done.steps", "Finished steps of a job that has not ended.", job.doneStepCount(), labels);
    }

    private void setDrill(String alias, DrillReportDocument report) {
        gauges.setBoolean(
                "cluster.last.drill.success",
                "Whether the cluster's latest drill passed.",
                report.verdict().equals("passed"),
                "cluster",
                alias);
        gauges.set(
                "cluster.last.drill.timestamp.seconds",
                "When the cluster's latest drill began.",
                WallTime.of(report.startedAt()).getEpochSecond(),
                "cluster",
                alias);
        report.longestPauseMillis()
                .ifPresent(millis -> gauges.set(
                        "cluster.last.drill.pause.seconds",
                        "The longest write pause in the cluster's latest drill.",
                        millis / 1000.0,
                        "cluster",
                        alias));
    }
}
