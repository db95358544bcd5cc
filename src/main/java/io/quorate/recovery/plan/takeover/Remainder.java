package io.quorate.recovery.plan.takeover;

import io.quorate.model.Annotations;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.Observation;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.ReplicationChannel;
import io.quorate.model.ReplicationChannel.Positioning;
import io.quorate.model.ScheduledEvents;
import io.quorate.model.Topology;
import io.quorate.operations.plan.EventHandover;
import io.quorate.operations.plan.Plan;
import io.quorate.operations.plan.ServerAction;
import io.quorate.operations.plan.Situation;
import io.quorate.operations.plan.Stage;
import io.quorate.operations.plan.Step;
import io.quorate.operations.plan.Strand;
import io.quorate.operations.plan.Strand.IfItFails;
import io.quorate.operations.plan.move.Relocate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * What is left of a takeover whose node is gone, by what the servers look like now. The target is never opened here: that
 * is why the node that was doing it may still open the primary.
 */
public final class Remainder {

    private static final Duration LIMIT = Duration.ofSeconds(5);

    private final InstanceKey primary;
    private final InstanceKey target;
    private final List<InstanceKey> gathered;
    private final Topology fresh;
    private final TakeoverPolicy policy;

    private Remainder(RecoveryRecord broken, Topology fresh, TakeoverPolicy policy) {
        RecoveryRecord.Undertaking undertaking = broken.undertaking().orElseThrow();
        this.primary = broken.failure().key();
        this.target = undertaking.successor().orElseThrow();
        this.gathered = undertaking.cutOff();
        this.fresh = fresh;
        this.policy = policy;
    }

    /** What the target looks like. */
    public enum State {
        TARGET_IS_OPEN,
        TARGET_IS_CLOSED,
        TARGET_IS_SILENT
    }

    /** @param broken a takeover that had told its undertaking */
    public static Remainder of(RecoveryRecord broken, Topology fresh, TakeoverPolicy policy) {
        return new Remainder(broken, fresh, policy);
    }

    /**
     * The servers that have to be looked at, whatever cluster they are in by now: a target that has forgotten its source is
     * the head of one of its own, with those that were moved below it.
     *
     * @param known the cluster of the primary
     */
    public static Topology concerned(RecoveryRecord broken, Topology known) {
        Set<InstanceKey> keys = new TreeSet<>(broken.failure().replicas());
        keys.add(broken.failure().key());
        broken.undertaking().ifPresent(undertaking -> {
            keys.addAll(undertaking.cutOff());
            undertaking.successor().ifPresent(keys::add);
        });
        List<Observation> all = new ArrayList<>(
                known.members().stream().map(Member::observation).toList());
        keys.stream()
                .filter(key -> known.member(key).isEmpty())
                .map(Observation::unprobed)
                .forEach(all::add);
        return Topology.of(
                known.name(),
                all,
                key -> known.member(key).map(Member::annotations).orElse(Annotations.NONE));
    }

    public InstanceKey primary() {
        return primary;
    }

    public InstanceKey target() {
        return target;
    }

    public State state() {
        return live(target)
                .map(t -> t.isReadOnly() ? State.TARGET_IS_CLOSED : State.TARGET_IS_OPEN)
                .orElse(State.TARGET_IS_SILENT);
    }

    public String method() {
        return positioning().isPresent() ? "MasterRecoveryGTID" : "NotMasterRecovery";
    }

    private Optional<Instance> live(InstanceKey key) {
        return fresh.member(key).filter(Member::isLastCheckValid).flatMap(Member::instance);
    }

    /** By what kind of GTIDs the two can follow each other; empty when they cannot. */
    private Optional<Positioning> positioning() {
        Optional<Instance> old = live(primary);
        Optional<Instance> next = live(target);
        if (old.isEmpty() || next.isEmpty()) {
            return Optional.empty();
        }
        if (old.get().version().isMariaDb()) {
            return next.get().version().isMariaDb() && isByGtid()
                    ? Optional.of(Positioning.MARIADB_GTID)
                    : Optional.empty();
        }
        return old.get().gtid().supportsOracleGtid() && next.get().gtid().supportsOracleGtid()
                ? Optional.of(Positioning.ORACLE_GTID)
                : Optional.empty();
    }

    /** MariaDB always has GTIDs, and may go by positions nevertheless. */
    private boolean isByGtid() {
        return fresh.members().stream()
                .flatMap(m -> m.instance().stream())
                .flatMap(i -> i.channel().stream())
                .allMatch(ReplicationChannel::usesGtid);
    }

    /** The target stays open: the primary is closed and goes below it, and so do those that hang below the primary. */
    public Plan forward() {
        Plan plan = single("Set " + primary + " read-only", new Step.SetReadOnly(primary, true, true, LIMIT));
        Optional<ReplicationChannel> link =
                live(target).flatMap(Instance::channel).filter(c -> c.source().equals(primary));
        if (link.isPresent()) {
            plan = plan.then(catchingUp(link.get()))
                    .then(single(
                            "Disconnect " + target + " from " + primary,
                            new Step.StopReplication(target, link.get().name(), Step.Threads.BOTH)))
                    .then(attaching(Optional.of(link.get())))
                    .then(single(
                            "Reset replication on " + target,
                            new Step.ResetReplication(target, link.get().name())));
        } else {
            plan = plan.then(attaching(Optional.empty()));
        }
        return plan.then(moving(
                        target,
                        fresh.replicasOf(primary).stream()
                                .map(Member::key)
                                .filter(key -> !key.equals(target))
                                .toList()))
                .then(enablingEvents(target));
    }

