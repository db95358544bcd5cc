package io.quorate.app.control;

import io.quorate.jobs.JobDefinition;
import io.quorate.jobs.TakeoverJob;
import io.quorate.jobs.drill.DrillJob;
import io.quorate.jobs.plan.EvacuationPlanner;
import io.quorate.jobs.plan.TakeoverJobPlanner;
import io.quorate.jobs.rolling.RollingRestart;
import io.quorate.model.jobs.JobKind;
import java.util.ArrayList;
import java.util.List;

/** Lists the kinds of job that a node runs. */
final class JobSetup {

    private JobSetup() {}

    static List<JobDefinition> definitions(ControlPlane controlPlane, ControlPlane.Dependencies dependencies) {
        List<JobDefinition> definitions = new ArrayList<>();
        definitions.add(new TakeoverJob(JobKind.TAKEOVER, new TakeoverJobPlanner()));
        definitions.add(new RollingRestart(
                dependencies.services().gateways(),
                new ConfiguredRestartHooks(dependencies.configuration()),
                controlPlane.proxies(),
                controlPlane.takeovers()));
        definitions.add(new TakeoverJob(JobKind.EVACUATE, new EvacuationPlanner()));
        definitions.add(new DrillJob(
                dependencies.services().gateways(),
                member -> controlPlane.proxies().writerAddresses(member)));
        return List.copyOf(definitions);
    }
}
