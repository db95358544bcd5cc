package io.quorate.operations.plan.move;

import io.quorate.model.Amount;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.ReplicationChannel;
import io.quorate.model.ReplicationChannel.Positioning;
import io.quorate.model.ScheduledEvents;
import io.quorate.model.SemiSync;
import io.quorate.model.Topology;
import io.quorate.model.gtid.GtidSet;
import io.quorate.model.gtid.OwnTransactions;
import io.quorate.operations.plan.Checked;
import io.quorate.operations.plan.Concern;
import io.quorate.operations.plan.GtidReach;
import io.quorate.operations.plan.MissingTransactions;
import io.quorate.operations.plan.Operation;
import io.quorate.operations.plan.Plan;
import io.quorate.operations.plan.Planned;
import io.quorate.operations.plan.Planned.Refusal;
import io.quorate.operations.plan.Prediction;
import io.quorate.operations.plan.RefusalCode;
import io.quorate.operations.plan.Replica;
import io.quorate.operations.plan.SemiSyncRule;
import io.quorate.operations.plan.ServerAction;
import io.quorate.operations.plan.Situation;
import io.quorate.operations.plan.Stage;
import io.quorate.operations.plan.Step;
import io.quorate.operations.plan.Strand;
import io.quorate.operations.plan.Strand.IfItFails;
import io.quorate.text.ShellWord;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Lets a former primary that has come back replicate from its successor. It is closed for writes first, then asked once
 * more what it has executed, and only attached when the successor has all of that: transactions that nobody else has
 * would sit in its history until it is promoted again, and then reappear everywhere. Replicas that still follow it come
 * with it. Clients that a recovery turned away may read from it once it replicates.
 *
 * @param isCloned whether all its data are to be replaced by a copy first, see {@link Rebuild}
 */
public record Rejoin(InstanceKey server, InstanceKey below, boolean isCloned) implements Operation {

    private static final Duration CLOSE_LIMIT = Duration.ofSeconds(5);

    /** As it is. */
    public Rejoin(InstanceKey server, InstanceKey below) {
        this(server, below, false);
    }

    @Override
    public String name() {
        return "rejoin";
    }

    @Override
    public String describe() {
        return (isCloned ? "replace ALL DATA of " + server + " with a clone, and let it" : "let " + server)
                + " rejoin below " + below;
    }

    @Override
    public List<InstanceKey> named() {
        return List.of(server, below);
    }

    @Override
    public Optional<InstanceKey> returning() {
        return Optional.of(server);
    }

    /** The other replicas may have to lend their account. */
    @Override
    public Concern concern(Topology known) {
        List<InstanceKey> looked = new ArrayList<>(List.of(below));
        known.replicasOf(below).stream()
                .map(Member::key)
                .filter(key -> !key.equals(server))
                .forEach(looked::add);
        return Concern.changing(List.of(server)).lookingAt(looked);
    }

    record Pair(Instance returned, Instance successor, Positioning positioning) {}

    @Override
    public Planned plan(Situation situation) {
        Checked<Pair> pair = situation
                .live(server)
                .unless(Replica::toGroupMember)
                .unless(this::toFollower)
                .then(returned -> situation.live(below).then(successor -> pair(returned, successor)))
                .unless(p -> Objections.toRing(situation, server, below))
                .unless(p -> Objections.toOwnGroup(p.returned(), p.successor()))
                .unless(p -> Objections.toPair(situation, p.returned(), p.successor()))
                .unless(p -> Objections.toSharedIdentity(situation, p.returned(), p.successor()));
        return isCloned ? new Rebuild(this).plan(pair, situation) : asItIs(pair, situation);
    }

    private Planned asItIs(Checked<Pair> pair, Situation situation) {
        return pair.unless(p -> ReusedGtids.objection(server, p.successor(), situation))
                .unless(Rejoin::toOwnTransactions)
                .unless(Rejoin::toUnappliedTransactions)
                .unless(Rejoin::toGap)
                .unless(Rejoin::toReach)
                .unless(p -> toAccount(p, situation))
                .plan(p -> ready(p, situation));
    }

