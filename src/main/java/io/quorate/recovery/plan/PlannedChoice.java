package io.quorate.recovery.plan;

import io.quorate.model.InstanceKey;
import io.quorate.model.Place;
import io.quorate.model.Topology;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Who may take the place of a primary that lives, by the same rules as for a dead one. How far each has got decides last
 * here: whoever is chosen gets all that it lacks.
 */
public final class PlannedChoice {

    /** What lags less catches up while the others are moved. */
    private static final Duration LATE = Duration.ofSeconds(10);

    private final Contenders contenders;
    private final Map<InstanceKey, List<Objection>> objections = new HashMap<>();
    private final Place place;

    /** @param primary a member of the topology */
    public PlannedChoice(Topology topology, InstanceKey primary, RecoveryPolicy policy) {
        PrimaryFailure exchange = new PrimaryFailure(topology, primary, Optional.empty());
        Map<InstanceKey, Reading> seen = new HashMap<>();
        topology.replicasOf(primary)
                .forEach(member -> member.instance().ifPresent(i -> seen.put(member.key(), Reading.of(i))));
        this.contenders = Contenders.of(exchange, seen);
        this.place = exchange.failedMember().place();
        if (!contenders.isEmpty()) {
            Promotability rules = new Promotability(exchange, contenders, policy);
            contenders.all().forEach(c -> objections.put(c.key(), rules.standing(c)));
        }
    }

    /** What no operator can override. */
    public List<Objection> forbidding(InstanceKey replica) {
        return reasons(replica, objection -> !objection.isOverridable());
    }

    /** What an operator who names this replica is told, and overrides. A takeover describes other channels itself. */
    public List<Objection> discouraging(InstanceKey replica) {
        return reasons(
                replica, objection -> objection.isOverridable() && objection.topic() != Objection.Topic.CHANNELS);
    }

    private List<Objection> reasons(InstanceKey replica, Predicate<Objection> which) {
        return objections.getOrDefault(replica, List.of()).stream()
                .filter(which)
                .toList();
    }

    /**
     * The best of those that nothing is said against: by promotion rule, then by place; empty when there is none. The same
     * at each look while nothing but positions changes, so that what was shown can be done.
     */
    public Optional<InstanceKey> best() {
        Comparator<Contender> order = Comparator.<Contender, Boolean>comparing(
                        c -> c.downtime().isPresent())
                .thenComparing(Contender::rule)
                .thenComparing(c -> !c.member().place().isSameAs(place))
                .thenComparing(PlannedChoice::isLate)
                .thenComparing(FirstChoice.standing(place));
        return contenders.all().stream()
                .filter(c -> objections.getOrDefault(c.key(), List.of()).isEmpty())
                .filter(c -> c.channel().isReplicating())
                .min(order)
                .map(Contender::key);
    }

    private static boolean isLate(Contender contender) {
        return contender.member().lag().fold(lag -> lag.compareTo(LATE) >= 0, () -> true);
    }

    /** Who cannot be chosen, each with the reasons; by key. */
    public List<CandidateVerdict> refused() {
        return new Judgement(objections, Optional.empty()).verdicts();
    }
}
