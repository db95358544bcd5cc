package io.quorate.control.diagnose.analysis;

import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.Topology;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Tracks when each server began to refuse clients because of too many connections. Immutable. One successful probe
 * that shows no new refusal resets the time.
 */
final class ClientRefusals {

    static final ClientRefusals NONE = new ClientRefusals(Map.of());

    private final Map<InstanceKey, Instant> refusingSince;

    private ClientRefusals(Map<InstanceKey, Instant> refusingSince) {
        this.refusingSince = refusingSince;
    }

    /** Adds the topology's observations. Returns this instance if nothing has changed. */
    ClientRefusals updatedWith(Topology topology) {
        Map<InstanceKey, Instant> next = new HashMap<>();
        for (Member member : topology.members()) {
            boolean refusesClients =
                    member.instance().map(i -> i.impairments().refusesClients()).orElse(false);
            if (refusesClients) {
                member.observation()
                        .lastSeen()
                        .ifPresent(at -> next.put(member.key(), refusingSince.getOrDefault(member.key(), at)));
            }
        }
        return next.equals(refusingSince) ? this : new ClientRefusals(Map.copyOf(next));
    }

    /** The time from the first to the latest consecutive probe that showed refusals; zero if the latest showed none. */
    Duration refusalDuration(Member member) {
        Optional<Instant> firstRefusalAt = Optional.ofNullable(refusingSince.get(member.key()));
        return firstRefusalAt
                .flatMap(from -> member.observation().lastSeen().map(to -> Duration.between(from, to)))
                .orElse(Duration.ZERO);
    }
}
