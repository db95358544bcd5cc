package io.quorate.control.act.operations.plan;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.model.Instance;
import io.quorate.model.Topologies;
import java.util.List;
import org.junit.jupiter.api.Test;

class EventHandoverTest {

    private static Instance server(String topologyKeywords) {
        return Topologies.parse("db1 " + topologyKeywords)
                .members()
                .iterator()
                .next()
                .instance()
                .orElseThrow();
    }

    @Test
    void warnsAndMovesNoEventsIfThePolicyIsOff() {
        EventHandover handover =
                new EventHandover(server("runs-event=job"), server("has-event=job"), /* shouldMove= */ false);
        assertThat(List.of(handover.disablePlan(), handover.enablePlan(), handover.restorePlan()))
                .allMatch(Plan::isEmpty);
        assertThat(handover.mayMove().objection()).isEmpty();
        assertThat(handover.warning()).isPresent();
    }

    @Test
    void anEventThatRunsOnBothServersIsLeftAlone() {
        EventHandover handover =
                new EventHandover(server("runs-event=job"), server("runs-event=job"), /* shouldMove= */ true);
        assertThat(List.of(handover.disablePlan(), handover.enablePlan())).allMatch(Plan::isEmpty);
        assertThat(handover.warning()).isEmpty();
    }
}
