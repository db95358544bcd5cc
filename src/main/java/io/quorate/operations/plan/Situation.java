package io.quorate.operations.plan;

import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.ProbeFailure;
import io.quorate.model.Topology;
import io.quorate.operations.plan.Planned.Refusal;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * What a planner may go by.
 *
 * @param topology the clusters of the servers that the request names; those that the operation is concerned with have
 *     just been probed
 * @param policy the operator's settings
 * @param now when it was looked at
 * @param equivalences what earlier moves have shown
 * @param turnedAway servers whose clients a recovery has turned away, and that nobody has let rejoin since
 * @param failedAt when the failover began that left the returning server behind
 */
public record Situation(
        Topology topology,
        OperationPolicy policy,
        Instant now,
        Equivalences equivalences,
        Set<InstanceKey> turnedAway,
        Optional<Instant> failedAt) {

    public Situation {
        turnedAway = Set.copyOf(turnedAway);
    }

    /** With all clients where they want to be. */
    public Situation(Topology topology, OperationPolicy policy, Instant now, Equivalences equivalences) {
        this(topology, policy, now, equivalences, Set.of(), Optional.empty());
    }

    /** With no places that are known to be the same. */
    public Situation(Topology topology, OperationPolicy policy, Instant now) {
        this(topology, policy, now, Equivalences.NONE);
    }

    public Optional<Member> member(InstanceKey key) {
        return topology.member(key);
    }

    /** The servers directly below, by key. */
    public List<Member> replicasOf(InstanceKey key) {
        return topology.replicasOf(key);
    }

    /** A server that answers. */
    public Checked<Instance> live(InstanceKey key) {
        return known(key)
                .unless(instance -> member(key)
                        .filter(m -> !m.isLastCheckValid())
                        .map(m -> toSilence(key, m.observation().failure())));
    }

    /** A server that turns us away does answer: not the server but the account is to be looked at. */
    private static Refusal toSilence(InstanceKey key, Optional<ProbeFailure> failure) {
        return failure.filter(f -> f.kind() == ProbeFailure.Kind.ACCESS_DENIED)
                .map(f -> new Refusal(
                        RefusalCode.UNREACHABLE,
                        f.message(),
                        "check the password and the privileges of MySQLTopologyUser on " + key))
                .orElseGet(() -> Refusal.of(
                                RefusalCode.UNREACHABLE,
                                key + " is unreachable"
                                        + failure.map(f -> ": " + f.message()).orElse(""))
                        .because(failure.map(f -> Cause.ofNetwork(key, f.kind()))
                                .filter(found -> !found.isEmpty())
                                .orElseGet(() -> List.of(Cause.LAST_PROBE_FAILED.of(key)))));
    }

    /** A server that was seen at some time, be it gone now. */
    public Checked<Instance> known(InstanceKey key) {
        return member(key)
                .flatMap(Member::instance)
                .map(Checked::of)
                .orElseGet(() -> Checked.refused(new Refusal(
                                RefusalCode.UNKNOWN_SERVER,
                                key + " is not known",
                                "discover it first, or check its name")
                        .because(Cause.UNKNOWN_SERVER.of(key))));
    }

    /** A replica that answers. */
    public Checked<Replica> replica(InstanceKey key) {
        return live(key).then(Replica::of);
    }
}
