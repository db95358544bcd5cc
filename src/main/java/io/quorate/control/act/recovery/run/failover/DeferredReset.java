package io.quorate.control.act.recovery.run.failover;

import io.quorate.control.act.operations.plan.Step;
import io.quorate.model.ClusterScope;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Topology;
import java.util.ArrayList;
import java.util.List;

/**
 * Resetting a candidate's replication deletes its replication account, without which it could not return to the cluster if
 * its promotion fails. So if no other account is known, the candidate only loses its source's address, and is reset once it
 * is the primary.
 */
final class DeferredReset {

    private DeferredReset() {}

    /** The promotion's steps, with the reset replaced if it has to wait. */
    static List<Step> apply(List<Step> steps, ChosenCandidate candidate, Topology topology) {
        boolean isNeeded = topology.members().stream()
                .flatMap(member -> member.instance().stream())
                .allMatch(server -> server.key().equals(candidate.key())
                        ? hasOneGtidChannel(server)
                        : !server.replicationCredentialsAvailable());
        List<Step> result = new ArrayList<>();
        for (Step step : steps) {
            if (isNeeded && step instanceof Step.ResetReplication reset) {
                candidate.keepsChannel = true;
                result.add(Step.ChangeSource.hostAndPortOnly(reset.key(), reset.channel(), InstanceKey.NO_SOURCE));
            } else {
                result.add(step);
            }
        }
        return result;
    }

    private static boolean hasOneGtidChannel(Instance server) {
        return !ClusterScope.isMultiSource(server)
                && server.channel()
                        .filter(channel -> channel.usesGtid() && !channel.user().isEmpty())
                        .isPresent();
    }
}
