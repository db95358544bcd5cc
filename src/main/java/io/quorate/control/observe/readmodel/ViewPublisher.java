package io.quorate.control.observe.readmodel;

import io.quorate.control.diagnose.analysis.AnalysisChangelog;
import io.quorate.control.diagnose.analysis.Diagnosis;
import io.quorate.model.InstanceKey;
import io.quorate.model.Topology;
import java.util.List;
import java.util.Map;

/** The side of the read model that supervisors write to. Thread-safe; never blocks for long. */
public interface ViewPublisher {

    /**
     * Publishes a new view of the cluster named {@code topology.name()}, replacing the previous view.
     *
     * @param diagnoses in the analyzer's order
     * @param refusals for each failed server, why no automatic recovery starts although its diagnosis allows one
     */
    void publish(
            Topology topology,
            List<Diagnosis> diagnoses,
            AnalysisChangelog changelog,
            Map<InstanceKey, String> refusals);

    /** Removes a cluster that no longer exists or was renamed. */
    void removeCluster(String clusterName);

    /** Records that an automatic recovery was refused. */
    void recoveryBlocked(BlockedRecovery blockedRecovery);
}
