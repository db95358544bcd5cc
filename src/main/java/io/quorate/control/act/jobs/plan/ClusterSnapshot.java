package io.quorate.control.act.jobs.plan;

import io.quorate.control.diagnose.policy.ClusterPolicy;
import io.quorate.model.Member;
import io.quorate.model.Topology;
import io.quorate.model.jobs.Job;
import java.time.Instant;
import java.util.List;

/**
 * What a planner or a safety check knows about one cluster.
 *
 * @param topology as last observed
 * @param primary the primary of that topology
 * @param jobs the stored jobs of all clusters, oldest first
 */
public record ClusterSnapshot(
        String id, String alias, Topology topology, Member primary, ClusterPolicy policy, List<Job> jobs, Instant now) {

    /** The same cluster at a later time, by which downtimes and maintenances may have ended. */
    public ClusterSnapshot notBefore(Instant time) {
        return time.isAfter(now) ? new ClusterSnapshot(id, alias, topology, primary, policy, jobs, time) : this;
    }
}
