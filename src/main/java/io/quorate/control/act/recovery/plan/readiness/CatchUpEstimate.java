package io.quorate.control.act.recovery.plan.readiness;

import io.quorate.model.Member;
import io.quorate.model.Topology;
import java.time.Duration;
import java.util.Optional;

/**
 * Estimates how long a successor would apply its backlog. An applier that lags is busy all the time, so the newest transaction
 * waits about as long as the one that is being applied has waited. It waits longer while the lag grows.
 */
public final class CatchUpEstimate {

    private CatchUpEstimate() {}

    /** Empty if there is no successor, or if its lag is unknown. */
    public static Optional<Duration> of(ReadinessForecast forecast, Topology topology) {
        return forecast.successorForecast()
                .successor()
                .flatMap(topology::member)
                .map(Member::lag)
                .flatMap(lag -> lag.seconds())
                .map(Duration::ofSeconds);
    }
}
