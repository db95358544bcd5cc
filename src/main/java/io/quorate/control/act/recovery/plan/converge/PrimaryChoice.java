package io.quorate.control.act.recovery.plan.converge;

import io.quorate.model.Instance;
import java.util.List;
import java.util.Optional;

/** What fresh probes and the cluster's record say about the candidate of an interrupted failover or takeover. */
public sealed interface PrimaryChoice {

    /** The candidate still replicates, and has taken no writes. A takeover is rolled back, and a failover begins again. */
    record NotPromoted() implements PrimaryChoice {}

    /** The candidate does not answer, and no other server shows how far it got. It may be writable. */
    record Unknown() implements PrimaryChoice {}

    /**
     * The candidate is the primary, or may have been. Choosing another server could lose its writes.
     *
     * @param candidate empty if it does not answer
     * @param restartLoss describes what it has lost in a restart. It then stays read-only
     * @param missing describes required transactions that it has never had
     * @param standIns its replicas, if they show that it has taken no writes, and one of them has all that it has lost
     */
    record Promoted(
            Optional<Instance> candidate,
            Optional<String> restartLoss,
            Optional<String> missing,
            List<Instance> standIns)
            implements PrimaryChoice {}

    /** A failover's candidate has restarted, and no replica depends on it. It is fenced, and another one is chosen. */
    record Incomplete(boolean isLossProven) implements PrimaryChoice {}

    /** A failover's candidate has taken no writes, and replicas have gone back to the old primary. The failover begins again. */
    record Unused() implements PrimaryChoice {}

    /** The old primary has committed what a failover's read-only candidate can no longer get. The failover ends. */
    record Overtaken() implements PrimaryChoice {}
}
