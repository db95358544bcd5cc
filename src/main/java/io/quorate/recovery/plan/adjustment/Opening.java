package io.quorate.recovery.plan.adjustment;

import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.Topology;
import io.quorate.operations.plan.Planned;
import io.quorate.operations.plan.Planned.Refusal;
import io.quorate.operations.plan.RefusalCode;
import io.quorate.operations.plan.Situation;
import io.quorate.operations.plan.server.SwitchReadOnly;
import java.util.List;
import java.util.Optional;

/**
 * Makes a primary that is read-only take writes; not where another head of the cluster takes them, nor one that somebody
 * has in hand.
 */
public record Opening(InstanceKey key) implements Adjustment {

    @Override
    public List<InstanceKey> concerned(Topology known) {
        return List.of(key);
    }

    @Override
    public Planned plan(Situation situation) {
        return situation
                .live(key)
                .unless(instance -> reasonAgainst(instance, situation))
                .plan(instance -> new SwitchReadOnly(key, false).plan(situation));
    }

    private Optional<Refusal> reasonAgainst(Instance instance, Situation situation) {
        if (!instance.isReadOnly()) {
            return refused(key + " is already writable");
        }
        if (instance.isReplica()) {
            return refused(key + " is a replica now, of "
                    + instance.channel().map(c -> c.source().toString()).orElse(""));
        }
        return situation.topology().heads().stream()
                .filter(member -> !member.key().equals(key) && isOpen(member))
                .findFirst()
                .flatMap(other -> refused(other.key() + " is already writable in the same cluster"));
    }

    private static boolean isOpen(Member member) {
        return member.instance().map(i -> !i.isReadOnly()).orElse(false);
    }

    private static Optional<Refusal> refused(String reason) {
        return Optional.of(Refusal.of(RefusalCode.WRONG_STATE, reason));
    }
}
