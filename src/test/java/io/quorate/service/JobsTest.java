package io.quorate.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.consensus.statemachine.Formats;
import io.quorate.health.findings.TestFleet;
import io.quorate.model.InstanceKey;
import io.quorate.model.jobs.JobKind;
import io.quorate.model.jobs.JobRequest;
import io.quorate.model.users.Permissions;
import io.quorate.service.api.v2.ProblemCode;
import io.quorate.sim.SimJobs;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class JobsTest {

    @Test
    void noJobStartsUntilAllNodesSupportLogFormat6() {
        TestFleet fleet = new TestFleet();
        fleet.log.limitFormat(Formats.V5);
        FleetLookup lookup = new FleetLookup(fleet.ports, InstanceKey.DEFAULT_PORT);
        Jobs jobs = new Jobs(lookup, new Changes(fleet.log, new Authorizer(lookup)), fleet.ports);
        Requester admin = new SimJobs.Operator("dba", Permissions.ADMIN, "1", false);
        JobRequest request = JobRequest.of(JobKind.TAKEOVER, List.of("c-1"), Map.of());

        assertThatThrownBy(() -> jobs.start(admin, request, Optional.empty()))
                .isInstanceOfSatisfying(
                        Rejected.class,
                        rejected -> assertThat(rejected.code()).isEqualTo(ProblemCode.REFUSED_BY_STATE));
        assertThat(fleet.log.state().jobs()).isEmpty();
    }
}
