package io.quorate.model.users;

import io.quorate.model.InstanceKey;
import java.util.Optional;

/** Checks, when work runs, that the caller who ordered it may still do so. Called on any thread. */
@FunctionalInterface
public interface RightsCheck {

    /** Permits all work. */
    RightsCheck NONE = (principal, server) -> Optional.empty();

    /**
     * Why the principal may no longer operate on the server's cluster, as a clause; empty if the principal may.
     *
     * @param principal a value of {@link Principal#toText}, or {@link Principal#QUORATE}
     */
    Optional<String> denialOnClusterOf(String principal, InstanceKey server);
}
