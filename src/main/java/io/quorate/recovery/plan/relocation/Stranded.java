package io.quorate.recovery.plan.relocation;

import io.quorate.model.Annotations;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.Observation;
import io.quorate.model.ReplicationChannel;
import io.quorate.model.ThreadState;
import io.quorate.model.Topology;
import io.quorate.operations.plan.OperationPolicy;
import io.quorate.operations.plan.Situation;
import io.quorate.recovery.plan.LastResort;
import io.quorate.recovery.plan.RecoveryPolicy;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * Replicas that have lost their source, among the servers around them.
 *
 * @param topology as last looked at; replicas that were moved since hang where they are now
 * @param failed the source; a member of the topology
 * @param givenUp replicas that are left as they are: nobody knows what a step that was broken off has done to them
 * @param policy how replicas are moved
 * @param lateness tells which replicas are moved after all others
 * @param lastResort which flawed servers may become a source
 * @param now when it was looked at
 */
public record Stranded(
        Topology topology,
        InstanceKey failed,
        Set<InstanceKey> givenUp,
        OperationPolicy policy,
        RecoveryPolicy.Lost lateness,
        LastResort lastResort,
        Instant now) {

    public Stranded {
        givenUp = Set.copyOf(givenUp);
    }

    Situation situation() {
        return new Situation(topology, policy, now);
    }

    /** Direct replicas that answer and have not moved yet. */
    public List<InstanceKey> waiting() {
        return below().filter(Member::isLastCheckValid)
                .map(Member::key)
                .filter(key -> !givenUp.contains(key))
                .toList();
    }

    /** Secondaries of a group that has lost its primary are the group's own business. */
    private Stream<Member> below() {
        return topology.replicasOf(failed).stream()
                .filter(member ->
                        member.instance().map(i -> !i.isGroupSecondary()).orElse(false));
    }

    /** Those of them that need not wait for the others, or, when all others have had their turn, those that must. */
    List<InstanceKey> prompt() {
        return waiting().stream().filter(key -> !isPostponed(key)).toList();
    }

    List<InstanceKey> postponed() {
        return waiting().stream().filter(this::isPostponed).toList();
    }

    private boolean isPostponed(InstanceKey key) {
        return topology.member(key).filter(lateness::isPostponed).isPresent();
    }

    /** Direct replicas that do not answer. */
    public List<InstanceKey> silent() {
        return below().filter(member -> !member.isLastCheckValid())
                .map(Member::key)
                .toList();
    }

    /** Those whose threads run, or try to. */
    public List<InstanceKey> running() {
        return waiting().stream()
                .filter(key -> link(key)
                        .map(c -> c.ioThread() != ThreadState.STOPPED
                                || c.sqlThread().isRunning())
                        .orElse(false))
                .toList();
    }

    /** The replica that is connected now and was not then: it proves the source alive. */
    public Optional<InstanceKey> reconnectedSince(Stranded then) {
        return waiting().stream()
                .filter(key -> link(key).map(c -> c.ioThread().isRunning()).orElse(false))
                .filter(key ->
                        then.link(key).map(c -> !c.ioThread().isRunning()).orElse(false))
                .findFirst();
    }

    private Optional<ReplicationChannel> link(InstanceKey key) {
        return topology.member(key).flatMap(Member::instance).flatMap(Instance::channel);
    }

    /** The same as another look found it. */
    public Stranded seen(Topology fresh, Instant at) {
        return new Stranded(fresh, failed, givenUp, policy, lateness, lastResort, at);
    }

    /** The same after these were moved below that server. */
    public Stranded moved(Collection<InstanceKey> replicas, InstanceKey below) {
        return changing(replicas, link -> link.with(below, ThreadState.CONNECTING, link.sqlThread()));
    }

    /** The same; nobody touches these any more. */
    public Stranded givingUp(Collection<InstanceKey> replicas) {
        Set<InstanceKey> all = new HashSet<>(givenUp);
        all.addAll(replicas);
        return new Stranded(topology, failed, all, policy, lateness, lastResort, now);
    }

    /**
     * The same; replicas whose I/O thread stands still, but not since an operator stopped it, count as trying to connect,
     * so that they are started below their new source: those that have given up with an error, those that are being made
     * to connect anew, and those that a recovery has stopped.
     *
     * @param then at the diagnosis
     * @param cutOff stopped by a recovery that was broken off
     */
    public Stranded reviving(Stranded then, Collection<InstanceKey> cutOff) {
        List<InstanceKey> asleep = waiting().stream()
                .filter(key -> !cutOff.contains(key))
                .filter(key ->
                        link(key).map(now -> isLeftAlone(now, then.link(key))).orElse(false))
                .toList();
        return changing(cutOff, link -> link.with(link.source(), awake(link.ioThread()), ThreadState.RUNNING))
                .changing(asleep, link -> link.with(link.source(), ThreadState.CONNECTING, link.sqlThread()));
    }

    private static ThreadState awake(ThreadState state) {
        return state == ThreadState.STOPPED ? ThreadState.CONNECTING : state;
    }

    private static boolean isLeftAlone(ReplicationChannel now, Optional<ReplicationChannel> then) {
        boolean stands =
                now.ioThread() == ThreadState.STOPPED && now.sqlThread().isRunning();
        boolean ran = then.map(c -> c.ioThread() != ThreadState.STOPPED).orElse(false);
        return stands && (ran || now.ioError().isPresent());
    }

    private Stranded changing(Collection<InstanceKey> replicas, UnaryOperator<ReplicationChannel> change) {
        List<Observation> all = new ArrayList<>();
        for (Member member : topology.members()) {
            all.add(
                    replicas.contains(member.key())
                            ? member.instance()
                                    .map(i -> member.observation().with(changed(i, change)))
                                    .orElse(member.observation())
                            : member.observation());
        }
        Topology next = Topology.of(topology.name(), all, this::annotations);
        return new Stranded(next, failed, givenUp, policy, lateness, lastResort, now);
    }

    /** The link that places it in its topology comes first. */
    private static Instance changed(Instance instance, UnaryOperator<ReplicationChannel> change) {
        Optional<ReplicationChannel> main = instance.channel();
        return instance.withChannels(instance.channels().stream()
                .map(c -> main.filter(c::equals).isPresent() ? change.apply(c) : c)
                .toList());
    }

    private Annotations annotations(InstanceKey key) {
        return topology.member(key).map(Member::annotations).orElse(Annotations.NONE);
    }
}
