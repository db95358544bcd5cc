package io.quorate.control.diagnose.supervision.peers;

import io.quorate.control.diagnose.analysis.Diagnosis;
import io.quorate.model.FailureSummary;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.ProbeFailure;
import io.quorate.model.Topology;
import io.quorate.model.nodes.Tally;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The nodes' votes on the unreachable sources of one cluster. A vote opens with the first failed ping, so it runs while
 * the replicas are still being probed and adds little delay to a failover. Use only on one supervisor's thread.
 */
public final class ClusterVotes {

    private final Agreement agreement;
    private final Runnable onChange;
    private Map<InstanceKey, Tally> tallies = new HashMap<>();

    /**
     * @param onChange called on any thread when a vote changes; must arrange for {@link #update} to be called on the
     *     supervisor's thread
     */
    public ClusterVotes(Agreement agreement, Runnable onChange) {
        this.agreement = agreement;
        this.onChange = onChange;
    }

    public void update(Topology topology, List<Diagnosis> diagnoses) {
        if (diagnoses.isEmpty() && tallies.isEmpty()) {
            return;
        }
        Map<InstanceKey, Tally> currentTallies = new HashMap<>();
        for (Diagnosis diagnosis : diagnoses) {
            if (requiresVote(diagnosis) || !topology.replicasOf(diagnosis.key()).isEmpty()) {
                topology.member(diagnosis.key())
                        .map(Member::observation)
                        .filter(observation -> observation
                                .failure()
                                .filter(ProbeFailure::isUnreachable)
                                .isPresent())
                        .flatMap(observation -> agreement.openVote(observation, onChange))
                        .ifPresent(tally -> currentTallies.put(tally.server(), tally));
            }
        }
        tallies.keySet().stream()
                .filter(server -> !currentTallies.containsKey(server))
                .forEach(agreement::closeVote);
        tallies = currentTallies;
    }

    /** Ends the vote on the server. The next {@link #update} that names its failure opens a new vote. */
    public void close(InstanceKey server) {
        if (tallies.remove(server) != null) {
            agreement.closeVote(server);
        }
    }

    /** Whether the automatic recovery of this diagnosis needs a confirmed vote. */
    public boolean requiresVote(Diagnosis diagnosis) {
        return agreement.codesRequiringVote().contains(diagnosis.code().apiName());
    }

    public Optional<Tally> tallyOf(InstanceKey server) {
        return Optional.ofNullable(tallies.get(server));
    }

    /** Adds the votes to the failure's evidence, which is stored with the detection and the recovery. */
    public FailureSummary addTo(FailureSummary failure) {
        List<String> evidence = new ArrayList<>(failure.evidence());
        tallyOf(failure.key()).map(Tally::describe).ifPresent(evidence::add);
        return failure.withEvidence(evidence);
    }
}