    /** Whoever replicates is no former primary. A source that it cannot reach, or that it was detached from, is none. */
    private Optional<Refusal> toFollower(Instance returned) {
        return returned.channel()
                .filter(ReplicationChannel::isReplicating)
                .map(channel -> new Refusal(
                        RefusalCode.WRONG_STATE,
                        server + " replicates from " + channel.source(),
                        "use relocate to move a running replica"));
    }

    private static Checked<Pair> pair(Instance returned, Instance successor) {
        if (returned.gtid().supportsOracleGtid() && successor.gtid().supportsOracleGtid()) {
            return Checked.of(new Pair(returned, successor, Positioning.ORACLE_GTID));
        }
        if (returned.version().isMariaDb() && successor.version().isMariaDb()) {
            return Checked.of(new Pair(returned, successor, Positioning.MARIADB_GTID));
        }
        return Checked.refused(new Refusal(
                RefusalCode.NO_GTID,
                returned.key() + " and " + successor.key() + " do not use compatible GTIDs",
                "their transactions cannot be compared; restore it from a backup"));
    }

    private static Optional<Refusal> toOwnTransactions(Pair pair) {
        Optional<GtidSet> had = pair.successor().gtid().executed();
        Optional<GtidSet> has = pair.returned().gtid().executed();
        if (had.isEmpty() || has.isEmpty()) {
            return Optional.of(Refusal.of(
                    RefusalCode.NO_GTID,
                    "the executed GTID sets of " + pair.returned().key() + " and "
                            + pair.successor().key() + " are unknown"));
        }
        GtidSet missing = OwnTransactions.of(has.get(), had.get());
        if (missing.isEmpty()) {
            return Optional.empty();
        }
        InstanceKey key = pair.returned().key();
        String own = missing.toLine();
        if (pair.positioning() == Positioning.MARIADB_GTID) {
            return Optional.of(new Refusal(
                    RefusalCode.OWN_TRANSACTIONS,
                    key + " has executed up to " + own + ", and the binary log of "
                            + pair.successor().key() + " does not prove that it has too",
                    "keep it read-only, compare their binary logs (mariadb-binlog), and restore"
                            + " it from a backup"));
        }
        return Optional.of(new Refusal(
                RefusalCode.OWN_TRANSACTIONS,
                key + " has transactions that " + pair.successor().key() + " never had: " + own,
                "keep it read-only, and save them: quorate-client export-transactions " + ShellWord.of(key)
                        + " prints them as SQL; apply to the primary what is still wanted, then rejoin it with --clone,"
                        + " which deletes all its data"));
    }

    /** A new source discards the relay logs, where a delayed or broken replica may hold the only copy. */
    private static Optional<Refusal> toUnappliedTransactions(Pair pair) {
        return pair.returned()
                .channel()
                .filter(channel -> !channel.configuredDelay().isZero()
                        || channel.sqlError().isPresent())
                .flatMap(ReplicationChannel::retrievedGtids)
                .flatMap(received -> pair.successor().gtid().executed().map(had -> OwnTransactions.of(received, had)))
                .filter(missing -> !missing.isEmpty())
                .map(missing -> new Refusal(
                        RefusalCode.OWN_TRANSACTIONS,
                        "the relay logs of " + pair.returned().key() + " hold transactions that "
                                + pair.successor().key() + " lacks: " + missing.toLine(),
                        "save them with mysqlbinlog, then discard the relay logs with RESET REPLICA"));
    }

    private static Optional<Refusal> toGap(Pair pair) {
        Instance returned = pair.returned();
        return pair.successor()
                .gtid()
                .executed()
                .map(all -> MissingTransactions.skipped(returned, all))
                .filter(gap -> !gap.isEmpty())
                .map(gap -> new Refusal(
                        RefusalCode.CANNOT_REPLICATE,
                        returned.key() + " has skipped transactions of "
                                + pair.successor().key() + ", and its GTID position is past them: " + gap.toLine(),
                        "restore it from a backup, with a server_id that the cluster has never used"));
    }