    /** The events that the interrupted takeover had disabled on the primary. */
    private Plan enablingEvents(InstanceKey on) {
        return live(primary)
                .filter(old -> policy.recovery().promotion().movesEvents())
                .map(old -> EventHandover.switching(on, old.events().with(ScheduledEvents.Status.HANDED_OVER), true))
                .orElse(Plan.NOTHING);
    }

    /** Whether {@link #forward} leaves the old primary without a source: the target's coordinates at its promotion are lost. */
    public boolean leavesPrimaryDetached() {
        boolean isByPosition = positioning().isEmpty()
                || live(target)
                        .flatMap(Instance::channel)
                        .filter(link -> link.source().equals(primary) && !link.usesGtid())
                        .isPresent();
        return isByPosition
                && live(primary)
                        .filter(old -> !old.above().equals(Optional.of(target)))
                        .isPresent();
    }

    /** It may have taken writes all the time, so that it need not have all that the primary has. */
    private Plan catchingUp(ReplicationChannel link) {
        return live(primary).isPresent() && link.usesGtid()
                ? Plan.of(Stage.of(
                        "Apply the remaining transactions on " + target,
                        Strand.of(
                                primary,
                                IfItFails.NOTE,
                                new Step.ReadPositions(primary),
                                new Step.AwaitSource(primary, target, LIMIT))))
                : Plan.NOTHING;
    }

    /** @param link of the target, whose account can be had while it has one; before it forgets it, it has lent it */
    private Plan attaching(Optional<ReplicationChannel> link) {
        Optional<Positioning> positioning = positioning();
        if (positioning.isEmpty() || link.filter(l -> !l.usesGtid()).isPresent()) {
            return Plan.NOTHING;
        }
        String channel = link.or(() ->
                        live(primary).flatMap(old -> old.channels().stream().findFirst()))
                .map(ReplicationChannel::name)
                .orElse("");
        List<Step> steps = new ArrayList<>();
        steps.add(new Step.StopReplication(primary, channel, Step.Threads.BOTH));
        link.ifPresent(l -> steps.add(new Step.BorrowAccount(primary, channel, target, l.name())));
        if (positioning.get() == Positioning.MARIADB_GTID) {
            steps.add(new Step.Perform(primary, new ServerAction.ContinueFromOwnLog()));
        }
        steps.add(Step.ChangeSource.byGtid(primary, channel, target, positioning.get()));
        steps.addAll(TakeoverSteps.demotingSemiSync(
                live(primary).orElseThrow(), live(target).orElseThrow()));
        // A takeover between incompatible servers is allowed only if it leaves the old primary stopped.
        if (policy.recovery()
                .compatibility()
                .canReplicateFrom(live(primary).orElseThrow(), live(target).orElseThrow())) {
            steps.add(new Step.StartReplication(primary, channel, Step.Threads.BOTH));
            steps.add(new Step.AwaitReplicating(
                    primary, channel, policy.operations().patience()));
        }
        return Plan.of(Stage.of("Place " + primary + " below " + target, new Strand(primary, IfItFails.NOTE, steps)));
    }

    /** Before anything else is put back. */
    public Plan reopening() {
        return single("Make " + primary + " writable again", new Step.SetReadOnly(primary, false, false, LIMIT));
    }

    /** The target follows the primary again, and so do those that were moved below the target. */
    public Plan back() {
        Plan plan = Plan.NOTHING;
        Optional<ReplicationChannel> link =
                live(target).flatMap(Instance::channel).filter(c -> c.source().equals(primary));
        if (link.isPresent()) {
            plan = plan.then(single(
                    "Restore replication on " + target,
                    new Step.StartReplication(target, link.get().name(), Step.Threads.BOTH)));
        }
        List<InstanceKey> below = fresh.replicasOf(target).stream()
                .map(Member::key)
                .filter(gathered::contains)
                .toList();
        return plan.then(moving(primary, below)).then(enablingEvents(primary));
    }

    private Plan moving(InstanceKey to, List<InstanceKey> replicas) {
        Situation situation = new Situation(fresh, policy.operations(), Instant.EPOCH);
        return replicas.stream()
                .map(key -> new Relocate(key, to).plan(situation).fold(ready -> ready.plan(), refusal -> Plan.NOTHING))
                .map(Remainder::withoutAborting)
                .reduce(Plan.NOTHING, Plan::then);
    }

    /** One that cannot be moved keeps none of the others. */
    private static Plan withoutAborting(Plan plan) {
        return new Plan(
                plan.stages().stream()
                        .map(stage -> new Stage(
                                stage.purpose(),
                                stage.strands().stream()
                                        .map(s -> new Strand(s.key(), IfItFails.NOTE, s.steps(), s.otherwise()))
                                        .toList(),
                                stage.atOnce()))
                        .toList(),
                plan.afterwards());
    }

    private static Plan single(String purpose, Step step) {
        return Plan.of(Stage.of(purpose, Strand.of(step.key(), IfItFails.NOTE, step)));
    }
}
