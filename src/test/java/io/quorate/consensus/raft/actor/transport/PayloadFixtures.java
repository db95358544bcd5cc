package io.quorate.consensus.raft.actor.transport;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Test shorthands for {@link Payload}. */
public final class PayloadFixtures {

    private PayloadFixtures() {}

    public static Payload.Hello hello(
            boolean wantsAnswer, boolean isClusterMember, List<String> nodes, Map<String, String> labels) {
        return new Payload.Hello(wantsAnswer, isClusterMember, nodes, labels, Optional.empty());
    }
}
