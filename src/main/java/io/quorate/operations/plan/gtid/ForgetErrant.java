package io.quorate.operations.plan.gtid;

import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.ThreadState;
import io.quorate.model.Topology;
import io.quorate.model.gtid.GtidSet;
import io.quorate.model.gtid.OracleGtidSet;
import io.quorate.operations.plan.Cause;
import io.quorate.operations.plan.Concern;
import io.quorate.operations.plan.OnOneServer;
import io.quorate.operations.plan.Operation;
import io.quorate.operations.plan.Planned;
import io.quorate.operations.plan.Planned.Refusal;
import io.quorate.operations.plan.RefusalCode;
import io.quorate.operations.plan.Replica;
import io.quorate.operations.plan.ServerAction;
import io.quorate.operations.plan.Situation;
import io.quorate.operations.plan.Step;
import io.quorate.operations.plan.Step.Threads;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;

/**
 * Makes a replica forget its errant transactions by deleting its binary logs: it counts as executed what it did before,
 * but for them. Their data stay. One that was interrupted half-way is finished when it is asked for again.
 */
public record ForgetErrant(InstanceKey key) implements Operation {

    /** The tag that holds what the server shall count as executed, from before its logs are deleted to after that. */
    public static final String KEPT = "gtid-kept";

    @Override
    public String name() {
        return "gtid-errant-reset-master";
    }

    @Override
    public String describe() {
        return "reset the errant GTIDs of " + key;
    }

    @Override
    public List<InstanceKey> named() {
        return List.of(key);
    }

    @Override
    public Concern concern(Topology known) {
        return Concern.changing(named()).lookingAt(Errant.looksAt(known, key));
    }

    @Override
    public Planned plan(Situation situation) {
        return interrupted(situation)
                .<Planned>map(kept -> new RestoreHistory(key, kept).plan(situation))
                .orElseGet(() -> planAnew(situation));
    }

    /** What it was to count when it was interrupted; empty when it counts something, so that it was not. */
    private Optional<OracleGtidSet> interrupted(Situation situation) {
        boolean countsNothing = situation
                .live(key)
                .value()
                .flatMap(instance -> instance.gtid().executed())
                .map(GtidSet::isEmpty)
                .orElse(false);
        return countsNothing
                ? situation
                        .member(key)
                        .map(member -> member.annotations().tags().getOrDefault(KEPT, ""))
                        .filter(text -> !text.isEmpty())
                        .flatMap(OracleGtidSet::tryParse)
                : Optional.empty();
    }

    private Planned planAnew(Situation situation) {
        return Errant.of(situation, key)
                .unless(errant -> groupMember(errant.instance()))
                .unless(errant -> followed(errant.instance(), situation))
                .unless(errant -> otherChannelRuns(errant.instance()))
                .then(errant -> Replica.of(errant.instance()).map(replica -> forget(replica, errant)))
                .plan(ready -> ready);
    }

    private Optional<Refusal> groupMember(Instance instance) {
        return instance.group().isPresent()
                ? Optional.of(Refusal.of(
                        RefusalCode.GROUP_MEMBER,
                        key + " is a member of a replication group, so its GTID history must not be reset"))
                : Optional.empty();
    }

    /** A replica of it would miss, or repeat, what its logs no longer hold. */
    private Optional<Refusal> followed(Instance instance, Situation situation) {
        Collection<InstanceKey> followers = new TreeSet<>(instance.replicas());
        situation.replicasOf(key).forEach(replica -> followers.add(replica.key()));
        return followers.isEmpty()
                ? Optional.empty()
                : Optional.of(new Refusal(
                                RefusalCode.WRONG_STATE,
                                key + " has replicas, which need its binary logs: " + followers,
                                "move them away first")
                        .because(Cause.HAS_REPLICAS.of(key, followers.size())));
    }

    /** Only the channel that places the server in its topology is stopped by this. */
    private Optional<Refusal> otherChannelRuns(Instance instance) {
        return instance.channels().stream()
                .filter(c -> !instance.channel().equals(Optional.of(c)))
                .filter(c -> c.ioThread() != ThreadState.STOPPED || c.sqlThread() != ThreadState.STOPPED)
                .findFirst()
                .map(c -> new Refusal(
                        RefusalCode.WRONG_STATE,
                        key + " also replicates from " + c.source() + " on channel '" + c.name() + "'",
                        "stop that channel first"));
    }

    private Planned forget(Replica replica, Errant errant) {
        Optional<Threads> running = replica.running();
        List<Step> steps = new ArrayList<>();
        running.ifPresent(threads -> steps.add(replica.stop()));
        steps.add(new Step.Perform(key, new ServerAction.ForgetErrant(errant.errant())));
        steps.addAll(replica.restart());
        Planned.Ready ready = OnOneServer.ready("Reset the errant GTIDs of " + key, key, steps, List.of());
        return new Planned.Ready(
                ready.plan(),
                ready.prediction()
                        .risking(List.of(
                                "All binary logs of " + key + " are deleted",
                                "The changes made by " + errant.errant().toLine() + " remain only on " + key)));
    }
}
