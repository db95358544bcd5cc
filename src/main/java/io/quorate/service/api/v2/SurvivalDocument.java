package io.quorate.service.api.v2;

import io.quorate.control.act.recovery.plan.readiness.Survival;
import java.util.List;
import java.util.Optional;

@ApiDoc("What happens to a cluster's writes if these parts fail at the same moment.")
public record SurvivalDocument(
        @ApiDoc("Null unless the parts are a whole data center.")
        Optional<String> dataCenter,

        List<String> servers,

        @ApiDoc("The Quorate nodes that are not known to be outside the data center.")
        List<String> nodes,

        Survival.Outcome outcome,
        @ApiDoc("Null if no replica would be promoted.") Optional<String> successor,
        String reason,

        @ApiDoc("What would improve the outcome; null if no action applies.")
        Optional<String> remedy) {

    static SurvivalDocument of(Survival survival) {
        return new SurvivalDocument(
                survival.loss().dataCenter(),
                survival.loss().servers().stream().map(Object::toString).toList(),
                survival.loss().nodes(),
                survival.outcome(),
                survival.successor().map(Object::toString),
                survival.reason(),
                survival.remedy());
    }
}