    private static Optional<Refusal> toReach(Pair pair) {
        return pair.returned()
                .gtid()
                .executed()
                .flatMap(executed -> GtidReach.reasonAgainst(
                        pair.returned().key(),
                        executed,
                        pair.successor().key(),
                        pair.successor().gtid().purged()))
                .map(reason -> new Refusal(
                        RefusalCode.PURGED,
                        reason,
                        pair.positioning() == Positioning.MARIADB_GTID
                                ? "restore it from a newer backup"
                                : "rejoin it with --clone, which deletes all its data"));
    }

    /** One that was a replica before still knows its own. */
    private Optional<Refusal> toAccount(Pair pair, Situation situation) {
        boolean isKnown = !pair.returned().channels().isEmpty()
                || pair.returned().replicationCredentialsAvailable()
                || lender(situation)
                        .filter(l -> l.instance().replicationCredentialsAvailable())
                        .isPresent();
        return isKnown
                ? Optional.empty()
                : Optional.of(new Refusal(
                        RefusalCode.NOBODY,
                        "the replication account for " + server
                                + " is unknown: it cannot be read from any running replica of " + below,
                        "set ReplicationCredentialsQuery"));
    }

    private Planned ready(Pair pair, Situation situation) {
        Optional<Replica> lender = lender(situation);
        String channel = Replica.of(pair.returned())
                .value()
                .or(() -> lender)
                .map(replica -> replica.channel().name())
                .orElse("");
        return new Planned.Ready(
                new Plan(stages(pair, channel, lender, situation)),
                Prediction.of(server, below).risking(risks(pair, lender, situation)));
    }

    /** @param lender of an account; where there is none the server itself may tell one */
    List<Stage> stages(Pair pair, String channel, Optional<Replica> lender, Situation situation) {
        List<Step> steps = new ArrayList<>();
        steps.add(new Step.SetReadOnly(server, true, situation.policy().closesWithSuper(), CLOSE_LIMIT, true));
        steps.add(new Step.StopReplication(server, channel, Step.Threads.BOTH));
        List<ScheduledEvents.Name> events = eventsToDisable(pair, lender, situation);
        if (!events.isEmpty()) {
            steps.add(new Step.Perform(server, new ServerAction.SwitchEvents(events, false)));
        }
        steps.add(new Step.ReadPositions(server));
        steps.add(new Step.AwaitSource(server, below, situation.policy().patience()));
        lender.ifPresent(l -> steps.add(
                new Step.BorrowAccount(server, channel, l.key(), l.channel().name())));
        if (lender.isEmpty() && pair.returned().replicationCredentialsAvailable()) {
            steps.add(new Step.Perform(server, new ServerAction.RenewAccount(channel, needsTlsOff(pair))));
        }
        if (pair.positioning() == Positioning.MARIADB_GTID) {
            steps.add(new Step.Perform(server, new ServerAction.ContinueFromOwnLog()));
        }
        if (isCloned || pair.returned().semiSync().sourceEnabled()) {
            // What it replicates would wait for acknowledgements, too, and it has no replicas that give any. One that
            // took
            // a copy has restarted, and only its configuration file knows whether it waits now.
            steps.add(new Step.SetSemiSync(server, Step.SetSemiSync.Side.SOURCE, false));
        }
        if (becomesAcknowledger(pair, situation)) {
            steps.add(new Step.SetSemiSync(server, Step.SetSemiSync.Side.REPLICA, true));
        }
        steps.add(Step.ChangeSource.byGtid(server, channel, below, pair.positioning()));
        steps.add(new Step.StartReplication(server, channel, Step.Threads.BOTH));
        steps.add(Step.AwaitReplicating.onTrial(
                server, channel, situation.policy().patience()));
        // It stays closed whatever happens: two writable servers are worse than one that does not replicate.
        List<Step> back = List.of(new Step.StopReplication(server, channel, Step.Threads.BOTH));
        List<Stage> stages = new ArrayList<>();
        stages.add(Stage.of("Place " + server + " below " + below, new Strand(server, IfItFails.ABORT, steps, back)));
        ServerAction compare = new ServerAction.CompareWithSource(
                channel, below, situation.policy().patience());
        stages.add(Stage.of(
                "Check that " + server + " receives all transactions",
                Strand.of(server, IfItFails.ABORT, new Step.Perform(server, compare))));
        if (situation.turnedAway().contains(server)) {
            // Not a reason to stop it again, should it fail.
            stages.add(Stage.of(
                    "Let clients read from " + server,
                    Strand.of(
                            server,
                            IfItFails.NOTE,
                            new Step.Perform(server, new ServerAction.TurnAwayClients(false)))));
        }
        return stages;
    }

