package io.quorate.app.control;

import io.quorate.base.concurrent.Tasks;
import io.quorate.control.act.jobs.JobDefinition;
import io.quorate.control.act.jobs.JobPlanning;
import io.quorate.control.act.jobs.TakeoverJob;
import io.quorate.control.act.jobs.drill.DrillJob;
import io.quorate.control.act.jobs.plan.EvacuationPlanner;
import io.quorate.control.act.jobs.plan.TakeoverJobPlanner;
import io.quorate.control.act.jobs.rejoin.RejoinJob;
import io.quorate.control.act.jobs.rolling.RollingRestart;
import io.quorate.control.observe.readmodel.ClusterView;
import io.quorate.model.jobs.Job;
import io.quorate.model.jobs.JobKind;
import io.quorate.model.jobs.JobPreview;
import io.quorate.model.jobs.JobRequest;
import io.quorate.model.jobs.RejoinForecast;
import io.quorate.service.port.JobCommands;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** Lists the kinds of job that a node runs, and offers their planning to the services. */
final class JobSetup {

    record Commands(JobPlanning planning, RejoinJob rejoinJob, Tasks tasks) implements JobCommands {
        @Override
        public CompletionStage<JobPreview> preview(JobRequest request) {
            return tasks.fork(() -> planning.preview(request));
        }

        @Override
        public RejoinForecast forecastRejoin(ClusterView cluster) {
            return rejoinJob.forecast(cluster);
        }

        @Override
        public Optional<String> forecast(Job job, ClusterView cluster) {
            return planning.forecast(job, cluster).objection();
        }
    }

    private JobSetup() {}

    static List<JobDefinition> definitions(ControlPlane controlPlane, ControlPlane.Dependencies dependencies) {
        List<JobDefinition> definitions = new ArrayList<>();
        definitions.add(new TakeoverJob(JobKind.TAKEOVER, new TakeoverJobPlanner()));
        definitions.add(new RollingRestart(
                dependencies.services().gateways(),
                new ConfiguredRestartHooks(dependencies.configuration()),
                controlPlane.proxies()));
        definitions.add(new TakeoverJob(JobKind.EVACUATE, new EvacuationPlanner()));
        definitions.add(new DrillJob(
                dependencies.services().gateways(),
                member -> controlPlane.proxies().writerAddresses(member)));
        definitions.add(rejoinJob(controlPlane, dependencies));
        return List.copyOf(definitions);
    }

    static RejoinJob rejoinJob(ControlPlane controlPlane, ControlPlane.Dependencies dependencies) {
        return new RejoinJob(dependencies.readModel(), controlPlane.operations(), controlPlane.operationServices());
    }
}
