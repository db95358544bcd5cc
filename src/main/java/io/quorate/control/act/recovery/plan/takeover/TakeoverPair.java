package io.quorate.control.act.recovery.plan.takeover;

import io.quorate.model.Instance;
import io.quorate.model.Member;
import io.quorate.model.ReplicationChannel;
import java.util.List;

/**
 * The primary and the replica that is to replace it, both freshly probed.
 *
 * @param reasons why this target was chosen
 */
public record TakeoverPair(Member primary, Member target, List<String> reasons) {

    public TakeoverPair {
        reasons = List.copyOf(reasons);
    }

    public Instance oldPrimary() {
        return primary.instance().orElseThrow();
    }

    Instance newPrimary() {
        return target.instance().orElseThrow();
    }

    /** The target's channel from the primary. */
    public ReplicationChannel targetChannel() {
        return newPrimary().channel().orElseThrow();
    }
}
