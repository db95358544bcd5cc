package io.quorate.control.act.jobs.plan.drill;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.control.act.jobs.plan.drill.DrillResult.Figures;
import io.quorate.control.act.jobs.plan.drill.DrillResult.Verdict;
import io.quorate.model.InstanceKey;
import io.quorate.model.jobs.JobCluster;
import io.quorate.model.jobs.JobStep;
import io.quorate.model.jobs.StepProgress;
import io.quorate.model.jobs.WorkState;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class DrillResultTest {

    private static final InstanceKey SERVER = new InstanceKey("db1", 3306);
    private static final JobStep PENDING =
            JobStep.of(DrillPlanner.TAKEOVER, SERVER, JobStep.Effect.PROMOTES_SERVER, Map.of(), "take over");

    @Test
    void aDrillPassesWithErrorsAndAddsUpBothTakeovers() {
        DrillResult drill = drill(measured(30, Optional.of(0L)), measured(50, Optional.of(0L)));

        assertThat(drill.verdict()).isEqualTo(Verdict.PASSED);
        assertThat(drill.figures()).contains(new Figures(50, 80, 4, Optional.of(0L)));
    }

    @Test
    void aLostRowFailsTheDrillEvenIfTheOtherTakeoverIsIncomplete() {
        DrillResult drill = drill(stored(DrillResult.interrupted("direct")), measured(50, Optional.of(1L)));

        assertThat(drill.verdict()).isEqualTo(Verdict.FAILED);
    }

    @Test
    void aMissingMeasurementNeverPasses() {
        JobStep passed = measured(30, Optional.of(0L));

        assertThat(List.of(PENDING, stored(DrillResult.interrupted("direct")), measured(30, Optional.empty())))
                .allSatisfy(step -> assertThat(drill(passed, step).verdict()).isEqualTo(Verdict.INCOMPLETE));
        assertThat(drill(passed, measured(30, Optional.empty())).figures().flatMap(Figures::lostRows))
                .isEmpty();
    }

    private static JobStep measured(long pause, Optional<Long> lostRows) {
        return stored(DrillResult.judge("direct", new Figures(pause, 40, 2, lostRows), Optional.empty()));
    }

    private static JobStep stored(DrillResult result) {
        return PENDING.withProgress(
                new StepProgress(WorkState.DONE, 1, Optional.empty(), Optional.empty(), "", result.toResults()));
    }

    private static DrillResult drill(JobStep there, JobStep back) {
        return DrillResult.ofDrill(JobCluster.planned("id", "shop", SERVER, List.of(there, back), List.of()));
    }
}
