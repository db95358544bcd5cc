package io.quorate.control.observe.probing;

import io.quorate.model.InstanceKey;
import io.quorate.model.Observation;

/** A prober's link to the other nodes. Called from the probers' threads; no method blocks. */
public interface ProbeSharing {

    /** This node's responsibility for a server's regular probes. */
    enum Role {
        /** Probes are not shared. */
        INDEPENDENT,
        /** Probes the server and shares the results with the other nodes. */
        OWNER,
        /** Uses other nodes' results, and probes only when none arrives. */
        STANDBY
    }

    ProbeSharing NONE = (lastObservation, isSource) -> Role.INDEPENDENT;

    /** This node's role for the server. Called each time a probe is scheduled. */
    Role assignRole(Observation lastObservation, boolean isSource);

    /** This node has finished a full probe. */
    default void onProbed(Observation result) {}

    /** This node has finished a ping. */
    default void onPinged(InstanceKey server, boolean isReachable) {}

    default void forget(InstanceKey server) {}
}
