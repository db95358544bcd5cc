package io.quorate.model.users;

import io.quorate.model.InstanceKey;
import io.quorate.model.Verdict;

/** Checks, when work runs, that the caller who ordered it may still do so. Called on any thread. */
@FunctionalInterface
public interface RightsCheck {

    /**
     * Whether the principal may still operate on the server's cluster. A reason is a clause.
     *
     * @param principal a value of {@link Principal#toText}, or {@link Principal#QUORATE}
     */
    Verdict mayOperateOnClusterOf(String principal, InstanceKey server);
}