    /** From MariaDB 11.4 on, a new channel requires TLS by default. An existing channel keeps what its DBA chose. */
    private static boolean needsTlsOff(Pair pair) {
        return pair.returned().channels().isEmpty()
                && pair.successor()
                        .settings()
                        .value("have_ssl")
                        .filter(value -> !value.equals("YES"))
                        .isPresent();
    }

    /** Events that run on another replica too do not belong to the primary role. */
    private static List<ScheduledEvents.Name> eventsToDisable(
            Pair pair, Optional<Replica> lender, Situation situation) {
        if (!situation.policy().movesEvents().test(pair.successor().key())
                || pair.returned().events().access() != ScheduledEvents.Access.FULL) {
            return List.of();
        }
        Set<ScheduledEvents.Name> shared =
                lender.map(l -> Set.copyOf(l.instance().events().running())).orElse(Set.of());
        return pair.returned().events().with(ScheduledEvents.Status.ENABLED).stream()
                .filter(name -> !shared.contains(name))
                .toList();
    }

    /** The returning server replaces the acknowledging replica that was promoted. */
    private boolean becomesAcknowledger(Pair pair, Situation situation) {
        SemiSync own = pair.returned().semiSync();
        SemiSync source = pair.successor().semiSync();
        boolean isExcluded = source.priority() > 0 && own.priority() == 0;
        boolean isSurplus = situation.policy().semiSync() == SemiSyncRule.EXACT && !source.isShortOfReplicas();
        // A clone restarts the server and replaces its plugin table.
        return !isCloned
                && source.sourceEnabled()
                && own.isAvailable()
                && !own.replicaEnabled()
                && !isExcluded
                && !isSurplus;
    }

    /** A replica of the successor that runs: its account works. */
    Optional<Replica> lender(Situation situation) {
        return situation.replicasOf(below).stream()
                .filter(Member::isLastCheckValid)
                .map(Member::instance)
                .flatMap(Optional::stream)
                .filter(instance -> !instance.key().equals(server))
                .map(instance -> Replica.of(instance).value())
                .flatMap(Optional::stream)
                .filter(replica -> replica.channel().isReplicating())
                .min(Comparator.comparing(replica -> !replica.instance().replicationCredentialsAvailable()));
    }

    private List<String> risks(Pair pair, Optional<Replica> lender, Situation situation) {
        List<String> risks = new ArrayList<>();
        if (!pair.returned().isReadOnly()) {
            risks.add(server + " is writable now; its writers will get errors");
        }
        if (pair.successor().isReadOnly()) {
            risks.add(below + " is read-only: it may not be the primary");
        }
        if (lender.isEmpty() && !pair.returned().replicationCredentialsAvailable()) {
            risks.add(below + " has no running replica whose replication account could be used; " + server
                    + " needs its own");
        }
        List<ScheduledEvents.Name> running = pair.returned().events().running();
        if (!running.isEmpty() && eventsToDisable(pair, lender, situation).isEmpty()) {
            risks.add("scheduled events " + running + " stay enabled on " + server
                    + " and may write errant transactions");
        }
        int replicas = situation.replicasOf(server).size();
        if (replicas > 0) {
            risks.add(Amount.of(replicas, "replica") + " of " + server + (replicas == 1 ? " comes" : " come")
                    + " with it");
        }
        return risks;
    }
}
