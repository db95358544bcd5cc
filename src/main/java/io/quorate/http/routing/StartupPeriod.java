package io.quorate.http.routing;

import io.quorate.control.observe.readmodel.FleetView;
import io.quorate.control.observe.readmodel.ReadModel;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Set;

/** The period after start-up in which a node has not yet probed all known servers, so that its view is incomplete. */
final class StartupPeriod {

    /**
     * The period ends after this time even if some server was never probed, for example because it hangs or this node's
     * filters ignore it.
     */
    private static final Duration MAX_DURATION = Duration.ofSeconds(15);

    private final ReadModel readModel;
    private final InstantSource clock;
    private final Instant deadline;

    StartupPeriod(ReadModel readModel, InstantSource clock) {
        this.readModel = readModel;
        this.clock = clock;
        this.deadline = readModel.node().startedAt().plus(MAX_DURATION);
    }

    boolean isOver() {
        return !clock.instant().isBefore(deadline) || hasProbedAll(readModel.view());
    }

    /** Returns false if no server is known, because the node may simply not have caught up with the log yet. */
    private static boolean hasProbedAll(FleetView view) {
        Set<InstanceKey> knownServers = view.state().fleet().known();
        return !knownServers.isEmpty()
                && knownServers.stream()
                        .allMatch(key -> view.member(key)
                                .map(Member::observation)
                                .filter(observation -> observation.lastChecked().isPresent())
                                .isPresent());
    }
}
