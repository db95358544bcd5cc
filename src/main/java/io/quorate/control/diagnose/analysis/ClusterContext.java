package io.quorate.control.diagnose.analysis;

import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.ServerIdentity;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * What is known about a cluster beyond the probes of one topology.
 *
 * @param detachedMembers servers of the cluster that no replication channel connects to this topology
 * @param storedIdentity a server's identity according to the replicated state
 */
public record ClusterContext(
        List<Member> detachedMembers, Function<InstanceKey, Optional<ServerIdentity>> storedIdentity) {

    public static final ClusterContext NONE = new ClusterContext(List.of(), key -> Optional.empty());
}
